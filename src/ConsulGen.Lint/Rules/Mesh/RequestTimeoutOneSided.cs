namespace ConsulGen.Lint;

/// <remarks>agent/xds/routes.go and listeners.go; github.com/hashicorp/consul issue 6382.</remarks>
internal sealed class RequestTimeoutOneSided()
    : MeshRule("request-timeout-one-sided", Severity.Warning, "Only one of two proxies has a longer request timeout")
{
    private const string CallerKey = "request_timeout";
    private const string SidecarKey = "local_request_timeout_ms";

    protected override void CheckMesh(Topology topology, Report report)
    {
        var entries = WrittenEntry.In(topology).Select(e => e.Fields).ToList();
        if (entries.Count == 0)
            return;
        var set = new EntrySet(entries, isWhole: false, saysProtocols: false);
        var callerTimeouts = entries.SelectMany(CallerTimeouts).ToLookup(t => t.Service, t => t.Timeout);
        var global = set.Find("proxy-defaults", "global")?.In("config")[SidecarKey];
        var reported = new HashSet<SourceSpan>();
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                if (DefinitionKeys.SidecarOf(service) is var (name, proxy))
                    CheckSidecar(defined.Agent, name, proxy);

        foreach (var resolver in set.FindAll("service-resolver"))
            if (resolver["connect_timeout"] is { } timeout && IsLongDuration(timeout))
                CheckConnectTimeout(resolver.Text("name"), timeout);
        foreach (var datacenter in topology.Datacenters)
            foreach (var call in MeshServices.Find(topology, datacenter.Name).Calls)
                if (
                    call.Upstream.At("config", "connect_timeout_ms") is ScalarValue { Text: not "0" } timeout
                    && IsLongMilliseconds(timeout)
                )
                    CheckConnectTimeout(call.Destination, timeout);

        // The time to connect counts as a part of the request.
        void CheckConnectTimeout(string service, Value timeout)
        {
            if (
                DiscoveryChain.IsHttp(set.ProtocolOf(service) ?? "")
                && !callerTimeouts.Contains(service)
                && reported.Add(timeout.Span)
            )
                report(
                    timeout.Span,
                    $"Requests to the service `{TruncatedText.Truncate(service)}` still time out after "
                        + $"{MeshServices.RequestTimeoutSeconds} seconds. This timeout is only for new connections.",
                    $"Set `routes[].destination.{CallerKey}` in a service-router entry, and `{SidecarKey}` in "
                        + $"`proxy.config` of the service's sidecar."
                );
        }

        void CheckSidecar(Agent agent, string service, MapValue proxy)
        {
            if (set.ProtocolOf(service) is not { } protocol || !DiscoveryChain.IsHttp(protocol))
                return;
            var own = proxy.At("config", SidecarKey) ?? DefaultsTimeout(set, service);
            if ((own ?? global) is not { } timeout)
            {
                if (callerTimeouts[service].FirstOrDefault(IsLongDuration) is { } longer && reported.Add(longer.Span))
                    ReportShortSidecarTimeout(agent, service, longer, report);
            }
            else if (
                IsLongMilliseconds(timeout)
                // A value for all sidecars is an upper limit, which only some services need.
                && (own is null ? callerTimeouts.Count == 0 : !callerTimeouts.Contains(service))
                && !reported.Contains(timeout.Span)
                && MeshServices.Find(topology, agent.Datacenter).IsCalled(service)
            )
            {
                reported.Add(timeout.Span);
                ReportShortCallerTimeout(agent, service, timeout, report);
            }
        }
    }

    private static void ReportShortSidecarTimeout(Agent agent, string service, Value timeout, Report report) =>
        report(
            agent.PlaceOf(timeout),
            $"Requests to the service `{TruncatedText.Truncate(service)}` still time out after "
                + $"{MeshServices.RequestTimeoutSeconds} seconds, the default of its sidecar. Your longer timeout "
                + $"applies only to the proxies of its callers.",
            agent.Version.Has(Feature.LocalRequestTimeout)
                ? $"Also set `{SidecarKey}` in `proxy.config` of the service's sidecar, such as 60000 for one minute."
                : $"Use Consul {Feature.LocalRequestTimeout.Since} or later, which has `{SidecarKey}` for sidecars."
        );

    private static void ReportShortCallerTimeout(Agent agent, string service, Value timeout, Report report) =>
        report(
            agent.PlaceOf(timeout),
            $"Requests to the service `{TruncatedText.Truncate(service)}` still time out after "
                + $"{MeshServices.RequestTimeoutSeconds} seconds, the default of its callers' proxies. Your longer "
                + $"timeout applies only to its own sidecar.",
            $"Also set `routes[].destination.{CallerKey}` in a service-router entry for "
                + $"`{TruncatedText.Truncate(service)}`, such as `60s`."
        );

    private static IEnumerable<(string Service, Value Timeout)> CallerTimeouts(EntryFields entry)
    {
        if (entry.Kind == "service-resolver" && entry[CallerKey] is { } timeout)
            yield return (entry.Text("name"), timeout);
        if (entry.Kind != "service-router")
            yield break;
        foreach (var destination in entry.Items("routes").Select(r => r.In("destination")))
            if (destination[CallerKey] is { } routeTimeout)
                yield return (
                    destination.Has("service") ? destination.Text("service") : entry.Text("name"),
                    routeTimeout
                );
    }

    /// <summary>In service-defaults, 0 means that the key isn't set (agent/configentry/resolve.go).</summary>
    private static Value? DefaultsTimeout(EntrySet set, string service) =>
        set.Find("service-defaults", service) is { } defaults && defaults.Has(SidecarKey) ? defaults[SidecarKey] : null;

    private static bool IsLongDuration(Value timeout) =>
        timeout is ScalarValue { Text: var text } && GoDuration.Seconds(text) > MeshServices.RequestTimeoutSeconds;

    /// <summary>0 turns the timeout off.</summary>
    private static bool IsLongMilliseconds(Value timeout) =>
        timeout is ScalarValue { Text: var text }
        && long.TryParse(text, CultureInfo.InvariantCulture, out var milliseconds)
        && milliseconds is 0 or > MeshServices.RequestTimeoutSeconds * 1000;
}
