using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class TooManyServers : DatacenterRule
{
    private const int MaxVoters = 7;

    protected override void Check(Datacenter datacenter, Report report)
    {
        if (Voters.QuorumOf(datacenter) is not { Voters: > MaxVoters } quorum)
            return;
        var noun = quorum.VoterNoun(datacenter.ServerCount);
        report(
            datacenter.ServersSpan,
            $"{datacenter.Name} has {quorum.Voters} {noun}s, which slows down writes. Each write waits for "
                + $"{quorum.Size} of them.",
            $"Use 5 or 7 {noun}s, and make the other hosts clients."
        );
    }
}
