using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ListenerWithoutBackend : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var balancer in topology.LoadBalancers)
            foreach (var listener in balancer.Listeners.Where(l => l.Backends.IsEmpty))
                report(
                    listener.Span,
                    $"This listener has no backend, because the port `{listener.Name.Name}` is off on all "
                        + $"{listener.Role.Key} in {balancer.Datacenter}. All connections to it fail.",
                    listener.Name.Name == "grpc" && topology.Agents.All(a => a.Version.Has(Feature.GrpcTlsPort))
                        ? "Forward `grpc_tls` instead, or remove the listener. `ports.grpc` would work too, but it "
                            + "sends tokens and keys without TLS."
                        : $"Set `agent.ports.{listener.Name.Name}: {listener.Name.Standard}` on the "
                            + $"{listener.Role.Key}, or remove the listener."
                );
    }
}
