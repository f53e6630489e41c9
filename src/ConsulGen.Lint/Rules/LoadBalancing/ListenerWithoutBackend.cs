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
                    Advise(listener, topology)
                );
    }

    private static string Advise(Listener listener, Topology topology)
    {
        var name = listener.Name.Name;
        if (name == "grpc" && topology.Agents.All(agent => agent.Version.Has(Feature.GrpcTlsPort)))
            return "Forward `grpc_tls` instead, or remove the listener. `ports.grpc` would work too, but it sends "
                + "tokens and keys without TLS.";
        var advice = $"Set `agent.ports.{name}: {listener.Name.Standard}` on the {listener.Role.Key}, or remove the "
            + "listener.";
        return topology.Agents.Any(agent => agent.Role == listener.Role && Listening.IsLocalOnly(agent, name))
            ? $"{advice} The port listens only on loopback, so also set `agent.addresses.{name}` to "
                + "`\"127.0.0.1 ${address}\"`, and protect it with ACLs or `firewall: nftables`."
            : advice;
    }
}
