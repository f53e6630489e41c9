namespace ConsulGen.Tests.Planning;

/// <summary>Whoever adds a key to the schema must decide whether <c>plan</c> judges it.</summary>
public sealed class KeyCoverageTests
{
    /// <summary>The keys that lead to another level, which has the same keys as the top.</summary>
    private static readonly string[] Levels =
        ["clients", "datacenters", "external_services", "groups", "hosts", "load_balancers", "servers"];

    private static readonly JsonNode Schema =
        JsonNode.Parse(File.ReadAllText(Repository.PathOf("schemas/inventory.schema.json")))!;

    [Fact]
    public void every_key_of_the_schema_is_judged_or_marked_as_not_checked() =>
        Assert.Equal("", string.Join(' ', FindUndecided(Schema)));

    [Theory]
    [InlineData("host", "novel")]
    [InlineData("agent", "agent.novel")]
    [InlineData("service", "services.novel")]
    [InlineData("backup", "backup.novel")]
    public void a_new_key_fails_that_test_and_is_not_judged(string definition, string key)
    {
        var schema = Schema.DeepClone();
        schema["definitions"]![definition]!["properties"]!["novel"] = new JsonObject();

        Assert.Contains(key, FindUndecided(schema));
        Assert.False(KeyCoverage.IsJudged(key, ScalarValue.From(1)));
    }

    [Fact]
    public void each_agent_key_of_the_table_exists() =>
        Assert.All(
            KeyCoverage.All.Keys.Select(key => key.Split('.', 2)).Where(parts => parts[0] == "agent"),
            parts => Assert.NotNull(AgentKeys.Instance.Find(parts[1]))
        );

    private static HashSet<string> FindUndecided(JsonNode schema)
    {
        var undecided = new HashSet<string>();
        var visited = new HashSet<(JsonNode, string)>();
        Visit(schema, "");
        return undecided;

        void Visit(JsonNode node, string prefix)
        {
            if (!visited.Add((node, prefix)))
                return;
            foreach (var (name, child) in ListProperties(node, schema))
            {
                if (KeyCoverage.All.ContainsKey(prefix + name))
                    continue;
                if (prefix == "" && Levels.Contains(name))
                    Visit(child, "");
                else if (ListProperties(child, schema).Any())
                    Visit(child, $"{prefix}{name}.");
                else
                    undecided.Add(prefix + name);
            }
        }
    }

    /// <summary>The keys of a mapping, also behind references, alternatives and names that the author picks.</summary>
    private static IEnumerable<(string Name, JsonNode Schema)> ListProperties(JsonNode? node, JsonNode schema)
    {
        if (node is JsonArray alternatives)
            return alternatives.SelectMany(one => ListProperties(one, schema));
        if (node is not JsonObject)
            return [];
        if (node["$ref"] is { } reference)
            return ListProperties(schema["definitions"]![$"{reference}".Split('/')[^1]], schema);
        string[] wrappers = ["additionalProperties", "allOf", "anyOf", "items", "oneOf"];
        var own = (node["properties"]?.AsObject() ?? []).Select(property => (property.Key, property.Value!));
        return own.Concat(wrappers.SelectMany(key => ListProperties(node[key], schema)));
    }
}
