using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class VersionsTooFarApart : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var found = false;
        foreach (var datacenter in topology.Datacenters)
            found |= Compare(datacenter.Agents, report);
        if (!found && !Compare(topology.Agents.Where(a => a.IsServer && WanJoins.IsJoined(a)), report))
            CheckBuiltInPolicy(topology, report);
    }

    /// <summary>Servers refuse to replicate a built-in policy whose rules differ from those in their program.</summary>
    /// <remarks>agent/consul/state/acl.go, <c>aclPolicySetTxn</c>; github.com/hashicorp/consul issue 22116.</remarks>
    private static void CheckBuiltInPolicy(Topology topology, Report report)
    {
        var servers = topology
            .Datacenters.SelectMany(d => d.Servers)
            .Where(s => s.Acl.IsOn && s.Version.Has(Feature.PrimaryUpgradedFirst) && PinnedVersion.IsPinned(s))
            .ToLookup(s => s.Acl.IsInPrimary);
        Feature[] rules =
        [
            Feature.ManagementPolicyHasMesh,
            Feature.ManagementPolicyHasPeering,
            Feature.ManagementPolicyHasIdentity,
        ];
        foreach (var secondary in servers[false].GroupBy(s => s.Datacenter))
            if (
                secondary.MinBy(s => s.Version) is { } old
                && servers[true].Where(s => s.Acl.Primary == old.Acl.Primary).MaxBy(s => s.Version) is { } primary
                && primary.Version > old.Version
                && rules.Any(rule => primary.Version.Has(rule) != old.Version.Has(rule))
            )
                report(
                    PinnedVersion.SpanOf(primary),
                    $"ACL policies stop replicating from {primary.Datacenter} to {old.Datacenter}. Consul "
                        + $"{primary.Version} changes the built-in policy `global-management`, and Consul "
                        + $"{old.Version} in {old.Datacenter} rejects that change.",
                    $"Upgrade the servers of {old.Datacenter} to {primary.Version} right after those of "
                        + $"{primary.Datacenter}. Don't change ACL policies in between."
                );
    }

    private static bool Compare(IEnumerable<Agent> agents, Report report)
    {
        if (VersionRange.FromAgents(agents.Where(PinnedVersion.IsPinned)) is not { IsTooWide: true } spread)
            return false;
        var (oldest, newest) = spread;
        var place = PinnedVersion.SpanOf(newest);
        var other = PinnedVersion.SpanOf(oldest);
        report(
            place,
            $"{newest.Name} runs Consul {newest.Version}, but {oldest.Name} runs "
                + $"{oldest.Version}{(other == place ? "" : $" (at {other.Describe(place)})")}. They may not work "
                + $"together, because no supported upgrade leads directly from one to the other.",
            $"Upgrade the older agents to Consul {UpgradePath.FindHops(oldest.Version, newest.Version)[0].To} first. "
                + $"Continue until all agents run the same release."
        );
        return true;
    }
}
