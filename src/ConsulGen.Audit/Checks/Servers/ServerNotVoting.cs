namespace ConsulGen.Audit;

internal sealed class ServerNotVoting : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.RaftPeers) is not { } peers || run.Read(datacenter.Members) is not { } members)
            return;
        if (run.Read(datacenter.Leader) is not { Length: > 0 })
        {
            run.Skip("There is no leader.");
            return;
        }

        // The check doesn't apply with redundancy zones, because only one server in each zone is a voter.
        if (datacenter.Agents.Any(a => a.Settings.Value?["autopilot.redundancy_zone_tag"] is not null))
            return;
        var servers = members
            .Where(m => m is { IsServer: true, IsAlive: true, Tags.Nonvoter: null })
            .Select(m => m.Name);
        run.Report(
            "Servers are alive, but they aren't Raft voters. They add no failure tolerance.",
            "Read the leader's log. Autopilot promotes a server only after it has been healthy for a while.",
            "servers",
            servers.Except(peers.Where(p => p.Voter).Select(p => p.Node))
        );
    }
}
