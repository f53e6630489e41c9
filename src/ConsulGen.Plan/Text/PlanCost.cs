using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Says what a safe change costs, for its heading.</summary>
public static class PlanCost
{
    private const int MaxParts = 2;

    /// <summary>The highest costs, such as "restarts 6 agents, one at a time". It has no period.</summary>
    public static string Describe(ChangePlan plan)
    {
        if (plan.Change.Old.Datacenters.IsEmpty)
            return "starts a new cluster";
        return string.Join(", and ", ListCosts(plan).Take(MaxParts).DefaultIfEmpty("restarts nothing"));
    }

    /// <summary>The highest cost comes first.</summary>
    private static IEnumerable<string> ListCosts(ChangePlan plan)
    {
        var hosts = plan.Change.Hosts.ToLookup(host => host.Update, host => host.Host);
        var upgrades = plan.Change.Datacenters.SelectMany(ServerUpgrades.OfServers);
        var lasting = upgrades.Where(group => UpgradePath.MinorsAhead(group.Key.New, group.Key.Old) > 0).ToList();
        if (lasting.Count > 0)
        {
            var servers = Quantity.Format(lasting.Sum(group => group.Count()), "server");
            yield return $"upgrades {servers} to {lasting[0].Key.New}, which a revert can't undo";
        }

        var replacedAgents = hosts[HostUpdate.Replace].OfType<Agent>().Where(agent => agent.Pool is null).ToList();
        var pronoun = replacedAgents.Count > 1 ? "their" : "its";
        if (replacedAgents.Count > 0)
            yield return $"replaces {Count(replacedAgents)} without {pronoun} data";
        var restarted = hosts[HostUpdate.Restart].Where(host => host.Pool is null).ToList();
        if (restarted.Count > 0)
            yield return $"restarts {Count(restarted)}{DescribePace(plan, restarted.Count)}";
        var pools = hosts[HostUpdate.Restart].Concat(hosts[HostUpdate.Replace]).Where(host => host.Pool is not null);
        if (pools.Any())
            yield return $"replaces the machines of {Count([.. pools])}";
        if (hosts[HostUpdate.Replace].OfType<LoadBalancer>().ToList<Host>() is [_, ..] moved)
            yield return $"moves {Count(moved)}";
        if (hosts[HostUpdate.Remove].Any())
            yield return $"removes {Count([.. hosts[HostUpdate.Remove]])}";
        if (hosts[HostUpdate.Add].Any())
            yield return $"adds {Count([.. hosts[HostUpdate.Add]])}";
        if (hosts[HostUpdate.Reload].Any())
            yield return $"reloads {Count([.. hosts[HostUpdate.Reload]])}";
    }

    /// <summary>Empty if hosts outside the stages restart too, because a person chooses that pace.</summary>
    private static string DescribePace(ChangePlan plan, int restarts)
    {
        var stages = plan.Stages.Where(stage => stage.Action == StageAction.Restart).ToList();
        if (restarts == 1 || stages.Sum(stage => stage.Hosts.Length) != restarts)
            return "";
        var batches = stages.Sum(stage => stage.Batches);
        return batches == restarts ? ", one at a time" : $" in {batches} batches";
    }

    private static string Count(IReadOnlyList<Host> hosts)
    {
        var noun = hosts switch
        {
            _ when hosts.All(host => host.Pool is not null) => "pool",
            _ when hosts.All(host => host is LoadBalancer) => "load balancer",
            _ when hosts.All(host => host is Agent { Pool: null }) => "agent",
            _ => "host",
        };
        return Quantity.Format(hosts.Count, noun);
    }
}
