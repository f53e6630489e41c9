namespace ConsulGen.Audit;

internal sealed class NoLeader : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.Leader) is "")
            run.Report("The servers have no leader. All writes and most reads fail.", Advise(datacenter));
    }

    private static string Advise(ObservedDatacenter datacenter)
    {
        var alive = (datacenter.Members.Value ?? []).Where(m => m.IsAlive).Select(m => m.Name).ToHashSet();
        var voters = datacenter.RaftPeers.Value?.Where(p => p.Voter).ToList();
        return voters switch
        {
            [] => "They have never elected one. Check that as many servers as `bootstrap_expect` have joined each "
                + "other, and that they can reach each other's RPC port.",
            not null when voters.Count(p => alive.Contains(p.Node)) > voters.Count / 2 =>
                "Most of them are alive. Check that they can reach each other's RPC port, and write to their disks.",
            _ => "Start the stopped servers, until a majority of the Raft peers runs.",
        };
    }
}
