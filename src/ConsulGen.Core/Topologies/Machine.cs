namespace ConsulGen.Core.Topologies;

/// <summary>
/// One operating system with all hosts on it. Hosts with the same address are on the same machine: several agents, load
/// balancers of several datacenters, or both.
/// </summary>
/// <param name="Hosts">At least one, in the order of <see cref="Topology.Hosts"/>.</param>
public sealed record Machine(ImmutableArray<Host> Hosts)
{
    public IEnumerable<Agent> Agents => Hosts.OfType<Agent>();

    public IEnumerable<LoadBalancer> LoadBalancers => Hosts.OfType<LoadBalancer>();

    /// <summary>
    /// The machines with several hosts, by <see cref="Host.MachineId"/>, in the order of their first hosts. A host
    /// without an address is alone.
    /// </summary>
    public static OrderedDictionary<MachineId, Machine> FindShared(IEnumerable<Host> hosts)
    {
        var known = new HashSet<MachineId>();
        var shared = new HashSet<MachineId>();
        foreach (var host in hosts)
            if (host.Address.Length > 0 && !known.Add(host.MachineId))
                shared.Add(host.MachineId);
        var machines = new OrderedDictionary<MachineId, Machine>();
        if (shared.Count == 0)
            return machines;
        foreach (
            var group in hosts
                .Where(h => h.Address.Length > 0 && shared.Contains(h.MachineId))
                .GroupBy(h => h.MachineId)
        )
            machines.Add(group.Key, new Machine([.. group]));
        return machines;
    }
}
