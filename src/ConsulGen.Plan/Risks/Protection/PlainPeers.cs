using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Finds the running agent that shows what a new one would have without its own lines for some keys. That also works
/// if such a line is a preset or a <c>null</c>, which the resolved settings don't show.
/// </summary>
internal sealed class PlainPeers(DatacenterChange change, HostPairs pairs, string[] keys)
{
    private readonly List<string> _sections = [.. keys.Select(key => new KeyPath(key).Root).Distinct()];

    private ILookup<(bool IsServer, string Levels), Agent> RunningAgents =>
        field ??= change
            .Old!.Servers.Concat(change.Old.Clients)
            .ToLookup(agent => (agent.IsServer, string.Join('\n', ListLevels(agent))));

    /// <summary>
    /// The levels above hosts that have running agents or their replacements. The lines of all others are an agent's
    /// own.
    /// </summary>
    private HashSet<LevelName> SharedLevels =>
        field ??=
        [
            .. change
                .Old!.Agents.Select(pairs.FindSuccessor)
                .OfType<Agent>()
                .SelectMany(ListLevels)
                .Where(level => level.Kind != LevelKind.Host),
        ];

    /// <summary>Whether a value comes from a level that has running agents.</summary>
    public bool IsShared(Value value) =>
        value.Origin.Level is { } level && SharedLevels.Contains(level with { Preset = null });

    /// <summary>
    /// Null if the agent has no such line, or if each agent that inherits the same has one. For a client, it can be a
    /// server.
    /// </summary>
    public Agent? Find(Agent agent)
    {
        var levels = ListLevels(agent).ToList();
        if (levels.RemoveAll(level => !SharedLevels.Contains(level)) == 0)
            return null;
        var shared = string.Join('\n', levels);
        return RunningAgents[(agent.IsServer, shared)].Concat(RunningAgents[(true, shared)]).FirstOrDefault();
    }

    /// <summary>The levels of an agent that have a line in the sections of the keys.</summary>
    private IEnumerable<LevelName> ListLevels(Agent agent)
    {
        for (var level = agent.Sources.Entry?.Level; level is not null; level = level.Parent)
            if (HasSection(level.Settings) || HasSection(level.Settings.Map("agent")))
                yield return level.Label;

        bool HasSection(MapValue settings) => settings.Entries.Any(entry => _sections.Contains(entry.Key));
    }
}
