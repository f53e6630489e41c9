using NJsonSchema;

namespace ConsulGen.Core;

/// <summary>
/// A fast check whether an inventory matches the schema. Only if it doesn't, the slower schema library finds out why.
/// If the two could differ, this check says no. Each part of the schema is read when it is first used.
/// </summary>
internal sealed class SchemaShape
{
    /// <summary>The schema without descriptions. A test generates the file.</summary>
    private static readonly Lazy<JsonDocument> File = new(() =>
        JsonDocument.Parse(Resources.Open("inventory-shape.json"))
    );

    /// <summary>Kept for the next inventory: editors check one after each key stroke.</summary>
    [ThreadStatic]
    private static SchemaShape? _ofInventory;

    private readonly JsonObjectType _types = JsonObjectType.None;
    private readonly Dictionary<string, ShapeNode> _properties = new(StringComparer.Ordinal);
    private readonly List<(Regex Name, ShapeNode ShapeNode)> _patternProperties = [];
    private readonly ShapeNode? _otherProperties;
    private readonly bool _takesOtherProperties = true;
    private readonly List<string> _required = [];
    private readonly ShapeNode? _items;
    private readonly HashSet<string>? _words;
    private readonly Regex? _pattern;
    private readonly decimal _minimum = decimal.MinValue;
    private readonly decimal _maximum = decimal.MaxValue;

    private SchemaShape(JsonElement json, Definitions definitions)
    {
        foreach (var keyword in json.EnumerateObject())
        {
            var value = keyword.Value;
            switch (keyword.Name)
            {
                case "type":
                    _types = InventorySchema.ReadType(value);
                    break;
                case "enum":
                    _words = value.EnumerateArray().Select(item => item.ToString()).ToHashSet(StringComparer.Ordinal);
                    break;
                case "pattern":
                    _pattern = Pattern(value.GetString());
                    break;
                case "minimum":
                    _minimum = value.GetDecimal();
                    break;
                case "maximum":
                    _maximum = value.GetDecimal();
                    break;
                case "required":
                    _required.AddRange(value.EnumerateArray().Select(name => name.GetString() ?? ""));
                    break;
                case "properties":
                    foreach (var property in value.EnumerateObject())
                        _properties[property.Name] = new ShapeNode(property.Value, definitions);
                    break;
                case "patternProperties":
                    foreach (var property in value.EnumerateObject())
                        if (InventorySchema.WordOf(property.Name) is { } word)
                            _properties[word] = new ShapeNode(property.Value, definitions);
                        else
                            _patternProperties.Add(
                                (Pattern(property.Name), new ShapeNode(property.Value, definitions))
                            );
                    break;
                case "additionalProperties":
                    if (value.ValueKind == JsonValueKind.Object)
                        _otherProperties = new ShapeNode(value, definitions);
                    else
                        _takesOtherProperties = value.GetBoolean();
                    break;
                case "items":
                    _items = new ShapeNode(value, definitions);
                    break;
                default:
                    InventorySchema.RequireNote(keyword.Name);
                    break;
            }
        }
    }

    /// <summary>Whether the schema library would find no mistake.</summary>
    public static bool AcceptsInventory(YamlMapping root)
    {
        var file = File.Value.RootElement;
        _ofInventory ??= new SchemaShape(file, new Definitions(file.GetProperty("definitions")));
        return _ofInventory.Accepts(root);
    }

    private bool Accepts(YamlNode node) =>
        node switch
        {
            YamlScalar scalar => AcceptsScalar(scalar),
            YamlSequence sequence => AllowsType(JsonObjectType.Array)
                && _words is null
                && (_items is null || AcceptsItems(sequence, _items.Shape)),
            YamlMapping mapping => AllowsType(JsonObjectType.Object) && _words is null && AcceptsEntries(mapping),
            _ => false,
        };

    private bool AcceptsScalar(YamlScalar scalar)
    {
        var (kind, text) = CoreSchema.Resolve(scalar);
        return kind switch
        {
            ScalarKind.String => AllowsType(JsonObjectType.String)
                && (_words?.Contains(text) ?? true)
                && (_pattern?.IsMatch(text) ?? true),
            ScalarKind.Integer => AllowsType(JsonObjectType.Integer | JsonObjectType.Number)
                && (_words?.Contains(text) ?? true)
                && IsInRange(text),
            ScalarKind.Float => AllowsType(JsonObjectType.Number) && _words is null && IsInRange(text),
            ScalarKind.Boolean => AllowsType(JsonObjectType.Boolean) && _words is null,
            _ => AllowsType(JsonObjectType.Null) && _words is null,
        };
    }

    private static bool AcceptsItems(YamlSequence sequence, SchemaShape shape)
    {
        foreach (var item in sequence.Items)
            if (!shape.Accepts(item))
                return false;
        return true;
    }

    private bool AcceptsEntries(YamlMapping mapping)
    {
        foreach (var name in _required)
            if (mapping[name] is null)
                return false;
        foreach (var (key, value) in mapping.Entries)
        {
            if (
                _properties.TryGetValue(key.Text, out var property)
                    ? !property.Shape.Accepts(value)
                    : !AcceptsAdditionalProperty(key.Text, value)
            )
                return false;
        }

        return true;
    }

    private bool AcceptsAdditionalProperty(string key, YamlNode value)
    {
        var isNamed = false;
        foreach (var (name, part) in _patternProperties)
        {
            if (!name.IsMatch(key))
                continue;
            isNamed = true;
            if (!part.Shape.Accepts(value))
                return false;
        }

        return isNamed || (_otherProperties?.Shape.Accepts(value) ?? _takesOtherProperties);
    }

    private bool AllowsType(JsonObjectType type) => _types == JsonObjectType.None || (_types & type) != 0;

    private bool IsInRange(string number) =>
        decimal.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
        && value >= _minimum
        && value <= _maximum;

    private static Regex Pattern(string? pattern) => new(pattern ?? "", RegexOptions.CultureInvariant);

    /// <summary>A part of the schema that is read when it is first used.</summary>
    private sealed class ShapeNode(JsonElement json, Definitions definitions)
    {
        private SchemaShape? _shape;

        public SchemaShape Shape =>
            _shape ??= json.TryGetProperty("$ref", out var reference)
                ? definitions.Get(reference)
                : new SchemaShape(json, definitions);
    }

    /// <summary>The definitions that <c>$ref</c> refers to. Each is read once.</summary>
    private sealed class Definitions(JsonElement json)
    {
        private readonly Dictionary<string, SchemaShape> _read = new(StringComparer.Ordinal);

        public SchemaShape Get(JsonElement reference)
        {
            var name = InventorySchema.NameOf(reference);
            return _read.TryGetValue(name, out var known)
                ? known
                : _read[name] = new SchemaShape(json.GetProperty(name), this);
        }
    }
}
