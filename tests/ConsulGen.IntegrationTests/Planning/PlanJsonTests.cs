using NJsonSchema;

namespace ConsulGen.Tests.Planning;

/// <summary><c>plan --format json</c> matches <c>schemas/plan.schema.json</c> for the change on each page.</summary>
public class PlanJsonTests
{
    private static readonly string SchemaText = File.ReadAllText(Repository.PathOf("schemas/plan.schema.json"));
    private static readonly Lazy<Task<JsonSchema>> Schema = new(() => JsonSchema.FromJsonAsync(SchemaText));

    public static TheoryData<string> Rules => [.. RiskCatalog.All.Keys];

    [Theory]
    [SampleData(nameof(Rules))]
    public async Task json_of_a_plan_matches_the_schema(string rule)
    {
        using var scratch = new ScratchDirectory();
        var page = RiskPage.Of(rule);
        scratch.Write("old.yml", page.Old);
        scratch.Write("new.yml", page.New);
        await Check(scratch.Path);
    }

    [Fact]
    public async Task changed_configuration_entries_are_listed()
    {
        const string Old = """
            consul: { version: 1.21.4 }
            config_entries: [{ kind: service-defaults, name: web, protocol: http }]
            datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
            """;
        using var scratch = new ScratchDirectory();
        scratch.Write("old.yml", Old);
        scratch.Write("new.yml", Old.Replace("http", "tcp", StringComparison.Ordinal));

        var plan = await Check(scratch.Path);

        var change = JsonNode.Parse(plan)!["changes"]![0]!;
        Assert.Equal("entry service-defaults web", (string?)change["title"]);
        Assert.Equal("http -> tcp", (string?)change["details"]![0]!["value"]);
    }

    [Fact]
    public void every_property_is_explained() =>
        Assert.All(Properties(JsonNode.Parse(SchemaText)), p =>
            Assert.True(p.Value?["description"] is not null, p.Key)
        );

    private static async Task<string> Check(string directory)
    {
        var result = Tool.Run(
            "plan",
            Path.Join(directory, "old.yml"),
            Path.Join(directory, "new.yml"),
            "--format",
            "json"
        );
        Assert.True(result.ExitCode is 0 or 1, result.Error);
        Assert.Empty((await Schema.Value).Validate(result.Out));
        return result.Out;
    }

    private static IEnumerable<KeyValuePair<string, JsonNode?>> Properties(JsonNode? schema)
    {
        if (schema is null)
            return [];
        var own = schema["properties"]?.AsObject().ToList() ?? [];
        return own.Concat(own.SelectMany(p => Properties(p.Value))).Concat(Properties(schema["items"]));
    }
}
