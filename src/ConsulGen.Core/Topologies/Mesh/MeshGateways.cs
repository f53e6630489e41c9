using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;


/// <summary>Mesh gateways that forward connections to the servers of their datacenter.</summary>
public static class MeshGateways
{
    /// <summary>
    /// The key in a gateway's <c>meta</c> that marks it for this, set by <c>consul connect envoy -expose-servers</c>.
    /// Source: agent/structs/structs.go and agent/consul/gateway_locator.go.
    /// </summary>
    public const string FederationKey = "consul-wan-federation";

    public static bool LeadsToServers(Service service) =>
        service.Definition.Text("kind") == "mesh-gateway" && service.Definition.Map("meta").Text(FederationKey) == "1";

    /// <summary>Whether secondary datacenters reach the primary one through a gateway on this client.</summary>
    public static bool IsPrimaryGateway(Agent agent, Datacenter datacenter) =>
        !agent.IsServer
        && agent.Services.Any(LeadsToServers)
        && datacenter.Servers.Any(server => server.Acl.IsInPrimary && server.Mesh.FederatesThroughGateways);

    /// <summary>The addresses and ports at which other datacenters reach such gateways of a host.</summary>
    public static IEnumerable<string> FindWanAddresses(IEnumerable<Service> services, string host, string? wanHost)
    {
        foreach (var definition in services.Where(LeadsToServers).Select(s => s.Definition))
        {
            var wan = definition.Map("tagged_addresses").Map("wan");
            var lanAddress = definition.Text("address") is { Length: > 0 } own ? own : host;
            var address = wan.Text("address") ?? wanHost ?? lanAddress;
            var port = wan.Number("port") ?? definition.Number("port");
            if (port is not null && address.Length > 0)
                yield return Address.WithPort(address, port.Value);
        }
    }
}
