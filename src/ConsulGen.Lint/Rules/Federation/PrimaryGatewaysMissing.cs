using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>With mesh gateways, secondary datacenters ignore their join lists: agent/retry_join.go.</remarks>
internal sealed class PrimaryGatewaysMissing : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            if (datacenter.Servers.FirstOrDefault(LacksPrimaryGateways) is not { } server)
                continue;
            var primaryName = server.Acl.NamedPrimary;
            var primary = topology.Datacenters.FirstOrDefault(d => PrimaryDatacenter.IsPrimary(d.Name, primaryName));
            var services = primary?.Agents.SelectMany(agent => agent.Services) ?? [];
            var gateway = services.FirstOrDefault(service => service.Definition.Text("kind") == "mesh-gateway");
            report(
                server.PrimaryGateways is { Span.Exists: true } empty ? empty.Span : datacenter.ServersSpan,
                $"{datacenter.Name} has no `primary_gateways`, so its servers can't reach the primary datacenter "
                    + $"{server.Acl.Primary}.",
                gateway is null
                    ? "Set `primary_gateways` on its servers to the addresses and ports of the primary's mesh gateways."
                    : $"Add `meta: {{ {MeshGateways.FederationKey}: \"1\" }}` to the service `{gateway.Id}` in "
                        + $"{primary?.Name}. With `federation: mesh_gateways`, ConsulGen then lists this gateway in "
                        + $"`primary_gateways`.",
                fileHelp: "Set `primary_gateways` on its servers to the addresses and ports of the primary's mesh "
                    + "gateways."
            );
        }
    }

    private static bool LacksPrimaryGateways(Agent server)
    {
        var usesGateways = server.Version.Has(Feature.MeshGatewayFederation) && server.Mesh.FederatesThroughGateways;
        return usesGateways && !server.Acl.IsInPrimary && !HasGateways(server);
    }

    private static bool HasGateways(Agent server) =>
        server.Config["primary_gateways"] switch
        {
            ListValue list => list.Items.Any(g => g is not ScalarValue { Text: "" }),
            ScalarValue { Kind: not ScalarKind.Null, Text.Length: > 0 } => true,
            _ => false,
        };
}
