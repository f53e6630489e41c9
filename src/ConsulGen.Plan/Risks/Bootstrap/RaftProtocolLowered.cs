using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports servers that go back to a Raft protocol without IDs. With protocol 2, a server identifies itself by its
/// address, but the list of peers has IDs since protocol 3 (tested with 1.8.4).
/// </summary>
internal sealed class RaftProtocolLowered : DatacenterRisk
{
    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var lowered = datacenter.KeptServers.FindKept((old, next) =>
            old.RaftProtocol >= RaftProtocol.WithIds
            && next.RaftProtocol < RaftProtocol.WithIds
        );
        if (lowered is not [var first, ..])
            return;
        report(
            Severity.Error,
            first.SpanOf("raft_protocol"),
            $"{AgentCount.Describe(lowered, "server")} in {datacenter.Name} will go back to `raft_protocol: "
                + $"{first.New?.RaftProtocol}`. The cluster already uses protocol 3, so a server with the older "
                + $"protocol can't become leader.",
            "Keep `raft_protocol` at 3, the default.",
            lowered.Select(s => s.Name)
        );
    }
}
