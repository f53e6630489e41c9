using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// A server that has <c>raft.db</c> keeps using it, whatever the key says. With <c>boltdb</c>, a server creates a new
/// <c>raft.db</c>, even if it has a WAL: <c>setupRaft</c> of <c>agent/consul/server.go</c>, 1.15.0 and later; Consul's
/// documentation "WAL LogStore backend".
/// </summary>
internal sealed class RaftStoreChanged : DatacenterRisk
{
    public override Timing? ManualTask => Timing.After;

    public override ImmutableArray<string> JudgedKeys => ["agent.raft_logstore.backend"];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.FindKept((old, next) =>
            RaftStore.AfterChange(old, next) != RaftStore.UsedBy(old)
        );
        if (servers is not [var first, ..] || first is not { Old: { } before, New: { } after })
            return;
        var store = RaftStore.AfterChange(before, after);
        var isWal = store == "wal";
        report(
            Severity.Warning,
            first.SpanOf("raft_logstore.backend"),
            isWal
                ? $"{AgentCount.Describe(servers, "server")} in {datacenter.Name} won't switch to "
                    + "`raft_logstore.backend: wal`. A server that has a `raft.db` keeps using it."
                : $"{AgentCount.Describe(servers, "server")} in {datacenter.Name} will switch to "
                    + $"`raft_logstore.backend: {store}`. Each starts with an empty Raft log, and must copy the "
                    + "data from the leader.",
            "One server at a time: stop it, move the `raft` directory out of `data_dir`, start it, and wait until "
                + $"it is {Voters.WordFor([.. servers.Select(s => s.Agent)])}.",
            servers.Select(s => s.Name)
        );
    }
}
