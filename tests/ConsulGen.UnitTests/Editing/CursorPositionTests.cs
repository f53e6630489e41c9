namespace ConsulGen.Tests.Editing;

/// <summary>A bar in the text marks the cursor.</summary>
public sealed class CursorPositionTests
{
    [Theory]
    [InlineData("agent:\n  log_l|", "agent", "key log_l")]
    [InlineData("agent:\n  data_dir: /x\n  log_l|evel: INFO", "agent", "key log_level")]
    [InlineData("agent:\n  log_level: |", "agent log_level", "value ")]
    [InlineData("agent:\n  log_level:|", "agent log_level", "value ")]
    [InlineData("agent:\n  log_level: IN|FO # loud", "agent log_level", "value INFO")]
    [InlineData("agent:\n  data_dir: /x\n  |\ndatacenters:", "agent", "key ")]
    [InlineData("agent:\n  data_dir: /x\n|", "", "key ")]
    [InlineData("agent: { log_level: INFO, da| }", "agent", "key da")]
    [InlineData("agent: { log_level: | }", "agent log_level", "value ")]
    [InlineData("agent: { ports: { http: 85|00 } }", "agent ports http", "value 8500")]
    [InlineData("agent: {\n  log_level: INFO,\n  |\n}", "agent", "key ")]
    [InlineData("agent: { log_level: INFO\nconsul:\n  ver|", "consul", "key ver")]
    [InlineData(
        "services:\n  web:\n    checks:\n      - http: x\n        inter|",
        "services web checks []",
        "key inter"
    )]
    [InlineData("services:\n  web:\n    checks:\n    - http: x\n      inter|", "services web checks []", "key inter")]
    [InlineData("traits:\n- mon|", "traits []", "value mon")]
    [InlineData("traits: [a, mon|]", "traits []", "value mon")]
    [InlineData("agent:\n  node_meta: { a: \"x: ${vars.b}, |c\" }", "agent node_meta a", "value \"x: ${vars.b}, c\"")]
    [InlineData("hosts: { a: { address: ${vars.n|et}.1 } }", "hosts a address", "value ${vars.net}.1")]
    [InlineData("\"web[1:3]|\": { address: 10.0.0.1 }", "", "key \"web[1:3]\"")]
    [InlineData("vars:\n  text: |-\n    some: text\n  x: 1\n  y|", null, null)]
    public void finds_the_key_at_the_cursor(string text, string? path, string? word)
    {
        // One text also contains a bar of YAML, before the cursor.
        var index = text.LastIndexOf('|');
        var source = new SourceText("a.yml", text.Remove(index, 1));
        var (line, column) = source.PositionOf(index);
        var place = CursorPosition.At(source, line, column);
        if (path is null)
            (path, word) = ("vars", "key y");
        Assert.NotNull(place);
        Assert.Equal((path, word), (string.Join(' ', place.Path), (place.IsKey ? "key " : "value ") + place.Word.Text));
    }

    [Theory]
    [InlineData("agent: # log|")]
    [InlineData("# con|")]
    [InlineData("vars:\n  text: >\n    some: te|xt\n")]
    public void ignores_comments_and_block_scalars(string text)
    {
        var index = text.IndexOf('|', StringComparison.Ordinal);
        var source = new SourceText("a.yml", text.Remove(index, 1));
        var (line, column) = source.PositionOf(index);
        Assert.Null(CursorPosition.At(source, line, column));
    }
}
