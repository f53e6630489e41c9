namespace ConsulGen.Tests.Support;

/// <summary>An inventory as a tree of JSON, which a test can edit.</summary>
internal static class InventoryJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        WriteIndented = true,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Empty if the text isn't a mapping.</summary>
    public static JsonObject Parse(string yaml) =>
        Convert(YamlReader.Read(new SourceText("inventory.yml", yaml), new FindingBag())) as JsonObject ?? [];

    public static string ToYaml(this JsonObject inventory) => inventory.ToJsonString(Options);

    /// <summary>The mapping at a path. It is created if it is missing, or if it is only <c>true</c>.</summary>
    public static JsonObject Child(this JsonObject parent, params string[] path)
    {
        foreach (var key in path)
        {
            if (parent[key] is not JsonObject)
                parent[key] = new JsonObject();
            parent = parent[key]!.AsObject();
        }

        return parent;
    }

    /// <summary>The mappings among the values of the mapping at a key.</summary>
    public static List<JsonObject> ListChildren(this JsonObject parent, string key) =>
        [.. (parent[key] as JsonObject ?? []).Select(entry => entry.Value).OfType<JsonObject>()];

    /// <summary>Removes a key, and returns its value, which can then get another parent.</summary>
    public static JsonNode? Take(this JsonObject parent, string key)
    {
        var value = parent[key];
        parent.Remove(key);
        return value;
    }

    private static JsonNode? Convert(YamlNode? node) =>
        node switch
        {
            YamlMapping map => new JsonObject(map.Entries.Select(ConvertEntry)),
            YamlSequence list => new JsonArray([.. list.Items.Select(Convert)]),
            YamlScalar scalar when CoreSchema.Resolve(scalar).Kind == ScalarKind.String => scalar.Text,
            YamlScalar { IsNull: false } scalar => JsonNode.Parse(CoreSchema.Resolve(scalar).Text),
            _ => null,
        };

    private static KeyValuePair<string, JsonNode?> ConvertEntry(YamlEntry entry) =>
        new(entry.Key.Text + (entry.Key.Adds ? "+" : ""), Convert(entry.Value));
}
