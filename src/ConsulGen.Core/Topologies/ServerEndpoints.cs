using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>Where a cluster's servers are. Inventories without a common endpoint describe different clusters.</summary>
public static class ServerEndpoints
{
    /// <summary>
    /// Lists <c>DATACENTER/ADDRESS:PORT</c> of each server's LAN gossip. If a datacenter has no server with a fixed
    /// address, the <c>retry_join</c> of its first agent stands for its servers.
    /// </summary>
    /// <remarks>Separate networks can have the same addresses, so the datacenter's name counts too.</remarks>
    public static List<string> List(IEnumerable<Datacenter> datacenters) =>
        [.. datacenters.SelectMany(List, (datacenter, endpoint) => $"{datacenter.Name}/{endpoint}")];

    private static IEnumerable<string> List(Datacenter datacenter)
    {
        var servers = datacenter.Servers.Where(server => server.Pool is null).ToList();
        if (servers.Count > 0)
            return servers.Select(server => Address.WithPort(server.Address, server.Ports.SerfLan));
        return datacenter.Agents.FirstOrDefault()?.Config["retry_join"]?.Texts() ?? [];
    }
}
