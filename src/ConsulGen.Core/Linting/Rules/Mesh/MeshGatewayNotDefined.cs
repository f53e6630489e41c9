using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Consul.Datacenters;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Linting.Rules.Mesh;

/// <remarks><c>consul connect envoy -gateway=mesh -register</c> can register a gateway without a file.</remarks>
internal sealed class MeshGatewayNotDefined()
    : LintRule(
        "mesh-gateway-not-defined",
        Severity.Info,
        "A call between datacenters needs a gateway that no file defines"
    )
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Datacenters.Length < 2)
            return;
        var withGateway = topology
            .Definitions.Where(d => d.Services.Any(s => s.Text("kind") == "mesh-gateway"))
            .Select(d => d.Agent.Datacenter)
            .ToHashSet(StringComparer.Ordinal);
        // If the inventory has no gateways at all, something else runs them.
        if (withGateway.Count > 0)
            foreach (var datacenter in topology.Datacenters)
                CheckFederation(datacenter, report);
        foreach (var datacenter in topology.Datacenters)
            foreach (
                var call in MeshServices
                    .Find(topology, datacenter.Name)
                    .Calls.Where(c => c.Agent.Datacenter != datacenter.Name)
                    .DistinctBy(c => c.Upstream.Span)
            )
            {
                var missing = call.GatewayMode switch
                {
                    "local" when !withGateway.Contains(call.Agent.Datacenter) => call.Agent.Datacenter,
                    "local" or "remote" when !withGateway.Contains(datacenter.Name) => datacenter.Name,
                    _ => null,
                };
                if (missing is not null)
                    report(
                        (call.Upstream["destination_name"]?.Span ?? call.Upstream.Span).PlaceOr(call.Agent),
                        $"{TruncatedText.Truncate(call.Caller)} calls {TruncatedText.Truncate(call.Destination)} in "
                            + $"{datacenter.Name} through a mesh gateway in {missing}, but the inventory defines no "
                            + $"such gateway. Without one, the calls fail.",
                        $"Add a service with `kind: mesh-gateway` to a client in {missing}. If you already run one "
                            + $"outside this inventory, ignore this finding."
                    );
            }
    }

    /// <remarks>
    /// agent/consul/gateway_locator.go. The rule primary-gateways-missing reports a primary without such a gateway.
    /// </remarks>
    private static void CheckFederation(Datacenter datacenter, Report report)
    {
        if (
            datacenter.Servers.Any(s => s.Mesh.FederatesThroughGateways && s.Config["primary_gateways"] is not null)
            && !datacenter.Agents.Any(a => a.Services.Any(MeshGateways.LeadsToServers))
        )
            report(
                datacenter.ServersSpan,
                $"Other datacenters can't reach the servers of {datacenter.Name}, because the inventory defines no "
                    + $"mesh gateway that leads to them.",
                $"Give {datacenter.Name} a service with `kind: mesh-gateway` and `meta: {{ "
                    + $"{MeshGateways.FederationKey}: \"1\" }}`. Or start its gateway with `-register -expose-servers`."
            );
    }
}
