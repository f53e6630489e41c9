namespace ConsulGen.Lint;

/// <remarks>
/// agent/consul/gateways/controller_gateways.go. Servers accept these entries, and report the problem only in their
/// <c>Status</c>. Tested with 1.21.4.
/// </remarks>
internal sealed class GatewayRouteUnbound()
    : MeshRule("gateway-route-unbound", Severity.Warning, "An API gateway doesn't use a route")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var set = EntrySet.FromTopology(topology);
        foreach (var route in set.FindAll("http-route", "tcp-route"))
            if (FindProblem(route, set) is var (place, reason, help))
                report(
                    place is { Span.Exists: true } ? place.Span : route.Map.Span,
                    $"No API gateway uses the {route.Kind} `{TruncatedText.Truncate(route.Text("name"))}`, because "
                        + $"{reason}.",
                    help
                );
        CheckCertificates(set, report);
    }

    /// <summary>If the inventory has no certificates of a kind, something else writes them.</summary>
    private static void CheckCertificates(EntrySet set, Report report)
    {
        var written = set.FindAll("inline-certificate", "file-system-certificate").ToList();
        foreach (var gateway in set.FindAll("api-gateway"))
            foreach (var used in gateway.Items("listeners").SelectMany(l => l.In("tls").Items("certificates")))
            {
                var kind = used.Text("kind") is "" ? "inline-certificate" : used.Text("kind");
                var name = used.Text("name");
                if (EntrySet.IsElsewhere(used) || set.Find(kind, name) is not null)
                    continue;
                var other = written.Where(c => c.Text("name") == name).Select(c => c.Kind).FirstOrDefault();
                if (other is null && !written.Exists(c => c.Kind == kind))
                    continue;
                report(
                    used.Map.Span,
                    $"The API gateway `{TruncatedText.Truncate(gateway.Text("name"))}` uses no route on any listener, "
                        + $"because there is no {TruncatedText.Truncate(kind)} `{TruncatedText.Truncate(name)}`.",
                    other is not null
                        ? $"Set `kind: {other}`."
                        : "Add this entry to `config_entries`, or use the name of an existing one."
                );
            }
    }

    private static (Value? Place, string Reason, string Help)? FindProblem(EntryFields route, EntrySet set)
    {
        var protocol = route.Kind == "http-route" ? "http" : "tcp";
        if (!route.Has("parents"))
            return (null, "it has no `parents`", "Add `parents: [{ kind: api-gateway, name: NAME }]`.");
        foreach (var service in GatewayLink.ServicesOf(route).Where(s => !EntrySet.IsElsewhere(s)))
            if (set.ProtocolOf(service.Text("name")) is { } actual && actual != protocol)
                return (
                    service["name"],
                    $"the service {TruncatedText.Truncate(service.Text("name"))} has the protocol "
                        + $"{TruncatedText.Truncate(actual)}, not {protocol}",
                    set.ProtocolHelp(service.Text("name"), protocol)
                );
        var problems = route.Items("parents").Select(p => FindProblem(route, p, protocol, set)).ToList();
        return problems.TrueForAll(p => p is not null) ? problems.FirstOrDefault() : null;
    }

    private static (Value? Place, string Reason, string Help)? FindProblem(
        EntryFields route,
        EntryFields parent,
        string protocol,
        EntrySet set
    )
    {
        var name = TruncatedText.Truncate(parent.Text("name"));
        if (EntrySet.IsElsewhere(parent))
            return null;
        // Something else can write the gateway's entry.
        if (set.Find("api-gateway", parent.Text("name")) is not { } gateway)
            return Suggestion.For(name, set.FindAll("api-gateway").Select(g => g.Text("name"))) is { } close
                ? (parent["name"], $"there is no gateway `{name}`", $"Did you mean `{TruncatedText.Truncate(close)}`?")
                : null;
        var section = parent.Text("SectionName");
        var listeners = gateway.Items("listeners").Where(l => section is "" || l.Text("name") == section).ToList();
        if (listeners.Count == 0 && section.Length > 0)
            return (
                parent["SectionName"],
                $"{name} has no listener `{TruncatedText.Truncate(section)}`",
                "Set `SectionName` to the `name` of a listener, or remove it."
            );
        listeners.RemoveAll(l => !l.Text("protocol").Equals(protocol, StringComparison.OrdinalIgnoreCase));
        if (listeners.Count == 0)
            return (
                parent["name"],
                $"it needs a listener of {name} with the protocol {protocol}",
                $"Set `protocol: {protocol}` for the listener, or use the other kind of route."
            );
        var hosts = route.Scalars("hostnames").ToList();
        return hosts.Count > 0 && !listeners.Exists(l => hosts.Exists(h => Accepts(l.Text("hostname"), h.Text)))
            ? (
                route["hostnames"],
                $"none of its `hostnames` matches the `hostname` of a listener of {name}",
                "Use the listener's host name, or remove `hostname` from the listener."
            )
            : null;
    }

    private static bool Accepts(string pattern, string host) =>
        pattern is "" || pattern[0] == '*'
            ? host.EndsWith(pattern.TrimStart('*', '.'), StringComparison.Ordinal)
            : host == pattern;
}
