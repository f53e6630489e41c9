namespace ConsulGen.Tests.Planning;

/// <summary>
/// <c>plan --format markdown</c> contains the same information as the text format, and users' texts never become
/// markup.
/// </summary>
public sealed partial class PlanMarkdownTests : IDisposable
{
    private const string Hosts =
        "consul: { version: 2.1.0 }\ndatacenters: { dc1: { servers: { hosts: { node1: { address: 10.0.0.1 } } } } }\n";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    public static TheoryData<string> PlanCases => Cases.Names("plan");

    /// <summary>The formats arrange a plan differently, so this compares how often each word occurs.</summary>
    [Theory]
    [SampleData(nameof(PlanCases))]
    public void markdown_has_the_same_words_as_the_text(string name)
    {
        var (old, next) = Cases.Change("plan", name);
        var plan = Planner.CreatePlan(Inputs.CompileWithAge(old), Inputs.CompileWithAge(next))!;
        using var text = new StringWriter { NewLine = "\n" };
        using var markdown = new StringWriter { NewLine = "\n" };

        new PlanTextFormat(color: false, text).Write(plan);
        PlanMarkdownFormat.Write(plan, markdown);

        // Markdown has the unchanged sizes of datacenters in its part about deploying, which not every plan has.
        var omittedLines = PlanTextFormat.ListCommands(plan).Any() ? [] : PlanText.UnchangedSizes(plan);
        var unfolded = Regex.Replace(markdown.ToString(), "<details><summary>Changes.*", "Changes");
        var markdownContent = OnlyInMarkdown().Replace(unfolded, "") + string.Join('\n', omittedLines);
        Assert.Equal(SortWords(OnlyInText().Replace(text.ToString(), "")), SortWords(markdownContent));
    }

    [Fact]
    public void a_finding_has_its_own_sentence_also_if_the_heading_has_it()
    {
        var change = VerdictCase.All["a restart hides two only instances"];
        var lines = Plan(change.Old, change.New).Split('\n');
        Assert.Contains("find nothing for some seconds", lines[0], StringComparison.Ordinal);
        Assert.Contains(lines, line => Regex.IsMatch(line, "^- .*find nothing for some seconds"));
    }

    [Fact]
    public void a_long_list_of_changes_is_folded()
    {
        var meta = string.Join(", ", Enumerable.Range(1, 50).Select(number => $"key{number}: value{number}"));
        var plan = Plan(Hosts, $"agent: {{ node_meta: {{ {meta} }} }}\n" + Hosts);
        Assert.Matches("<details><summary>Changes \\(51 lines\\)</summary>[^<]*key50 ", plan);
    }

    [Fact]
    public void a_value_does_not_end_its_block()
    {
        var plan = Plan(Hosts, "agent: { node_meta: { a: \"\\n```\\n@all\" } }\n" + Hosts);
        Assert.Equal(["```diff", "```", "```sh", "```"], plan.Split('\n').Where(l => l.TrimStart().StartsWith('`')));
    }

    [Theory]
    [InlineData("Restart web[1:3] with `a *b* <c>`.", "Restart web[1:3] with `a *b* <c>`.")]
    [InlineData("Ask @someone", "Ask `@someone`")]
    [InlineData("It says \"i/o timeout on a/b\".", "It says \"`i/o` timeout on `a/b`\".")]
    [InlineData("Open www.example.org", "Open `www.example.org`")]
    [InlineData("Open [this](that)", "Open `[this](that)`")]
    [InlineData("Review key a/b_c, and \\`<b>`.", "Review key `a/b_c`, and `\\<b>`.")]
    [InlineData("Run `a` <b> `c", "``Run `a` <b> `c``")]
    [InlineData("1. Restart", "`1. Restart`")]
    public void only_plain_words_stay_outside_code_spans(string text, string expected) =>
        Assert.Equal(expected, Markdown.Sentence(text));

    private static IEnumerable<string> SortWords(string text) =>
        Word().Matches(text).Select(word => word.Value).Order(StringComparer.Ordinal);

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex Word();

    [GeneratedRegex("(?m)^Other findings$")]
    private static partial Regex OnlyInText();

    /// <summary>One heading, the tags and fences, and the word before the position of a finding.</summary>
    [GeneratedRegex(@"(?m)^(\*\*Also note\*\*|</?details.*|```\w*)$| at(?= `inventory\.yml:\d)")]
    private static partial Regex OnlyInMarkdown();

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
