namespace ConsulGen.Cli;

/// <summary>For a terminal: the verdict, risks, changes, the order, and the commands.</summary>
internal sealed class PlanTextFormat(bool color, TextWriter output)
{
    /// <summary>Longer titles and keys don't widen their column.</summary>
    private const int MaxColumn = 40;

    private readonly LocationText _text = new(color);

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
            yield return $"{sign} {change.Title.PadRight(width)}  {change.Effect}".TrimEnd();
            var keyWidth = ColumnWidth(change.Details.Select(d => d.Key));
            foreach (var (key, value) in change.Details)
                yield return $"    {key.PadRight(keyWidth)}  {value}";
        }
    }

    public void Write(ChangePlan plan)
    {
        var tone = plan.Verdict switch
        {
            Verdict.Blocked => "31;1",
            _ when PlanText.IsRoutine(plan) => "32;1",
            _ => "33;1",
        };
        output.WriteLine(_text.Paint(PlanText.Sentence(plan), tone));
        WriteLines(PlanText.Summary(plan));
        foreach (var (index, (label, finding, note)) in PlanText.Findings(plan).Index())
        {
            if (index == 0)
                output.WriteLine();
            var findingTone = TextFormat.AnsiColor(finding.Severity);
            _text.WriteHead(finding.Span, label, findingTone, finding.Rule, finding.Message, source: null, output);
            if (note is var (name, text))
                _text.WriteNote(name, text, output);
        }

        WriteSection("Changes", Describe(plan.Changes));
        WriteSection("Before", plan.Before);
        WriteSection("Order", PlanText.Order(plan).Select((line, i) => $"{i + 1}. {line}"));
        if (plan.Deployment is { } deployment)
            WriteSection($"Apply ({PlanText.Placeholders(deployment)})", deployment.Commands);
        WriteSection("After", plan.After);
        if (PlanText.Closing(plan) is { } closing)
            output.Write($"\n{SafeText.Sanitize(closing)}\n");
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
