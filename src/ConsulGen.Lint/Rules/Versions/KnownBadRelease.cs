using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Reports the known bugs that affect an inventory, in one finding for each version.</summary>
public sealed class KnownBadRelease : LintRule
{
    public override bool IsAboutReleaseAge => true;

    public override void Check(Topology topology, Report report)
    {
        foreach (var bugs in KnownIssueMatch.Find(topology).GroupBy(match => (match.Span, match.Agent.Version)))
        {
            var (issue, span, agent, datacenter) = bugs.First();
            var count = bugs.DistinctBy(bug => bug.Issue).Count();
            var fix = issue.Fix(agent, datacenter, topology);
            if (count == 1)
                report(span, bugs.First().Message, fix);
            else
                report(
                    span,
                    $"Consul {agent.Version} has {count} known bugs that affect you, and this is the most urgent: "
                        + $"{issue.Consequence}",
                    $"{fix} To see the others, run `consulgen explain {agent.Version}`."
                );
        }
    }
}
