using System.Text.Encodings.Web;

namespace ConsulGen.Regenerate;

/// <summary>Generates the reference of inventory keys from the schema, with a table for each mapping.</summary>
internal static partial class InventoryReference
{
    private const int KeysPerLine = 5;

    /// <summary>From the whole inventory to its parts. Consul's own agent keys aren't listed.</summary>
    private static readonly string[] Mappings =
    [
        "datacenter",
        "external_machine",
        "kv_value",
        "prepared_query",
        "group",
        "pool",
        "hosts_from",
        "hosts_from_defaults",
        "load_balancers",
        "listeners",
        "host",
        "trait",
        "consul",
        "gossip",
        "tls",
        "acl",
        "ui",
        "service",
        "check",
        "port_set",
        "ssh",
        "uses",
        "firewall",
        "backup",
        "supervisor",
        "nginx",
        "site",
        "file",
        "secret",
        "prometheus",
        "alertmanager",
        "remote_write",
        "relabel_config",
        "lint",
        "risk",
    ];

    private static readonly JsonSerializerOptions Plain = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string Text(string schema)
    {
        using var document = JsonDocument.Parse(schema);
        var (root, definitions) = (document.RootElement, document.RootElement.GetProperty("definitions"));
        var text = new StringBuilder();
        var firstTables = new Dictionary<Row, string>();
        Mapping(text, "inventory", root, definitions, firstTables);
        foreach (var name in Mappings)
            Mapping(text, name, definitions.GetProperty(name), definitions, firstTables);
        return text.ToString();
    }

    /// <summary>Mappings in the schema without a table.</summary>
    public static IEnumerable<string> LeftOut(string schema)
    {
        using var document = JsonDocument.Parse(schema);
        return
        [
            .. document
                .RootElement.GetProperty("definitions")
                .EnumerateObject()
                .Where(d =>
                    d.Name != "agent"
                    && !Mappings.Contains(d.Name)
                    && d.Value.TryGetProperty("properties", out _)
                    && !d.Value.TryGetProperty("x-words", out _)
                )
                .Select(d => d.Name),
        ];
    }

    private sealed record Row(string Key, string Value, string Description);

    /// <param name="firstTables">The table that has each row. Later tables only link to it.</param>
    private static void Mapping(
        StringBuilder text,
        string name,
        JsonElement schema,
        JsonElement definitions,
        Dictionary<Row, string> firstTables
    )
    {
        var description = schema.GetProperty("description").GetString() ?? "";
        text.Line($"### {name}").Line().Line(description.Replace(". ", ".\n", StringComparison.Ordinal)).Line();
        var rows = ListRows("", schema, definitions).ToLookup(row => firstTables.GetValueOrDefault(row, name));
        if (rows.Contains(name))
        {
            text.Line("| key | value | |").Line("| --- | --- | --- |");
            foreach (var row in rows[name])
            {
                text.Line($"| `{row.Key}` | {row.Value} | {Cell(row.Description)} |");
                firstTables[row] = name;
            }

            text.Line();
        }

        foreach (var table in rows.Where(table => table.Key != name))
        {
            text.Line($"It has these keys of [{table.Key}](#{table.Key}):");
            text.Line(string.Join(",\n", table.Chunk(KeysPerLine).Select(ListKeys)) + ".").Line();
        }

        static string ListKeys(Row[] line) => string.Join(", ", line.Select(row => $"`{row.Key}`"));
    }

    private static HashSet<string> ListRequired(JsonElement schema) =>
        schema.TryGetProperty("required", out var list) || schema.TryGetProperty("x-required", out list)
            ? [.. list.EnumerateArray().Select(key => key.GetString() ?? "")]
            : [];

    private static IEnumerable<Row> ListRows(string above, JsonElement schema, JsonElement definitions)
    {
        var required = ListRequired(schema);
        foreach (var key in schema.GetProperty("properties").EnumerateObject())
        {
            var path = above + key.Name;
            var about = Description(key.Value, definitions) + (required.Contains(key.Name) ? " Required." : "");
            var value = WithoutTable(key.Value, definitions) ?? key.Value;
            if (FindExamples(value) is { } examples)
                about += $" Example: `{Yaml(examples[0])}`.";
            yield return new Row(path, Kind(value), about);
            if (Inner(key.Value) is not { } inner)
                continue;
            foreach (var row in ListRows(path + inner.Between, inner.Schema, definitions))
                yield return row;
        }
    }

    private static JsonElement? FindExamples(JsonElement schema) =>
        schema.TryGetProperty("x-examples", out var examples) || schema.TryGetProperty("examples", out examples)
            ? examples
            : null;

    /// <summary>The definition that a key refers to, if it has an example and no table of its own.</summary>
    private static JsonElement? WithoutTable(JsonElement schema, JsonElement definitions) =>
        schema.TryGetProperty("$ref", out var reference)
        && (reference.GetString() ?? "").Split('/')[^1] is var name
        && !Mappings.Contains(name)
        && FindExamples(definitions.GetProperty(name)) is not null
            ? definitions.GetProperty(name)
            : null;

    /// <summary>The description of a key or of the definition that it refers to.</summary>
    private static string? Description(JsonElement schema, JsonElement definitions) =>
        schema.TryGetProperty("description", out var own) ? own.GetString()
        : schema.TryGetProperty("$ref", out var reference)
            ? Description(definitions.GetProperty((reference.GetString() ?? "").Split('/')[^1]), definitions)
        : null;

    /// <summary>The mapping in a key, directly or below names that the user chooses.</summary>
    private static (JsonElement Schema, string Between)? Inner(JsonElement schema)
    {
        if (schema.TryGetProperty("properties", out var own) && own.EnumerateObject().Any())
            return (schema, ".");
        if (
            schema.TryGetProperty("additionalProperties", out var named)
            && named.ValueKind == JsonValueKind.Object
            && named.TryGetProperty("properties", out _)
        )
            return (named, ".NAME.");
        return null;
    }

    private static string Kind(JsonElement schema)
    {
        if (schema.TryGetProperty("enum", out var values))
            return string.Join(
                ", ",
                values.EnumerateArray().Where(v => v.ValueKind != JsonValueKind.Null).Select(v => $"`{v}`")
            );
        if (schema.TryGetProperty("$ref", out var reference) || schema.TryGetProperty("x-copy-of", out reference))
            return Reference(reference);
        if (schema.TryGetProperty("items", out var items))
            return "list of " + Kind(items);
        if (
            schema.TryGetProperty("additionalProperties", out var named)
            && named.ValueKind == JsonValueKind.Object
            && !schema.TryGetProperty("properties", out _)
        )
            return "by name: " + Kind(named);
        if (!schema.TryGetProperty("type", out var type))
            return "anything";
        var types =
            type.ValueKind == JsonValueKind.Array
                ? type.EnumerateArray().Select(t => t.GetString())
                : [type.GetString()];
        return string.Join(
            " or ",
            types
                .Where(t => t != "null")
                .Select(t =>
                    t == "object" ? "mapping"
                    : t == "array" ? "list"
                    : t
                )
        );
    }

    private static string Reference(JsonElement reference)
    {
        var name = (reference.GetString() ?? "").Split('/')[^1];
        return name switch
        {
            "strings" => "list of strings",
            "string_map" => "mapping of strings",
            "hosts" => "by node name: [host](#host)",
            _ => Mappings.Contains(name) ? $"[{name}](#{name})" : name.Replace('_', ' '),
        };
    }

    private static string Cell(string text) =>
        text.Replace("|", "\\|", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal);

    /// <summary>An example in one line.</summary>
    private static string Yaml(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Object =>
                $"{{ {string.Join(", ", value.EnumerateObject().Select(p => $"{p.Name}: {Yaml(p.Value)}"))} }}",
            JsonValueKind.Array => $"[{string.Join(", ", value.EnumerateArray().Select(Yaml))}]",
            JsonValueKind.String when PlainScalar().IsMatch(value.GetString() ?? "") => value.GetString() ?? "",
            _ => JsonSerializer.Serialize(value, Plain),
        };

    // Texts that never need quotes and are no numbers.
    [GeneratedRegex(@"^(?![0-9.:-]*$)[A-Za-z0-9/][A-Za-z0-9_./ -]*$")]
    private static partial Regex PlainScalar();
}
