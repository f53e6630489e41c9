namespace ConsulGen.Tests.Consumers.Mutations;

/// <summary>
/// Configuration entries of each kind with a single key: with a valid value, a wrong type, or a misspelled name. Most
/// are incomplete, which both Consul and lint must report.
/// </summary>
internal static class EntryMutations
{
    private const string List = "config_entries.bootstrap";

    private static readonly IReadOnlyList<(string Path, string Type)> Keys =
    [
        .. (
            (JsonObject)
                JsonNode.Parse(
                    File.ReadAllText(Repository.PathOf("src/ConsulGen.Core/Consul/Releases/config-entry-keys.json"))
                )!["keys"]!
        )
            .Select(k => (k.Key, (string)k.Value!["type"]!))
            .Where(k =>
                !k.Key.EndsWith(".kind", StringComparison.Ordinal) && !k.Key.EndsWith(".name", StringComparison.Ordinal)
            ),
    ];

    public static IEnumerable<Mutation> Of(ConsulVersion version)
    {
        var kinds = AllowedValues.ConfigEntryKinds.KnownTo(version).ToHashSet(StringComparer.Ordinal);
        foreach (var (path, type) in Keys)
        {
            var kind = path[..path.IndexOf('.', StringComparison.Ordinal)];
            if (!kinds.Contains(kind))
                continue;
            yield return With("entry-key", path, Valid(type));
            yield return With("entry-type", path, Valid(type) is ['{' or '[', ..] ? "7" : "{\"a\":\"b\"}");
            yield return With("entry-misspelt", path + "x", Valid(type));

            Mutation With(string what, string at, string value) =>
                new("server", what, List, new JsonArray(Entry(kind, at, value)).ToJsonString());
        }
    }

    private static JsonObject Entry(string kind, string path, string value)
    {
        var entry = (JsonObject)Around(path[(kind.Length + 1)..].Split('.'), value);
        entry["kind"] = kind;
        entry["name"] = kind switch
        {
            "proxy-defaults" => "global",
            "mesh" => "mesh",
            _ => "web",
        };
        return entry;
    }

    /// <summary>Nests the value in the mappings and lists of a path.</summary>
    private static JsonNode Around(ReadOnlySpan<string> path, string value)
    {
        if (path.IsEmpty)
            return JsonNode.Parse(value)!;
        var inner = Around(path[1..], value);
        return path[0] switch
        {
            "*" => new JsonObject { ["any"] = inner },
            [.. var name, '[', ']'] => new JsonObject { [name] = new JsonArray(inner) },
            var name => new JsonObject { [name] = inner },
        };
    }

    private static string Valid(string type) =>
        type switch
        {
            "bool" => "true",
            "int" => "5",
            "float" => "1.5",
            "duration" => "\"10s\"",
            "list<string>" => "[\"a\"]",
            ['l', 'i', 's', 't', ..] => "[{}]",
            ['m', 'a', 'p', ..] or "object" or "any" => "{}",
            _ => "\"a\"",
        };
}
