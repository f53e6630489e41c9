using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>This is a warning, because a release can be newer than ConsulGen.</remarks>
internal sealed class UnknownRelease : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var supported = topology.Agents.Where(a => a.Install.IsPinned && a.Version >= ConsulVersion.Oldest);
        foreach (var agent in supported.DistinctBy(a => (PinnedVersion.SpanOf(a), a.Version)))
            Check(agent.Version, PinnedVersion.SpanOf(agent), report);
    }

    private static void Check(ConsulVersion version, SourceSpan span, Report report)
    {
        var nearest = ReleaseLine.NearestTo(version);
        var published = version.InEdition(version.Edition);
        if (!ReleaseLine.CanExist(version with { Edition = "ent" }))
            report(
                span,
                $"Consul {version} is not a known release, so its download may fail.",
                $"Use the nearest known release, {nearest}. If Consul {version} was released recently, update "
                    + $"ConsulGen.",
                fileHelp: $"Check the version. The nearest known release is {nearest}.",
                condition: "unknown"
            );
        else if (!ReleaseLine.CanExist(version))
            report(
                span,
                $"Consul {version} exists only as an Enterprise release.",
                $"Write `{version}+ent`, or use a community release such as {nearest}.",
                condition: "enterprise-only"
            );
        else if (published != version)
            report(
                span,
                $"The FIPS build of this release isn't called {version}, so its download may fail.",
                $"Write `{published}`.",
                condition: "fips-name"
            );
    }
}
