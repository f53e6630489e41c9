using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class VersionsTooFarApart : LintRule
{
    /// <summary>Each of these releases added a rule to the built-in policy <c>global-management</c>.</summary>
    private static readonly ImmutableArray<Feature> PolicyChanges =
    [
        Feature.ManagementPolicyHasMesh,
        Feature.ManagementPolicyHasPeering,
        Feature.ManagementPolicyHasIdentity,
    ];

    /// <summary>Reports only the first kind of problem that exists, because its fix can change the others.</summary>
    public override void Check(Topology topology, Report report)
    {
        var ranges = topology.Datacenters.Select(d => FindWideRange(d.Agents)).OfType<VersionRange>().ToList();
        foreach (var range in ranges)
            ReportRange(range, report);
        if (ranges.Count > 0)
            return;
        var wanServers = topology.Agents.Where(a => a.IsServer && WanJoins.IsJoined(a));
        if (FindWideRange(wanServers) is { } wanRange)
            ReportRange(wanRange, report);
        else
            CheckBuiltInPolicy(topology, report);
    }

    /// <summary>The oldest and the newest agent, if they are too far apart.</summary>
    private static VersionRange? FindWideRange(IEnumerable<Agent> agents) =>
        VersionRange.FromAgents(agents.Where(PinnedVersion.IsPinned)) is { IsTooWide: true } range ? range : null;

    /// <summary>Servers refuse to replicate a built-in policy whose rules differ from those in their program.</summary>
    /// <remarks>agent/consul/state/acl.go, <c>aclPolicySetTxn</c>; github.com/hashicorp/consul issue 22116.</remarks>
    private static void CheckBuiltInPolicy(Topology topology, Report report)
    {
        var servers = topology
            .Datacenters.SelectMany(d => d.Servers)
            .Where(s => s.Acl.IsOn && s.Version.Has(Feature.PrimaryUpgradedFirst) && PinnedVersion.IsPinned(s))
            .ToList();
        foreach (var secondary in servers.Where(s => !s.Acl.IsInPrimary).GroupBy(s => s.Datacenter))
        {
            var old = secondary.MinBy(s => s.Version)!;
            var primaryServers = servers.Where(s => s.Acl.IsInPrimary && s.Acl.Primary == old.Acl.Primary);
            var primary = primaryServers.MaxBy(s => s.Version);
            if (primary is null || primary.Version <= old.Version)
                continue;
            if (PolicyChanges.Any(change => primary.Version.Has(change) != old.Version.Has(change)))
                report(
                    PinnedVersion.SpanOf(primary),
                    $"ACL policies stop replicating from {primary.Datacenter} to {old.Datacenter}. Consul "
                        + $"{primary.Version} changes the built-in policy `global-management`, and Consul "
                        + $"{old.Version} in {old.Datacenter} rejects that change.",
                    $"Upgrade the servers of {old.Datacenter} to {primary.Version} right after those of "
                        + $"{primary.Datacenter}. Don't change ACL policies in between.",
                    condition: "replication"
                );
        }
    }

    private static void ReportRange(VersionRange range, Report report)
    {
        var (oldest, newest) = range;
        var place = PinnedVersion.SpanOf(newest);
        var other = PinnedVersion.SpanOf(oldest);
        report(
            place,
            $"{newest.Name} runs Consul {newest.Version}, but {oldest.Name} runs "
                + $"{oldest.Version}{(other == place ? "" : $" (at {other.Describe(place)})")}. They may not work "
                + $"together, because no supported upgrade leads directly from one to the other.",
            $"Upgrade the older agents to Consul {UpgradePath.FindHops(oldest.Version, newest.Version)[0].To} first. "
                + $"Continue until all agents run the same release.",
            condition: "distance"
        );
    }
}
