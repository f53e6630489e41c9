namespace ConsulGen.Tests.Editing;

/// <summary>
/// Node programs read our files for editors and CI. <c>.ci/install</c> adds them, and the tests are skipped without
/// them.
/// </summary>
public sealed partial class NodeConsumerTests
{
    [ConditionalFact(Needs.Node)]
    public void ajv_accepts_the_schema_and_actionlint_the_workflow()
    {
        var schema = Tool.Run("schema", "--strict");
        var examples = Directory
            .GetFiles(Repository.PathOf("inventories"), "*.yml", SearchOption.AllDirectories)
            .Select(File.ReadAllText)
            .Append("datacenters: { dc1: { clients: { hosts: { web17: null, web18: { zone: b } } } } }");
        var asked = new JsonObject
        {
            ["examples"] = new JsonArray([.. examples]),
            ["strict"] = schema.Out,
            ["workflow"] = Workflow().Match(DocPage.Text("docs/review/ci.md")).Groups[1].Value,
        };
        var ran = Run.Program(
            "node",
            [Repository.PathOf("tests/node/ask.cjs"), TestRequirements.NodeModules],
            asked.ToJsonString()
        );
        Assert.True(ran.ExitCode == 0, ran.Error);
        var answer = JsonNode.Parse(ran.Out)!;

        Assert.Equal("[]", answer["rejected"]!.ToJsonString());
        Assert.Equal("[true,false]", answer["strict"]!.ToJsonString());
        Assert.Equal("[]", answer["workflow"]!.ToJsonString());
    }

    [GeneratedRegex("^```yaml\n(name: .*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Workflow();
}
