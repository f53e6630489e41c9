using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// For settings that must be the same on several agents. The minority is reported, whatever its order.
/// </summary>
internal static class Majority
{
    /// <summary>
    /// Groups of agents that agree, the one with the most servers first, then the one with the most agents.
    /// </summary>
    public static IEnumerable<IGrouping<TKey, Agent>> Groups<TKey>(IEnumerable<Agent> agents, Func<Agent, TKey> side) =>
        agents.GroupBy(side).OrderByDescending(s => s.Count(a => a.IsServer)).ThenByDescending(s => s.Count());

    /// <summary>An agent of the largest group. Null if there are no agents.</summary>
    public static Agent? Representative<TKey>(IEnumerable<Agent> agents, Func<Agent, TKey> side) =>
        Groups(agents, side).FirstOrDefault()?.First();
}
