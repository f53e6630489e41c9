using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Finds the new agent for each old one: by node id, then by name in the same datacenter, then by name and address if
/// it changes its datacenter, then by machine if it is renamed.
/// </summary>
internal static class HostMatching
{
    public static IEnumerable<AgentChange> Match(Topology old, Topology next)
    {
        var left = old.Agents.ToHashSet(ReferenceEqualityComparer.Instance);
        var matched = new Dictionary<Agent, Agent>(ReferenceEqualityComparer.Instance);
        foreach (
            var key in new Func<Agent, string?>[] { a => a.NodeId, Name, a => $"{a.Name} {a.Address}", Endpoint, Unit }
        )
        {
            var before = Unique(old.Agents.Where(left.Contains), key);
            foreach (var (id, agent) in Unique(next.Agents.Where(a => !matched.ContainsKey(a)), key))
                if (before.TryGetValue(id, out var former) && left.Remove(former))
                    matched[agent] = former;
        }

        // Duplicate names are an error that lint reports. They are matched by their order.
        var namesakes = old
            .Agents.Where(left.Contains)
            .GroupBy(Name)
            .ToDictionary(g => g.Key, g => new Queue<Agent>(g));
        foreach (var agent in next.Agents.Where(a => !matched.ContainsKey(a)))
            if (
                namesakes.TryGetValue(Name(agent), out var formers)
                && formers.TryDequeue(out var former)
                && left.Remove(former)
            )
                matched[agent] = former;

        return next
            .Agents.Select(a => new AgentChange(matched.GetValueOrDefault(a), a))
            .Concat(old.Agents.Where(left.Contains).Select(a => new AgentChange(a, null)));
    }

    private static string Name(Agent agent) => agent.BundlePath;

    /// <summary>Two names at the same address and port are the same agent.</summary>
    private static string? Endpoint(Agent agent) =>
        At(agent, agent.NetworkAddress.ToString(), agent.Ports.SerfLan.ToString());

    private static string? Unit(Agent agent) => At(agent, agent.MachineId.ToString(), agent.Install.Unit);

    private static string? At(Agent agent, string place, string part) =>
        agent.Address.Length > 0 ? $"{agent.Datacenter}/{place} {part}" : null;

    /// <summary>Agents by key. Skips keys that several agents have.</summary>
    private static Dictionary<string, Agent> Unique(IEnumerable<Agent> agents, Func<Agent, string?> key) =>
        agents
            .Select(a => (Agent: a, Key: key(a)))
            .Where(a => a.Key is not null)
            .GroupBy(a => a.Key ?? "")
            .Where(g => g.Count() == 1)
            .ToDictionary(g => g.Key, g => g.First().Agent);
}
