using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A known bug with the first agent that it affects, for one <c>consul.version</c> in the inventory.</summary>
public sealed record KnownIssueMatch(KnownIssue Issue, SourceSpan Span, Agent Agent, Datacenter Datacenter)
{
    public string Message => $"Consul {Agent.Version} has a known bug: {Issue.Consequence}";

    /// <summary>The bugs that affect the topology. The most urgent ones of each version come first.</summary>
    public static List<KnownIssueMatch> Find(Topology topology)
    {
        var pinnedAgents = topology.Agents.Where(PinnedVersion.IsPinned);
        var versions = pinnedAgents.Select(agent => agent.Version).Distinct();
        var issuesByVersion = versions.ToDictionary(version => version, version => FindIssues(version, topology));
        var matches = topology.Datacenters.SelectMany(datacenter => FindIn(datacenter, issuesByVersion));
        return [.. matches.OrderBy(match => issuesByVersion[match.Agent.Version].IndexOf(match.Issue))];
    }

    /// <summary>The bugs of a version that can affect this cluster, the most urgent first.</summary>
    private static ImmutableArray<KnownIssue> FindIssues(ConsulVersion version, Topology topology)
    {
        // unknown-release reports a version that exists in no edition.
        var exists = ReleaseLine.CanExist(version) || ReleaseLine.CanExist(version with { Edition = "ent" });
        return exists ? KnownIssue.In(version).RemoveAll(issue => !issue.AffectsCluster(topology)) : [];
    }

    private static IEnumerable<KnownIssueMatch> FindIn(
        Datacenter datacenter,
        Dictionary<ConsulVersion, ImmutableArray<KnownIssue>> issuesByVersion
    )
    {
        // Many hosts share one line of the inventory. Each bug is reported there once.
        var matched = new HashSet<(SourceSpan, KnownIssue)>();
        foreach (var agent in datacenter.Agents.Where(PinnedVersion.IsPinned))
        {
            var issues = issuesByVersion[agent.Version];
            if (issues.IsEmpty)
                continue;
            var place = PinnedVersion.SpanOf(agent);
            foreach (var issue in issues)
            {
                var isReported = matched.Contains((place, issue)) || issue.IsLeftToOwnRule(agent);
                if (isReported || !issue.AffectsAgent(agent, datacenter))
                    continue;
                matched.Add((place, issue));
                yield return new KnownIssueMatch(issue, place, agent, datacenter);
            }
        }
    }
}
