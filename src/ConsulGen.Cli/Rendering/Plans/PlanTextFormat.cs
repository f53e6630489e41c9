namespace ConsulGen.Cli;

/// <summary>For people: the verdict, the risks, what changes on which hosts, and the steps.</summary>
internal sealed class PlanTextFormat(bool color, bool isVerbose) : IPlanFormat
{
    private readonly LocationText _text = new(color);

    public void Write(ChangePlan plan, Compilation old, Compilation next, TextWriter output)
    {
        output.WriteLine(_text.Paint(PlanText.Sentence(plan), AnsiColor(plan.Verdict)));
        if (PlanText.OldErrors(plan) is { } errors)
            output.WriteLine(errors);
        foreach (var datacenter in plan.Change.Datacenters)
            output.WriteLine(
                $"  {datacenter.Name}: "
                    + string.Join(
                        ", ",
                        new[] { PlanText.Servers(datacenter), PlanText.Clients(datacenter) }.OfType<string>()
                    )
            );
        WriteRisks(plan, old, next, output);
        WriteChanges(plan, new ValueText(old, next), output);
        WriteSteps(plan, output);
    }

    private void WriteRisks(ChangePlan plan, Compilation old, Compilation next, TextWriter output)
    {
        if (plan.Findings.Length + plan.Risks.Length + plan.Accepted.Length == 0)
            return;
        output.WriteLine();
        var source = new MaskedSource(old, next);
        var findings = new TextFormat(color);
        foreach (var finding in plan.Findings)
            findings.Write(finding, source, output);
        foreach (var risk in plan.Risks)
        {
            WriteRisk(risk, FindingText.Describe(risk.Severity), source, output);
            _text.WriteNote("help", risk.Help, output);
        }

        // The help says how to avoid a risk, which would contradict the steps of an accepted one.
        foreach (var accepted in plan.Accepted)
        {
            WriteRisk(accepted.Risk, $"accepted {FindingText.Describe(accepted.Risk.Severity)}", source, output);
            var until = accepted.Until is null ? "" : $" (until {accepted.Until})";
            _text.WriteNote("accepted because", accepted.Reason + until, output);
        }
    }

    private void WriteRisk(Risk risk, string severity, MaskedSource source, TextWriter output) =>
        _text.WriteHead(
            risk.Span,
            severity,
            TextFormat.AnsiColor(risk.Severity),
            risk.Rule,
            risk.Message,
            source,
            output
        );

    private void WriteChanges(ChangePlan plan, ValueText values, TextWriter output)
    {
        if (plan.Groups.IsEmpty && plan.ClusterChanges.IsEmpty)
            return;
        output.WriteLine();
        output.WriteLine(Heading("Changes"));
        var hosts = plan.Groups.Select(g => PlanChangeText.Hosts(plan, g)).ToList();
        var width = hosts
            .Concat(plan.ClusterChanges.Select(c => c.Name))
            .Select(h => h.Length)
            .Where(length => length <= 40)
            .DefaultIfEmpty()
            .Max();
        foreach (var (group, names) in plan.Groups.Zip(hosts))
        {
            WriteChange(group.Kind, names, PlanChangeText.Effect(group));
            var rows = PlanChangeText.Rows(plan.Change, group, values).ToList();
            var keyWidth = Math.Min(44, rows.Select(r => r.Key.Length).DefaultIfEmpty().Max());
            foreach (var (key, value) in rows)
                output.WriteLine($"      {SafeText.Sanitize(key).PadRight(keyWidth)}  {value}");
        }

        foreach (var change in plan.ClusterChanges)
            WriteChange(change.Kind, change.Name, PlanChangeText.Effect(change));

        void WriteChange(HostChangeKind kind, string name, string effect)
        {
            var (sign, tone) = kind switch
            {
                HostChangeKind.Added => ("+", "32"),
                HostChangeKind.Removed => ("-", "31"),
                _ => ("~", "33"),
            };
            output.WriteLine($"  {_text.Paint(sign, tone)} {SafeText.Sanitize(name).PadRight(width)}  {effect}");
        }
    }

    private void WriteSteps(ChangePlan plan, TextWriter output)
    {
        if (plan.Stages.IsEmpty)
            return;
        output.WriteLine();
        output.WriteLine(Heading(plan.Verdict == Verdict.Blocked ? "No steps" : "Steps"));
        foreach (var line in PlanText.Introduction(plan))
            output.WriteLine("  " + SafeText.Sanitize(line));
        foreach (var step in StepText.FromPlan(plan, isVerbose))
        {
            WriteParagraph(step.Before, output);
            WriteStep(step, output);
        }

        WriteParagraph([.. PlanText.Closing(plan)], output);
    }

    private static void WriteParagraph(ImmutableArray<string> lines, TextWriter output)
    {
        if (!lines.IsEmpty)
            output.WriteLine();
        foreach (var line in lines)
            output.WriteLine("  " + SafeText.Sanitize(line));
    }

    private void WriteStep(StepText step, TextWriter output)
    {
        output.WriteLine();
        output.WriteLine(FormattableString.Invariant($"{step.Number,3}. {SafeText.Sanitize(step.Title)}"));
        WriteLines(step.Lines, "     ", output);
        if (step.RollBack.IsEmpty)
            return;
        var heading = "     " + _text.Paint(SafeText.Sanitize(step.RollBackHeading), "36");
        if (step.ShortRollBack is { } line)
        {
            output.WriteLine($"{heading} {SafeText.Sanitize(line)}");
            return;
        }

        output.WriteLine(heading);
        WriteLines(step.RollBack, "       ", output);
    }

    private static void WriteLines(ImmutableArray<StepLine> lines, string indent, TextWriter output)
    {
        foreach (var line in lines)
            output.WriteLine(indent + (line.IsCommand ? "$ " : "") + SafeText.Sanitize(line.Text));
    }

    private string Heading(string text) => _text.Paint(text, "1");

    private static string AnsiColor(Verdict verdict) =>
        verdict switch
        {
            Verdict.Blocked => "31;1",
            Verdict.SafeInOrder => "33;1",
            _ => "32;1",
        };
}
