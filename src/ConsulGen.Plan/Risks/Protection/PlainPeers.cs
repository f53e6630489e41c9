using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Finds the running agent that shows what a new one would have without its own lines for some keys. That also works
/// if such a line is a preset or a <c>null</c>, which the resolved settings don't show.
/// </summary>
internal sealed class PlainPeers(Datacenter running, string[] keys)
{
    private readonly List<string> _sections = [.. keys.Select(key => new KeyPath(key).Root).Distinct()];

    private ILookup<(bool IsServer, string Levels), Agent> PlainAgents =>
        field ??= running
            .Servers.Concat(running.Clients)
            .Where(agent => !HasOwnLine(agent))
            .ToLookup(agent => (agent.IsServer, NameLevels(agent)));

    /// <summary>Null if the agent has no such line, or if each agent that inherits the same has one.</summary>
    public Agent? Find(Agent agent)
    {
        if (!HasOwnLine(agent))
            return null;
        var levels = NameLevels(agent);
        return PlainAgents[(agent.IsServer, levels)].Concat(PlainAgents[(true, levels)]).FirstOrDefault();
    }

    private bool HasOwnLine(Agent agent) => ListLevels(agent).Any(level => level.Kind == LevelKind.Host);

    private string NameLevels(Agent agent) =>
        string.Join('\n', ListLevels(agent).Where(level => level.Kind != LevelKind.Host));

    /// <summary>The levels of an agent that have a line in the sections of the keys.</summary>
    private IEnumerable<LevelName> ListLevels(Agent agent)
    {
        for (var level = agent.Sources.Entry?.Level; level is not null; level = level.Parent)
            if (HasSection(level.Settings) || HasSection(level.Settings.Map("agent")))
                yield return level.Label;

        bool HasSection(MapValue settings) => settings.Entries.Any(entry => _sections.Contains(entry.Key));
    }
}
