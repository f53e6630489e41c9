using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PoolSettingMissing() : LintRule(isConfigurable: false)
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Pools)
        {
            if (!agent.Pool!.Networks.Any(Network.IsIPv4))
                report(
                    agent.Span,
                    $"The machines of {agent.Name} can't find their address, because {agent.Datacenter} has no IPv4 "
                        + $"network in `networks`.",
                    "Set the datacenter's `networks`, such as `networks: [10.0.0.0/16]`.",
                    condition: "networks"
                );
            if (agent.Pool.ValueNames.IsEmpty != agent.Pool.ValuesCommand.IsEmpty)
                report(
                    agent.SpanOf(agent.Pool.Source["values"] ?? agent.Pool.Source["values_command"]),
                    $"The pool {agent.Name} needs both `values_command` and `values`.",
                    "List in `values` the names that the command prints, such as `values: [node_name, zone]`.",
                    condition: "values"
                );
            if (HttpApi.FromAgent(agent) is null)
                report(
                    agent.Span,
                    $"{agent.Name} has no HTTP API, which `consul-ready` and `consul-retire` use.",
                    "Open `ports.http` or `ports.https`.",
                    condition: "api"
                );
        }

        foreach (var datacenter in topology.Datacenters)
            if (datacenter.ServerPool is { } servers)
                CheckServers(servers, datacenter, report);
    }

    private static void CheckServers(Agent servers, Datacenter datacenter, Report report)
    {
        if (servers.Pool!.Source["size"] is null)
            report(
                servers.Span,
                "A pool of servers needs a `size`, for its quorum.",
                "Write `pool: { size: 3 }`.",
                condition: "size"
            );
        var withoutJoinList = datacenter.Agents.Where(a => a.IsManaged && !LanJoins.HasJoinList(a)).ToList();
        report.ForHosts(
            withoutJoinList,
            agent => agent.Span,
            hosts => $"{hosts} can't join, because the addresses of the servers aren't known.",
            "Set the datacenter's `agent.retry_join` to a DNS name of all servers, or to cloud discovery.",
            condition: "join"
        );
        if (servers.Pool.Api is null)
            report(
                servers.Span,
                "`consulgen apply` can't reach a pool of servers over SSH.",
                "Set `deploy.api` to their API, such as `https://consul.example.org:8501`.",
                condition: "deploy-api"
            );
    }
}
