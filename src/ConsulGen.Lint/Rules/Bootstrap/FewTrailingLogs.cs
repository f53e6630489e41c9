namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issues 6186 and 9609.</remarks>
internal sealed class FewTrailingLogs()
    : LintRule("few-trailing-logs", Severity.Warning, "Servers keep too few Raft logs for the size of the datacenter")
{
    private const string Key = "raft_trailing_logs";

    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters.Where(d => d.Servers.Length > 1))
            foreach (var server in datacenter.Servers.DistinctBy(s => s.Config[Key]))
                if (server.Config.Number(Key) is { } logs && logs < datacenter.Agents.Length)
                    report(
                        server.PlaceOf(server.Config[Key]),
                        $"Servers keep only {logs} Raft log entries after a snapshot, less than one for each of the "
                            + $"{datacenter.Agents.Length} agents. A server that was down may never catch up, because "
                            + $"the leader deletes the missed entries too soon.",
                        $"Remove `{Key}`. The default is 10240."
                    );
    }
}
