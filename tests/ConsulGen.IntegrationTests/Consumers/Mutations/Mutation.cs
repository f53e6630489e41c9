namespace ConsulGen.Tests.Consumers.Mutations;

/// <summary>Another value or name for one key of a valid configuration.</summary>
/// <param name="Role">server or client.</param>
/// <param name="Kind">The kind of mistake, in one word.</param>
/// <param name="Path">As in the table of keys, such as <c>ports.http</c>, <c>service.port</c> or
/// <c>check.ttl</c>.</param>
internal sealed record Mutation(string Role, string Kind, string Path, string Value)
{
    /// <summary>The key's new name. Null if it isn't renamed.</summary>
    public string? Rename { get; init; }

    /// <summary>Whether the original key stays next to the renamed one.</summary>
    public bool Beside { get; init; }

    public override string ToString() => $"{Role} {Kind} {Path}{(Rename is null ? "" : " as " + Rename)} = {Value}";

    /// <summary>Changes a configuration with lists of services and checks.</summary>
    public void Apply(JsonObject agent, JsonObject web, JsonObject proxy)
    {
        var (root, path) = Path.Split('.', 2) switch
        {
            ["service", var rest] => (rest.StartsWith("proxy", StringComparison.Ordinal) ? proxy : web, rest),
            ["check", var rest] => (Checks(agent, web), rest),
            _ => (agent, Path),
        };
        var parts = path == "telemetry.disable_compat_1.9" ? ["telemetry", "disable_compat_1.9"] : path.Split('.');
        var place = root;
        foreach (var part in parts[..^1])
            place = Below(place, part);
        if (Beside)
            place[parts[^1]] ??= JsonNode.Parse(Value);
        else if (Rename is not null)
            place.Remove(parts[^1]);
        place[Rename ?? parts[^1]] = JsonNode.Parse(Value);
    }

    /// <summary>A check of the agent or of its service. Alternates by the length of the path.</summary>
    private JsonObject Checks(JsonObject agent, JsonObject web) =>
        (JsonObject)(
            ((Path.Length % 2 == 0 ? agent : web)["checks"] as JsonArray)?[0]
            ?? throw new InvalidOperationException("the base has no check")
        );

    private static JsonObject Below(JsonObject place, string part)
    {
        if (part == "*")
        {
            var name = place.Select(e => e.Key).FirstOrDefault() ?? "any";
            return place[name] as JsonObject ?? Set(place, name, []);
        }

        if (!part.EndsWith("[]", StringComparison.Ordinal))
            return place[part] as JsonObject ?? Set(place, part, []);
        if (place[part[..^2]] is JsonArray { Count: > 0 } list)
            return (JsonObject)(list[0] ?? throw new InvalidOperationException(part));
        var item = new JsonObject();
        place[part[..^2]] = new JsonArray(item);
        return item;
    }

    private static JsonObject Set(JsonObject place, string name, JsonObject value)
    {
        place[name] = value;
        return value;
    }
}
