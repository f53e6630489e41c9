using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class UpgradeToBadRelease : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (datacenter.New is not { } next)
                continue;
            var byVersion = datacenter.Agents.Where(a => a.VersionChange() is not null).GroupBy(a => a.Agent.Version);
            var issues =
                from upgraded in byVersion
                from issue in KnownIssue.In(upgraded.Key)
                where issue.AffectsCluster(change.New)
                let candidates = upgraded.Where(a => !issue.IsLeftToOwnRule(a.Agent))
                let affected = candidates.Where(a => IsNew(issue, a) && Affects(issue, a.Agent)).ToList()
                where affected.Count > 0
                select (issue, affected);
            foreach (var (issue, agents) in issues)
                report(
                    Severity.Warning,
                    agents[0].SpanOf("consul.version"),
                    $"Consul {agents[0].Agent.Version} has a known bug that affects "
                        + $"{AgentCount.Describe(agents, "agent")} in {datacenter.Name}: {issue.Consequence}",
                    issue.Fix(agents[0].Agent, next, change.New),
                    agents.Select(a => a.Name),
                    issue,
                    datacenter: datacenter.Name
                );

            // Clients keep their old version until all servers have the new one, so some bugs depend on the old
            // datacenter.
            bool Affects(KnownIssue issue, Agent agent) =>
                issue.AffectsAgent(agent, next)
                || (issue.NeedsOlderClients && datacenter.Old is { } old && issue.AffectsAgent(agent, old));
        }
    }

    /// <summary>
    /// A bug that the old release has too is no reason against a patch. If it is a vulnerability, it is no reason
    /// against any upgrade.
    /// </summary>
    private static bool IsNew(KnownIssue issue, AgentChange agent) =>
        agent.Old is not { } old
        || !issue.IsIn(old.Version)
        || !(issue.NeedsAttacker || old.Version.IsSameLine(agent.Agent.Version));
}
