namespace ConsulGen.Audit;

internal sealed class NoLeader : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.Leader) is "")
            run.Report(
                "The servers have no leader. All writes and most reads fail.",
                "Start the stopped servers, until a majority of the Raft peers runs."
            );
    }
}
