namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 1455 and 5546.</remarks>
internal sealed class DeadRaftPeer : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.RaftPeers) is not { } peers || run.Read(datacenter.Members) is not { } members)
            return;
        var alive = members.Where(m => m is { IsServer: true, IsAlive: true }).Select(m => m.Name).ToHashSet();
        var deadVoters = peers.Where(peer => peer.Voter && !alive.Contains(peer.Node));
        run.Report(
            "Raft peers are not alive, but they still count for the quorum.",
            run.Read(datacenter.Leader) is { Length: > 0 }
                ? "Start them. If they are gone for good, run: consul operator raft remove-peer -address ADDRESS"
                : "Start them, and keep the other servers and their data. If most are gone for good, recover the "
                    + "quorum with `consulgen recover`, or with a `peers.json`.",
            "servers",
            deadVoters.Select(peer => peer.Node == "(unknown)" ? peer.Address : peer.Node)
        );
    }
}
