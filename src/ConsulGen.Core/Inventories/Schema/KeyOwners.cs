using System.Collections.Frozen;

namespace ConsulGen.Core.Inventories;

/// <summary>Finds the section of the inventory that has a key, for a key that stands in another one.</summary>
public static class KeyOwners
{
    /// <summary>Only keys of several words, because one such as <c>name</c> means something else everywhere.</summary>
    private static readonly Lazy<FrozenDictionary<string, string>> Sections = new(() =>
        SchemaPlace
            .ListFrom(new InventorySchema().Root)
            .Where(place => place is { PathInLevel.Length: > 1, Schema.IsDeprecated: false })
            .Where(place => place.Path[^1].Contains('_', StringComparison.Ordinal))
            .DistinctBy(place => place.Path[^1])
            .ToFrozenDictionary(place => place.Path[^1], place => string.Join('.', place.PathInLevel.SkipLast(1)))
    );

    /// <summary>A help that names <c>prometheus.jobs.NAME</c> for <c>metrics_path</c>. Null if none has it.</summary>
    public static string? Suggest(string key) =>
        Sections.Value.TryGetValue(key, out var section) ? $"`{key}` is a key of `{section}`. Move it there." : null;
}
