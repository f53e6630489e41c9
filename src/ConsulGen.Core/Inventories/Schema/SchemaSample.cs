using ConsulGen.Core.Formats;
using NJsonSchema;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Shortens an inventory to a sample that is valid only if the whole is. Of the hosts, services and other items that
/// the schema can't tell apart, it keeps the first. This holds for the keywords of <see cref="InventorySchema"/>, none
/// of which counts or compares items.
/// </summary>
internal sealed class SchemaSample
{
    /// <summary>What the schema can see of the nodes that are kept so far.</summary>
    private readonly StringBuilder _shape = new();

    private readonly HashSet<(JsonSchema Schema, string Shape)> _keptItems = [];

    public static YamlNode Create(YamlNode root, JsonSchema schema) => new SchemaSample().Shorten(root, schema);

    /// <summary>A text that is the same for two nodes only if the schema can't tell them apart.</summary>
    public static string DescribeShape(YamlNode node, JsonSchema schema)
    {
        var sample = new SchemaSample();
        sample.Shorten(node, schema);
        return sample._shape.ToString();
    }

    /// <param name="schema">Null if it isn't known. The node then stays whole.</param>
    private YamlNode Shorten(YamlNode node, JsonSchema? schema)
    {
        switch (node)
        {
            // The schema doesn't look into these, such as `vars` and the items of a `loop`.
            case YamlMapping when TakesAnyEntries(schema):
                return ShortenMapping(new YamlMapping(node.Span, []), schema);
            case YamlSequence when schema is { Item: null }:
                return ShortenSequence(new YamlSequence(node.Span, []), itemSchema: null);
            case YamlMapping mapping:
                return ShortenMapping(mapping, schema);
            case YamlSequence sequence:
                return ShortenSequence(sequence, schema?.Item?.ActualSchema);
            default:
                var (kind, text) = CoreSchema.Resolve((YamlScalar)node);
                _shape.Append(PlaceholderSyntax.IsVariableOrItem(text) ? -1 : (int)kind);
                AddText(schema is null || ReadsValue(schema, kind) ? text : "");
                return node;
        }
    }

    private YamlMapping ShortenMapping(YamlMapping mapping, JsonSchema? schema)
    {
        var hasFreeNames = schema is { PatternProperties.Count: 0, RequiredProperties.Count: 0 };
        var freeSchema = hasFreeNames ? schema!.AdditionalPropertiesSchema?.ActualSchema : null;
        var entries = ImmutableArray.CreateBuilder<YamlEntry>();
        _shape.Append('{');
        foreach (var (key, value) in mapping.Entries)
        {
            var kept = schema is not null && schema.Properties.TryGetValue(key.Text, out var property)
                ? Shorten(value, property.ActualSchema)
                : ShortenItem(value, freeSchema);
            if (kept is null)
                continue;
            AddText(key.Text);
            entries.Add(new(key, kept));
        }

        _shape.Append('}');
        return new YamlMapping(mapping.Span, entries.DrainToImmutable());
    }

    private YamlSequence ShortenSequence(YamlSequence sequence, JsonSchema? itemSchema)
    {
        var items = ImmutableArray.CreateBuilder<YamlNode>();
        _shape.Append('[');
        foreach (var item in sequence.Items)
            if (ShortenItem(item, itemSchema) is { } kept)
                items.Add(kept);
        _shape.Append(']');
        return new YamlSequence(sequence.Span, items.DrainToImmutable());
    }

    /// <returns>Null if the sample has such an item already.</returns>
    private YamlNode? ShortenItem(YamlNode item, JsonSchema? schema)
    {
        var start = _shape.Length;
        var shortened = Shorten(item, schema);
        if (schema is null || _keptItems.Add((schema, _shape.ToString(start, _shape.Length - start))))
            return shortened;
        _shape.Length = start;
        return null;
    }

    private static bool TakesAnyEntries(JsonSchema? schema) =>
        schema is { Properties.Count: 0, PatternProperties.Count: 0, RequiredProperties.Count: 0 }
        && schema is { AllowAdditionalProperties: true, AdditionalPropertiesSchema: null };

    /// <summary>Whether two scalars of this kind can get different results.</summary>
    private static bool ReadsValue(JsonSchema schema, ScalarKind kind) =>
        schema.Enumeration.Count > 0
        || (kind == ScalarKind.String ? schema.Pattern is not null : (schema.Minimum ?? schema.Maximum) is not null);

    private void AddText(string text) => _shape.Append('<').Append(text.Length).Append('>').Append(text);
}
