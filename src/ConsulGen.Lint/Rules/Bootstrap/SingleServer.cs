using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SingleServer : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (Voters.QuorumOf(datacenter) is not { Voters: 1 } quorum)
            return;
        var noun = quorum.VoterNoun(datacenter.ServerCount);
        var consequence = "If its disk fails, the catalog, the KV store and the ACLs are lost.";
        var help = $"Use 3 {noun}s to tolerate 1 failure.";
        if (datacenter.Servers.Length > 1)
        {
            consequence = "The other servers don't vote, so all writes fail while it is down.";
            help += datacenter.Servers.All(Voters.MayVote)
                ? " Only one server in each redundancy zone votes."
                : " Read replicas (`read_replica` or `non_voting_server`) don't count.";
        }

        report(
            datacenter.ServersSpan,
            $"{datacenter.Name} has only 1 {noun}. {consequence}",
            $"{help} For a test cluster, add `single-server: \"your reason\"` to `lint.ignore`.",
            fileHelp: help
        );
    }
}
