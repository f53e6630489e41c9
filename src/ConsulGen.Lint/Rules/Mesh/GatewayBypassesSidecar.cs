namespace ConsulGen.Lint;

/// <remarks>agent/proxycfg/terminating_gateway.go; github.com/hashicorp/consul issue 20166.</remarks>
internal sealed class GatewayBypassesSidecar()
    : MeshRule("gateway-bypasses-sidecar", Severity.Info, "A terminating gateway calls instances that have a sidecar")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var entry in topology.ConfigEntries.Where(e => e.Kind == "terminating-gateway"))
        {
            var datacenters = topology
                .Definitions.Where(d => d.Services.Any(s => s.Text("name") == entry.Name))
                .Select(d => d.Agent.Datacenter)
                .ToHashSet(StringComparer.Ordinal);
            foreach (var linked in new EntryFields(entry.Body).Items("services").Where(s => !EntrySet.IsElsewhere(s)))
                if (FindSidecar(topology, datacenters, linked.Text("name")) is { } agent)
                    report(
                        agent.PlaceOf(linked["name"]),
                        $"Some instances of {TruncatedText.Truncate(linked.Text("name"))} have a sidecar, but this "
                            + $"terminating gateway calls all instances directly. Instances with a sidecar often "
                            + $"listen only on localhost, so calls to them can fail.",
                        "Give the instances without a sidecar their own service name, and list that name here. The "
                            + "gateway then calls only them."
                    );
        }
    }

    private static Agent? FindSidecar(Topology topology, HashSet<string> datacenters, string service) =>
        topology
            .Definitions.FirstOrDefault(d =>
                datacenters.Contains(d.Agent.Datacenter)
                && d.Services.Any(s => DefinitionKeys.SidecarOf(s)?.Service == service)
            )
            ?.Agent;
}
