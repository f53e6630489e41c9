namespace ConsulGen.Lint;

/// <summary>Finds keys that have another name in the agent's release.</summary>
internal static class KeyRenames
{
    /// <summary>Keys with a new name in the same map and with the same meaning, by both names.</summary>
    private static readonly Dictionary<string, (AgentKey Old, AgentKey New)> Renamed = FindRenamed();

    /// <summary>
    /// Fixes by the position of the key. Hosts can share a key, so it is renamed only if all of them need the same
    /// name.
    /// </summary>
    public static IReadOnlyDictionary<SourceSpan, Fix> Find(Topology topology)
    {
        var renames = new Dictionary<SourceSpan, Fix>();
        var refused = new HashSet<SourceSpan>();
        AgentKeyWalk.WalkDeclared(topology.Agents, visit =>
        {
            if (NameFor(visit.Path, visit.Version) is not { } name)
                return true;
            if (name != visit.Entry.Key && visit.Rename(name) is { } fix)
                renames[visit.Entry.KeySpan] = fix;
            else
                refused.Add(visit.Entry.KeySpan);
            return true;
        });
        foreach (var place in refused)
            renames.Remove(place);
        return renames;
    }

    /// <summary>The key's name in a release. Null if it has none.</summary>
    private static string? NameFor(string path, ConsulVersion version) =>
        !Renamed.TryGetValue(path, out var names) ? null
        : names.New.IsKnownTo(version) ? names.New.Name
        : names.Old.Name;

    private static Dictionary<string, (AgentKey, AgentKey)> FindRenamed()
    {
        var renamed = new Dictionary<string, (AgentKey, AgentKey)>(StringComparer.Ordinal);
        foreach (var old in AgentKeys.Instance.With("replacement"))
            if (
                old.Replacements is [{ Companions: [], Difference: null } only]
                && Parent(only.Key) == Parent(old.Path)
                && AgentKeys.Instance.Find(only.Key) is { } key
            )
            {
                renamed.TryAdd(old.Path, (old, key));
                renamed.TryAdd(key.Path, (old, key));
            }

        return renamed;
    }

    private static string Parent(string path) => path[..(path.LastIndexOf('.') + 1)];
}
