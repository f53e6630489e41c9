using System.Text.Encodings.Web;

namespace ConsulGen.Regenerate;

/// <summary>
/// Generates the published schema from <c>schemas/inventory.source.yml</c>, the table of Consul's keys, and the risks.
/// </summary>
internal static class SchemaGenerator
{
    private static readonly string[] Levels = ["top", "datacenter", "group", "load_balancers", "host", "trait"];

    private static readonly JsonSerializerOptions Format = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>The text of <c>schemas/inventory.schema.json</c>.</summary>
    /// <exception cref="InvalidDataException">The source is invalid.</exception>
    public static string Generate(string source)
    {
        var findings = new FindingBag();
        var yaml = YamlReader.Read(new SourceText("inventory.source.yml", source), findings);
        if (findings.Findings is [var finding, ..])
            throw new InvalidDataException($"inventory.source.yml:{finding.Span.Line}: {finding.Message}");

        var schema = ToJson(yaml!)!.AsObject();
        schema.Insert(1, "$comment", "Generated from inventory.source.yml in ConsulGen's repository.");
        var definitions = schema["definitions"]?.AsObject()
            ?? throw new InvalidDataException("the schema has no definitions");
        definitions["agent"] = Object("", "Agent configuration, in Consul's own keys.");
        var ownKeys = Properties(definitions["service"]);
        definitions["service"] = Object("service.", "A service definition, in Consul's own keys.");
        foreach (var (name, key) in ownKeys)
            Properties(definitions["service"])[name] = key!.DeepClone();
        definitions["check"] = OrPlaceholder(Object("check.", "A health check, in Consul's own keys."));
        Properties(definitions["risk"])["accept"]!["enum"] = new JsonArray([.. RiskCatalog.All.Keys]);
        AddInheritedKeys(schema, definitions);
        AddEditorHints(schema);
        new EditorSchemaGenerator(schema).Add();
        return schema.ToJsonString(Format) + "\n";
    }

    private static JsonNode? ToJson(YamlNode node)
    {
        if (node is YamlMapping mapping)
            return new JsonObject(mapping.Entries.Select(e => KeyValuePair.Create(e.Key.Text, ToJson(e.Value))));
        if (node is YamlSequence sequence)
            return new JsonArray([.. sequence.Items.Select(ToJson)]);
        var (kind, text) = CoreSchema.Resolve((YamlScalar)node);
        return kind == ScalarKind.String ? JsonValue.Create(text) : JsonNode.Parse(text);
    }

    /// <summary>Moves the keys of <c>inherited</c> to each level that their <c>not-on</c> doesn't list.</summary>
    private static void AddInheritedKeys(JsonObject schema, JsonObject definitions)
    {
        foreach (var (name, key) in schema["inherited"]!.AsObject())
        {
            var excluded = key!["not-on"]?.AsArray().GetValues<string>().ToList() ?? [];
            if (excluded.Except(Levels).FirstOrDefault() is { } unknown)
                throw new InvalidDataException($"`not-on` of {name} has the unknown level {unknown}");
            key.AsObject().Remove("not-on");
            foreach (var level in Levels.Except(excluded))
                Properties(level == "top" ? schema : definitions[level]).Add(name, key.DeepClone());
        }

        schema.Remove("inherited");
    }

    private static JsonObject Properties(JsonNode? schema) =>
        schema?["properties"]?.AsObject() ?? throw new InvalidDataException("a level has no properties");

    /// <summary>
    /// Adds messages for yaml-language-server, which would otherwise show patterns. Defaults are in the descriptions,
    /// because it would write each default into a completed mapping. It offers an example with a mapping as
    /// <c>[object Object]</c>, so only <c>x-examples</c> has those.
    /// </summary>
    private static void AddEditorHints(JsonNode? node, bool hasNamesAsKeys = false)
    {
        if (node is JsonArray list)
        {
            foreach (var item in list)
                AddEditorHints(item);
        }
        else if (node is JsonObject schema)
        {
            foreach (var (name, inner) in schema.ToList())
                if (hasNamesAsKeys || name is not ("examples" or "defaultSnippets"))
                    AddEditorHints(
                        inner,
                        !hasNamesAsKeys && name is ("properties" or "patternProperties" or "definitions")
                    );
            if (hasNamesAsKeys)
                return;
            if (schema["pattern"] is not null)
                schema["patternErrorMessage"] =
                    $"Expected "
                    + $"{schema["x-expected"] ?? schema["x-words"] ?? "a mapping or list, or a placeholder for one"}.";
            if (schema["examples"] is JsonArray examples && examples.Any(HasMapping))
            {
                schema["x-examples"] = examples.DeepClone();
                examples.RemoveAll(HasMapping);
                if (examples.Count == 0)
                    schema.Remove("examples");
            }

            // The program reads its defaults from x-default, which editors ignore.
            if (schema["default"] is { } standard)
                schema["x-default"] = standard.DeepClone();
            if (schema["default"] is { } value && schema["description"] is { } description && schema.Remove("default"))
                schema["description"] =
                    $"{description.ToString().TrimEnd('.')}. Default: "
                    + $"`{(value is JsonValue ? value.ToString() : value.ToJsonString())}`.";
        }
    }

    private static bool HasMapping(JsonNode? example) =>
        example is JsonObject || (example is JsonArray items && items.Any(HasMapping));

    private static JsonObject Object(string prefix, string description)
    {
        var properties = new JsonObject();
        foreach (var key in AgentKeys.Instance.GetChildren(prefix).Where(k => !k.IsInternal))
            properties[key.Name] = Key(key);
        return new JsonObject
        {
            ["description"] = description,
            ["type"] = new JsonArray("object", "null"),
            ["properties"] = properties,
            ["patternProperties"] = new JsonObject { ["\\+$"] = Reference("addition") },
            ["additionalProperties"] = false,
            ["x-rule"] = "unknown-agent-key",
        };
    }

    private static JsonObject Key(AgentKey key)
    {
        var schema = Type(key);
        schema["description"] = Describe(key);
        if (key.Example is not null)
            schema["examples"] = new JsonArray(JsonNode.Parse(key.Example));
        if (key.Deprecated is not null || key.Removed is not null)
            schema["deprecated"] = true;
        return schema;
    }

    private static JsonObject Type(AgentKey key)
    {
        var prefix = key.ChildPrefix;
        var isFree = prefix is not null && key.Children.IsEmpty;
        return key.Type switch
        {
            "string" when !key.Values.IsEmpty => Words(key),
            "string" => Reference(key.IsSecret ? "secret_string" : "string"),
            "int" or "uint" => Reference("integer"),
            "float" => Reference("number"),
            "bool" => Reference("boolean"),
            "duration" => Reference("duration"),
            "list<string>" => Reference(key.Name.Contains("_join", StringComparison.Ordinal) ? "addresses" : "strings"),
            "map<string,string>" => Reference("string_map"),
            "map<string,bool>" => new JsonObject
            {
                ["type"] = new JsonArray("object", "null"),
                ["additionalProperties"] = Reference("boolean"),
                ["x-words"] = "a mapping of names to true or false",
            },
            "map<string,list<string>>" => new JsonObject
            {
                ["type"] = new JsonArray("object", "null"),
                ["additionalProperties"] = Reference("strings"),
                ["x-words"] = "a mapping of lists of strings",
            },
            "map<string,any>" or "any" => Reference("anything"),
            "object<service>" => Reference("service"),
            "object<check>" => Reference("check"),
            "list<service>" => ListOf(Reference("service")),
            "list<check>" => ListOf(Reference("check")),
            "object" => isFree ? Reference("anything") : OrPlaceholder(Object(prefix ?? "", key.Description)),
            "list<object>" => ListOf(isFree ? Reference("anything") : Object(prefix ?? "", key.Description)),
            "map<string,object>" => new JsonObject
            {
                ["type"] = new JsonArray("object", "null"),
                ["additionalProperties"] = Object(prefix ?? "", key.Description),
            },
            _ => throw new InvalidDataException($"{key.Path} has the unknown type {key.Type}"),
        };
    }

    /// <summary>The accepted words, or a placeholder.</summary>
    private static JsonObject Words(AgentKey key)
    {
        var words = new JsonObject
        {
            ["type"] = new JsonArray("string", "null"),
            // Empty means the default, except for the log store (tried with 1.18.2 and 1.21).
            ["pattern"] =
                $"^({string.Join('|', key.Values)}){(key.Path == "raft_logstore.backend" ? "" : "?")}$|\\$\\{{",
            ["x-expected"] =
                "one of " + string.Join(", ", key.Values.Where(v => v.Length > 0).Order(StringComparer.Ordinal)),
            ["examples"] = new JsonArray([.. key.Values.Select(v => JsonValue.Create(v))]),
        };
        // That rule knows the accepted words of each release.
        if (
            key.Path
            is "acl.default_policy"
                or "acl.down_policy"
                or "acl_default_policy"
                or "acl_down_policy"
                or "default_intention_policy"
        )
            words["x-rule"] = "unknown-acl-policy";
        return words;
    }

    private static JsonObject ListOf(JsonObject items) =>
        OrPlaceholder(new() { ["type"] = new JsonArray("array", "null"), ["items"] = items });

    /// <summary>A list or mapping, or a placeholder.</summary>
    private static JsonObject OrPlaceholder(JsonObject schema)
    {
        schema["type"]?.AsArray().Insert(1, "string");
        schema["pattern"] = "^\\$\\{[^}]+\\}$";
        return schema;
    }

    private static JsonObject Reference(string definition) => new() { ["$ref"] = "#/definitions/" + definition };

    private static string Describe(AgentKey key)
    {
        var text = key.Description;
        if (key.IsForServers)
            text += " For servers.";
        if (key.IsForClients)
            text += " For clients.";
        if (key.Since.Earliest > ConsulVersion.Oldest)
            text += $" Since {key.Since}.";
        if (key.Removed is { } removed)
            text += $" Removed in {removed}.";
        if (key.Deprecated is { } deprecated)
            text +=
                $" Deprecated since {deprecated}"
                + (key.Replacements.IsEmpty ? "." : $": use {string.Join(", ", key.Replacements.Select(r => r.Key))}.");
        return text;
    }
}
