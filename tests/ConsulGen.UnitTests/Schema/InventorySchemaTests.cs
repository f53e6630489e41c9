using NJsonSchema;

namespace ConsulGen.Tests.Schema;

public class InventorySchemaTests
{
    private static readonly string FilePath = Repository.PathOf("schemas/inventory.schema.json");

    [Fact]
    public void the_program_has_the_published_file() =>
        Assert.Equal(File.ReadAllText(FilePath), InventorySchema.FileText);

    /// <summary>NJsonSchema's own reader is the reference for ours, which native binaries need.</summary>
    [Fact]
    public async Task each_part_rejects_what_the_published_schema_rejects()
    {
        string[] values = ["null", "true", "-70000", "1.5", "70000", "\"\"", "\"a b\"", "[]", "[[]]", "{\"?\": []}"];
        var published = await JsonSchema.FromJsonAsync(ReadWithoutEditorParts());
        var compared = new HashSet<JsonSchema>(ReferenceEqualityComparer.Instance);

        Compare(published, new InventorySchema().Root, "");

        void Compare(JsonSchema? reference, JsonSchema? own, string path)
        {
            if (reference?.ActualSchema is not { } expected || !compared.Add(expected))
                return;
            var actual = Assert.IsAssignableFrom<JsonSchema>(own).ActualSchema;
            foreach (var value in values.Where(value => expected.Validate(value).Count > 0))
                Assert.True(actual.Validate(value).Count > 0, $"{path} accepts {value}");
            foreach (var (name, property) in expected.Properties)
                Compare(property, actual.Properties[name], $"{path}.{name}");
            foreach (var (pattern, property) in expected.PatternProperties)
            {
                var word = InventorySchema.WordOf(pattern);
                Compare(property, word is null ? actual.PatternProperties[pattern] : actual.Properties[word], pattern);
            }

            Compare(expected.AdditionalPropertiesSchema, actual.AdditionalPropertiesSchema, $"{path}.*");
            Compare(expected.Item, actual.Item, $"{path}[]");
        }
    }

    [Fact]
    public void every_setting_of_a_level_is_read()
    {
        string[] levels = ["datacenter", "group", "load_balancers", "host", "trait"];
        string[] others =
        [
            "traits",
            "priority",
            "networks",
            "external_services",
            "config_entries",
            "kv",
            "prepared_queries",
            "hosts",
            "groups",
            "pool",
            "address",
            "wan_address",
            "node_id",
        ];
        using var schema = JsonDocument.Parse(File.ReadAllText(FilePath));
        var definitions = schema.RootElement.GetProperty("definitions");
        var keys = levels
            .SelectMany(l => definitions.GetProperty(l).GetProperty("properties").EnumerateObject())
            .Select(p => p.Name)
            .Except([.. others, "hosts_from", "servers", "clients", "load_balancers"])
            .Order(StringComparer.Ordinal);
        Assert.Equal(LevelKey.All.Select(k => k.Name), keys);
    }

    [Fact]
    public void every_key_has_a_description()
    {
        using var schema = JsonDocument.Parse(ReadWithoutEditorParts());
        var missing = new List<string>();
        Walk(schema.RootElement, "", missing);
        Assert.Empty(missing);
    }

    [Fact]
    public void replacements_in_the_table_are_keys_of_the_table()
    {
        var unknown = AgentKeys
            .Instance.All.SelectMany(k => k.Replacements)
            .Select(r => r.Key)
            .Where(path => AgentKeys.Instance.Find(path) is null);
        Assert.Empty(unknown);
    }

    /// <summary>The lint rules check what these parts describe.</summary>
    private static string ReadWithoutEditorParts()
    {
        var schema = JsonNode.Parse(File.ReadAllText(FilePath))!;
        Remove(schema);
        return schema.ToJsonString();

        static void Remove(JsonNode? node)
        {
            if (node is not JsonObject keywords)
                return;
            keywords.Remove("allOf");
            keywords.Remove("$defs");
            foreach (var (_, value) in keywords)
                Remove(value);
        }
    }

    private static void Walk(JsonElement element, string path, List<string> missing)
    {
        if (element.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in element.EnumerateArray())
                Walk(item, path, missing);
        }
        else if (element.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in element.EnumerateObject())
            {
                if (member.Name is "examples" or "x-examples" or "default" or "enum")
                    continue;
                if (member.Name == "properties")
                    foreach (var property in member.Value.EnumerateObject())
                        if (!IsDescribed(property.Value))
                            missing.Add($"{path}/{property.Name}");
                Walk(member.Value, $"{path}/{member.Name}", missing);
            }
        }
    }

    // If a property refers to a definition, the description is there.
    private static bool IsDescribed(JsonElement property) =>
        property.TryGetProperty("description", out var text)
            ? text.GetString() is { Length: > 10 }
            : property.TryGetProperty("$ref", out _);
}
