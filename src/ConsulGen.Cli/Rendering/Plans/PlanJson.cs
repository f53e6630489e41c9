using ConsulGen.Core.Text;
using static ConsulGen.Cli.JsonText;

namespace ConsulGen.Cli;

/// <summary>
/// A plan as <c>schemas/plan.schema.json</c> describes it. Later versions only add properties, unless <c>format</c>
/// changes.
/// </summary>
internal static class PlanJson
{
    private const int FormatVersion = 1;

    public static JsonObject Create(ChangePlan plan) =>
        new()
        {
            ["format"] = FormatVersion,
            ["verdict"] = PlanText.Describe(plan.Verdict),
            ["sentence"] = PlanText.Sentence(plan),
            ["affected"] = List(ListAffected(plan)),
            ["summary"] = List(PlanText.Summary(plan)),
            ["errors"] = List(plan.Errors.Select(Describe)),
            ["old_errors"] = List(plan.OldErrors.Select(Describe)),
            ["new_warnings"] = List(plan.NewWarnings.Select(Describe)),
            ["risks"] = List(plan.Risks.Select(Describe)),
            ["accepted"] = List(plan.Accepted.Select(Describe)),
            ["not_checked"] = List(plan.Unchecked.Select(Describe)),
            ["changes"] = List(plan.Changes.Select(Describe)),
            ["hosts"] = List(HostFiles.List(plan).Select(Describe)),
            ["before"] = List(plan.Before),
            ["stages"] = List(plan.Stages.Select(Describe)),
            ["order"] = List(PlanText.Order(plan)),
            ["prune"] = List(plan.Deployment?.Prune ?? []),
            ["new_cluster"] = plan.Deployment?.StartsCluster ?? false,
            ["command"] = plan.Deployment?.Command,
            ["approval"] = plan.Approval?.Value,
            ["after"] = List(plan.After),
            ["closing"] = PlanText.Closing(plan),
        };

    private static IEnumerable<JsonObject> ListAffected(ChangePlan plan) =>
        from risk in plan.Risks.Concat(plan.Accepted.Select(accepted => accepted.Risk))
        from user in risk.Users
        select new JsonObject
        {
            ["kind"] = PlanText.Describe(user.Kind),
            ["name"] = user.Name,
            ["rule"] = risk.Rule,
            ["severity"] = PlanText.Describe(risk.Severity),
            ["message"] = risk.Message,
        };

    private static JsonObject Describe(Finding finding) =>
        new()
        {
            ["rule"] = finding.Rule,
            ["severity"] = PlanText.Describe(finding.Severity),
            ["path"] = finding.Span.Exists ? finding.Span.Path : null,
            ["line"] = finding.Span.Exists ? finding.Span.Line : null,
            ["column"] = finding.Span.Exists ? finding.Span.Column : null,
            ["message"] = finding.Message,
            ["help"] = finding.Help,
        };

    private static JsonObject Describe(Risk risk)
    {
        var json = Describe(new Finding(risk.Rule, risk.Severity, risk.Span, risk.Message, risk.Help));
        json["hosts"] = List(risk.Hosts);
        return json;
    }

    private static JsonObject Describe(AcceptedRisk accepted)
    {
        var json = Describe(accepted.Risk);
        json["reason"] = accepted.Reason;
        json["until"] = accepted.Until;
        return json;
    }

    private static JsonObject Describe(Change change) =>
        new()
        {
            ["kind"] = PlanText.Describe(change.Kind),
            ["type"] = change.Type,
            ["names"] = List(change.Names),
            ["title"] = change.Title,
            ["effect"] = change.Summary,
            ["details"] = List(change.Details.Select(d => new JsonObject { ["key"] = d.Key, ["value"] = d.Value })),
        };

    private static JsonObject Describe(HostFiles files) =>
        new()
        {
            ["host"] = $"{files.Host.Datacenter}/{files.Host.Name}",
            ["changed_files"] = List(files.Changed),
            ["removed_files"] = List(files.Removed),
        };

    private static JsonObject Describe(UncheckedChange change) =>
        new()
        {
            ["subject"] = change.Subject,
            ["reason"] = change.Reason,
            ["path"] = change.Span.Exists ? change.Span.Path : null,
            ["line"] = change.Span.Exists ? change.Span.Line : null,
            ["diff"] = List(change.Lines),
        };

    private static JsonObject Describe(Stage stage) =>
        new()
        {
            ["action"] = PlanText.Describe(stage.Action),
            ["hosts"] = List(stage.Hosts.Select(h => $"{h.Datacenter}/{h.Name}")),
            ["batches"] = stage.Batches,
            ["voters"] = stage.Voters,
            ["stops_writes"] = stage.StopsWrites,
        };
}
