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
        var unmatched = old.Agents.ToHashSet(ReferenceEqualityComparer.Instance);
        var predecessors = new Dictionary<Agent, Agent>(ReferenceEqualityComparer.Instance);
        Func<Agent, string?>[] keys = [agent => agent.NodeId, Name, NameAndAddress, Endpoint, Unit];
        foreach (var key in keys)
        {
            var candidates = IndexByUniqueKey(ListUnmatchedOld(), key);
            foreach (var (id, agent) in IndexByUniqueKey(ListUnmatchedNew(), key))
                if (candidates.TryGetValue(id, out var predecessor))
                    Pair(predecessor, agent);
        }

        // Duplicate names are an error that lint reports. They are matched by their order.
        var namesakes = ListUnmatchedOld().ToLookup(Name);
        foreach (var agents in ListUnmatchedNew().GroupBy(Name))
            foreach (var (predecessor, agent) in namesakes[agents.Key].Zip(agents))
                Pair(predecessor, agent);

        var keptOrAdded = next.Agents.Select(agent => new AgentChange(predecessors.GetValueOrDefault(agent), agent));
        var removed = ListUnmatchedOld().Select(agent => new AgentChange(agent, null));
        return keptOrAdded.Concat(removed);

        IEnumerable<Agent> ListUnmatchedOld() => old.Agents.Where(unmatched.Contains);

        IEnumerable<Agent> ListUnmatchedNew() => next.Agents.Where(agent => !predecessors.ContainsKey(agent));

        void Pair(Agent predecessor, Agent agent)
        {
            unmatched.Remove(predecessor);
            predecessors[agent] = predecessor;
        }
    }

    private static string NameAndAddress(Agent agent) => $"{agent.Name} {agent.Address}";

    private static string Name(Agent agent) => agent.BundlePath;

    /// <summary>Two names at the same address and port are the same agent.</summary>
    private static string? Endpoint(Agent agent) =>
        CreateKey(agent, agent.NetworkAddress.ToString(), agent.Ports.SerfLan.ToString());

    private static string? Unit(Agent agent) => CreateKey(agent, agent.MachineId.ToString(), agent.Install.Unit);

    private static string? CreateKey(Agent agent, string place, string part) =>
        agent.Address.Length > 0 ? $"{agent.Datacenter}/{place} {part}" : null;

    /// <summary>Agents by key. Skips keys that several agents have.</summary>
    private static Dictionary<string, Agent> IndexByUniqueKey(IEnumerable<Agent> agents, Func<Agent, string?> key) =>
        agents
            .Select(a => (Agent: a, Key: key(a)))
            .Where(a => a.Key is not null)
            .GroupBy(a => a.Key ?? "")
            .Where(g => g.Count() == 1)
            .ToDictionary(g => g.Key, g => g.First().Agent);
}
