using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>This is a warning, because a release can be newer than ConsulGen.</remarks>
internal sealed class UnknownRelease : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var supported = topology.Agents.Where(a => a.Install.IsPinned && a.Version >= ConsulVersion.Oldest);
        foreach (var group in supported.Where(a => !ReleaseLine.CanExist(a.Version)).GroupBy(PinnedVersion.SpanOf))
        {
            var version = group.First().Version;
            var nearest = ReleaseLine.NearestTo(version);
            if (!version.IsEnterprise && ReleaseLine.CanExist(version with { Edition = "ent" }))
                report(
                    group.Key,
                    $"Consul {version} exists only as an Enterprise release.",
                    $"Write `{version}+ent`, or use a community release such as {nearest}."
                );
            else
                report(
                    group.Key,
                    $"Consul {version} is not a known release, so its download may fail.",
                    $"Use the nearest known release, {nearest}. If Consul {version} was released recently, update "
                        + $"ConsulGen."
                );
        }
    }
}
