using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Reports an override that misses its target by a typo, such as <c>services: { wbe: null }</c>. The schema can't,
/// because the author chooses these names.
/// </summary>
public static class MisspelledNames
{
    /// <summary>Each unknown name is compared with all others, so this keeps the time linear.</summary>
    private const int MaxUnknownNames = 100;

    private static readonly string[][] NamedItems = [["agent", "node_meta"], ["apps"], ["files"], ["services"]];

    /// <param name="files">All YAML of the inventory, also what a base or a group without hosts defines.</param>
    public static void Report(Topology topology, IEnumerable<YamlNode?> files, FindingBag findings)
    {
        var levels = new HashSet<Level>();
        foreach (var host in topology.Hosts)
            for (var level = host.Sources.Entry?.Level; level is not null && levels.Add(level); level = level.Parent)
                continue;
        var written = new Lazy<HashSet<string>>(() => [.. files.SelectMany(ListDefinedKeys)]);
        foreach (var path in NamedItems)
        {
            var values = levels.Select(level => level.Settings.At(path)).OfType<Value>().ToList();
            // A variable can define any name.
            if (values.Exists(PendingMerge.HasUnknownShape))
                continue;
            var entries = values.OfType<MapValue>().SelectMany(map => map.Entries).ToLookup(IsOverride);
            var defined = entries[false].Select(entry => entry.Key).ToHashSet();
            var unknown = entries[true].Where(entry => !defined.Contains(entry.Key)).GroupBy(entry => entry.Key);
            foreach (var overrides in unknown.Take(MaxUnknownNames))
            {
                if (Suggestion.For(overrides.Key, defined) is not { } meant || written.Value.Contains(overrides.Key))
                    continue;
                foreach (var entry in overrides.DistinctBy(entry => entry.KeySpan))
                    findings.Add(
                        UnusedSettings.Rule,
                        entry.KeySpan,
                        $"`{entry.Key}` changes nothing that is inherited, because `{string.Join('.', path)}` has no "
                            + "such name elsewhere.",
                        $"Did you mean `{meant}`?"
                    );
            }
        }
    }

    /// <summary>Whether it only removes an inherited item, or adds to its lists.</summary>
    private static bool IsOverride(Entry entry) =>
        entry.Value is MapValue { IsEmpty: false } map
            ? map.Entries.All(inner => inner.Value is ListValue { Adds: true })
            : entry.Value is ScalarValue { Kind: ScalarKind.Null };

    private static IEnumerable<string> ListDefinedKeys(YamlNode? node) =>
        from entry in (node as YamlMapping)?.Entries ?? []
        from key in ListDefinedKeys(entry.Value).Concat(IsOverride(entry.Value) ? [] : [entry.Key.Text])
        select key;

    private static bool IsOverride(YamlNode node) =>
        node is YamlMapping map
            ? map.Entries.Length > 0 && map.Entries.All(entry => entry.Key.Text.EndsWith('+'))
            : node is YamlScalar scalar && CoreSchema.Resolve(scalar) is { Kind: ScalarKind.Null };
}
