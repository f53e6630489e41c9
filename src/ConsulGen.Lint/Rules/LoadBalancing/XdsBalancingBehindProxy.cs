namespace ConsulGen.Lint;

/// <remarks>agent/consul/xdscapacity/capacity.go limits the sessions of each server.</remarks>
internal sealed class XdsBalancingBehindProxy()
    : LintRule(
        "xds-balancing-behind-proxy",
        Severity.Warning,
        "Servers reject proxies that a load balancer sends to them"
    )
{
    public override void Check(Topology topology, Report report)
    {
        var reported = new HashSet<SourceSpan>();
        foreach (var balancer in topology.LoadBalancers)
            foreach (var listener in balancer.Listeners.Where(l => l.Name.Name is "grpc" or "grpc_tls"))
            {
                // The setting exists since 1.21.0. Clients don't limit proxies.
                var balancing = listener.Backends.Where(IsBalancing).ToList();
                if (balancing.Count == 0 || listener.Backends.Length < 2 || !reported.Add(listener.Span))
                    continue;
                report(
                    listener.Span,
                    "Envoy proxies that connect through this load balancer may get no configuration. A busy server "
                        + "tells a proxy to use another server, but the load balancer can pick the same one again.",
                    $"Set `agent.performance.enable_xds_load_balancing: false` for the servers "
                        + $"({HostList.Summarize(balancing)})."
                );
            }
    }

    private static bool IsBalancing(Agent agent) =>
        agent.IsServer
        && agent.Version.Has(Feature.XdsLoadBalancing)
        && agent.Config.Map("performance").Flag("enable_xds_load_balancing") != false;
}
