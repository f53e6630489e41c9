using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A key of a configuration entry with its value, at any depth.</summary>
/// <param name="Parent">The mapping that has it.</param>
/// <param name="Prefix">As for <see cref="EntryKeys.GetChildren"/>.</param>
internal sealed record EntryField(WrittenEntry Written, MapValue Parent, Entry Entry, string Prefix)
{
    /// <summary>Its row in the table of keys, for the agent's release or a later one. Null if it has none.</summary>
    public EntryKey? Key { get; } =
        ListKeys(Prefix, Written.Agent.Version).FirstOrDefault(key => EntryKeys.IsSpelling(Entry.Key, key.Name));

    public string Kind => Written.Fields.Kind;

    /// <summary>Such as <c>routes[].match</c>.</summary>
    public string Path => Prefix[(Kind.Length + 1)..] + Entry.Key;

    /// <summary>Whether it is one of the keys that Consul Enterprise accepts at all levels of entries.</summary>
    public bool IsTenancy => Entry.Key.ToLowerInvariant() is "namespace" or "partition";

    public bool IsUnknown => Key is null && !IsTenancy && !IsIgnored;

    /// <summary>
    /// Whether the agent's Consul can have this unknown key. The table is incomplete for Enterprise and new releases,
    /// so only a likely typing mistake is certainly wrong there.
    /// </summary>
    public bool MayExist => (Version > EntryKeys.Instance.ReadUpTo || Version.IsEnterprise) && SimilarKey is null;

    /// <summary>The keys that the agent's release accepts in its mapping.</summary>
    public List<string> ValidKeys => ListValidKeys(Prefix, Version);

    public string? SimilarKey => Suggestion.For(Entry.Key, ValidKeys);

    private ConsulVersion Version => Written.Agent.Version;

    /// <summary>
    /// Consul accepts <c>kind</c> in all entries. <c>consul config read</c> prints the indexes, and Consul ignores
    /// them (validateUnusedKeys).
    /// </summary>
    private bool IsIgnored =>
        string.Equals(Entry.Key, "kind", StringComparison.OrdinalIgnoreCase) || Path is "CreateIndex" or "ModifyIndex";

    /// <summary>Lists the keys of all entries, but none below a key that the agent's Consul lacks.</summary>
    public static IEnumerable<EntryField> ListAll(Topology topology) =>
        WrittenEntry.In(topology).SelectMany(written => List(written, written.Fields.Map, written.Fields.Kind + "."));

    private static IEnumerable<EntryField> List(WrittenEntry written, MapValue map, string prefix)
    {
        // The rule invalid-config-entry reports unknown kinds.
        if (ListValidKeys(prefix, written.Agent.Version).Count == 0)
            return [];
        var fields = map.Entries.Select(entry => new EntryField(written, map, entry, prefix));
        return fields.SelectMany(field => field.ListChildren().Prepend(field));
    }

    private static IEnumerable<EntryKey> ListKeys(string prefix, ConsulVersion version) =>
        EntryKeys.Instance.GetChildren(prefix).Where(key => key.Removed is not { } removed || version < removed);

    private static List<string> ListValidKeys(string prefix, ConsulVersion version) =>
        [
            .. from key in ListKeys(prefix, version)
            where key.Since.Include(version.ClampedToNewest)
            select key.Name,
        ];

    private IEnumerable<EntryField> ListChildren()
    {
        if (Key?.ChildPrefix is not { } inside || !Key.Since.Include(Version.ClampedToNewest))
            return [];
        if (Key.IsEnterprise && !Version.IsEnterprise)
            return [];
        IEnumerable<Value> items = Entry.Value switch
        {
            MapValue map when Key.Type == "map<string,object>" => map.Entries.Select(e => e.Value),
            // Consul accepts a single item instead of a list with one item, and the reverse
            // (decode.HookWeakDecodeFromSlice).
            ListValue list => list.Items,
            _ => [Entry.Value],
        };
        return items.OfType<MapValue>().SelectMany(item => List(Written, item, inside));
    }
}
