using System.Runtime.CompilerServices;
using NJsonSchema;

namespace ConsulGen.Core.Inventories;

/// <summary>A part of the schema, with the keys that lead to it. Only the help of findings needs that.</summary>
/// <param name="Path">It has <see cref="AnyName"/> where the author chooses a key.</param>
/// <param name="Parent">Null where the search has started.</param>
internal sealed record SchemaPlace(ImmutableArray<string> Path, JsonSchema Schema, SchemaPlace? Parent)
{
    public const string AnyName = "NAME";

    /// <summary>Each unknown key of an inventory searches the schema several times.</summary>
    private static readonly ConditionalWeakTable<JsonSchema, List<SchemaPlace>> Lists = [];

    /// <summary>The path from its level. The search finds a key that only lower levels have in a trait first.</summary>
    public ImmutableArray<string> PathInLevel => Path is ["traits", _, _, ..] ? Path[2..] : Path;

    /// <summary>
    /// Lists a schema and all keys below it, the nearest first, without the items of lists. If several keys share a
    /// definition, its own keys are listed only below the first.
    /// </summary>
    public static IReadOnlyList<SchemaPlace> ListFrom(JsonSchema start) =>
        Lists.GetOrAdd(start, static schema => [.. Walk(schema)]);

    private static IEnumerable<SchemaPlace> Walk(JsonSchema start)
    {
        var expanded = new HashSet<JsonSchema>(ReferenceEqualityComparer.Instance);
        var waiting = new Queue<SchemaPlace>([new SchemaPlace([], start, null)]);
        while (waiting.TryDequeue(out var place))
        {
            yield return place;
            if (expanded.Add(place.Schema))
                foreach (var (key, child) in ListChildren(place.Schema))
                    waiting.Enqueue(new SchemaPlace(place.Path.Add(key), child.ActualSchema, place));
        }
    }

    private static IEnumerable<(string Key, JsonSchema Schema)> ListChildren(JsonSchema schema)
    {
        foreach (var (key, child) in schema.Properties)
            yield return (key, child);
        foreach (var child in schema.PatternProperties.Values)
            yield return (AnyName, child);
        if (schema.AdditionalPropertiesSchema is { } others)
            yield return (AnyName, others);
    }
}
