namespace ConsulGen.Lint;

internal sealed class KnownBadRelease() : LintRule(reportsList: true)
{
    public override void Check(Topology topology, Report report)
    {
        var known = new Dictionary<ConsulVersion, ImmutableArray<KnownIssue>>();
        var found = new List<(KnownIssue Issue, int Rank, SourceSpan Span, Agent Agent, Datacenter Datacenter)>();
        foreach (var datacenter in topology.Datacenters)
        {
            var reported = new HashSet<(SourceSpan, KnownIssue)>();
            foreach (var agent in datacenter.Agents.Where(PinnedVersion.IsPinned))
            {
                if (!known.TryGetValue(agent.Version, out var issues))
                {
                    // unknown-release reports a version that exists in no edition.
                    var enterprise = agent.Version with { Edition = "ent" };
                    var exists = ReleaseLine.CanExist(agent.Version) || ReleaseLine.CanExist(enterprise);
                    issues = exists ? KnownIssue.In(agent.Version).RemoveAll(i => !i.AffectsCluster(topology)) : [];
                    known.Add(agent.Version, issues);
                }

                if (issues.IsEmpty)
                    continue;
                var place = PinnedVersion.SpanOf(agent);
                // Many hosts share one line of the inventory: report each bug there once.
                foreach (var issue in issues)
                    if (
                        !reported.Contains((place, issue))
                        && issue.AffectsAgent(agent, datacenter)
                        && reported.Add((place, issue))
                    )
                        found.Add((issue, issues.IndexOf(issue), place, agent, datacenter));
            }
        }

        // The most urgent bugs come first, and those of the first host may matter least.
        foreach (var (issue, _, place, agent, datacenter) in found.OrderBy(f => f.Rank))
            report(
                place,
                $"Consul {agent.Version} has a known bug. {issue.Effect}",
                issue.Fix(agent, datacenter, topology)
            );
    }
}
