using ConsulGen.Core.Formats;
using NJsonSchema;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// A place below a level of the inventory, such as <c>services.web.port</c>, with the rules for a value there. Not
/// thread-safe, because it keeps the places below it.
/// </summary>
internal sealed class ValuePlace
{
    private readonly Dictionary<string, ValuePlace> _children = [];

    private ValuePlace(JsonSchema root, ValuePlace? parent, string? key, JsonSchema? schema)
    {
        RootSchema = root;
        Parent = parent;
        Path = parent?.Path.Add(key) ?? [];
        Schema = schema?.ActualSchema;
        Rules = Path is [{ } first] ? FindRules(first) : parent?.Rules ?? ValueRules.Plain;
    }

    public JsonSchema RootSchema { get; }

    /// <summary>Null for the level itself.</summary>
    public ValuePlace? Parent { get; }

    /// <summary>The keys from the level to here. A null stands for the items of a list.</summary>
    public ImmutableArray<string?> Path { get; }

    public bool IsListItem => Path is [.., null];

    /// <summary>Whether a text here is rendered as a Liquid template.</summary>
    public bool HoldsLiquid => Path is ["files", _, "text"] or ["apps", _, "policy"] or ["apps", _, "files", _, "text"];

    /// <summary>Null where any value is allowed, and below an unknown key.</summary>
    public JsonSchema? Schema { get; }

    public ValueRules Rules { get; }

    /// <summary>The place of the items, if a list stands here.</summary>
    public ValuePlace Items => field ??= new(RootSchema, this, null, Schema?.Item);

    /// <summary>Whether the schema accepts each string here.</summary>
    public bool TakesAnyText =>
        Schema is null || (Schema is { Pattern: null, Enumeration.Count: 0 } && Allows(JsonObjectType.String));

    public ValuePlace this[string key] =>
        _children.TryGetValue(key, out var child) ? child : _children[key] = new(RootSchema, this, key, Find(key));

    /// <summary>A level that has the keys of all levels.</summary>
    public static ValuePlace CreateLevel() => new(new InventorySchema().Root, null, null, null);

    public bool Allows(JsonObjectType type) => Schema is not null && (Schema.Type & type) != 0;

    public bool AllowsText(string text) =>
        Allows(JsonObjectType.String) && (Schema!.Pattern is null || Regex.IsMatch(text, Schema.Pattern));

    /// <summary>A level that has only this value, at this place.</summary>
    public YamlNode Wrap(YamlNode value) =>
        Path switch
        {
            [] => value,
            [.., { } key] =>
                Parent!.Wrap(new YamlMapping(value.Span, [new(new(value.Span, key, plain: false), value)])),
            _ => Parent!.Wrap(new YamlSequence(value.Span, [value])),
        };

    private static ValueRules FindRules(string key) =>
        key switch
        {
            "config_entries" or "external_services" => ValueRules.Lines | ValueRules.Secrets,
            "kv" => ValueRules.Lines,
            _ => LevelKey.Find(key)?.Rules ?? ValueRules.Plain,
        };

    private JsonSchema? Find(string key)
    {
        if (Parent is null)
            return ListLevels().Select(level => Find(level, key)).FirstOrDefault(found => found is not null);
        return Schema is null ? null : Find(Schema, key);
    }

    private static JsonSchema? Find(JsonSchema schema, string key) =>
        schema.Properties.TryGetValue(key, out var property)
            ? property
            : schema.PatternProperties.FirstOrDefault(pattern => Regex.IsMatch(key, pattern.Key)).Value
                ?? schema.AdditionalPropertiesSchema;

    private IEnumerable<JsonSchema> ListLevels()
    {
        var datacenter = RootSchema.Properties["datacenters"].ActualSchema.AdditionalPropertiesSchema!.ActualSchema;
        yield return datacenter;
        var group = datacenter.Properties["clients"].ActualSchema;
        yield return group;
        yield return group.Properties["hosts"].ActualSchema.AdditionalPropertiesSchema!.ActualSchema;
    }
}
