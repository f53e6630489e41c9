using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>What identifies a host in its datacenter. A host with another identity replaces the old one.</summary>
/// <remarks>
/// Gossip refuses a new address for a running name, and Consul refuses a new name for a running node ID: issues 1580
/// and 6381 of hashicorp/consul.
/// </remarks>
/// <param name="Role">server, client or load_balancer.</param>
/// <param name="Node">The node name. Null for a load balancer.</param>
/// <param name="Ports">The ports for gossip and for Raft. Null unless it is a server.</param>
/// <param name="Address">The host's <c>address</c>: an IP address or a DNS name.</param>
/// <param name="Advertised">The IP address that an agent gives to others. Null if only the host knows it.</param>
public sealed record HostIdentity(
    string Role,
    string? Node,
    (int? Gossip, int? Raft)? Ports,
    string Address,
    string? Advertised
)
{
    /// <summary><c>IP:PORT</c>. Null unless it is a server whose address is known before it starts.</summary>
    public string? RaftAddress =>
        Advertised is not null && Ports is { Raft: { } port } ? Consul.Address.WithPort(Advertised, port) : null;

    public static HostIdentity FromHost(Host host)
    {
        if (host is not Agent agent)
            return new("load_balancer", null, null, host.Address, host.Address);
        var advertised = agent.AdvertisedAddress;
        var isKnown = Consul.Address.IsIP(advertised) && !Consul.Address.IsAny(advertised);
        var ports = agent.IsServer ? (agent.Ports.SerfLan.Number, agent.Ports.Server.Number) : ((int?, int?)?)null;
        return new(agent.Role.Name, agent.NodeName, ports, agent.Address, isKnown ? advertised : null);
    }

    /// <summary>
    /// Whether both describe one host, although they can spell its address differently. The engine and
    /// <c>install.sh</c> have the same rule, and <c>tests/tables/same-host.tsv</c> tests all three.
    /// </summary>
    public bool IsSameHost(HostIdentity other)
    {
        if (Role != other.Role || Node != other.Node || Ports != other.Ports)
            return false;
        var areBothKnown = Advertised is not null && other.Advertised is not null;
        // A client can advertise another address after a restart. For a server, that makes it another peer in Raft.
        if (areBothKnown && Advertised != other.Advertised)
            return Role == "client" && Address == other.Address;
        if (Address == other.Address)
            return true;

        // A name can stand for the other one's IP address. Two names need the same advertised address to prove that.
        var isIP = Consul.Address.IsIP(Address);
        var isOtherIP = Consul.Address.IsIP(other.Address);
        return isIP != isOtherIP || (!isIP && areBothKnown);
    }

    /// <summary>Whether an agent gets another IP address, as far as the inventory shows.</summary>
    public bool MovesTo(HostIdentity next)
    {
        if (Advertised is not null && next.Advertised is not null)
            return Advertised != next.Advertised;
        return Address != next.Address && Consul.Address.IsIP(Address) && Consul.Address.IsIP(next.Address);
    }

    /// <summary>
    /// One line. Its last word is the address. If the host advertises another one, <c>=</c> and that address follow, or
    /// <c>=?</c> if only the host knows it.
    /// </summary>
    public override string ToString()
    {
        var ports = Ports is var (gossip, raft) ? FormattableString.Invariant($"{gossip} {raft}") : null;
        var address = Advertised == Address ? Address : $"{Address}={Advertised ?? "?"}";
        return string.Join(' ', new[] { Role, Node, ports, address }.OfType<string>());
    }
}
