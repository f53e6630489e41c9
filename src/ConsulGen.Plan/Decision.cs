using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Whether a change can be applied, from the mildest verdict to the strictest.</summary>
public enum Verdict
{
    NoChange,

    /// <summary>It is safe for everything that the inventory declares, and the deployment applies it.</summary>
    Safe,

    /// <summary>It is safe, and a person must also do something.</summary>
    ManualTasks,

    /// <summary>No rule judges a part of it.</summary>
    NotChecked,

    /// <summary>It can do harm, or interrupts something for a moment. That includes an accepted risk.</summary>
    Warning,

    /// <summary>It certainly breaks the cluster or something declared, or the new inventory has errors.</summary>
    Blocked,
}

/// <summary>A verdict with its worst cause. Each format starts with it.</summary>
/// <param name="Cause">One sentence, which can contain text from an inventory. Empty if nothing is wrong.</param>
public sealed record Decision(Verdict Verdict, string Cause = "")
{
    /// <summary>Whether the cause is an accepted risk, which by itself fails no <c>--fail-on</c>.</summary>
    public bool IsAccepted { get; private init; }

    /// <summary>The words with which a heading starts.</summary>
    public string Label =>
        Verdict switch
        {
            Verdict.Blocked => "Blocked",
            Verdict.Warning => "Warning",
            Verdict.NotChecked => "Not checked",
            Verdict.NoChange => "No change",
            _ => "Safe",
        };

    /// <summary>Such as "No change." or "Blocked: The app `shop` would find no `db`."</summary>
    public string Heading => Cause == "" ? $"{Label}." : $"{Label}: {Cause}";

    /// <summary>Takes the first sentence of a message as the cause.</summary>
    public static Decision FromMessage(Verdict verdict, string message) => new(verdict, Sentences.First(message));

    /// <summary>Tries the possible causes, from the worst to the mildest.</summary>
    internal static Decision FromPlan(ChangePlan plan)
    {
        if (plan.Errors is [var error, ..])
            return FromError(error, plan.Change.New);
        var worst = plan.Risks.Where(IsCause).MaxBy(Rank);
        if (worst is { Severity: Severity.Error })
            return FromRisk(Verdict.Blocked, worst);

        if (plan.IsDeletion)
            return new Decision(Verdict.Warning, "The inventory was deleted, but its cluster keeps running.");
        if (plan.Stages.FirstOrDefault(stage => stage.StopsWrites) is { } outage)
            return new(Verdict.Warning, $"Writes in {outage.Hosts[0].Datacenter} fail while a server is down.");
        if (worst is not null && IsLastingCause(worst))
            return FromRisk(Verdict.Warning, worst);
        if (plan.NewWarnings is [var warning, ..])
            return FromMessage(Verdict.Warning, warning.Message);
        if (worst is not null)
            return FromRisk(Verdict.Warning, worst);

        if (plan.Accepted.Select(accepted => accepted.Risk).Where(IsCause).MaxBy(Rank) is { } risk)
        {
            var harm = FromRisk(Verdict.Warning, risk).Cause;
            return new(Verdict.Warning, $"{harm} You have accepted this as `{risk.Rule}`.") { IsAccepted = true };
        }

        if (plan.Unchecked is [var first, .. var others])
        {
            var rest = Quantity.Format(others.Length, "more part");
            var more = others.IsEmpty ? "" : $", and {(first.Task is null ? "" : "review ")}{rest}";
            return new Decision(Verdict.NotChecked, $"{first.Task ?? $"Review {first.Subject}"}{more}.");
        }

        if (plan.HasManualTasks)
            return new Decision(Verdict.ManualTasks);
        return new Decision(plan.Changes.IsEmpty ? Verdict.NoChange : Verdict.Safe);
    }

    /// <summary>Blocks the plan because of an error, and adds the hosts that get its line.</summary>
    private static Decision FromError(Finding error, Topology topology)
    {
        var cause = Sentences.First(error.Message);
        var hosts = HostLines.FindHosts(topology, error.Span).Select(host => host.Name).ToList();
        if (hosts.Count == 0)
            return new Decision(Verdict.Blocked, cause);
        return new(Verdict.Blocked, $"{cause.TrimEnd('.')} (set for {HostNames.Short(hosts, maxNames: 3)}).");
    }

    private static Decision FromRisk(Verdict verdict, Risk risk) => FromMessage(verdict, risk.Headline ?? risk.Message);

    /// <summary>
    /// Whether a risk can decide the verdict. A warning with a manual task can't, because it does no harm once a person
    /// has done that task.
    /// </summary>
    internal static bool IsCause(Risk risk) =>
        risk.Severity == Severity.Error
        || (risk.Severity == Severity.Warning && RiskCatalog.All[risk.Rule].ManualTask is null);

    /// <summary>Whether a risk can decide the verdict, and its harm stays after the deployment.</summary>
    internal static bool IsLastingCause(Risk risk) => IsCause(risk) && !RiskCatalog.All[risk.Rule].EndsWithDeployment;

    /// <summary>
    /// Ranks risks by severity. Among errors, a broken cluster is worse than a broken look-up. Among warnings, the
    /// worst one lasts, interrupts services, and names its users.
    /// </summary>
    private static (Severity Severity, bool Lasts, bool IsWide, bool NamesUsers) Rank(Risk risk)
    {
        var breaksCluster = risk.Users.IsEmpty;
        var isWide = risk.Severity == Severity.Error ? breaksCluster : RiskCatalog.All[risk.Rule].InterruptsServices;
        return (risk.Severity, IsLastingCause(risk), isWide, !risk.Users.IsEmpty);
    }
}
