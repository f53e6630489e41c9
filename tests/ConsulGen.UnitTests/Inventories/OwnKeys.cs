namespace ConsulGen.Tests.Inventories;

/// <summary>Lists the keys that ConsulGen itself defines, and values for them, from the schema.</summary>
internal static class OwnKeys
{
    private const string Datacenter = "datacenters.dc1";

    /// <summary>The keys below these are those of Consul or Prometheus, and go into their files unchanged.</summary>
    private static readonly string[] PassedOn = ["agent", "services", "global", "jobs", "registers", "policies"];

    /// <summary>For keys without examples.</summary>
    private static readonly string[] Fallbacks =
    [
        "true",
        "false",
        "12345",
        "\"7m\"",
        "\"/etc/sample\"",
        $"\"{new string('a', 64)}\"",
        """["10.9.0.0/16"]""",
        """{ "secret": "sample" }""",
    ];

    /// <summary>The schema of each key, by its path with dots. <c>x</c> stands for a name of your choice.</summary>
    public static Dictionary<string, JsonElement> All { get; } = ListAll().ToDictionary();

    /// <summary>The key's examples, its allowed words, and then values that might fit.</summary>
    public static IEnumerable<JsonNode> ListSamples(JsonElement schema)
    {
        var own =
            from part in (JsonElement[])[schema, Resolve(schema)]
            from keyword in (string[])["x-examples", "examples", "enum"]
            where part.TryGetProperty(keyword, out _)
            from value in part.GetProperty(keyword).EnumerateArray()
            select value.GetRawText();
        var samples = own.Any() ? own.Distinct() : Fallbacks;
        return samples.Select(text => JsonNode.Parse(text)).OfType<JsonNode>();
    }

    /// <summary>Whether the schema rejects a value before anything could use it.</summary>
    public static bool IsRejection(Finding finding) =>
        finding.Rule is "unknown-key" or "value-not-allowed" or "wrong-type";

    private static IEnumerable<(string Path, JsonElement Schema)> ListAll()
    {
        var top = ListChildren(InventorySchema.File).ToDictionary();
        foreach (var (key, schema) in top.Where(entry => entry.Key is not ("datacenters" or "traits")))
            foreach (var below in ListFrom(key, schema))
                yield return below;

        // The other levels have their own keys. The inherited ones are also tried on hosts that may not use them.
        var datacenter = ListChildren(Resolve(top["datacenters"]).GetProperty("additionalProperties")).ToDictionary();
        foreach (var key in datacenter.Keys.Except(top.Keys).Except(Role.All.Select(role => role.Key)))
            foreach (var below in ListFrom($"{Datacenter}.{key}", datacenter[key]))
                yield return below;
        foreach (var role in (string[])["clients", "load_balancers"])
            foreach (var (key, schema) in ListChildren(datacenter[role]))
                if (key is not ("hosts" or "hosts_from" or "groups" or "pool" or "traits"))
                    yield return ($"{Datacenter}.{role}.{key}", schema);

        var group = ListChildren(datacenter["clients"]).ToDictionary();
        foreach (var below in ListFrom($"{Datacenter}.clients.groups.x.pool", group["pool"]))
            yield return below;
        var host = ListChildren(Resolve(group["hosts"]).GetProperty("additionalProperties"));
        foreach (var (key, schema) in host.Where(entry => !group.ContainsKey(entry.Key)))
        {
            yield return ($"{Datacenter}.clients.hosts.web1.{key}", schema);
            yield return ($"{Datacenter}.load_balancers.hosts.lb1.{key}", schema);
        }
    }

    /// <summary>Lists the innermost keys, and those that have a short form.</summary>
    private static IEnumerable<(string Path, JsonElement Schema)> ListFrom(string path, JsonElement schema)
    {
        var children = ListChildren(schema).ToList();
        if (Resolve(schema).TryGetProperty("additionalProperties", out var named) && children.Count == 0)
            children = [.. ListChildren(named).Select(child => ($"x.{child.Key}", child.Schema))];
        if (PassedOn.Contains(path.Split('.')[^1]))
            children.Clear();
        if (children.Count == 0 || HasExamples(schema))
            yield return (path, schema);
        foreach (var (key, child) in children)
            foreach (var below in ListFrom($"{path}.{key}", child))
                yield return below;
    }

    private static bool HasExamples(JsonElement schema) =>
        Resolve(schema).TryGetProperty("examples", out _) || Resolve(schema).TryGetProperty("x-examples", out _);

    private static IEnumerable<(string Key, JsonElement Schema)> ListChildren(JsonElement schema) =>
        schema.ValueKind == JsonValueKind.Object && Resolve(schema).TryGetProperty("properties", out var properties)
            ? properties.EnumerateObject().Select(property => (property.Name, property.Value))
            : [];

    private static JsonElement Resolve(JsonElement schema) =>
        schema.TryGetProperty("$ref", out var reference)
            ? InventorySchema.File.GetProperty("definitions").GetProperty(InventorySchema.NameOf(reference))
            : schema;
}
