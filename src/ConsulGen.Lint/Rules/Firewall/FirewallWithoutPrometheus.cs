using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallWithoutPrometheus : LintRule
{
    public const string Help = "Set `prometheus.address` to the address of the Prometheus server.";

    public override void Check(Topology topology, Report report)
    {
        foreach (var (agent, firewall, port) in FindScrapedPorts(topology, allowed => allowed.Count == 0))
            report(
                firewall.Span,
                $"The firewall of {agent.Name} {firewall.Blocks} Prometheus on the `{port}` port, so there "
                    + $"are no metrics.",
                Help
            );
    }

    /// <summary>One port for each firewall, if the inventory lacks the address of Prometheus.</summary>
    /// <param name="isWanted">Judges the lists of callers that the inventory allows on a port.</param>
    public static IEnumerable<(Agent Agent, Firewall Firewall, string Port)> FindScrapedPorts(
        Topology topology,
        Func<List<AllowedSources>, bool> isWanted
    )
    {
        if (topology.Monitoring is not { Addresses.IsEmpty: true })
            yield break;
        var connections = topology.Effects.Reach;
        var reported = new HashSet<SourceSpan>();
        // Only agents are checked. Load balancers are open to everyone, or to the addresses in `firewall.allow`.
        foreach (var agent in topology.Agents)
        {
            // Thousands of hosts can share one `firewall`, so skip the slow check after its first finding.
            if (agent.Firewall is not { } firewall || reported.Contains(firewall.Span))
                continue;
            var ports = connections.OpenPortsOf(agent).Select(port => port.Name);
            var found = ports.FirstOrDefault(port =>
                connections.IsScraped(agent, port) && isWanted([.. firewall.Allowed.Where(a => a.Port == port)])
            );
            if (found is not null && reported.Add(firewall.Span))
                yield return (agent, firewall, found);
        }
    }
}
