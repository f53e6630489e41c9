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
        // Only agents are checked. Load balancers are open to everyone, or to the addresses in `firewall.allow`.
        foreach (var agent in topology.Agents)
        {
            // Thousands of hosts can share one `firewall`, so skip the slow check after its first finding.
            if (agent.Firewall is not { } firewall || reported.Contains(firewall.Span))
                continue;
            var scrapedPorts = connections.OpenPortsOf(agent).Where(port => connections.IsScraped(agent, port.Name));
            if (scrapedPorts.FirstOrDefault(port => !IsAllowed(firewall, port)) is not { } blocked)
                continue;
            reported.Add(firewall.Span);
            report(
                firewall.Span,
                $"The firewall of {agent.Name} {firewall.Blocks} Prometheus on the `{blocked.Name}` port, so there "
                    + $"are no metrics.",
                "Set `prometheus.address` to the address of the Prometheus server."
            );
        }
    }

    /// <summary>Whether <c>firewall.allow</c> has any addresses for the port. They may include Prometheus.</summary>
    private static bool IsAllowed(Firewall firewall, OpenPort opening) =>
        firewall.Allowed.Any(a => a.Port == opening.Name);
}
