using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnmaintainedRelease : LintRule
{
    public override bool IsAboutReleaseAge => true;

    public override void Check(Topology topology, Report report)
    {
        var pinned = topology.Agents.Where(PinnedVersion.IsPinned);
        foreach (var agent in pinned.DistinctBy(agent => (PinnedVersion.SpanOf(agent), agent.Version)))
        {
            var version = agent.Version;
            var isEnterprise = agent.Version.IsEnterprise;
            // unknown-release reports a version that doesn't exist.
            if (!ReleaseLine.CanExist(version) || ReleaseLine.Find(version) is not { } line)
                continue;
            if (line.IsSupported(isEnterprise))
                continue;
            var target = ReleaseLine.All.SkipWhile(l => l != line).First(l => l.IsSupported(isEnterprise));
            var stops = UpgradePath.FindHops(version, target.LastRelease(version.Edition)).Select(h => h.To);
            var ended = isEnterprise && line.EnterpriseEnd is { } end ? $" Its support ended on {Format(end)}." : "";
            report(
                PinnedVersion.SpanOf(agent),
                $"{(isEnterprise ? "Consul Enterprise" : "The community edition of Consul")} {line} gets no more fixes "
                    + $"from HashiCorp, as of {Format(ReleaseLine.CheckedOn)}.{ended}",
                $"Upgrade to Consul {string.Join(", then ", stops)}."
            );
        }
    }

    private static string Format(DateOnly date) => date.ToString("O", CultureInfo.InvariantCulture);
}
