using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ZoneHoldsQuorum : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var voters = Voters.Select(datacenter);
        var count = voters.Length;
        var quorum = new Quorum(voters.Length);
        if (count < 3)
            return;
        // Assumes that servers without a zone survive, so that each finding is certain.
        var largest = voters
            .Where(s => s.Zone is not null)
            .GroupBy(s => s.Zone ?? "")
            .Select(z => (Name: z.Key, Count: z.Count()))
            .OrderByDescending(z => z.Count)
            .ThenBy(z => z.Name, StringComparer.Ordinal)
            .FirstOrDefault();
        // no-zone-spread reports datacenters with all servers in one zone.
        if (largest.Count == count || largest.Count < quorum.FailuresToStop)
            return;
        var tolerance = quorum.Tolerance;
        var zonesNeeded = (count + tolerance - 1) / tolerance;
        report(
            datacenter.ServersSpan,
            $"Zone `{largest.Name.Truncate()}` has {largest.Count} of the {count} "
                + $"{quorum.VoterNoun(datacenter.ServerCount)}s in {datacenter.Name}. If this zone fails, the "
                + $"remaining servers can't elect a leader.",
            $"Spread the servers over {zonesNeeded} zones, with at most "
                + $"{Quantity.Format(tolerance, "server")} in each."
        );
    }
}
