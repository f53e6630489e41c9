using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Turns <see cref="YamlScalar.Overrides"/> back into bases. One document can't hold both a variable and the mapping
/// that it merges with.
/// </summary>
internal static class InventoryLayers
{
    /// <summary>Documents that merge to this one. Only the last one has all keys.</summary>
    public static List<YamlMapping> Split(YamlMapping map)
    {
        var entries = map.Entries.Select(Split).ToList();
        var count = entries.Select(layers => layers.Count).DefaultIfEmpty(1).Max();
        return
        [
            .. from height in Enumerable.Range(1, count).Reverse()
            select map.With(entries.Where(layers => layers.Count >= height).Select(layers => layers[^height])),
        ];
    }

    private static List<YamlEntry> Split(YamlEntry entry) =>
        [.. entry.Key.Overrides.Append(entry).SelectMany(SplitValue)];

    private static IEnumerable<YamlEntry> SplitValue(YamlEntry entry) =>
        entry.Value is YamlMapping map ? Split(map).Select(layer => entry with { Value = layer }) : [entry];
}
