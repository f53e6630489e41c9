using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class EnterpriseKeyRefused : LintRule
{
    public override void Check(Topology topology, Report report) =>
        AgentKeyWalk.WalkDeclared(topology.Agents, visit => CheckKey(visit, report));

    /// <returns>Whether to check the keys below this one.</returns>
    private static bool CheckKey(AgentKeyWalk.Visit visit, Report report)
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
                $"Remove it. If you run Enterprise, set `consul.version: \"{visit.Version}+ent\"`."
            );
        return false;
    }
}
