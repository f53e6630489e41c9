using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Consul.Releases;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;

namespace ConsulGen.Core.Linting.Rules.Federation;

internal sealed class MeshGatewayFederation()
    : LintRule("mesh-gateway-federation", Severity.Error, "A setting conflicts with federation through mesh gateways")
{
    private const string Key = "enable_mesh_gateway_wan_federation";

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(a => a.Version.Has(Feature.MeshGatewayFederation)))
        {
            var connect = agent.Config.Map("connect");
            if (connect.Flag(Key) is true && Conflict(agent, connect) is var (value, message, help))
                report(
                    agent.PlaceOf(value is { Span.Exists: true } ? value : connect[Key]),
                    $"{message}. Consul refuses to start.",
                    help
                );
            // agent/consul/wanfed/wanfed.go, SplitNodeName; github.com/hashicorp/consul issue 12614.
            if (
                connect.Flag(Key) is true
                && agent.IsServer
                && agent.Config["node_name"] is not { HasPlaceholders: true }
                && agent.NodeName.Contains('.', StringComparison.Ordinal)
            )
                report(
                    agent.PlaceOf(agent.Config["node_name"]),
                    $"Other datacenters can't reach the server {agent.NodeName} through mesh gateways, because its "
                        + $"name contains a dot.",
                    $"Give it a name without dots, such as `{agent.NodeName.Replace('.', '-')}`."
                );
            // Consul ignores empty entries.
            if (
                agent.Config["primary_gateways"] is ListValue gateways
                && gateways.Items.Any(g => g is not ScalarValue { Text: "" })
                && Misplaced(agent) is var (why, fix)
            )
                report(agent.PlaceOf(gateways), $"`primary_gateways` is set {why}. Consul refuses to start.", fix);
        }
    }

    private static (Value? Value, string Message, string Help)? Conflict(Agent agent, MapValue connect)
    {
        if (!agent.IsServer)
            return (connect[Key], $"`connect.{Key}` is true on a client", "Set it only on servers.");
        if (!agent.Mesh.IsOn)
            return (
                connect["enabled"] ?? connect[Key],
                $"`connect.{Key}` needs `connect.enabled`",
                "Set `connect.enabled: true`."
            );
        if (agent.NodeName.Contains('/', StringComparison.Ordinal))
            return (
                agent.Config["node_name"],
                $"With `connect.{Key}`, the node name can't contain `/`",
                "Rename the node."
            );
        foreach (var key in (ReadOnlySpan<string>)["retry_join_wan", "start_join_wan"])
            if (agent.Config[key] is ListValue { Items.IsEmpty: false } list)
                return (
                    list,
                    $"`connect.{Key}` and `{key}` are both set",
                    $"Remove `{key}`. Servers join through the gateways."
                );
        return null;
    }

    private static (string Why, string Help)? Misplaced(Agent agent) =>
        !agent.IsServer ? ("on a client", "Set it only on servers.")
        : agent.Acl.IsInPrimary ? ("in the primary datacenter", "Set it only in the other datacenters.")
        : null;
}
