namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issue 544.</remarks>
internal sealed class FailedMembers : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        // Voters are left out. The check dead-raft-peer reports them, with advice that protects the quorum.
        var voters = (datacenter.RaftPeers.Value ?? []).Where(p => p.Voter).Select(p => p.Node);
        run.Report(
            "Agents have failed. Their services stay in the catalog, and the other agents keep dialing them.",
            "Start them. If they are gone for good, run: consul force-leave -prune NAME",
            "agents",
            (run.Read(datacenter.Members) ?? []).Where(m => m.HasFailed).Select(m => m.Name).Except(voters)
        );
    }
}
