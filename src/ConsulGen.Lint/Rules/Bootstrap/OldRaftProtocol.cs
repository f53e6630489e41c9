using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class OldRaftProtocol : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Consul 1.9.0 and later are left out, because the rule setting-out-of-range reports an error for them.
        foreach (var agent in topology.Agents.Where(a => a.IsServer && !a.Version.Has(Feature.RaftProtocolThreeOnly)))
            if (agent.RaftProtocol < RaftProtocol.WithIds)
                report(
                    agent.SpanOf(agent.Config["raft_protocol"]),
                    $"`raft_protocol` is {agent.Config["raft_protocol"]}. After an upgrade to Consul "
                        + $"{Feature.RaftProtocolThreeOnly.Since} or later, servers refuse to start.",
                    RaftProtocol.Rejects(RaftProtocol.WithIds, agent.RaftProtocol)
                        ? "First deploy `raft_protocol: 2` to all servers. Then remove the key in a second change."
                        : "Remove `raft_protocol` before the upgrade, and restart one server at a time. The default "
                            + "is 3."
                );
    }
}
