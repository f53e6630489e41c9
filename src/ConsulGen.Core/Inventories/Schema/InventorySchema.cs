using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using NJsonSchema;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// The published schema as objects of NJsonSchema. They are built here from the schema file, because the library's own
/// reader needs reflection, which native binaries don't have. An unknown keyword causes an exception. Each part is read
/// when it is first used, because an inventory uses only a few.
/// </summary>
public sealed class InventorySchema
{
    private const string FileName = "inventory.schema.json";

    private static readonly Lazy<JsonElement> ParsedFile =
        new(() => JsonDocument.Parse(Resources.Bytes(FileName)).RootElement);

    private readonly JsonElement _definitions;
    private readonly Dictionary<string, JsonSchema> _read = [];

    /// <summary>Not thread-safe, because it keeps the parts that it has read.</summary>
    public InventorySchema()
    {
        _definitions = File.GetProperty("definitions");
        Root = Read(File);
    }

    /// <summary>The schema file, for <c>consulgen schema</c>.</summary>
    public static string FileText => Resources.Text(FileName);

    /// <summary>The parsed schema file, with its descriptions and examples.</summary>
    public static JsonElement File => ParsedFile.Value;

    /// <summary>The names of the risks that <c>plan</c> reports.</summary>
    public static IEnumerable<string> RiskNames
    {
        get
        {
            var risk = File.GetProperty("definitions").GetProperty("risk").GetProperty("properties");
            return risk.GetProperty("accept").GetProperty("enum").EnumerateArray().Select(name => $"{name}");
        }
    }

    public JsonSchema Root { get; }

    /// <summary>The schema's description of the expected value. Null if it has none.</summary>
    public static string? Expected(JsonSchema schema, string keyword) =>
        schema.ActualSchema.ExtensionData is { } data && data.TryGetValue(keyword, out var text)
            ? text as string
            : null;

    /// <summary>The <c>default</c> of a key, such as <c>prometheus.jobs.NAME.consul_labels</c>.</summary>
    /// <exception cref="KeyNotFoundException">The schema has no such key, or no default for it.</exception>
    public static JsonElement DefaultOf(string path) => Find(path).GetProperty("x-default");

    /// <summary>Whether the mapping at a path, such as <c>consul</c>, can have the key.</summary>
    /// <exception cref="KeyNotFoundException">The schema has no such mapping.</exception>
    public static bool HasKey(string path, string key) =>
        Resolve(Find(path)).GetProperty("properties").TryGetProperty(key, out _);

    private static JsonElement Find(string path)
    {
        var schema = File;
        foreach (var key in path.Split('.'))
        {
            schema = key == SchemaPlace.AnyName
                ? Resolve(schema).GetProperty("additionalProperties")
                : Resolve(schema).GetProperty("properties").GetProperty(key);
        }

        return schema;
    }

    private static JsonElement Resolve(JsonElement schema) =>
        schema.TryGetProperty("$ref", out var reference)
            ? File.GetProperty("definitions").GetProperty(NameOf(reference))
            : schema;

    private JsonSchema Read(JsonElement json)
    {
        if (json.TryGetProperty("$ref", out var reference))
            return Definition(NameOf(reference));
        var schema = new JsonSchema();
        foreach (var keyword in json.EnumerateObject())
            ReadKeyword(keyword.Name, keyword.Value, schema);
        return schema;
    }

    private JsonSchema Definition(string name) => _read.GetOrAdd(name, _ => Read(_definitions.GetProperty(name)));

    /// <remarks><see cref="SchemaSample"/> must know each keyword that reads a value.</remarks>
    private void ReadKeyword(string keyword, JsonElement value, JsonSchema schema)
    {
        switch (keyword)
        {
            // Editors see one file, which can inherit a key, or remove one with null. So only the merged inventory
            // must meet x-required, and the x-type that follows a type.
            case "type" or "x-type":
                schema.Type = ReadType(value);
                break;
            case "enum":
                foreach (var item in value.EnumerateArray())
                    schema.Enumeration.Add(item.ValueKind == JsonValueKind.Number ? item.GetInt64() : item.GetString());
                break;
            case "pattern":
                schema.Pattern = value.GetString();
                break;
            case "minimum":
                schema.Minimum = value.GetDecimal();
                break;
            case "maximum":
                schema.Maximum = value.GetDecimal();
                break;
            case "required" or "x-required":
                foreach (var name in value.EnumerateArray())
                    schema.RequiredProperties.Add(name.GetString() ?? "");
                break;
            case "properties":
                foreach (var property in value.EnumerateObject())
                    schema.Properties[property.Name] = new LazySchema(property.Value, this);
                break;
            case "patternProperties":
                foreach (var property in value.EnumerateObject())
                    if (WordOf(property.Name) is { } word)
                        schema.Properties[word] = new LazySchema(property.Value, this);
                    else
                        schema.PatternProperties[property.Name] = new LazySchema(property.Value, this);
                break;
            case "additionalProperties":
                if (value.ValueKind == JsonValueKind.Object)
                    schema.AdditionalPropertiesSchema = new LazySchema(value, this);
                else
                    schema.AllowAdditionalProperties = value.GetBoolean();
                break;
            case "items":
                schema.Item = new LazySchema(value, this);
                break;
            case "x-expected" or "x-words" or "x-rule" or "x-secret":
                schema.ExtensionData ??= new Dictionary<string, object?>();
                schema.ExtensionData[keyword] = value.GetString();
                break;
            case "x-examples":
                schema.ExtensionData ??= new Dictionary<string, object?>();
                schema.ExtensionData["x-example"] = FormatExample(value[value.GetArrayLength() - 1]);
                break;
            case "deprecated":
                schema.IsDeprecated = value.GetBoolean();
                break;
            // These are for editors. The lint rules check the same as allOf and $defs, and have better messages.
            case "$comment" or "$defs" or "$schema" or "allOf" or "default" or "description" or "examples" or "title":
                break;
            default:
                if (keyword != "definitions" && !IsOwn(keyword))
                    throw new InvalidDataException($"the schema uses the keyword \"{keyword}\", which is not enforced");
                break;
        }
    }

    /// <summary>In the flow style of YAML, such as <c>{ web: { port: 80 } }</c>.</summary>
    private static string FormatExample(JsonProperty property) => $"{property.Name}: {FormatExample(property.Value)}";

    private static string FormatExample(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Object =>
                $"{{ {string.Join(", ", value.EnumerateObject().Select(FormatExample))} }}",
            JsonValueKind.Array => $"[{string.Join(", ", value.EnumerateArray().Select(FormatExample))}]",
            JsonValueKind.String => YamlWriter.Word(value.GetString()!),
            _ => value.GetRawText(),
        };

    /// <summary>The name of the definition that a <c>$ref</c> refers to.</summary>
    public static string NameOf(JsonElement reference) => (reference.GetString() ?? "")["#/definitions/".Length..];

    /// <summary>
    /// The only key that a pattern matches, or null if it matches several. The schema lists rarely used keys as
    /// patterns, so that editors don't insert them when they complete a mapping.
    /// </summary>
    public static string? WordOf(string pattern)
    {
        if (!pattern.StartsWith('^') || !pattern.EndsWith('$'))
            return null;
        var word = pattern[1..^1];
        return word.All(char.IsAsciiLetter) ? word : null;
    }

    /// <summary>Whether the keyword is our own extension, which standard validators don't know.</summary>
    public static bool IsOwn(string keyword) =>
        keyword.StartsWith("x-", StringComparison.Ordinal)
        || keyword is "patternErrorMessage" or "defaultSnippets" or "deprecationMessage" or "doNotSuggest";

    private static JsonObjectType ReadType(JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.String)
            return Parse(value.GetString());
        return value.EnumerateArray().Aggregate(JsonObjectType.None, (type, item) => type | Parse(item.GetString()));
    }

    private static JsonObjectType Parse(string? name) =>
        name switch
        {
            "string" => JsonObjectType.String,
            "integer" => JsonObjectType.Integer,
            "number" => JsonObjectType.Number,
            "boolean" => JsonObjectType.Boolean,
            "array" => JsonObjectType.Array,
            "object" => JsonObjectType.Object,
            "null" => JsonObjectType.Null,
            _ => throw new InvalidDataException($"the schema uses the type \"{name}\""),
        };

    /// <summary>A part of the schema that is read when the validator first uses it.</summary>
    private sealed class LazySchema(JsonElement json, InventorySchema file) : JsonSchemaProperty
    {
        private JsonSchema? _actual;

        public override JsonSchema ActualSchema => _actual ??= file.Read(json);

        public override bool IsNullable(SchemaType schemaType) => ActualSchema.IsNullable(schemaType);
    }
}
