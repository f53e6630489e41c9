using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A known bug with the first agent that it affects, for one <c>consul.version</c> in the inventory.</summary>
public sealed record KnownIssueMatch(KnownIssue Issue, SourceSpan Span, Agent Agent, Datacenter Datacenter)
{
    public string Message => $"Consul {Agent.Version} has a known bug. {Issue.Effect}";

    /// <summary>The bugs that affect the topology. The most urgent ones of each version come first.</summary>
    public static List<KnownIssueMatch> Find(Topology topology)
    {
        var known = new Dictionary<ConsulVersion, ImmutableArray<KnownIssue>>();
        var found = new List<KnownIssueMatch>();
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
                        found.Add(new KnownIssueMatch(issue, place, agent, datacenter));
            }
        }

        return [.. found.OrderBy(match => known[match.Agent.Version].IndexOf(match.Issue))];
    }
}
