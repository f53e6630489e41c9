namespace ConsulGen.Cli;

/// <summary>
/// JSON, which <c>schemas/plan.schema.json</c> describes. Later versions only add properties, unless <c>format</c>
/// changes.
/// </summary>
internal sealed class PlanJsonFormat : IPlanFormat
{
    private const int FormatVersion = 2;

    public void Write(ChangePlan plan, Compilation old, Compilation next, TextWriter output)
    {
        var text = new ValueText(old, next);
        JsonText.Write(output, json =>
        {
            json.WriteStartObject();
            json.WriteNumber("format", FormatVersion);
            json.WriteString("verdict", PlanText.Describe(plan.Verdict));
            WriteArray(json, "datacenters", plan.Change.Datacenters, d => WriteDatacenter(json, d));
            WriteArray(json, "errors", plan.Errors, e => WriteMessage(json, e.Rule, e.Span, e.Message, e.Help));
            WriteArray(json, "old_errors", plan.OldErrors, e => WriteMessage(json, e.Rule, e.Span, e.Message, e.Help));
            WriteArray(json, "new_warnings", plan.NewWarnings, w =>
                WriteMessage(json, w.Rule, w.Span, w.Message, w.Help)
            );
            WriteArray(json, "risks", plan.Risks, d => WriteRisk(json, d));
            WriteArray(json, "accepted", plan.Accepted, a => WriteAccepted(json, a));
            WriteArray(json, "changes", plan.Groups, g => WriteGroup(json, g, text));
            WriteArray(json, "cluster_changes", plan.ClusterChanges, c => WriteClusterChange(json, c));
            WriteFiles(json, "bundle_files", plan.SharedFiles);
            WriteArray(json, "stages", plan.Stages, s => WriteStage(json, s));
            json.WriteEndObject();
        });
    }

    private static void WriteDatacenter(Utf8JsonWriter json, DatacenterChange datacenter)
    {
        json.WriteString("name", datacenter.Name);
        WriteCounts(json, "old", datacenter.Old?.Servers.Length ?? 0, datacenter.Old?.Clients.Length ?? 0);
        WriteCounts(json, "new", datacenter.New?.Servers.Length ?? 0, datacenter.New?.Clients.Length ?? 0);
    }

    private static void WriteCounts(Utf8JsonWriter json, string name, int servers, int clients)
    {
        json.WriteStartObject(name);
        json.WriteNumber("servers", servers);
        json.WriteNumber("clients", clients);
        json.WriteEndObject();
    }

    private static void WriteMessage(Utf8JsonWriter json, string rule, SourceSpan span, string message, string? help)
    {
        json.WriteString("rule", rule);
        WritePosition(json, span);
        json.WriteString("message", message);
        if (help is not null)
            json.WriteString("help", help);
    }

    private static void WritePosition(Utf8JsonWriter json, SourceSpan span)
    {
        if (!span.Exists)
            return;
        json.WriteString("path", span.Path);
        json.WriteNumber("line", span.Line);
        json.WriteNumber("column", span.Column);
    }

    private static void WriteRisk(Utf8JsonWriter json, Risk risk)
    {
        json.WriteString("severity", FindingText.Describe(risk.Severity));
        WriteMessage(json, risk.Rule, risk.Span, risk.Message, risk.Help);
        WriteStrings(json, "hosts", risk.Hosts);
    }

    private static void WriteAccepted(Utf8JsonWriter json, AcceptedRisk accepted)
    {
        WriteRisk(json, accepted.Risk);
        json.WriteString("reason", accepted.Reason);
        if (accepted.Until is not null)
            json.WriteString("until", accepted.Until);
    }

    private static void WriteGroup(Utf8JsonWriter json, ChangeGroup group, ValueText text)
    {
        json.WriteString("datacenter", group.Datacenter);
        json.WriteString("role", group.Role);
        json.WriteString("kind", PlanText.Describe(group.Kind));
        json.WriteString("class", Dashed(group.Class));
        WriteStrings(json, "hosts", group.Hosts);
        WriteArray(json, "keys", group.Keys, k => WriteKey(json, k, group.VaryingKeys.Contains(k.Path), text));
        WriteFiles(json, "files", group.Files);
    }

    private static void WriteClusterChange(Utf8JsonWriter json, ClusterChange change)
    {
        json.WriteString("kind", PlanText.Describe(change.Kind));
        json.WriteString("type", change.Noun);
        json.WriteString("name", change.Name);
    }

    private static void WriteKey(Utf8JsonWriter json, KeyChange key, bool varies, ValueText text)
    {
        json.WriteString("path", key.Path);
        json.WriteString("class", Dashed(key.Class));
        json.WriteBoolean("varies", varies);
        if (!varies)
        {
            WriteValue(json, "old", key.Old, text);
            WriteValue(json, "new", key.New, text);
        }

        if (key.Note is not null)
            json.WriteString("note", key.Note);
        if (!key.Span.Exists)
            return;
        json.WriteStartObject("origin");
        WritePosition(json, key.Span);
        json.WriteEndObject();
    }

    /// <summary>The text that <c>inspect</c> shows. Omitted if there is no value.</summary>
    private static void WriteValue(Utf8JsonWriter json, string name, Value? value, ValueText text)
    {
        if (value is not null)
            json.WriteString(name, text.Format(value));
    }

    private static void WriteStage(Utf8JsonWriter json, Stage stage)
    {
        if (stage.Datacenter.Length > 0)
            json.WriteString("datacenter", stage.Datacenter);
        json.WriteString("title", stage.Title);
        WriteStrings(json, "notes", stage.Notes);
        json.WriteBoolean("leader_last", stage.LeaderLast);
        if (stage.TransferLeader is { } transfer)
            json.WriteString("transfer_leader", transfer.Text);
        WriteArray(json, "steps", stage.Steps, s => WriteStep(json, s));
    }

    private static void WriteStep(Utf8JsonWriter json, Step step)
    {
        if (step.Datacenter.Length > 0)
            json.WriteString("datacenter", step.Datacenter);
        json.WriteString("title", step.Title);
        WriteStrings(json, "notes", step.Notes);
        WriteStrings(json, "hosts", step.Hosts);
        WriteArray(json, "actions", step.Actions, a => WriteAction(json, a));
        WriteArray(json, "wait_for", step.WaitFor, w => WriteCondition(json, w));
        WriteArray(json, "roll_back", step.RollBack, a => WriteAction(json, a));
        json.WriteBoolean("in_playbook", step.IsInPlaybook);
        if (step.Quorum is not { } quorum)
            return;
        json.WriteStartObject("quorum");
        json.WriteNumber("voters_before", quorum.Before.Voters);
        json.WriteNumber("voters_after", quorum.After.Voters);
        json.WriteNumber("lowest_running", quorum.Lowest.RunningVoters);
        json.WriteNumber("lowest_voters", quorum.Lowest.Voters);
        json.WriteNumber("lowest_quorum", quorum.Lowest.Quorum);
        json.WriteBoolean("keeps_quorum", quorum.Lowest.HasQuorum);
        json.WriteEndObject();
    }

    private static void WriteAction(Utf8JsonWriter json, StepAction action)
    {
        json.WriteString(
            "type",
            action switch
            {
                InstallFiles => "install-files",
                InstallConsul => "install-consul",
                LeaveCluster => "leave-cluster",
                StopAgent => "stop-agent",
                StartAgent => "start-agent",
                ReloadAgent => "reload-agent",
                FetchFile => "fetch-file",
                Instruction => "instruction",
                _ => "run-command",
            }
        );
        if (action.ManualTask is { } task)
            json.WriteString("instruction", task);
        else
            json.WriteString("command", action.Text);
        if (action.NeedsToken)
            json.WriteBoolean("needs_token", true);
    }

    private static void WriteCondition(Utf8JsonWriter json, WaitCondition condition)
    {
        json.WriteString("expected", condition.Expected);
        if (condition is not { Command: { } command, Host: { } host })
            return;
        json.WriteString("host", host);
        json.WriteString("command", command.Text);
        if (command.NeedsToken)
            json.WriteBoolean("needs_token", true);
        json.WriteNumber("delay", condition.Delay);
        WriteArray(json, "lines", condition.Lines, l =>
        {
            json.WriteString("pattern", l.Pattern);
            if (l.Count is { } count)
                json.WriteNumber("count", count);
            if (l.OrMore)
                json.WriteBoolean("or_more", true);
            if (l.AcceptsPreviousCount)
                json.WriteBoolean("or_as_before", true);
        });
    }

    private static void WriteFiles(Utf8JsonWriter json, string name, IEnumerable<FileChange> files) =>
        WriteArray(json, name, files, f =>
        {
            json.WriteString("kind", PlanText.Describe(f.Kind));
            json.WriteString("path", f.Path);
        });

    private static void WriteStrings(Utf8JsonWriter json, string name, ImmutableArray<string> texts)
    {
        json.WriteStartArray(name);
        foreach (var text in texts)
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
            json.WriteFinishedPiece();
        }

        json.WriteEndArray();
    }

    private static string Dashed(ChangeClass change) => ChangeText.Describe(change).Replace(' ', '-');
}
