namespace ConsulGen.Lint;

/// <remarks>
/// agent/xds/routes.go and rbac.go pass matches to Envoy as they are, and in their order. Terminating gateways use
/// Envoy's <c>auto_host_rewrite</c>, which needs a host name.
/// </remarks>
internal sealed class RouteMisdirects()
    : MeshRule("route-misdirects", Severity.Warning, "A route or permission doesn't handle the intended requests")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var set = EntrySet.FromTopology(topology);
        foreach (var router in set.FindAll("service-router"))
        {
            var routes = router.Items("routes").ToList();
            CheckMatches(routes, r => r.In("match").In("http"), "route", report);
            foreach (var route in routes)
            {
                CheckDestination(route.In("match").In("http"), route.In("destination"), report);
                CheckNextRouter(router, route.In("destination"), set, report);
            }
        }

        foreach (var source in set.FindAll("service-intentions").SelectMany(e => e.Items("sources")))
        {
            CheckMatches([.. source.Items("permissions")], p => p.In("http"), "permission", report);
            CheckOtherRequests(topology, source, report);
        }

        foreach (var listener in set.FindAll("ingress-gateway").SelectMany(e => e.Items("listeners")))
            foreach (var host in listener.Items("services").SelectMany(s => s.Scalars("hosts")))
                if (host.Text.Contains('/', StringComparison.Ordinal))
                    report(
                        host.Span,
                        $"No request matches `{TruncatedText.Truncate(host.Text)}`, because the gateway compares "
                            + $"`hosts` only with the Host header.",
                        "Write only the host name. To route by path, add a service-router entry."
                    );
    }

    /// <remarks>Intentions with wildcards don't apply to them: github.com/hashicorp/consul issue 10699.</remarks>
    private static void CheckOtherRequests(Topology topology, EntryFields source, Report report)
    {
        if (
            source.Items("permissions").Select(p => p.Text("action")).Distinct().ToList() is not [var action]
            || source.Items("permissions").Any(p => p.Has("jwt") || HttpMatch.MatchesAll(p.In("http")))
            || !topology.DistinctConfigs.All(a =>
                a.Version.Has(Feature.PermissionsFallToDefault)
                && action == (a.Mesh.AllowsCallsByDefault ? "allow" : "deny")
            )
        )
            return;
        report(
            source["permissions"]!.Span,
            $"These permissions {action} all requests of {TruncatedText.Truncate(source.Text("name"))}. Requests that "
                + $"match none get the default policy, which is {action}, and not that of an intention for `*`.",
            $"Add a last permission: `{{ action: {(action == "allow" ? "deny" : "allow")}, http: {{ path_prefix: / }} "
                + $"}}`."
        );
    }

    private static void CheckMatches(
        List<EntryFields> items,
        Func<EntryFields, EntryFields> getMatch,
        string noun,
        Report report
    )
    {
        var earlier = new List<string>();
        foreach (var item in items)
        {
            var http = getMatch(item);
            var path = http.Has("path_exact") ? http.Text("path_exact") : http.Text("path_prefix");
            if (earlier.Find(p => p == "/" || path.StartsWith(p, StringComparison.Ordinal)) is { } prefix)
                report(
                    item.Map.Span,
                    $"This {noun} never applies, because an earlier one matches all paths that begin with "
                        + $"`{TruncatedText.Truncate(prefix)}`. The first match wins.",
                    $"Move this {noun} before the other one."
                );
            else if (path.EndsWith('*'))
                report(
                    (http["path_exact"] ?? http["path_prefix"])!.Span,
                    $"This {noun} matches only paths with a literal `*`, because paths have no wildcards.",
                    $"Write `path_prefix: {TruncatedText.Truncate(path.TrimEnd('*', '.'))}`, or use `path_regex`."
                );
            if (HasLookaround(http.Text("path_regex")))
                report(
                    http["path_regex"]!.Span,
                    "Envoy rejects this expression, because its RE2 syntax has no lookahead or lookbehind.",
                    $"Add an earlier {noun} for the paths that you want to exclude."
                );
            if (!item.Has("jwt") && HttpMatch.FindOnlyPrefix(http) is { Length: > 0 } all)
                earlier.Add(all);
        }
    }

    /// <remarks>agent/consul/discoverychain/compile.go reads only the first service's router.</remarks>
    private static void CheckNextRouter(EntryFields router, EntryFields destination, EntrySet set, Report report)
    {
        var service = destination.Text("service");
        if (
            service.Length > 0
            && service != router.Text("name")
            && !EntrySet.IsElsewhere(destination)
            && set.Find("service-router", service) is { } next
            && next.Items("routes").Any(r => r.In("destination").Text("service") is [_, ..] to && to != service)
        )
            report(
                destination["service"]!.Span,
                $"Requests on this route skip the service-router of {TruncatedText.Truncate(service)}, because a "
                    + $"request passes only one router.",
                "If they need its routes, copy them into this entry."
            );
    }

    private static bool HasLookaround(string pattern) =>
        ((string[])["(?!", "(?=", "(?<!", "(?<="]).Any(p => pattern.Contains(p, StringComparison.Ordinal));

    private static void CheckDestination(EntryFields http, EntryFields destination, Report report)
    {
        if (destination.Text("prefix_rewrite") == "/" && http.Text("path_prefix") is [.., not '/'] prefix)
        {
            prefix = TruncatedText.Truncate(prefix);
            report(
                destination["prefix_rewrite"]!.Span,
                $"This route rewrites `{prefix}/a` to `//a`, with two slashes.",
                $"Write `path_prefix: {prefix}/`. For `{prefix}` itself, add a route with `path_exact`."
            );
        }

        foreach (var key in (ReadOnlySpan<string>)["idle_timeout", "request_timeout"])
            if (destination[key] is ScalarValue { Kind: ScalarKind.Integer, Text: [>= '1', ..] and { Length: < 7 } } n)
                report(n.Span, $"Consul reads this `{key}` as {n.Text} nanoseconds.", "Add a unit, such as `60s`.");
        var headers = destination.In("request_headers");
        foreach (var header in headers.In("set").Map.Entries.Concat(headers.In("add").Map.Entries))
            if (header.Key.StartsWith(':') || header.Key.Equals("host", StringComparison.OrdinalIgnoreCase))
                report(
                    header.KeySpan,
                    $"Envoy rejects these routes, because `request_headers` can't change "
                        + $"`{TruncatedText.Truncate(header.Key)}`.",
                    "Remove the header. Terminating gateways set the Host header if an HTTP service's address is a "
                        + "host name."
                );
    }
}
