using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class EnterpriseKeyRefused : DeclaredKeyRule
{
    protected override bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report)
    {
        if (visit.Key is not { } key || visit.Version.IsEnterprise || !key.IsKnownTo(visit.Version))
            return false;
        if (!key.IsRefusedByCommunity)
            return true;
        // With an empty value, Consul only logs a warning.
        if (visit.Entry.Value is not (ScalarValue { Text: "" } or ListValue { Items.IsEmpty: true }))
            report(
                visit.Entry.KeySpan,
                $"`{visit.Name}` needs Consul Enterprise. The community edition refuses to start with it.",
                $"Remove it. If you run Enterprise, set `consul.version: \"{visit.Version}+ent\"`.",
                fileHelp: FileHelps.RemoveEnterpriseKey
            );
        return false;
    }
}
