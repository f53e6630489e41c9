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
            if (connect.Flag(Key) is true)
            {
                CheckConflict(agent, connect, report);
                CheckServerName(agent, report);
            }

            CheckPrimaryGateways(agent, report);
        }

        foreach (var datacenter in topology.Datacenters)
            CheckServers(topology, datacenter, report);
    }

    private static void CheckConflict(Agent agent, MapValue connect, Report report)
    {
        if (FindConflict(agent, connect) is not { } conflict)
            return;
        var setting = conflict.Value is { Span.Exists: true } ? conflict.Value : connect[Key];
        report(
            agent.SpanOf(setting),
            $"{conflict.Message}. Consul refuses to start.",
            conflict.Help,
            condition: "setting"
        );
    }

    /// <remarks>agent/consul/wanfed/wanfed.go, SplitNodeName; github.com/hashicorp/consul issue 12614.</remarks>
    private static void CheckServerName(Agent agent, Report report)
    {
        if (!agent.IsServer || agent.Config["node_name"] is { HasPlaceholders: true })
            return;
        if (agent.NodeName.Contains('.', StringComparison.Ordinal))
            report(
                agent.SpanOf(agent.Config["node_name"]),
                $"Other datacenters can't reach the server {agent.NodeName} through mesh gateways, because its "
                    + $"name contains a dot.",
                $"Give it a name without dots, such as `{agent.NodeName.Replace('.', '-')}`.",
                condition: "unreachable-server"
            );
    }

    private static void CheckPrimaryGateways(Agent agent, Report report)
    {
        // Consul ignores empty entries.
        if (agent.PrimaryGateways is not { } gateways || gateways.Items.All(g => g is ScalarValue { Text: "" }))
            return;
        if (FindWrongPlace(agent) is { } wrong)
            report(
                agent.SpanOf(gateways),
                $"`primary_gateways` is set {wrong.Place}. Consul refuses to start.",
                wrong.Help,
                condition: "primary-gateways"
            );
    }

    private static void CheckServers(Topology topology, Datacenter datacenter, Report report)
    {
        var server = datacenter.Servers.FirstOrDefault(s => s.Mesh.FederatesThroughGateways);
        if (server is null || !server.Version.Has(Feature.MeshGatewayFederation))
            return;
        if (FindObstacle(server) is not { } obstacle)
            return;
        var federation = topology.FederationSpan.Exists
            ? topology.FederationSpan
            : server.SpanOf(server.Config.At("connect", Key));
        report(
            obstacle.Setting is { Span.Exists: true } ? obstacle.Setting.Span : federation,
            $"The servers of {datacenter.Name} can't federate through mesh gateways, because {obstacle.Reason}.",
            obstacle.Help,
            fileHelp: obstacle.Setting is null ? "Set `ca_file`, `cert_file` and `key_file` on the servers." : null,
            condition: "servers"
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

    private static (Value? Value, string Message, string Help)? FindConflict(Agent agent, MapValue connect)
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

    private static (string Place, string Help)? FindWrongPlace(Agent agent)
    {
        if (!agent.IsServer)
            return ("on a client", "Set it only on servers.");
        if (agent.Acl.IsInPrimary)
            return ("in the primary datacenter", "Set it only in the other datacenters.");
        return null;
    }
}
