using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class MeshGatewayFederation : LintRule
{
    private const string Key = "enable_mesh_gateway_wan_federation";

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents.Where(a => a.Version.Has(Feature.MeshGatewayFederation)))
        {
            var connect = agent.Config.Map("connect");
            if (connect.Flag(Key) is true && Conflict(agent, connect) is var (value, message, help))
                report(
                    agent.SpanOf(value is { Span.Exists: true } ? value : connect[Key]),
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
                    agent.SpanOf(agent.Config["node_name"]),
                    $"Other datacenters can't reach the server {agent.NodeName} through mesh gateways, because its "
                        + $"name contains a dot.",
                    $"Give it a name without dots, such as `{agent.NodeName.Replace('.', '-')}`."
                );
            // Consul ignores empty entries.
            if (
                agent.PrimaryGateways is { } gateways
                && gateways.Items.Any(g => g is not ScalarValue { Text: "" })
                && Misplaced(agent) is var (why, fix)
            )
                report(agent.SpanOf(gateways), $"`primary_gateways` is set {why}. Consul refuses to start.", fix);
        }

        foreach (var datacenter in topology.Datacenters)
            if (
                datacenter.Servers.FirstOrDefault(s => s.Mesh.FederatesThroughGateways) is { } server
                && server.Version.Has(Feature.MeshGatewayFederation)
                && FindObstacle(server) is var (place, reason, help)
            )
                report(
                    place is { Span.Exists: true } ? place.Span
                        : topology.FederationSpan.Exists ? topology.FederationSpan
                        : server.SpanOf(server.Config.At("connect", Key)),
                    $"The servers of {datacenter.Name} can't federate through mesh gateways, because {reason}.",
                    help
                );
    }

    /// <remarks>
    /// tlsutil/config.go, <c>OutgoingALPNRPCWrapper</c>; agent/consul/gateway_locator.go. Tested with 1.21.4.
    /// </remarks>
    private static (Value? Setting, string Reason, string Help)? FindObstacle(Agent server)
    {
        foreach (var gateway in new EntryFields(server.Config).Scalars("primary_gateways"))
            if (Address.IsValid(gateway.Text))
                return (
                    gateway,
                    "an address in `primary_gateways` has no port",
                    "Add the port of the mesh gateway, such as `:8443`."
                );
        return !server.IsManaged || (server.Tls.HasCa(TlsSettings.Rpc) && server.Tls.HasCertificate(TlsSettings.Rpc))
            ? null
            : (null, "they have no TLS certificate and CA", "Add `tls: true` at the top of the inventory.");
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

    private static (string Why, string Help)? Misplaced(Agent agent)
    {
        if (!agent.IsServer)
            return ("on a client", "Set it only on servers.");
        if (agent.Acl.IsInPrimary)
            return ("in the primary datacenter", "Set it only in the other datacenters.");
        return null;
    }
}
