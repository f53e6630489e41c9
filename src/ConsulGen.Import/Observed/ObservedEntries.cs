namespace ConsulGen.Import;

/// <summary>
/// Removes secrets from configuration entries. Headers, metadata and Envoy's settings can hold any text, so an entry
/// keeps its structure, numbers and Booleans, but only the texts that are names or keywords.
/// </summary>
public static partial class ObservedEntries
{
    private const string Hidden = "hidden";

    public static JsonObject WithoutSecrets(JsonElement entry) => Copy(entry, "") as JsonObject ?? [];

    /// <param name="key">In a free map, it is the path from that map.</param>
    private static JsonNode? Copy(JsonElement value, string key)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                var map = new JsonObject();
                var isFree = LiveFields.FreeMaps.Contains(key.Split('.')[0]);
                foreach (var field in value.EnumerateObject())
                    if (Copy(field.Value, isFree ? $"{key}.{field.Name}" : field.Name) is { } copy)
                        map[field.Name] = copy;
                return map;
            case JsonValueKind.Array:
                return new JsonArray([.. value.EnumerateArray().Select(item => Copy(item, key))]);
            case JsonValueKind.String when value.GetString() is { } text:
                if (text is "" or "/" || LiveFields.Shown.Contains(key))
                    return text;
                // Custom JSON keeps the name of a type of Envoy's v2 API, because the checks of upgrades look for it.
                return EnvoyType().Match(text) is { Success: true } type ? type.Value : Hidden;
            default:
                return JsonValue.Create(value.Clone());
        }
    }

    [GeneratedRegex(@"type\.googleapis\.com/envoy\.[a-z_.]{1,100}\.v2\.")]
    private static partial Regex EnvoyType();
}
