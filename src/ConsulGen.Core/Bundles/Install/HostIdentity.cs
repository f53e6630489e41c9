using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>What identifies a host in its datacenter. If any of it changes, a new host replaces the old one.</summary>
/// <remarks>
/// Gossip refuses a new address for a running name, and Consul refuses a new name for a running node ID: issues 1580
/// and 6381 of hashicorp/consul.
/// </remarks>
/// <param name="Role">server, client or load_balancer.</param>
/// <param name="Node">The node name. Null for a load balancer.</param>
/// <param name="GossipPort">Null unless it is a server.</param>
/// <param name="RaftAddress">ADDRESS:PORT. Null unless it is a server whose address is known before it starts.</param>
public sealed record HostIdentity(string Role, string? Node, string Address, int? GossipPort, string? RaftAddress)
{
    /// <summary>
    /// The role, name and addresses by which the cluster knows a host. Only servers have a Raft address.
    /// </summary>
    public static HostIdentity FromHost(Host host) =>
        host switch
        {
            Agent { IsServer: true } server => new(
                server.Role.Name,
                server.NodeName,
                server.Address,
                server.Ports.SerfLan.Number,
                RaftAddressOf(server)
            ),
            Agent client => new(client.Role.Name, client.NodeName, client.Address, null, null),
            _ => new("load_balancer", null, host.Address, null, null),
        };

    /// <summary>One line. The engine and <c>install.sh</c> only compare it with an installed host's.</summary>
    public override string ToString()
    {
        string?[] parts = [Role, Node, Address, GossipPort?.ToString(CultureInfo.InvariantCulture), RaftAddress];
        return string.Join(' ', parts.OfType<string>());
    }

    /// <summary>The server's <c>IP:PORT</c> in Raft, or null if only the host knows its address.</summary>
    private static string? RaftAddressOf(Agent server)
    {
        var address = server.AdvertisedAddress;
        return Consul.Address.IsIP(address) && !Consul.Address.IsAny(address)
            ? Consul.Address.WithPort(address, server.Ports.Server)
            : null;
    }
}
