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
        // The author has removed the derived list with a value such as `retry_join: null`.
        var removed = agents.Select(agent => agent.DeclaredConfig["retry_join"]).FirstOrDefault(v => v is not null);
        if (removed is not null && agents.All(a => a is { IsManaged: true, Pool: null } && !LanJoins.HasJoinList(a)))
            report(
                agents[0].SpanOf(removed),
                $"No agent of {datacenter.Name} has an address to join. They form a cluster only with `consul join`.",
                "Remove `retry_join`. ConsulGen then sets it to the addresses of the servers."
            );
    }
}
