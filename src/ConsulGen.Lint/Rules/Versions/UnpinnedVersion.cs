using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnpinnedVersion() : LintRule(isConfigurable: false)
{
    public override void Check(Topology topology, Report report)
    {
        var unpinned = topology.Agents.Where(a => a.IsManaged && a.Install.Source["version"] is null).ToList();
        report.ForHosts(
            unpinned,
            agent => agent.Span,
            hosts => $"{hosts.With("has", "have")} no `consul.version`.",
            $"Set it at the top of the inventory, such as `consul: {{ version: {ConsulVersion.Recommended} }}`."
        );
    }
}
