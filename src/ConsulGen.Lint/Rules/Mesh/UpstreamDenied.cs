namespace ConsulGen.Lint;

/// <summary>Reports nothing if the inventory has no intentions. Then something else writes them.</summary>
/// <remarks>The last sidecar of a request checks the intentions of its own service: agent/xds/rbac.go.</remarks>
internal sealed class UpstreamDenied()
    : MeshRule("upstream-denied", Severity.Warning, "No intention allows the calls to an upstream")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var set = EntrySet.FromTopology(topology);
        if (!set.FindAll("service-intentions").Any())
            return;
        foreach (var datacenter in topology.Datacenters)
        {
            var intentions = new Intentions(topology, datacenter);
            var mesh = MeshServices.Find(topology, datacenter.Name);
            foreach (var call in mesh.Calls.DistinctBy(c => c.Upstream.Span))
            {
                var targets = FindTargets(call.Destination);
                var denied = targets.FindAll(t => intentions.For(call.Caller, t).Allows is false);
                // A router can have routes that only some callers may use.
                var isRouted = set.Find("service-router", call.Destination) is not null;
                if (denied.Count > 0 && (!isRouted || denied.Count == targets.Count))
                    Deny(
                        (call.Upstream["destination_name"]?.Span ?? call.Upstream.Span).SpanOr(call.Agent),
                        call.Caller,
                        denied[0],
                        denied[0] == call.Destination ? " Or remove the upstream." : RouteHint(call.Destination)
                    );
            }

            foreach (var link in GatewayLink.In(set))
                if (
                    mesh.FindGateway(link.Gateway) is { } agent
                    && FindTargets(link.Name).Find(t => intentions.For(link.Gateway, t).Allows is false) is { } target
                )
                    Deny(
                        agent.SpanOf(link.Service["name"]),
                        link.Gateway,
                        target,
                        target == link.Name ? "" : RouteHint(link.Name)
                    );

            // The name of a router can be a name without instances.
            List<string> FindTargets(string service) =>
                [.. DiscoveryChain.FindTargets(set, service).Where(t => !mesh.IsRouted(t) || mesh.IsInside(t))];

            void Deny(SourceSpan place, string source, string destination, string hint)
            {
                var (caller, called) = (TruncatedText.Truncate(source), TruncatedText.Truncate(destination));
                var reason = intentions.For(source, destination).Source is null
                    ? "no intention allows them"
                    : "an intention denies them";
                report(
                    place,
                    $"{called} rejects connections from {caller}, because {reason}.",
                    $"Allow them in `config_entries`: `{{ kind: service-intentions, name: {called}, sources: [{{ name: "
                        + $"{caller}, action: allow }}] }}`.{hint}"
                );
            }
        }
    }

    private static string RouteHint(string service) =>
        $" Intentions for {TruncatedText.Truncate(service)} don't apply to the services that it forwards to.";
}
