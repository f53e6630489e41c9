namespace ConsulGen.Playground;

/// <summary>A plan in the words of <c>consulgen plan</c>, in pieces that the page lays out.</summary>
internal static class PlanJson
{
    public static void Write(Plan plan, ValueText values, Utf8JsonWriter json)
    {
        json.WriteString("verdict", PlanText.Describe(plan.Verdict));
        json.WriteString("sentence", PlanText.Sentence(plan));
        WriteStrings(json, "summary", plan.Change.Datacenters.Select(Summary).Append(PlanText.OldErrors(plan)));
        WriteArray(json, "findings", plan.Findings, f =>
            WriteFinding(json, FindingText.Describe(f.Severity), f.Rule, f.Span, f.Message, f.Help)
        );
        WriteArray(json, "risks", plan.Risks, r => WriteRisk(json, r, FindingText.Describe(r.Severity)));
        WriteArray(json, "accepted", plan.Accepted, a =>
        {
            WriteRisk(json, a.Risk, "accepted");
            json.WriteString("reason", a.Reason);
        });
        WriteArray(
            json,
            "changes",
            plan.Groups.Select(g =>
                    new Change(
                        g.Kind,
                        PlanChangeText.Hosts(plan, g),
                        PlanChangeText.Effect(g),
                        PlanChangeText.Rows(plan.Change, g, values)
                    )
                )
                .Concat(plan.ClusterChanges.Select(c => new Change(c.Kind, c.Name, PlanChangeText.Effect(c), []))),
            c => WriteChange(json, c)
        );
        WriteStrings(json, "introduction", PlanText.Introduction(plan));
        WriteArray(json, "steps", StepText.FromPlan(plan, isVerbose: true), s => WriteStep(json, s));
        WriteStrings(json, "closing", PlanText.Closing(plan));
    }

    private static string Summary(DatacenterChange datacenter)
    {
        var clients = PlanText.Clients(datacenter);
        return $"{datacenter.Name}: {PlanText.Servers(datacenter)}{(clients is null ? "" : $", {clients}")}";
    }

    private static void WriteRisk(Utf8JsonWriter json, Risk risk, string severity) =>
        WriteFinding(json, severity, risk.Rule, risk.Span, risk.Message, risk.Help);

    private static void WriteFinding(
        Utf8JsonWriter json,
        string severity,
        string rule,
        SourceSpan span,
        string message,
        string? help
    )
    {
        json.WriteString("severity", severity);
        json.WriteString("rule", rule);
        json.WriteString("message", message);
        json.WriteString("help", help);
    }

    private sealed record Change(
        HostChangeKind Kind,
        string Name,
        string Effect,
        IEnumerable<(string Key, string Values)> Rows
    );

    private static void WriteChange(Utf8JsonWriter json, Change change)
    {
        json.WriteString("kind", PlanText.Describe(change.Kind));
        json.WriteString("hosts", change.Name);
        json.WriteString("effect", change.Effect);
        WriteArray(json, "keys", change.Rows, row =>
        {
            json.WriteString("path", row.Key);
            json.WriteString("value", row.Values);
        });
    }

    private static void WriteStep(Utf8JsonWriter json, StepText step)
    {
        WriteStrings(json, "before", step.Before);
        json.WriteString("title", step.Title);
        WriteLines(json, "lines", step.Lines);
        json.WriteString("roll_back_heading", step.RollBackHeading);
        WriteLines(json, "roll_back", step.RollBack);
    }

    private static void WriteLines(Utf8JsonWriter json, string name, IEnumerable<StepLine> lines) =>
        WriteArray(json, name, lines, line =>
        {
            json.WriteString("text", line.Text);
            json.WriteBoolean("is_command", line.IsCommand);
        });

    private static void WriteStrings(Utf8JsonWriter json, string name, IEnumerable<string?> texts)
    {
        json.WriteStartArray(name);
        foreach (var text in texts.OfType<string>())
            json.WriteStringValue(text);
        json.WriteEndArray();
    }

    private static void WriteArray<T>(Utf8JsonWriter json, string name, IEnumerable<T> items, Action<T> write)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStartObject();
            write(item);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
