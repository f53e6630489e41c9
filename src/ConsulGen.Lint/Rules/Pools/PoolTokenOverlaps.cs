using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PoolTokenOverlaps : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var pools =
            from datacenter in topology.Datacenters
            from agent in datacenter.Agents
            where agent is { Pool: not null, Acl.IsOn: true }
            where !AnonymousAccess.FromAgent(agent, datacenter).ChangesData
            select agent;
        foreach (var pool in pools)
        {
            var prefix = pool.Pool!.Prefix;
            var others = topology
                .Agents.Where(a => a.Pool?.Name != pool.Name)
                .Where(a => a.NodeName.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
                .ToList();
            report.ForHosts(
                others,
                _ => pool.SpanOf(pool.Pool.Source["node_prefix"]),
                hosts => $"The token of the pool {pool.Name} can overwrite the nodes and health checks of "
                    + $"{hosts}, because their names begin with `{prefix}` too.",
                "Give the pool a `node_prefix` that no other name has. If these machines trust each other, ignore "
                    + "this rule."
            );
        }
    }
}
