using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Finds keys that have another name in the agent's release.</summary>
internal sealed class KeyRenames
{
    private static readonly Derived<KeyRenames> Shared = new(topology => new KeyRenames(topology));

    /// <summary>Keys with a new name and the same meaning. If both are in one map, by both names.</summary>
    private static readonly Dictionary<string, (AgentKey Old, AgentKey New)> Renamed = FindRenamed();

    private readonly Dictionary<SourceSpan, Fix> _fixes = [];

    private KeyRenames(Topology topology)
    {
        var refused = new HashSet<SourceSpan>();
        AgentKeyWalk.WalkDeclared(topology.Agents, (in visit) =>
        {
            if (NameFor(visit.Path, visit.Version) is not { } name)
                return true;
            if (name != visit.Entry.Key && Rename(visit, name) is { } fix)
                _fixes[visit.Entry.KeySpan] = fix;
            else
                refused.Add(visit.Entry.KeySpan);
            return true;
        });
        foreach (var place in refused)
            _fixes.Remove(place);
    }

    /// <summary>The fix for a key. Hosts can share a key, so it has one only if all need the same name.</summary>
    public static Fix? FindFix(SourceSpan key, Topology topology) =>
        Shared.For(topology)._fixes.GetValueOrDefault(key);

    /// <summary>A name such as <c>ui_config.enabled</c> moves the key into a new block.</summary>
    private static Fix? Rename(AgentKeyWalk.Visit visit, string name)
    {
        if (name.Split('.') is not [var block, var inner])
            return visit.Rename(name);
        var key = visit.Entry.KeySpan;
        var value = visit.Entry.Value.Span;
        var fitsOneLine = visit.Entry.Value is ScalarValue && key.Line == value.Line;
        if (visit.Map[block] is not null || !fitsOneLine)
            return null;
        var keyAndValue = key with { Length = value.Column + value.Length - key.Column };
        return new Fix(keyAndValue, $"{block}: {{ {inner}: {value.Text} }}");
    }

    /// <summary>The key's name in a release, relative to the old key's map. Null if it has none.</summary>
    private static string? NameFor(string path, ConsulVersion version)
    {
        if (!Renamed.TryGetValue(path, out var names))
            return null;
        if (names.New.IsKnownTo(version))
            return names.New.Path[Parent(names.Old.Path).Length..];
        return names.Old.Name;
    }

    private static Dictionary<string, (AgentKey, AgentKey)> FindRenamed()
    {
        var renamed = new Dictionary<string, (AgentKey, AgentKey)>();
        foreach (var old in AgentKeys.Instance.With("replacement"))
        {
            // A fix can only rename a key that has one replacement with the same meaning.
            if (old.Replacements is not [{ Companions: [], Difference: null } replacement])
                continue;
            var staysInMap = Parent(replacement.Key) == Parent(old.Path);
            var movesToUiConfig = Parent(replacement.Key) == "ui_config.";
            if (!staysInMap && !movesToUiConfig)
                continue;
            if (AgentKeys.Instance.Find(replacement.Key) is not { } key)
                continue;
            renamed.TryAdd(old.Path, (old, key));
            if (Parent(key.Path) == Parent(old.Path))
                renamed.TryAdd(key.Path, (old, key));
        }

        return renamed;
    }

    private static string Parent(string path) => path[..(path.LastIndexOf('.') + 1)];
}
