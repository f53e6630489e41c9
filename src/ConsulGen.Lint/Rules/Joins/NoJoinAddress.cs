using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NoJoinAddress : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        var agents = datacenter.Agents;
        // Other rules report empty lists, pools, and clients without servers.
        if (agents.Length < 2 || datacenter.Servers.IsEmpty || agents.All(LanJoins.HasOnlyEmptyList))
            return;
        if (agents.All(agent => agent is { IsManaged: true, Pool: null } && !LanJoins.HasJoinList(agent)))
            report(
                agents[0].SpanOf(agents[0].DeclaredConfig["retry_join"]),
                $"No agent of {datacenter.Name} has an address to join. They form a cluster only with `consul join`.",
                "Remove `retry_join`. ConsulGen then sets it to the addresses of the servers."
            );
    }
}
