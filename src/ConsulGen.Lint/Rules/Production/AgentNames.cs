using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal static class AgentNames
{
    /// <summary>The agents' names, or all agents in the datacenter. Begins a sentence.</summary>
    public static string Describe(IReadOnlyList<Agent> agents, Datacenter datacenter) =>
        agents.Count > 1 && agents.Count == datacenter.Agents.Length
            ? $"All agents in {datacenter.Name}"
            : HostList.Summarize(agents);
}
