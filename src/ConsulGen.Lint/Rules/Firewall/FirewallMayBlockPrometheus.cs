using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallMayBlockPrometheus : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var (agent, firewall, port) in FirewallWithoutPrometheus.FindScrapedPorts(topology, AreRestricted))
            report(
                firewall.Span,
                $"The firewall of {agent.Name} opens the `{port}` port only to the allowed addresses, and the "
                    + $"inventory doesn't say that Prometheus has one of them.",
                FirewallWithoutPrometheus.Help
            );
    }

    private static bool AreRestricted(List<AllowedSources> lists) =>
        lists.Count > 0 && !lists.Exists(list => list.IsAnyone);
}
