using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class MinQuorumCount : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        // With redundancy zones, autopilot counts servers differently.
        if (datacenter.Servers.Any(s => Autopilot.ZoneOf(s) is not null))
            return;
        var quorum = Voters.QuorumOf(datacenter);
        if (
            quorum.Voters == 0
            || datacenter.Servers.FirstOrDefault(s => !Autopilot.IsSuitable(s, quorum)) is not { } server
            || Autopilot.MinQuorumOf(server) is not { } least
        )
            return;
        var voters = Quantity.Format(quorum.Voters, quorum.VoterNoun(datacenter.ServerCount));
        report(
            server.SpanOf(Autopilot.MinQuorumSetting(server)),
            $"`min_quorum: {least}` is too {(least < quorum.Size ? "low" : "high")} for the {voters} in "
                + $"{datacenter.Name}. "
                + (
                    least < quorum.Size
                        ? $"Autopilot can remove failed servers until fewer than the quorum of {quorum.Size} are left."
                        : $"Autopilot removes a failed server only if {least} are left, so failed servers stay in "
                            + $"Raft even after you replace them."
                ),
            $"Set `min_quorum: {quorum.Size}`, the quorum of {voters}."
        );
    }
}
