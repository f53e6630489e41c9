namespace ConsulGen.Lint;

/// <remarks><c>consul connect envoy -gateway=mesh -register</c> can register a gateway without a file.</remarks>
internal sealed class MeshGatewayNotDefined()
    : MeshRule(
        "mesh-gateway-not-defined",
        Severity.Info,
        "A call between datacenters needs a gateway that no file defines"
    )
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        if (topology.Datacenters.Length < 2)
            return;
        var withGateway = topology
            .Definitions.Where(d => d.Services.Any(s => s.Text("kind") == "mesh-gateway"))
            .Select(d => d.Agent.Datacenter)
            .ToHashSet(StringComparer.Ordinal);
        // If the inventory has no gateways at all, something else runs them.
        if (withGateway.Count == 0)
            return;
        foreach (var datacenter in topology.Datacenters)
            CheckFederation(datacenter, report);
        var set = EntrySet.FromTopology(topology);
        foreach (var datacenter in topology.Datacenters)
            foreach (
                var call in MeshServices
                    .Find(topology, datacenter.Name)
                    .Calls.Where(c => c.GatewayMode is "local" or "remote")
                    .DistinctBy(c => (c.Upstream.Span, c.Agent.Datacenter))
            )
                foreach (var target in FindTargets(set, call.Destination, datacenter.Name))
                {
                    if (target == call.Agent.Datacenter || !topology.Datacenters.Any(d => d.Name == target))
                        continue;
                    var missing =
                        call.GatewayMode == "local" && !withGateway.Contains(call.Agent.Datacenter)
                            ? call.Agent.Datacenter
                        : withGateway.Contains(target) ? null
                        : target;
                    if (missing is null)
                        continue;
                    report(
                        (call.Upstream["destination_name"]?.Span ?? call.Upstream.Span).PlaceOr(call.Agent),
                        $"{TruncatedText.Truncate(call.Caller)} calls {TruncatedText.Truncate(call.Destination)} in "
                            + $"{target} through a mesh gateway in {missing}, but the inventory defines no such "
                            + $"gateway. Without one, the calls fail.",
                        $"Add a service with `kind: mesh-gateway` to a client in {missing}. If you already run one "
                            + $"outside this inventory, ignore this finding."
                    );
                    break;
                }
    }

    /// <summary>The datacenters that can get the calls for a service, after a redirect or failover.</summary>
    private static IEnumerable<string> FindTargets(EntrySet set, string service, string datacenter)
    {
        if (set.Find("service-resolver", service) is not { } resolver)
            return [datacenter];
        var failovers = resolver.In("failover").Map.Entries.Select(f => resolver.In("failover").In(f.Key)).ToList();
        return
        [
            resolver.In("redirect").Text("datacenter") is { Length: > 0 } redirected ? redirected : datacenter,
            .. failovers.SelectMany(f => f.Scalars("datacenters")).Select(d => d.Text),
            .. failovers.SelectMany(f => f.Items("targets")).Select(t => t.Text("datacenter")),
        ];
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
