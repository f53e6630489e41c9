namespace ConsulGen.Tests.Support;

/// <summary>The page of a rule, <c>&lt;name&gt;.md</c> next to its class in <c>Linting/Rules</c>.</summary>
internal sealed partial class RulePage(string path) : ExamplePage(path)
{
    /// <summary>The path of each rule's page.</summary>
    public static SortedDictionary<string, string> Paths { get; } = FindPages("src/ConsulGen.Lint/Rules");

    public string[] Lines => Text.Split('\n');

    /// <summary>The headings, without comments in code blocks.</summary>
    public IEnumerable<string> Headings => CodeBlock().Replace(Text, "").Split('\n').Where(l => l.StartsWith('#'));

    public string Bad => Block("Bad", Language);

    public string Good => Block("Good", Language);

    /// <summary>Whether its examples are an agent's files, and not inventories.</summary>
    public bool IsAboutAgentFiles => Section("Bad").Contains("```hcl", StringComparison.Ordinal);

    private string Language => IsAboutAgentFiles ? "hcl" : "yaml";

    public static RulePage Of(string rule)
    {
        Assert.True(Paths.TryGetValue(rule, out var path), $"the rule has no page: {rule}");
        return new RulePage(Repository.PathOf(path));
    }

    /// <summary>Only the page about it shows an old release, a second inventory, or a missing decision.</summary>
    public Compilation Compile(string yaml) =>
        Lines[0] switch
        {
            "# unmaintained-release" => Inputs.CompileWithAge(yaml),
            "# inventories-overlap" or "# inherited-host" => Inputs.AllowUndecided(
                Inputs.Compile(yaml).CompareWith([Inputs.CompileFiles([Inputs.OtherInventory], "prod")])
            ),
            var title when Inputs.IsAboutDecision(title[2..]) => Inputs.CompileExactly(yaml),
            _ => Inputs.Compile(yaml),
        };

    /// <summary>Findings as on the pages, without the path.</summary>
    public static string Render(IEnumerable<Finding> findings)
    {
        var text = new StringBuilder();
        foreach (var finding in findings)
        {
            text.Line(
                FormattableString.Invariant(
                    $"{finding.Span.Line}:{finding.Span.Column}: {Word(finding.Severity)} {finding.Rule}: "
                ) + finding.Message
            );
            if (finding.Help is not null)
                text.Line("  help: " + finding.Help.ReplaceLineEndings("\n    "));
        }

        return text.ToString();
    }

    public static string Word(Severity severity) =>
        severity switch
        {
            Severity.Error => "error",
            Severity.Warning => "warning",
            _ => "info",
        };

    /// <summary>
    /// The bad example with one more setting in <c>lint</c>, which can already have settings at its end.
    /// </summary>
    public string BadWith(string setting, string rule, string value)
    {
        if (Bad.IndexOf($"  severity: {{ {rule}: ", StringComparison.Ordinal) is >= 0 and var on)
            return setting == "ignore"
                ? $"{Bad}  ignore: {{ {rule}: {value} }}\n"
                : $"{Bad[..on]}  severity: {{ {rule}: {value} }}\n";
        if (!Bad.Contains("\nlint:\n  ignore:\n", StringComparison.Ordinal))
            return $"{Bad}\nlint:\n  {setting}: {{ {rule}: {value} }}\n";
        return setting == "ignore" ? $"{Bad}    {rule}: {value}\n" : $"{Bad}  {setting}: {{ {rule}: {value} }}\n";
    }

    [GeneratedRegex("^```.*?^```$", RegexOptions.Singleline | RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex CodeBlock();
}
