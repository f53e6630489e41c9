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
        var withAddress = hosts.Where(host => host.Address.Length > 0);
        // Counting first saves a group for each of the many machines with one host.
        var shared = withAddress.CountBy(host => host.MachineId).Where(m => m.Value > 1).Select(m => m.Key).ToHashSet();
        var machines = new OrderedDictionary<MachineId, Machine>();
        if (shared.Count == 0)
            return machines;
        foreach (var group in withAddress.Where(host => shared.Contains(host.MachineId)).GroupBy(h => h.MachineId))
            machines.Add(group.Key, new Machine([.. group]));
        return machines;
    }
}
