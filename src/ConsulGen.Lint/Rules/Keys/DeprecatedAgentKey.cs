using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DeprecatedAgentKey : DeclaredKeyRule
{
    protected override bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report)
    {
        if (visit.Key is not { } key)
            return false;
        // The rule old-tls-keys reports the deprecated TLS keys.
        if ((key.WarnsSince ?? key.ToleratedFrom) is not { } since || visit.Version < since || OldTlsKeys.Covers(key))
            return true;
        report(
            visit.Entry.KeySpan,
            $"`{visit.Name}` is deprecated since Consul {key.Deprecated ?? since}. Consul {visit.Version} logs a "
                + $"warning at each start.",
            key.ReplacementFor(visit.Version)?.Advice ?? "Remove it. It has no effect.",
            KeyRenames.FindFix(visit.Entry.KeySpan, topology),
            cause: visit.Name
        );
        return true;
    }
}
