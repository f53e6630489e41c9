namespace ConsulGen.Tests.Planning;

/// <summary>
/// <c>plan --format markdown</c> contains the same information as the text format, and users' texts never become
/// markup.
/// </summary>
public sealed class PlanMarkdownTests : IDisposable
{
    private const string Hosts =
        "consul: { version: 2.1.0 }\ndatacenters: { dc1: { servers: { hosts: { node1: { address: 10.0.0.1 } } } } }\n";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void a_value_does_not_end_its_block()
    {
        var plan = Plan(Hosts, "agent: { node_meta: { a: \"\\n```\\n@all\" } }\n" + Hosts);
        Assert.Equal(["```diff", "```", "```sh", "```"], plan.Split('\n').Where(l => l.TrimStart().StartsWith('`')));
    }

    [Theory]
    [InlineData("Restart web[1:3] with `a *b* <c>`.", "Restart web[1:3] with `a *b* <c>`.")]
    [InlineData("Ask @someone", "Ask `@someone`")]
    [InlineData("Open www.example.org", "Open `www.example.org`")]
    [InlineData("Open [this](that)", "Open `[this](that)`")]
    [InlineData("Review key a/b_c, and \\`<b>`.", "Review key `a/b_c`, and `\\<b>`.")]
    [InlineData("Run `a` <b> `c", "``Run `a` <b> `c``")]
    [InlineData("1. Restart", "`1. Restart`")]
    public void only_plain_words_stay_outside_code_spans(string text, string expected) =>
        Assert.Equal(expected, Markdown.Sentence(text));

    private string Plan(string old, string next)
    {
        var result = Tool.Run(
            "plan",
            _scratch.Write("old.yml", old),
            _scratch.Write("new.yml", next),
            "--format",
            "markdown"
        );
        Assert.True(result.ExitCode is 0 or 1, result.Error);
        return result.Out;
    }
}
