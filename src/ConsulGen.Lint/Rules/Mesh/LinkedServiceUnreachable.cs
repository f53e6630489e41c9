namespace ConsulGen.Lint;

/// <remarks>
/// agent/xds/clusters.go, <c>configureClusterWithHostnames</c> and <c>injectGatewayServiceAddons</c>. Only transparent
/// proxies watch destinations: agent/proxycfg/connect_proxy.go.
/// </remarks>
internal sealed class LinkedServiceUnreachable()
    : MeshRule("linked-service-unreachable", Severity.Warning, "A terminating gateway can't reach a service")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var set = EntrySet.FromTopology(topology);
        var links = set.FindAll("terminating-gateway").SelectMany(e => e.Items("services")).ToList();
        CheckDestinations(topology, set, links, report);
        if (links.Count == 0)
            return;
        var instances = topology
            .AsRegistered()
            .Definitions.SelectMany(d => d.Services.Select(s => (d.Agent, Service: s)))
            .Where(i => !DefinitionKeys.IsInMesh(i.Service))
            .ToLookup(i => i.Service.Text("name") ?? "", StringComparer.Ordinal);
        var usesStrictDns = GatewayIssues.UsesStrictDns(topology);
        foreach (var link in links.Where(l => !EntrySet.IsElsewhere(l)))
            foreach (var local in instances[link.Text("name")].GroupBy(i => i.Agent.Datacenter))
                if (FindProblem(link, [.. local.Select(i => i.Service)], set, usesStrictDns) is var (message, help))
                    report(local.First().Agent.PlaceOf(link["name"]), message, help);
    }

    private static (string Message, string Help)? FindProblem(
        EntryFields link,
        List<MapValue> instances,
        EntrySet set,
        bool usesStrictDns
    )
    {
        var (service, name) = (link.Text("name"), TruncatedText.Truncate(link.Text("name")));
        var addresses = instances.Select(i => i.Text("address") ?? "").Distinct(StringComparer.Ordinal).ToList();
        var host = addresses.Find(Address.IsName);
        if (instances.TrueForAll(i => i["port"] is null && i["ports"] is null))
            return ($"The gateway can't connect to {name}, because {name} has no port.", $"Set `port` for {name}.");
        var hasSubsets = set.Find("service-resolver", service)?.Has("subsets") is true;
        var resolvesAll = usesStrictDns && addresses.Count(Address.IsName) > 1;
        if (host is not null && addresses.Count > 1 && !hasSubsets && !resolvesAll)
            return (
                $"The gateway uses only one instance of {name}, because Envoy resolves only one host name for a "
                    + $"service and then ignores other addresses.",
                "Use IP addresses for all instances, or one host name that resolves to all of them."
            );
        if (
            !link.Has("ca_file")
            && instances.TrueForAll(i => i.Number("port") == 443)
            && DiscoveryChain.IsHttp(set.ProtocolOf(service) ?? "")
        )
            return (
                $"The gateway sends plain HTTP to port 443 of {name}, because it uses TLS only with `ca_file`.",
                "Set `ca_file` and `sni` here. If callers use TLS themselves, set `protocol: tcp` for the service."
            );
        return host is not null && link.Has("ca_file") && !link.Has("sni")
            ? (
                $"The gateway neither sends nor verifies the name `{TruncatedText.Truncate(host)}` in TLS. Servers "
                    + $"that host several names reject the connection.",
                $"Set `sni: {TruncatedText.Truncate(host)}` here."
            )
            : null;
    }

    private static void CheckDestinations(Topology topology, EntrySet set, List<EntryFields> links, Report report)
    {
        foreach (var entry in set.FindAll("service-defaults").Where(e => e.Has("destination")))
        {
            var (service, name) = (entry.Text("name"), TruncatedText.Truncate(entry.Text("name")));
            var meshes = topology.Datacenters.Select(d => MeshServices.Find(topology, d.Name));
            var isLinked = links.Exists(l => l.Text("name") == service || l.Text("name") == "*");
            if (!isLinked && !topology.ConfigEntries.IsEmpty)
                report(
                    entry["destination"]!.Span,
                    $"Proxies ignore the destination {name}, because no terminating gateway lists it.",
                    $"Add `{{ name: {name} }}` to the `services` of a terminating-gateway entry."
                );
            else if (meshes.Any(m => m.IsCalled(service)) && !meshes.Any(m => m.Has(service)) && !IsExternal(service))
                report(
                    entry["destination"]!.Span,
                    $"Upstreams can't reach {name}, because `destination` works only for transparent proxies that "
                        + $"call its addresses.",
                    $"Remove `destination`, and register {name} as a service with its address and port."
                );
        }

        bool IsExternal(string service) => topology.ExternalServices.Any(e => e.Service.Name == service);
    }
}
