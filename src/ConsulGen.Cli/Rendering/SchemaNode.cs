using ConsulGen.Core.Inventories;

namespace ConsulGen.Cli;

/// <summary>The schema's description and allowed values for a path in an inventory.</summary>
internal sealed class SchemaNode
{
    /// <summary>The node as it is written, which can be a <c>$ref</c> to a definition.</summary>
    private readonly JsonElement _written;
    private readonly JsonElement _resolved;

    private SchemaNode(JsonElement own)
    {
        _written = own;
        _resolved = own.TryGetProperty("$ref", out var reference)
            ? InventorySchema.File.GetProperty("definitions").GetProperty(InventorySchema.NameOf(reference))
            : own;
    }

    public string? Description => Text(_written, "description") ?? Text(_resolved, "description");

    /// <summary>The keys that the schema names, in its order.</summary>
    public IEnumerable<(string Name, SchemaNode Schema)> Keys
    {
        get
        {
            foreach (var property in Members("properties"))
                yield return (property.Name, new SchemaNode(property.Value));
            foreach (var pattern in Members("patternProperties"))
                if (InventorySchema.WordOf(pattern.Name) is { Length: > 0 } name)
                    yield return (name, new SchemaNode(pattern.Value));
        }
    }

    /// <summary>The usual ones of another program's keys, where the inventory accepts any.</summary>
    public IEnumerable<string> UsualKeys =>
        from part in _resolved.TryGetProperty("allOf", out var parts) ? parts.EnumerateArray() : default
        // What only editors need is outside of the definitions.
        where !part.TryGetProperty("$ref", out _)
        from key in new SchemaNode(part).Keys
        select key.Name;

    /// <summary>The name of its definition. Null if it is written in place.</summary>
    public string? Definition => _written.TryGetProperty("$ref", out var to) ? InventorySchema.NameOf(to) : null;

    /// <summary>The value below a key that the author names, such as a service. Null if there is none.</summary>
    public SchemaNode? Named => FindObject("additionalProperties");

    /// <summary>An item of a list, or else this node.</summary>
    public SchemaNode ItemOrSelf => FindObject("items") ?? this;

    /// <summary>The allowed words, or examples if any text is allowed.</summary>
    public IEnumerable<string> Values
    {
        get
        {
            if (_resolved.TryGetProperty("enum", out var words))
                return Words(words);
            if (Types.Contains("boolean"))
                return ["true", "false"];
            if (_written.TryGetProperty("examples", out var ownExamples))
                return Words(ownExamples);
            return _resolved.TryGetProperty("examples", out var examples) ? Words(examples) : [];
        }
    }

    private IEnumerable<string?> Types
    {
        get
        {
            if (!_resolved.TryGetProperty("type", out var type))
                return [];
            if (type.ValueKind == JsonValueKind.String)
                return [type.GetString()];
            return type.EnumerateArray().Select(t => t.GetString());
        }
    }

    /// <summary>The part of the schema at a path of keys, or null if the schema doesn't have the path.</summary>
    public static SchemaNode? At(IEnumerable<string> path)
    {
        SchemaNode? place = new(InventorySchema.File);
        foreach (var key in path)
            place = place?.ItemOrSelf.FindChild(key);
        return place;
    }

    private SchemaNode? FindChild(string key)
    {
        if (_resolved.TryGetProperty("properties", out var properties) && properties.TryGetProperty(key, out var named))
            return new SchemaNode(named);
        if (_resolved.TryGetProperty("patternProperties", out var patterns))
            foreach (var pattern in patterns.EnumerateObject())
                if (Regex.IsMatch(key, pattern.Name, RegexOptions.CultureInvariant, TimeSpan.FromSeconds(1)))
                    return new SchemaNode(pattern.Value);
        return Named;
    }

    private SchemaNode? FindObject(string keyword) =>
        _resolved.TryGetProperty(keyword, out var inner) && inner.ValueKind == JsonValueKind.Object ? new(inner) : null;

    private static IEnumerable<string> Words(JsonElement list) =>
        list.ValueKind == JsonValueKind.Array ? list.EnumerateArray().Where(IsScalar).Select(w => w.ToString()) : [];

    private static bool IsScalar(JsonElement json) =>
        json.ValueKind is JsonValueKind.String or JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False;

    private JsonElement.ObjectEnumerator Members(string keyword) =>
        _resolved.TryGetProperty(keyword, out var members) ? members.EnumerateObject() : default;

    private static string? Text(JsonElement schema, string keyword) =>
        schema.TryGetProperty(keyword, out var text) ? text.GetString() : null;
}
