using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DeprecatedAgentKey : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var renames = KeyRenames.Find(topology);
        AgentKeyWalk.WalkDeclared(topology.Agents, visit => Check(visit, renames, report));
    }

    private static bool Check(AgentKeyWalk.Visit visit, IReadOnlyDictionary<SourceSpan, Fix> renames, Report report)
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
            renames.GetValueOrDefault(visit.Entry.KeySpan)
        );
        return true;
    }
}
