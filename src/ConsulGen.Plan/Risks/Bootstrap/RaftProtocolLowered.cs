using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Run with 1.8.4: with protocol 2 a server calls itself by its address, and Raft's list has ids since protocol 3.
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
