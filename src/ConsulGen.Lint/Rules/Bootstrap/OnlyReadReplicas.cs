using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class OnlyReadReplicas : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            var hasVoter = BootstrapExpect.ExpectedCount(datacenter) != 0;
            if (datacenter.Servers.IsEmpty || hasVoter)
                continue;
            if (datacenter.Servers.Any(s => BootstrapExpect.SelfElectionKey(s) is not null))
                continue;
            // If a server joins an address that the inventory doesn't have, the voters may be there.
            var known = new JoinTargets(datacenter.Addresses, "serf_lan");
            if (datacenter.Servers.Any(s => s.RetryJoin is not null && known.Find(s) is null))
                continue;
            var first = datacenter.Servers[0];
            report(
                first.SpanOf(first.Config["read_replica"] ?? first.Config["non_voting_server"]),
                $"All servers in {datacenter.Name} are read replicas, so they never elect a leader.",
                "Use 3 or 5 voters. Set `read_replica` only on additional servers."
            );
        }
    }
}
