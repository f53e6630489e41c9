using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports servers that switch to Raft protocol 3.</summary>
/// <remarks>
/// github.com/hashicorp/consul issue 3580; Consul's documentation "Upgrading specific versions", 1.0.0, "Raft protocol
/// defaults to 3".
/// </remarks>
internal sealed class RaftProtocolRaised : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["agent.raft_protocol"];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        if (FindSkipping(datacenter) is [var skipping, ..] all)
        {
            report(
                Severity.Error,
                skipping.SpanOf("raft_protocol"),
                $"{datacenter.Name} would lose its leader, because servers with `raft_protocol: 3` reject servers "
                    + $"that still use `raft_protocol: 1`.",
                "First deploy `raft_protocol: 2` to all servers. Switch to 3 in a second change.",
                all.Select(s => s.Name)
            );
            return;
        }

        var raised = datacenter.KeptServers.FindKept((old, next) =>
            old.RaftProtocol < RaftProtocol.WithIds
            && next.RaftProtocol >= RaftProtocol.WithIds
        );
        if (raised is not [var first, ..])
            return;
        if (Voters.QuorumOf(datacenter.Old).Voters == 1)
            report(
                Severity.Error,
                first.SpanOf("raft_protocol"),
                $"The only server in {datacenter.Name} will restart with `raft_protocol: 3`. It would not become "
                    + $"leader again, because this protocol needs server IDs, which its old Raft data doesn't contain.",
                "First add two servers with `raft_protocol: 3`. Switch the old server in a second change. "
                    + "`consulgen explain raft-protocol-raised` shows a way without more servers.",
                raised.Select(s => s.Name)
            );
        else
            report(
                Severity.Warning,
                first.SpanOf("raft_protocol"),
                $"{AgentCount.Describe(raised, "server")} in {datacenter.Name} will switch to `raft_protocol: 3`. "
                    + "Each one joins Raft again with its ID, and autopilot reports no health until all have switched.",
                "Afterwards, check that `consul operator raft list-peers` shows protocol 3 for every server.",
                raised.Select(s => s.Name)
            );
    }

    /// <summary>The servers that skip protocol 2: their new protocol rejects the oldest one that runs.</summary>
    private static List<AgentChange> FindSkipping(DatacenterChange datacenter)
    {
        if (datacenter.Old is not { Servers.IsEmpty: false } old)
            return [];
        var oldest = old.Servers.Min(s => s.RaftProtocol);
        return
        [
            .. datacenter
                .KeptServers.Where(s => s.Key("raft_protocol") is not null)
                .Concat(datacenter.AddedServers)
                .Where(s => RaftProtocol.Rejects(s.Agent.RaftProtocol, oldest)),
        ];
    }
}
