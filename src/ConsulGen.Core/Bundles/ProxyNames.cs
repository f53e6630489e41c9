using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Names in the configuration of nginx, haproxy and keepalived, which all load balancers of a machine share.
/// </summary>
internal static class ProxyNames
{
    /// <summary>Different for each load balancer of a machine, because names of datacenters contain no dot.</summary>
    /// <param name="balancers">All load balancers on the machine.</param>
    public static string Prefix(LoadBalancer balancer, ImmutableArray<LoadBalancer> balancers) =>
        balancers.Length == 1 ? "consul" : $"consul_{balancer.Datacenter}.{balancer.Name}";
}
