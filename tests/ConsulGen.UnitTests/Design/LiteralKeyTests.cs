namespace ConsulGen.Tests.Design;

/// <summary>A mistyped key in the code would be a rule that never reports anything.</summary>
public sealed class LiteralKeyTests
{
    private const string Keys = """(?:"(?<key>[^"]*)"(?:, )?)+""";

    /// <summary>Such as <c>Config.Map("acl").Flag("enabled")</c> and <c>IsSet(agent.Config, "ui")</c>.</summary>
    private static readonly Regex Lookup = new(
        $@"(?:\b|Declared)Config(?:\s*\.(?:At|Find|Flag|Map|Number|Text)\({Keys}\)|\[{Keys}\])+"
            + $@"|IsSet\([\w.]+Config(?:\.Map\({Keys}\))*, {Keys}\)"
    );

    [Fact]
    public void every_key_that_the_code_looks_up_is_a_key_of_consul()
    {
        var paths = Directory
            .GetFiles(Repository.PathOf("src"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(file => Lookup.Matches(File.ReadAllText(file)))
            .Select(match => match.Groups["key"].Captures.Select(c => c.Value).ToArray())
            .ToList();

        Assert.NotEmpty(paths);
        Assert.Empty(paths.Where(p => !IsKnown(p)).Select(p => string.Join('.', p)).Distinct());
    }

    [Fact]
    public void the_code_reads_every_field_of_the_table_of_keys()
    {
        var code = File.ReadAllText(Repository.PathOf("src/ConsulGen.Core/Consul/Keys/AgentKey.cs"));
        var table = File.ReadAllText(Repository.PathOf("src/ConsulGen.Core/Consul/Releases/agent-keys.json"));
        var keys = JsonNode.Parse(table)!["keys"]!.AsObject();

        Assert.All(keys.SelectMany(k => k.Value!.AsObject()).Select(f => f.Key).Distinct(), field =>
            Assert.Contains($"\"{field}\"", code, StringComparison.Ordinal)
        );
    }

    /// <summary>Any key is valid in a map for which the table has no keys, such as <c>node_meta</c>.</summary>
    private static bool IsKnown(string[] path) =>
        AgentKeys.Instance.Find(string.Join('.', path)) is not null
        || (
            AgentKeys.Instance.Find(string.Join('.', path[..^1])) is { Type: ['m', 'a', 'p', ..] } parent
            && parent.Children.IsEmpty
        );
}
