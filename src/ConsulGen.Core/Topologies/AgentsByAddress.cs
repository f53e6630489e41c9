using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>Finds agents by their addresses.</summary>
public static class AgentsByAddress
{
    /// <summary>The agents of a datacenter by the addresses that others use for them.</summary>
    public static Dictionary<string, List<Agent>> Create(ImmutableArray<Agent> agents) => Index(agents, LanAddresses);

    /// <summary>
    /// Servers by the addresses that other datacenters can use for them, including their LAN addresses.
    /// </summary>
    public static Dictionary<string, List<Agent>> IndexByWanAddress(IEnumerable<Datacenter> datacenters) =>
        Index(datacenters.SelectMany(d => d.Servers), server =>
            [server.WanAddress, server.Config.Text("advertise_addr_wan"), .. LanAddresses(server)]
        );

    private static string?[] LanAddresses(Agent agent) =>
        [agent.Address, agent.Config.Text("advertise_addr"), agent.BindAddress];

    private static Dictionary<string, List<Agent>> Index(IEnumerable<Agent> hosts, Func<Agent, string?[]> known)
    {
        var agents = new Dictionary<string, List<Agent>>(StringComparer.OrdinalIgnoreCase);
        foreach (var agent in hosts)
            foreach (var candidate in known(agent))
            {
                if (string.IsNullOrEmpty(candidate) || Address.IsAny(candidate))
                    continue;
                var address = Address.Canonical(candidate);
                if (!agents.TryGetValue(address, out var list))
                    agents[address] = list = new(capacity: 1);
                // Several keys often have the same address.
                if (list.Count == 0 || !ReferenceEquals(list[^1], agent))
                    list.Add(agent);
            }

        return agents;
    }
}
