using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/sidecar_service.go. Tested with 1.6.5, 1.10.11, 1.18.2 and 1.21.</remarks>
internal sealed class TooManySidecars : MeshRule
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctAgents)
        {
            var available = PortRange.Sidecars.CountFor(agent);
            var sidecars = agent.Services.Where(s => PortRange.IsChosenByConsul(s.Definition)).ToList();
            if (sidecars.Count <= available)
                continue;
            var first = sidecars[available].Definition;
            report(
                first.Span.SpanOr(agent),
                $"The agent on {agent.Name} doesn't start, because it has "
                    + $"{Quantity.Format(sidecars.Count, "sidecar")}, but the port range for sidecars "
                    + $"{(available == 0 ? "is empty" : "has only " + Quantity.Format(available, "port"))}.",
                "Increase `ports.sidecar_max_port`, or set `port` in each `sidecar_service`."
            );
        }
    }
}
