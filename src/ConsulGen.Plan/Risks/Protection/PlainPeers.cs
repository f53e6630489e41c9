using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Finds the running agent that shows what a new one would have without its own lines for some keys. That also works
/// if such a line is a preset, a <c>null</c> or a variable, which the resolved settings don't show.
/// </summary>
/// <param name="hasMore">Whether the first agent has a protection that the second one lacks.</param>
internal sealed class PlainPeers(DatacenterChange change, string[] keys, Func<Agent, Agent, bool> hasMore)
{
    private readonly List<string> _sections = [.. keys.Select(key => new KeyPath(key).Root).Distinct()];

    private IEnumerable<Agent> RunningAgents => change.Old!.Servers.Concat(change.Old.Clients);

    private ILookup<(bool IsServer, string Levels), Agent> AgentsByLevels =>
        field ??= RunningAgents.ToLookup(agent => (agent.IsServer, Join(ListLevels(agent))));

    /// <summary>The best protected one of the running agents that differ only in their own lines.</summary>
    private Dictionary<(bool IsServer, string? Group, string Levels), Agent> BestOfGroups =>
        field ??= RunningAgents
            .GroupBy(agent => (agent.IsServer, agent.Group, Join(ListLevels(agent).Where(IsShared))))
            .ToDictionary(all => all.Key, all => all.Aggregate((best, next) => hasMore(next, best) ? next : best));

    /// <summary>The levels above hosts that have running agents. The lines of all others are an agent's own.</summary>
    private HashSet<LevelName> SharedLevels =>
        field ??=
        [
            .. change
                .Agents.Where(agent => agent is { Old: not null, New: not null })
                .SelectMany(agent => ListLevels(agent.Agent), (_, level) => level.Label)
                .Where(level => level.Kind != LevelKind.Host),
        ];

    /// <summary>
    /// Whether a host's variables can be those of its group, because a file such as Ansible's export repeats these for
    /// each host.
    /// </summary>
    public static bool HasExportedVariables(Agent agent) => agent.Sources.Entry?.ListedVariables is not null;

    /// <summary>
    /// Null if the agent has no such line. If each running agent has one, it takes the best protected one of its group.
    /// </summary>
    public Agent? Find(Agent agent)
    {
        var levels = ListLevels(agent);
        var own = levels.FindAll(level => !IsShared(level));
        if (own.Count == 0)
            return null;
        var shared = Join(levels.Where(IsShared));
        var plain = AgentsByLevels[(agent.IsServer, shared)].Concat(AgentsByLevels[(true, shared)]).FirstOrDefault();
        var mayInherit = HasExportedVariables(agent) && own is [{ Label.Kind: LevelKind.Host } host] && !HasLines(host);
        if (plain is not null && !mayInherit)
            return plain;
        return BestOfGroups.GetValueOrDefault((agent.IsServer, agent.Group, shared)) ?? plain;
    }

    /// <summary>Whether a value comes from a level that has running agents.</summary>
    public bool IsShared(Value value) =>
        value.Origin.Level is { } level && SharedLevels.Contains(level with { Preset = null });

    private static string Join(IEnumerable<Level> levels) => string.Join('\n', levels.Select(level => level.Label));

    private bool IsShared(Level level) => SharedLevels.Contains(level.Label);

    private bool HasLines(Level level) => ListLines(level).Any();

    /// <summary>The levels of an agent that have a line in the sections of the keys, or a variable of one.</summary>
    private List<Level> ListLevels(Agent agent)
    {
        var levels = new List<Level>();
        for (var level = agent.Sources.Entry?.Level; level is not null; level = level.Parent)
            levels.Add(level);
        var variables = new HashSet<string>();
        AddVariables(levels.SelectMany(ListLines));
        return levels.FindAll(level => HasLines(level) || variables.Any(name => FindVariable(level, name) is not null));

        void AddVariables(IEnumerable<Value> values)
        {
            foreach (var name in values.SelectMany(PlaceholderSyntax.ListVariables).Where(variables.Add))
                AddVariables(levels.Select(level => FindVariable(level, name)).OfType<Value>());
        }

        static Value? FindVariable(Level level, string name) => level.Settings.Map("vars")[name];
    }

    /// <summary>What a level writes in the sections of the keys. A variable for all of <c>agent</c> counts.</summary>
    private IEnumerable<Value> ListLines(Level level)
    {
        var agent = level.Settings["agent"];
        return _sections
            .SelectMany(section => new[] { level.Settings[section], agent is MapValue map ? map[section] : agent })
            .OfType<Value>();
    }
}
