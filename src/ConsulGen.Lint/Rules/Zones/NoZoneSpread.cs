using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NoZoneSpread : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var voters = Voters.Select(datacenter);
        // single-server and even-server-count report datacenters with one or two servers.
        if (voters.Length < 3)
            return;
        var zones = voters.Select(s => s.Zone).Distinct().ToList();
        if (zones is [{ } zone])
            report(
                datacenter.ServersSpan,
                $"All {voters.Length} {new Quorum(voters.Length).VoterNoun(datacenter.ServerCount)}s in "
                    + $"{datacenter.Name} are in zone `{zone.Truncate()}`. If this zone fails, "
                    + $"{datacenter.Name} has no leader.",
                "Use at least three zones, so that a majority of the servers is left if one fails."
            );
    }
}
