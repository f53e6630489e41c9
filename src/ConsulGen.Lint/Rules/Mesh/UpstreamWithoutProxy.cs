namespace ConsulGen.Lint;

/// <summary>See <see cref="MeshServices"/>.</summary>
internal sealed class UpstreamWithoutProxy()
    : MeshRule("upstream-without-proxy", Severity.Warning, "The target of an upstream has no mesh proxy")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var set = EntrySet.FromTopology(topology);
        foreach (var datacenter in topology.Datacenters)
        {
            var mesh = MeshServices.Find(topology, datacenter.Name);
            foreach (var call in mesh.Calls.DistinctBy(c => c.Upstream.Span))
                CheckCall(
                    (call.Upstream["destination_name"]?.Span ?? call.Upstream.Span).PlaceOr(call.Agent),
                    TruncatedText.Truncate(call.Caller),
                    call.Destination,
                    call.Upstream["datacenter"] is null
                );
            foreach (var link in GatewayLink.In(set))
                if (mesh.FindGateway(link.Gateway) is { } gateway)
                    CheckCall(gateway.PlaceOf(link.Service["name"]), $"The {link.Kind}", link.Name, isLocal: true);

            void CheckCall(SourceSpan place, string caller, string service, bool isLocal)
            {
                foreach (var target in DiscoveryChain.FindTargets(set, service))
                {
                    var name = TruncatedText.Truncate(target);
                    if (set.Find("service-resolver", target)?.Has("failover") is true)
                        continue;
                    if (mesh.IsOutside(target))
                        report(
                            place,
                            $"{caller} can't reach {name} through the mesh, because {name} has no proxy in "
                                + $"{datacenter.Name}.",
                            $"Add `connect: {{ sidecar_service: {{}} }}` to {name}, or add it to the `services` of a "
                                + $"terminating-gateway entry."
                        );
                    else if (isLocal && !mesh.Has(target) && !mesh.IsInside(target) && FindHome(target) is { } home)
                        report(
                            place,
                            $"{caller} looks for {name} only in {datacenter.Name}, but {name} runs in {home.Name}.",
                            $"Add `{{ kind: service-resolver, name: {name}, redirect: {{ datacenter: {home.Name} }} "
                                + $"}}` to `config_entries`. For an upstream, you can set `datacenter` instead."
                        );
                }
            }

            Datacenter? FindHome(string service) =>
                topology.AreSeparate || datacenter.External.Any(e => e.Service.Name == service)
                    ? null
                    : topology.Datacenters.FirstOrDefault(d => MeshServices.Find(topology, d.Name).IsInside(service));
        }
    }
}
