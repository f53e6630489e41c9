namespace ConsulGen.Cli;

/// <summary>
/// For a comment on a pull request: the verdict, the risks, a diagram, the changes, and the steps folded away.
/// </summary>
/// <remarks>Text that could become markup is in code spans, because it can come from inventories.</remarks>
internal sealed class PlanMarkdownFormat(bool isVerbose) : IPlanFormat
{
    public void Write(ChangePlan plan, Compilation old, Compilation next, TextWriter output)
    {
        output.WriteLine($"## Consul plan: {Icon(plan)}{PlanText.Sentence(plan)}");
        output.WriteLine();
        if (PlanText.OldErrors(plan) is { } errors)
            output.Write(errors + "\n\n");
        foreach (var datacenter in plan.Change.Datacenters)
        {
            var clients = PlanText.Clients(datacenter);
            output.WriteLine(
                $"- {Markdown.Code(datacenter.Name)}: "
                    + $"{PlanText.Servers(datacenter)}{(clients is null ? "" : $", {clients}")}"
            );
        }

        WriteRisks(plan, output);
        if (!plan.Groups.IsEmpty)
        {
            output.WriteLine();
            output.Write(PlanDiagram.Write(plan));
            WriteChanges(plan, new ValueText(old, next), output);
        }

        if (!plan.ClusterChanges.IsEmpty)
            output.Write("\nOther changes:\n\n");
        foreach (var change in plan.ClusterChanges)
            output.WriteLine($"- {Markdown.Code(change.Name)}: {PlanChangeText.Effect(change)}");
        WriteSteps(plan, output);
    }

    private static string Icon(ChangePlan plan) =>
        plan.Verdict switch
        {
            Verdict.NoChange => "",
            Verdict.Safe when !PlanText.HasWarnings(plan) => "✅ ",
            Verdict.Safe or Verdict.SafeInOrder => "⚠️ ",
            _ => "⛔ ",
        };

    private static void WriteRisks(ChangePlan plan, TextWriter output)
    {
        if (plan.Findings.Length + plan.Risks.Length + plan.Accepted.Length == 0)
            return;
        output.WriteLine();
        foreach (var finding in plan.Findings)
            WriteItem(finding.Severity, finding.Rule, finding.Span, finding.Message, finding.Help);
        foreach (var risk in plan.Risks)
            WriteItem(risk.Severity, risk.Rule, risk.Span, risk.Message, risk.Help);
        foreach (var accepted in plan.Accepted)
        {
            var until = accepted.Until is null ? "" : $" until {Markdown.Code(accepted.Until)}";
            output.WriteLine(
                $"- accepted {FindingText.Describe(accepted.Risk.Severity)} `{accepted.Risk.Rule}`{until}: "
                    + Markdown.Code(accepted.Reason)
            );
        }

        void WriteItem(Severity severity, string rule, SourceSpan span, string message, string? help)
        {
            output.WriteLine(
                $"- **{FindingText.Describe(severity)}** `{rule}` at {DescribePosition(span)}: {Markdown.Code(message)}"
            );
            if (help is not null)
                output.WriteLine($"  - help: {Markdown.Code(help)}");
        }
    }

    private static void WriteChanges(ChangePlan plan, ValueText values, TextWriter output)
    {
        output.WriteLine();
        output.WriteLine("| hosts | effect | changes |");
        output.WriteLine("| --- | --- | --- |");
        foreach (var group in plan.Groups)
        {
            var keys = PlanChangeText
                .Rows(plan.Change, group, values)
                .Select(r => Markdown.TableCell($"{r.Key}: {r.Values}"));
            output.WriteLine(
                $"| {Markdown.TableCell(PlanChangeText.Hosts(plan, group))} | {PlanChangeText.Effect(group)} | "
                    + $"{string.Join("<br>", keys)} |"
            );
        }
    }

    private void WriteSteps(ChangePlan plan, TextWriter output)
    {
        if (plan.Stages.IsEmpty)
            return;
        if (plan.Verdict == Verdict.Blocked)
        {
            WriteParagraphs(PlanText.Introduction(plan), output);
            return;
        }

        var steps = StepText.FromPlan(plan, isVerbose);
        output.WriteLine();
        output.WriteLine($"<details><summary>{Quantity.Format(steps.Length, "step")}</summary>");
        WriteParagraphs(PlanText.Introduction(plan), output);
        foreach (var step in steps)
        {
            WriteParagraphs(step.Before, output);
            WriteStep(step, output);
        }

        WriteParagraphs(PlanText.Closing(plan), output);
        output.WriteLine();
        output.WriteLine("</details>");
    }

    private static void WriteParagraphs(IEnumerable<string> texts, TextWriter output)
    {
        foreach (var text in texts)
            output.Write($"\n{Markdown.Sentence(text)}\n");
    }

    private static void WriteStep(StepText step, TextWriter output)
    {
        var marker = FormattableString.Invariant($"{step.Number}. ");
        var indent = new string(' ', marker.Length);
        output.Write($"\n{marker}{Markdown.Sentence(step.Title)}\n");
        WriteLines(step.Lines, indent, output);
        if (step.RollBack.IsEmpty)
            return;
        var heading = $"\n{indent}{Markdown.Sentence(step.RollBackHeading)}";
        if (step.ShortRollBack is { } line)
        {
            output.Write($"{heading} {Markdown.Code(line)}\n");
            return;
        }

        output.Write(heading + "\n");
        WriteLines(step.RollBack, indent + "> ", output);
    }

    private static void WriteLines(ImmutableArray<StepLine> lines, string indent, TextWriter output)
    {
        foreach (var (i, line) in lines.Index())
        {
            if (!line.IsCommand)
            {
                output.Write($"{indent.TrimEnd()}\n{indent}{Markdown.Sentence(line.Text)}\n");
                continue;
            }

            if (i == 0 || !lines[i - 1].IsCommand)
                output.WriteLine(indent + "```sh");
            output.WriteLine(indent + SafeText.Sanitize(line.Text));
            if (i == lines.Length - 1 || !lines[i + 1].IsCommand)
                output.WriteLine(indent + "```");
        }
    }

    private static string DescribePosition(SourceSpan span) =>
        span.Exists
            ? Markdown.Code(FormattableString.Invariant($"{span.Path}:{span.Line}:{span.Column}"))
            : "the inventory";
}

/// <summary>
/// The topology as a Mermaid flowchart: each datacenter with its servers and groups of other hosts. Changes are marked
/// with a sign and a color.
/// </summary>
internal static class PlanDiagram
{
    public static string Write(ChangePlan plan)
    {
        var text = new StringBuilder().Line("```mermaid").Line("flowchart LR");
        var id = 0;
        foreach (var datacenter in plan.Change.Datacenters)
        {
            text.Line($"  subgraph d{id++}[\"{MermaidFlowchart.Label(datacenter.Name)}\"]");
            foreach (
                var server in datacenter.Agents.Where(a =>
                    datacenter.OldServer(a) is not null || datacenter.NewServer(a) is not null
                )
            )
                Node(
                    text,
                    id++,
                    server.Name,
                    datacenter.OldServer(server) is null ? HostChangeKind.Added
                        : datacenter.NewServer(server) is null ? HostChangeKind.Removed
                        : server.Keys.IsEmpty ? null
                        : HostChangeKind.Changed,
                    server.Class
                );
            foreach (var group in plan.Groups.Where(g => g.Datacenter == datacenter.Name && g.Role != "server"))
                Node(
                    text,
                    id++,
                    $"{PlanText.Role(group.Role, group.Hosts.Length)} {HostNames.Short(group.Hosts, 3)}",
                    group.Kind,
                    group.Class
                );
            var same = datacenter.Agents.Count(a => a.IsSame && datacenter.NewServer(a) is null);
            if (same > 0)
                Node(text, id++, Quantity.Format(same, "client"), null, ChangeClass.NoEffect);
            text.Line("  end");
        }

        return text.Line("  classDef added fill:#dafbe1,stroke:#1a7f37,color:#1f2328")
            .Line("  classDef removed fill:#ffebe9,stroke:#cf222e,color:#1f2328,stroke-dasharray:4")
            .Line("  classDef changed fill:#fff8c5,stroke:#9a6700,color:#1f2328")
            .Line("```")
            .ToString();
    }

    private static void Node(StringBuilder text, int id, string label, HostChangeKind? kind, ChangeClass change)
    {
        var (sign, tone) = kind switch
        {
            HostChangeKind.Added => ("+ ", ":::added"),
            HostChangeKind.Removed => ("- ", ":::removed"),
            HostChangeKind.Changed when change > ChangeClass.NoEffect => ("~ ", ":::changed"),
            _ => ("", ""),
        };
        var what = tone == ":::changed" ? $" ({PlanChangeText.Effect(change)})" : "";
        text.Line(FormattableString.Invariant($"    n{id}[\"{sign}{MermaidFlowchart.Label(label)}{what}\"]{tone}"));
    }
}
