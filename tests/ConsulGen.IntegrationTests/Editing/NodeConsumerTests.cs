namespace ConsulGen.Tests.Editing;

/// <summary>
/// Node programs read our files for editors and CI. <c>.ci/install</c> adds them, and the tests are skipped without
/// them.
/// </summary>
public sealed partial class NodeConsumerTests
{
    [ConditionalFact(Needs.Node)]
    public void editor_tools_accept_the_schema_and_the_workflow()
    {
        var schema = Tool.Run("schema", "--strict");
        var examples = Directory
            .GetFiles(Repository.PathOf("inventories"), "*.yml", SearchOption.AllDirectories)
            .Select(File.ReadAllText)
            .Append("datacenters: { dc1: { clients: { hosts: { web17: null, web18: { zone: b } } } } }");
        var asked = new JsonObject
        {
            ["examples"] = new JsonArray([.. examples]),
            ["schema"] = InventorySchema.FileText,
            ["strict"] = schema.Out,
            ["workflow"] = Workflow().Match(DocPage.Text("docs/ci.md")).Groups[1].Value,
            ["complete"] = new JsonArray(At("agent:\n  \n", 1, 2), At("", 0, 0), At("agent:\n  ports:\n    \n", 2, 4)),
            ["validate"] = new JsonArray(
                "datacenters: { dc1: {} }\nagent:\n  server: maybe\n  reconnect_timeout: 5x\n"
            ),
        };
        var ran = Run.Program(
            "node",
            [Repository.PathOf("tests/node/ask.cjs"), TestRequirements.NodeModules],
            asked.ToJsonString()
        );
        Assert.True(ran.ExitCode == 0, ran.Error);
        var answer = JsonNode.Parse(ran.Out)!;

        var keys = answer["complete"]![0]!.AsObject();
        Assert.InRange(keys.Count, 100, 300);
        // Only secrets can be a mapping instead of a string.
        Assert.All(keys, key =>
            Assert.Equal(
                AgentKeys.Instance.Find(key.Key) is { IsSecret: true },
                key.Value!.ToString().Contains("secret:", StringComparison.Ordinal)
            )
        );
        Assert.Equal("consul:\n  ", (string?)answer["complete"]![1]!["consul"]);
        Assert.NotEmpty(answer["complete"]![2]!.AsObject());
        Assert.DoesNotContain("[object", answer["complete"]!.ToJsonString(), StringComparison.Ordinal);

        Assert.Equal(
            ["Expected a duration with its unit, such as \"10s\" (ns, us, ms, s, m, h).", "Expected true or false."],
            answer["validate"]![0]!.AsArray().Select(m => (string?)m).Order(StringComparer.Ordinal)
        );
        Assert.Equal("[]", answer["rejected"]!.ToJsonString());
        Assert.Equal("[true,false]", answer["strict"]!.ToJsonString());
        Assert.Equal("[]", answer["workflow"]!.ToJsonString());
    }

    private static JsonObject At(string text, int line, int character) =>
        new()
        {
            ["text"] = text,
            ["line"] = line,
            ["character"] = character,
        };

    [GeneratedRegex("^```yaml\n(name: .*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Workflow();
}
