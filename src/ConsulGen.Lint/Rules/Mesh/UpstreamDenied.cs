using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Reports upstreams whose calls the intentions deny. If the inventory has no intentions, something else writes them,
/// so upstreams aren't checked.
/// </summary>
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
            var calls = topology.Effects.Calls.Where(call => call.Target.Datacenter == datacenter.Name);
            foreach (var upstream in calls.GroupBy(call => (call.Span, call.User, call.Destination)))
                CheckUpstream([.. upstream], topology.Effects.IntentionsIn(datacenter), set, report);
        }
    }

    /// <param name="calls">One for each target that the entries lead the upstream to.</param>
    private static void CheckUpstream(List<Lookup> calls, Intentions intentions, EntrySet set, Report report)
    {
        var caller = calls[0].User.Name;
        var destination = calls[0].Destination!;
        var isRouted = set.Find("service-router", destination) is not null;
        // A router's name needs no instances of its own. If it has none, no call ends there, so drop that target.
        if (isRouted)
            calls.RemoveAll(call => call.Target.Name == destination && call.Answer.Outcome != Outcome.Found);
        var denied = calls.FindAll(call => intentions.For(caller, call.Target.Name).Allows is false);
        // A router can have routes that only some callers may use, so it is reported only if all are denied. A gateway
        // offers all routes, so one denied route is enough.
        var isGateway = set.Find("ingress-gateway", caller) is not null || set.Find("api-gateway", caller) is not null;
        if (denied.Count == 0 || (isRouted && !isGateway && denied.Count < calls.Count))
            return;

        var called = denied[0].Target.Name;
        var hasIntention = intentions.For(caller, called).Source is not null;
        var reason = hasIntention ? "an intention denies them" : "no intention allows them";
        var help = SuggestIntention(caller.Truncate(), called.Truncate());
        if (called != destination)
            help += RouteHint(destination);
        else if (!isGateway)
            help += " Or remove the upstream.";
        report(
            denied[0].Span,
            $"{called.Truncate()} rejects connections from {caller.Truncate()}, because {reason}.",
            help,
            objects: [new(ObjectKind.Caller, caller), new(ObjectKind.Service, called)],
            condition: "rejected"
        );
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
                report(
                    span,
                    $"{start}, because it gets no certificate.",
                    "Set `mesh: true` for the app `traefik`.",
                    condition: "no-certificate"
                );
            var intention = topology.Effects.IntentionsIn(datacenter).For("traefik", name);
            if (intention.Allows is false && InventoryScope.ShowsAllObjects(topology))
                report(
                    span,
                    $"{start}, because no intention lets it in.",
                    SuggestIntention("traefik", called),
                    condition: "no-intention"
                );
        }
    }

    private static string SuggestIntention(string caller, string called) =>
        $"Allow the calls in `config_entries`: `{{ kind: service-intentions, name: {called}, sources: [{{ name: "
        + $"{caller}, action: allow }}] }}`.";

    private static string RouteHint(string service) =>
        $" Intentions for {service.Truncate()} don't apply to the services that it forwards to.";
}
