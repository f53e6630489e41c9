using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallWithoutPrometheus : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring is not { Addresses.IsEmpty: true })
            return;
        var connections = topology.Effects.Reach;
        var reported = new HashSet<SourceSpan>();
        // Load balancers are open to everyone, or to the addresses in `firewall.allow`.
        foreach (var agent in topology.Agents)
            if (
                agent.Firewall is { } firewall
                && !reported.Contains(firewall.Span)
                && connections
                    .OpenPortsOf(agent)
                    .FirstOrDefault(o => connections.IsScraped(agent, o.Name) && !IsAllowed(firewall, o))
                    is { } closed
            )
            {
                reported.Add(firewall.Span);
                report(
                    firewall.Span,
                    $"The firewall of {agent.Name} blocks Prometheus on the `{closed.Name}` port, so there are no "
                        + $"metrics.",
                    "Set `prometheus.address` to the address of the Prometheus server."
                );
            }
    }

    /// <summary>The allowed addresses can include Prometheus.</summary>
    private static bool IsAllowed(Firewall firewall, OpenPort opening) =>
        firewall.Allowed.Any(a => a.Port == opening.Name);
}
