using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>For a terminal or a job's log: all verdicts, and then the details of each inventory.</summary>
internal sealed class GateTextFormat(bool color, TextWriter output)
{
    private readonly LocationText _text = new(color);
    private readonly Repetitions _shown = new();

    public void Write(GateResult result)
    {
        var tone = PlanTextFormat.ChooseTone(result.Verdict ?? Verdict.NoChange);
        output.WriteLine(_text.Paint(SafeText.Sanitize(result.Heading), tone));
        if (result.PassesWithoutPlan)
            output.WriteLine(GateResult.HowToPlan);
        if (result.Inventories is [var only])
        {
            WriteDetails(only);
            return;
        }

        foreach (var inventory in result.PassesWithoutPlan ? [] : result.Inventories)
        {
            var heading = inventory.Heading == result.Heading ? "" : $": {inventory.Heading}";
            output.WriteLine(SafeText.Sanitize($"  {inventory.Path}{heading}"));
        }

        foreach (var inventory in result.Inventories.Where(i => i.HasDetails || i.ListUncountedFindings().Count > 0))
        {
            WriteTitle(inventory.Path);
            WriteDetails(inventory);
        }
    }

    private void WriteDetails(InventoryResult result)
    {
        var source = result.Inventory is { } inventory ? new MaskedSource(inventory) : new MaskedSource();
        if (result.Problem is { } problem)
            WriteProblem(problem, source);
        WriteFindings(result.CountedFindings, source);
        if (result.Problem is not null && result.Plan is not null)
            WriteTitle("Plan");
        if (result.ShownPlan is { } plan)
            new PlanTextFormat(color, output) { Source = source }
                .WriteDetails(plan, _shown.SelectNewParts(plan, result.Path));

        var uncounted = result.ListUncountedFindings();
        if (uncounted.Count > 0)
            WriteTitle("Findings that don't change the verdict");
        WriteFindings(uncounted, source);
    }

    private void WriteProblem(GateProblem problem, MaskedSource source)
    {
        WriteFindings([problem.ToFinding() with { Help = null }], source);
        foreach (var line in problem.ShortDetails)
            output.WriteLine("    " + SafeText.Sanitize(line));
        _text.WriteNote("help", problem.Help, output);
    }

    private void WriteFindings(IEnumerable<Finding> findings, MaskedSource source)
    {
        var format = new TextFormat(color);
        foreach (var finding in findings.OrderBy(finding => finding.Severity == Severity.Error))
            format.Write(finding, source, output);
    }

    private void WriteTitle(string title) => output.Write($"\n{_text.Paint(SafeText.Sanitize(title), "1")}\n");
}
