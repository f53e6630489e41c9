using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class MinQuorumCount : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        // This rule doesn't apply with redundancy zones, where autopilot counts servers differently.
        if (datacenter.Servers.Any(s => Autopilot.ZoneOf(s) is not null))
            return;
        var quorum = Voters.QuorumOf(datacenter);
        if (quorum.Voters == 0)
            return;
        var server = datacenter.Servers.FirstOrDefault(s => !Autopilot.IsSuitable(s, quorum));
        if (server is null || Autopilot.MinQuorumOf(server) is not { } minQuorum)
            return;
        var voters = Quantity.Format(quorum.Voters, quorum.VoterNoun(datacenter.ServerCount));
        var isTooLow = minQuorum < quorum.Size;
        var consequence = isTooLow
            ? $"Autopilot can remove failed servers until fewer than the quorum of {quorum.Size} are left."
            : $"Autopilot removes a failed server only if {minQuorum} are left, so failed servers stay in "
                + $"Raft even after you replace them.";
        report(
            server.SpanOf(Autopilot.MinQuorumSetting(server)),
            $"`min_quorum: {minQuorum}` is too {(isTooLow ? "low" : "high")} for the {voters} in "
                + $"{datacenter.Name}. {consequence}",
            $"Set `min_quorum: {quorum.Size}`, the quorum of {voters}."
        );
    }
}
