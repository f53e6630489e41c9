namespace ConsulGen.Tests.Support;

/// <summary>The page of a risk, <c>&lt;name&gt;.md</c> next to its class in <c>Planning/Risks</c>.</summary>
internal sealed class RiskPage(string path) : ExamplePage(path)
{
    public static readonly string[] Headings =
    [
        "What it checks",
        "Why it matters",
        "Old",
        "New",
        "Reported",
        "Near miss",
        "Safe way",
        "Source",
    ];

    /// <summary>The path of each risk's page.</summary>
    public static SortedDictionary<string, string> Paths { get; } = FindPages("src/ConsulGen.Plan/Risks");

    public string Old => Block("Old", "yaml");

    public string New => Block("New", "yaml");

    /// <summary>A changed inventory that doesn't cause the risk.</summary>
    public string NearMiss => Block("Near miss", "yaml");

    public static RiskPage Of(string rule) => new(Repository.PathOf(Paths[rule]));

    public static ChangePlan Plan(string old, string next)
    {
        var compiled = Compile("new.yml", next);
        return Planner.CreatePlan(Compile("old.yml", old), compiled, ExampleSecrets.CreateSettings(old, compiled))
            ?? throw new InvalidOperationException("an example cannot be read");
    }

    /// <summary>The verdict and the risks of one rule as on the pages. Empty if there are none.</summary>
    public static string Render(ChangePlan plan, string rule)
    {
        var risks = plan.Risks.Where(d => d.Rule == rule).ToList();
        if (risks.Count == 0)
            return "";
        var text = new StringBuilder().Line("verdict: " + PlanText.Describe(plan.Verdict));
        foreach (var risk in risks)
        {
            text.Line(
                FormattableString.Invariant(
                    $"{risk.Span.Path}:{risk.Span.Line}:{risk.Span.Column}: {Word(risk.Severity)} {risk.Rule}: "
                ) + risk.Message
            );
            text.Line("  hosts: " + string.Join(", ", risk.Hosts));
            text.Line("  help: " + risk.Help.ReplaceLineEndings("\n    "));
        }

        return text.ToString();
    }

    public static string Word(Severity level) => level.ToString().ToLowerInvariant();

    public static Compilation Compile(string path, string yaml) =>
        Inputs.AllowMissingVersion(Inputs.CompileFiles([new SourceText(path, yaml)], "inventory"), yaml);
}
