namespace ConsulGen.Tests.Planning;

/// <summary>
/// <c>plan --format markdown</c> contains the same information as the text format, and users' texts never become
/// markup.
/// </summary>
public sealed class PlanMarkdownTests : IDisposable
{
    private const string Hosts = "datacenters: { dc1: { servers: { hosts: { node1: { address: 10.0.0.1 } } } } }\n";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void steps_that_touch_no_host_are_there()
    {
        var plan = Plan(
            "prometheus: { scrape_agents: true }\n" + Hosts,
            "prometheus: { scrape_agents: true, scrape_interval: 30s }\n" + Hosts
        );
        Assert.Contains("\n\n<details><summary>1 step</summary>\n", plan, StringComparison.Ordinal);
        Assert.Contains("1. Update Prometheus. On ", plan, StringComparison.Ordinal);
        Assert.DoesNotContain("mermaid", plan, StringComparison.Ordinal);
    }

    [Fact]
    public void a_command_does_not_end_its_block()
    {
        var plan = Plan(
            "agent: { data_dir: \"/a\\n```\\n</details>\" }\n" + Hosts,
            "agent: { data_dir: /b }\nrisks: [{ accept: data-directory-moved, reason: rehearsed }]\n" + Hosts
        );
        Assert.Contains("   cp -a -- '/a?```?</details>/.' /b/\n", plan, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Restart web[1:3] with `a *b* <c>`.", "Restart web[1:3] with `a *b* <c>`.")]
    [InlineData("Ask @someone", "`Ask @someone`")]
    [InlineData("Open www.example.org", "`Open www.example.org`")]
    [InlineData("Open [this](that)", "`Open [this](that)`")]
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
