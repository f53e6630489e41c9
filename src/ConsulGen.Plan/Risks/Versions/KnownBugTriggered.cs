using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Finds the known bugs that a deployment sets off, except those of <see cref="ReloadBugs"/>.</summary>
internal sealed class KnownBugTriggered : RiskRule
{
    public override bool EndsWithDeployment => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var issue in KnownIssue.All.Where(issue => issue.Trigger is not (null or IssueTrigger.ReloadOfChecks)))
            foreach (var datacenter in change.Datacenters.Where(datacenter => datacenter.New is not null))
                Check(issue, datacenter, change, report);
    }

    private static void Check(KnownIssue issue, DatacenterChange datacenter, TopologyChange change, Report report)
    {
        // upgrade-to-bad-release reports the bugs of a version that is new.
        var agents = datacenter.Agents.FindKept((old, next) => old.Version == next.Version && issue.IsIn(next.Version));
        if (agents.Count == 0)
            return;
        var entry = issue.Trigger == IssueTrigger.ProxyDefaultsChange ? FindChangedDefaults(datacenter, change) : null;
        agents = agents.FindAll(agent =>
            issue.Trigger switch
            {
                IssueTrigger.Reload => agent.Update == HostUpdate.Reload,
                IssueTrigger.Restart => agent.Update == HostUpdate.Restart,
                IssueTrigger.ServiceRemoval => agent.Update == HostUpdate.Reload && LosesChecks(agent.Old!, agent.New!),
                _ => entry is not null,
            } && issue.Affects(agent.Old!, datacenter.Old ?? datacenter.New!, change.Old)
        );
        if (agents is not [{ Agent: var first }, ..])
            return;
        report(
            Severity.Warning,
            entry?.Body.Span ?? first.Span,
            $"This change sets off a known bug of Consul {first.Version} on "
                + $"{PlanText.Describe(agents.Select(agent => agent.Agent), change)}: {issue.Consequence}",
            issue.Fix(first, datacenter.New!, change.New),
            agents.Select(agent => agent.Name),
            issue,
            datacenter: datacenter.Name
        );
    }

    /// <summary>Whether a service is removed, and one with checks stays.</summary>
    private static bool LosesChecks(Agent old, Agent next) =>
        old.Services.ExceptBy(next.Services.Select(service => service.Id), service => service.Id).Any()
        && next.Services.Any(service => (service.Definition["check"] ?? service.Definition["checks"]) is not null);

    private static ConfigEntry? FindChangedDefaults(DatacenterChange datacenter, TopologyChange change)
    {
        var old = change.OldOf(datacenter.Name).EntriesIn(datacenter.Name).FirstOrDefault(IsDefaults);
        var next = change.New.EntriesIn(datacenter.Name).FirstOrDefault(IsDefaults);
        return old is not null && next is not null && !ValueComparison.AreEqual(old.Body, next.Body) ? next : null;

        static bool IsDefaults(ConfigEntry entry) => entry.Kind == "proxy-defaults";
    }
}
