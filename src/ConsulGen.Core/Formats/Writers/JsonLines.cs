namespace ConsulGen.Core.Formats;

/// <summary>JSON in which each item of a list or map below the root has one line.</summary>
public static class JsonLines
{
    /// <summary>Leaves out null values.</summary>
    public static JsonObject Map(params IEnumerable<(string Key, JsonNode? Value)> entries) =>
        new(entries.Where(e => e.Value is not null).Select(e => KeyValuePair.Create(e.Key, e.Value)));

    public static JsonArray List(IEnumerable<JsonNode> items) => new([.. items]);

    public static JsonArray List(IEnumerable<string> items) => List(items.Select(item => (JsonNode)item));

    /// <param name="root">The values are from one of the methods named <c>Format</c>.</param>
    public static string Write(params IEnumerable<(string Key, string Json)> root) =>
        $"{{\n{string.Join(",\n", root.Select(entry => $"  \"{entry.Key}\": {entry.Json}"))}\n}}\n";

    public static string Format(string text) => ((JsonNode)text).ToJsonString();

    /// <summary>A list. Only one item at a time is in memory as a node.</summary>
    public static string Format(IEnumerable<JsonNode> items) => Block('[', items.Select(i => i.ToJsonString()), ']');

    /// <summary>A map, without null values.</summary>
    public static string Format(IEnumerable<(string Key, JsonNode? Value)> entries) =>
        Block('{', entries.Where(e => e.Value is not null).Select(e => Pair(e.Key, e.Value!)), '}');

    private static string Pair(string key, JsonNode value) => $"{Format(key)}: {value.ToJsonString()}";

    private static string Block(char start, IEnumerable<string> lines, char end) =>
        string.Join(",\n    ", lines) is [_, ..] text ? $"{start}\n    {text}\n  {end}" : $"{start}{end}";
}
