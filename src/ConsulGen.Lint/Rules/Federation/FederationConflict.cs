using Kind = ConsulGen.Core.Federation;

namespace ConsulGen.Lint;

internal sealed class FederationConflict : LintRule
{
    private const string Gateways = "enable_mesh_gateway_wan_federation";

    public override void Check(Topology topology, Report report)
    {
        if (!topology.Federation.Span.Exists || topology.Datacenters.Count(d => !d.Servers.IsEmpty) < 2)
            return;
        var targets = new JoinTargets(AgentsByAddress.IndexByWanAddress(topology.Datacenters), "serf_wan");
        foreach (var agent in topology.Agents)
            if (Contradiction(topology, agent, targets) is var (value, message, help))
                report(
                    agent.SpanOf(value),
                    $"{message}, but `federation` is `{topology.Federation.Span.Text}`, which "
                        + $"{DescribeKind(topology.Federation.Kind)}.",
                    help
                );
        if (topology.Federation.Kind == Kind.MeshGateways)
            CheckReleases(topology, report);
    }

    private static string DescribeKind(Kind kind) =>
        kind switch
        {
            Kind.None => "keeps the datacenters separate",
            Kind.MeshGateways => "connects the datacenters through mesh gateways",
            _ => "connects their servers directly",
        };

    private static (Value Value, string Message, string Help)? Contradiction(
        Topology topology,
        Agent agent,
        JoinTargets targets
    )
    {
        var through = agent.Config.Map("connect")[Gateways];
        switch (topology.Federation.Kind)
        {
            case Kind.None when Joined(agent, targets) is var (key, list, name):
                return (
                    list,
                    $"`{key}` connects to datacenter {name}",
                    $"To keep the datacenters separate, remove `{key}`. To connect them, set `federation: wan`."
                );
            case Kind.None when Primary(topology, agent) is { } primary:
                return (
                    primary,
                    $"{agent.Datacenter} must reach its primary datacenter {primary.Text.Truncate()}",
                    "To connect the datacenters, set `federation: wan`. To keep them separate, each with its own ACLs, "
                        + "remove `primary_datacenter`."
                );
            case Kind.Wan when agent is { IsServer: true, Mesh.FederatesThroughGateways: true } && through is not null:
                return (
                    through,
                    $"`connect.{Gateways}` is true",
                    "To use mesh gateways, set `federation: mesh_gateways`. To connect servers directly, remove this "
                        + "key."
                );
            case Kind.MeshGateways when agent.IsServer && through is ScalarValue { Text: "false", Span.Exists: true }:
                return (
                    through,
                    $"`connect.{Gateways}` is false",
                    "To use mesh gateways, remove this key. To connect servers directly, set `federation: wan`."
                );
            default:
                return null;
        }
    }

    /// <summary>A join list in the inventory that contains servers of another datacenter.</summary>
    private static (string Key, ListValue List, string Datacenter)? Joined(Agent agent, JoinTargets targets)
    {
        if (!agent.IsServer)
            return null;
        foreach (var key in (ReadOnlySpan<string>)["retry_join_wan", "start_join_wan"])
            if (
                agent.Config[key] is ListValue list
                && targets.Find(list, agent)?.Find(t => t.Datacenter != agent.Datacenter) is { } target
            )
                return (key, list, target.Datacenter);
        return null;
    }

    /// <summary>The agent's primary datacenter, if it is another datacenter of the inventory.</summary>
    private static ScalarValue? Primary(Topology topology, Agent agent) =>
        !agent.Acl.IsInPrimary
        && topology.Datacenters.Any(d => PrimaryDatacenter.IsPrimary(d.Name, agent.Acl.NamedPrimary))
            ? agent.Acl.PrimaryValue as ScalarValue
            : null;

    private static void CheckReleases(Topology topology, Report report)
    {
        foreach (var server in topology.Agents.Where(a => a.IsServer && !a.Version.Has(Feature.MeshGatewayFederation)))
            report(
                PinnedVersion.SpanOf(server),
                $"`federation: mesh_gateways` needs Consul {Feature.MeshGatewayFederation.Since}, but servers run "
                    + $"{server.Version}.",
                "Upgrade the servers first, or set `federation: wan`."
            );
    }
}
