using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>For a terminal: the verdict, risks, changes, the order, and the commands.</summary>
internal sealed class PlanTextFormat(bool color, TextWriter output)
{
    /// <summary>Longer titles and keys don't widen their column.</summary>
    private const int MaxColumn = 40;

    private readonly LocationText _text = new(color);

    /// <summary>Shows the lines of the new inventory below its findings. Null shows none.</summary>
    public MaskedSource? Source { get; init; }

    /// <summary>The color of a verdict, as ANSI codes.</summary>
    public static string ChooseTone(Verdict verdict) =>
        verdict switch
        {
            Verdict.Blocked => "31;1",
            Verdict.Warning or Verdict.NotChecked => "33;1",
            _ => "32;1",
        };

    /// <summary>Each change with its sign, and its details below it.</summary>
    public static IEnumerable<string> Describe(ImmutableArray<Change> changes)
    {
        var width = ColumnWidth(changes.Select(c => c.Title));
        foreach (var change in changes)
        {
            var sign = change.Kind switch
            {
                DifferenceKind.Added => '+',
                DifferenceKind.Removed => '-',
                _ => '~',
            };
            yield return $"{sign} {change.Title.PadRight(width)}  {change.Summary}".TrimEnd();
            var keyWidth = ColumnWidth(change.Details.Select(d => d.Key));
            foreach (var (key, value) in change.Details)
                foreach (var (index, line) in value.Split('\n').Index())
                    yield return $"    {(index == 0 ? key : "").PadRight(keyWidth)}  {line}";
        }
    }

    /// <summary>Each unchecked part with its reason, and the lines that it changes on one host.</summary>
    public static IEnumerable<string> Describe(ImmutableArray<UncheckedChange> changes)
    {
        ImmutableArray<string> shown = [];
        foreach (var change in changes)
        {
            var place = change.Span.Exists ? $" ({change.Span.Path}:{change.Span.Line})" : "";
            yield return $"? {change.Subject}{place}";
            yield return $"    {change.Reason}";
            if (change.Lines.SequenceEqual(shown))
                continue;
            shown = change.Lines;
            foreach (var line in shown)
                yield return line;
        }
    }

    /// <summary>Lines for a shell. The playbook needs its approval also if only the inventory's text differs.</summary>
    public static IEnumerable<string> ListCommands(ChangePlan plan)
    {
        foreach (var command in plan.Deployment?.ExportCommands ?? [])
            yield return command;
        if (plan.Deployment is { } deployment)
            yield return deployment.Command;
        if (plan.Change.New is { Deploy.Vendor: true } next && next.SshHosts.Any() && plan.Approval?.Value is { } code)
            yield return $"# If you run the playbook yourself, add -e consulgen_approval={code}";
    }

    public void Write(ChangePlan plan)
    {
        WriteVerdict(plan, PlanText.Sentence(plan));
        WriteDetails(plan, PlanParts.FromPlan(plan));
    }

    /// <summary>Everything below the first line.</summary>
    public void WriteDetails(ChangePlan plan, PlanParts parts)
    {
        WriteLines(PlanText.Summary(plan).Concat(parts.Notes));
        WriteFindings(parts.Findings);
        WriteSection("Not checked", Describe(parts.Unchecked));
        WriteSection("Changes", Describe(parts.Changes));
        if (ListCommands(plan).Any())
            WriteSection("Removed files", HostFiles.DescribeRemoved(plan));
        WriteSection("Before", plan.Before);
        WriteSection("Order", PlanText.Order(plan).Select((line, i) => $"{i + 1}. {line}"));
        WriteSection("Apply", ListCommands(plan));
        WriteSection("After", plan.After);
        if (PlanText.Closing(plan) is { } closing)
            output.Write($"\n{SafeText.Sanitize(closing)}\n");
    }

    /// <summary>The line above a preview, such as "Safe."</summary>
    public void WriteJudgment(ChangePlan plan) => WriteVerdict(plan, plan.Decision.Heading);

    /// <summary>What a command that deploys shows before it asks.</summary>
    /// <param name="plan">Null if the inventory is the deployed one, or if that isn't known.</param>
    /// <param name="others">What differs in the cluster besides the plan.</param>
    /// <param name="steps">Empty to leave them out.</param>
    public void WritePreview(ChangePlan? plan, IEnumerable<Change> others, IEnumerable<string> steps)
    {
        WriteLines(Describe([.. plan?.Changes ?? [], .. others]));
        if (plan is not null)
            WriteFindings([.. PlanText.Findings(plan)]);
        WriteSection("Not checked", Describe(plan?.Unchecked ?? []));
        WriteSection("Before", plan?.Before ?? []);
        WriteSection("Order", steps.Select((step, i) => $"{i + 1}. {step}"));
        WriteSection("After", plan?.After ?? []);
        if (plan is not null && PlanText.DescribeIrreversible(plan) is { } irreversible)
            output.Write($"\n{SafeText.Sanitize(irreversible)}\n");
    }

    private void WriteVerdict(ChangePlan plan, string sentence) =>
        output.WriteLine(_text.Paint(SafeText.Sanitize(sentence), ChooseTone(plan.Verdict)));

    private void WriteFindings(List<PlanFinding> findings)
    {
        var affected = findings.FindAll(finding => finding.NamesUsers);
        var others = findings.FindAll(finding => !finding.NamesUsers);
        var usersLead = PlanText.LeadsWithUsers(findings);
        WriteFindings(null, usersLead ? [] : others);
        WriteFindings("Who is affected", affected);
        WriteFindings("Other findings", usersLead ? others : []);
    }

    private void WriteFindings(string? heading, List<PlanFinding> findings)
    {
        if (findings.Count > 0)
            output.Write(heading is null ? "\n" : $"\n{_text.Paint(heading, "1")}\n");
        foreach (var (label, finding, note) in findings)
        {
            var findingTone = TextFormat.AnsiColor(finding.Severity);
            // Show no source line for a risk. It can be in the old inventory, whose secrets aren't masked.
            var source = RiskCatalog.All.ContainsKey(finding.Rule) ? null : Source;
            _text.WriteHead(finding.Span, label, findingTone, finding.Rule, finding.Message, source, output);
            if (note is var (name, text))
                _text.WriteNote(name, text, output);
        }
    }

    private static int ColumnWidth(IEnumerable<string> texts) =>
        texts.Select(t => t.Length).Where(length => length <= MaxColumn).DefaultIfEmpty().Max();

    private void WriteSection(string heading, IEnumerable<string> lines)
    {
        if (!lines.Any())
            return;
        output.Write($"\n{_text.Paint(heading, "1")}\n");
        WriteLines(lines);
    }

    private void WriteLines(IEnumerable<string> lines)
    {
        foreach (var line in lines)
            output.WriteLine("  " + SafeText.Sanitize(line));
    }
}
