using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Reports nothing if the inventory has no intentions. Then something else writes them.</summary>
/// <remarks>The last sidecar of a request checks the intentions of its own service: agent/xds/rbac.go.</remarks>
internal sealed class UpstreamDenied : MeshRule
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            CheckTraefik(topology, datacenter, report);
        var set = EntrySet.FromTopology(topology);
        if (!set.FindAll("service-intentions").Any() || !InventoryScope.ShowsAllObjects(topology))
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
                var caller = source.Truncate();
                var called = destination.Truncate();
                var reason = intentions.For(source, destination).Source is null
                    ? "no intention allows them"
                    : "an intention denies them";
                report(
                    place,
                    $"{called} rejects connections from {caller}, because {reason}.",
                    SuggestIntention(caller, called) + hint
                );
            }
        }
    }

    /// <summary>Traefik calls a service with this tag through the mesh, under the name <c>traefik</c>.</summary>
    private static void CheckTraefik(Topology topology, Datacenter datacenter, Report report)
    {
        var apps = datacenter.Agents.SelectMany(a => a.Apps).Where(app => app.Preset.Name == "traefik").ToList();
        var services =
            from defined in apps.Count == 0 ? [] : topology.Definitions
            where defined.Agent.Datacenter == datacenter.Name
            from service in defined.Services
            where DefinitionKeys.HasTag(service, "traefik.consulcatalog.connect=true")
            select (Name: service.Text("name") ?? "", Span: service["tags"]!.Span.SpanOr(defined.Agent));
        foreach (var (name, span) in services.Distinct())
        {
            var called = name.Truncate();
            var start = "Traefik can't call this service through the mesh";
            if (!apps.Exists(app => app.Settings.Flag("mesh") is true))
                report(span, $"{start}, because it gets no certificate.", "Set `mesh: true` for the app `traefik`.");
            var intention = new Intentions(topology, datacenter).For("traefik", name);
            if (intention.Allows is false && InventoryScope.ShowsAllObjects(topology))
                report(span, $"{start}, because no intention lets it in.", SuggestIntention("traefik", called));
        }
    }

    private static string SuggestIntention(string caller, string called) =>
        $"Allow the calls in `config_entries`: `{{ kind: service-intentions, name: {called}, sources: [{{ name: "
        + $"{caller}, action: allow }}] }}`.";

    private static string RouteHint(string service) =>
        $" Intentions for {service.Truncate()} don't apply to the services that it forwards to.";
}
