namespace ConsulGen.Lint;

/// <remarks>
/// Servers don't check <c>config</c>. command/connect/envoy/bootstrap_config.go and agent/xds read it when a proxy
/// starts. Tested with <c>consul connect envoy -bootstrap</c> of 1.21.4.
/// </remarks>
internal sealed partial class InvalidEnvoyConfig()
    : MeshRule("invalid-envoy-config", Severity.Warning, "A proxy can't use a value in its config")
{
    private const string Clusters = "envoy_extra_static_clusters_json";

    protected override void CheckMesh(Topology topology, Report report)
    {
        var defaults = MapValue.Empty;
        foreach (var entry in WrittenEntry.In(topology).Where(e => e.Fields.Kind == "proxy-defaults"))
        {
            defaults = entry.Fields.In("config").Map;
            Check(entry.Agent, defaults, report);
            // Each proxy in the inventory can bring its own clusters.
            if (!topology.Definitions.Any(d => d.Services.Any(DefinitionKeys.HasProxy)))
                CheckCollector(entry.Agent, defaults, defaults, report);
        }

        var proxies = (
            from defined in topology.Definitions
            from service in defined.Services
            where DefinitionKeys.HasProxy(service)
            select (defined.Agent, Proxy: DefinitionKeys.SidecarOf(service)?.Proxy ?? service.Map("proxy"))
        ).DistinctBy(p => (p.Proxy.Span, p.Agent.Version));
        foreach (var (agent, proxy) in proxies)
        {
            Check(agent, proxy.Map("config"), report);
            CheckCollector(agent, proxy.Map("config"), defaults, report);
            foreach (var upstream in new EntryFields(proxy).Items("upstreams"))
                Check(agent, upstream.Map.Map("config"), report);
        }
    }

    private static void Check(Agent agent, MapValue config, Report report)
    {
        foreach (var (key, _, value) in config.Entries)
            if (
                value is not (SecretValue or ScalarValue { Text: "" } or ScalarValue { Kind: ScalarKind.Null })
                && !value.HasPlaceholders
                && FindProblem(key, value, agent.Version) is var (message, help)
            )
                report(agent.PlaceOf(value), message, help);
    }

    private static (string Message, string Help)? FindProblem(string key, Value value, ConsulVersion version)
    {
        var text = (value as ScalarValue)?.Text;
        if (key == "protocol")
            return DiscoveryChain.FindProtocolProblem(text ?? "");
        if (ProxyConfigKeys.Milliseconds.Contains(key) && !double.TryParse(text, CultureInfo.InvariantCulture, out _))
            return ($"Proxies ignore `{key}`, because it isn't a number.", "Write milliseconds, such as 60000.");
        if (key is "envoy_statsd_url" or "envoy_dogstatsd_url" && text is not null && !IsStatsUrl(text))
            return (
                $"Envoy doesn't start, because `{key}` needs a UDP URL with an IP address and a port.",
                "Write a URL such as `udp://127.0.0.1:8125`. Envoy doesn't look up host names there."
            );
        if (key == "envoy_stats_flush_interval" && text is not null && !Seconds().IsMatch(text))
            return ($"Envoy doesn't start, because `{key}` isn't in seconds.", "Write seconds, such as `60s`.");
        var type = ProxyConfigKeys.Overrides.FirstOrDefault(o => o.Key == key).Type;
        if (type is null && !ProxyConfigKeys.BootstrapJson.Contains(key))
            return null;
        if (text is null || !IsObjects(text))
            return (
                $"Envoy can't use `{key}`, because it must be a string that contains a JSON object.",
                "Write the JSON as a string, without a list around it and without a comma at its end."
            );
        var v3 = Feature.XdsVersionThree;
        if (version.Has(v3) && FindV2Field(key, text) is var (field, replacement))
            return (
                $"Envoy doesn't start, because `{key}` has the field `{field}`, which Envoy's v3 API doesn't have.",
                $"Use `{replacement}` instead."
            );
        return type is not null && version.Has(v3) && !text.Contains(type, StringComparison.Ordinal)
            ? (
                $"Consul {v3.Since} and later can't read `{key}` without the `@type` of Envoy's v3 API.",
                $"Set `\"@type\": \"type.googleapis.com/{type}\"` in the JSON, and use the fields of v3."
            )
            : null;
    }

    /// <remarks>envoy/config/cluster/v3/cluster.proto and envoy/config/trace/v3/http_tracer.proto.</remarks>
    private static (string Field, string Replacement)? FindV2Field(string key, string text)
    {
        using var document = JsonDocument.Parse($"[{text}]");
        foreach (var item in document.RootElement.EnumerateArray())
            if (key == Clusters && Has(item, "hosts"))
                return ("hosts", "load_assignment");
            else if (key == Clusters && Has(item, "tls_context"))
                return ("tls_context", "transport_socket");
            else if (key == "envoy_tracing_json" && item.TryGetProperty("http", out var http) && Has(http, "config"))
                return ("http.config", "http.typed_config");
        return null;

        static bool Has(JsonElement element, string name) =>
            element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out _);
    }

    /// <summary>Envoy reads its bootstrap file before Consul sends it any cluster.</summary>
    private static void CheckCollector(Agent agent, MapValue config, MapValue defaults, Report report)
    {
        if (
            (config["envoy_tracing_json"] ?? defaults["envoy_tracing_json"]) is ScalarValue tracing
            && CollectorCluster().Match(tracing.Text) is { Success: true, Groups: [_, { Value: var cluster }] }
            && (config["envoy_bootstrap_json_tpl"] ?? defaults["envoy_bootstrap_json_tpl"]) is null
            && (config[Clusters] ?? defaults[Clusters]) is var clusters and (null or ScalarValue)
            && (clusters as ScalarValue)?.Text.Contains(cluster, StringComparison.Ordinal) is not true
        )
            report(
                agent.PlaceOf(tracing),
                $"Envoy can't send traces, because it has no cluster `{TruncatedText.Truncate(cluster)}`.",
                $"Define a cluster with this name and the collector's address in `{Clusters}`."
            );
    }

    /// <summary>Consul replaces environment variables in it.</summary>
    private static bool IsStatsUrl(string text) =>
        text.Contains('$', StringComparison.Ordinal)
        || text.StartsWith("unix:", StringComparison.Ordinal)
        || (
            Uri.TryCreate(text, UriKind.Absolute, out var url)
            && url is { Scheme: "udp", Port: > 0, HostNameType: UriHostNameType.IPv4 or UriHostNameType.IPv6 }
        );

    private static bool IsObjects(string text)
    {
        try
        {
            using var document = JsonDocument.Parse($"[{text}]");
            return document.RootElement.EnumerateArray().All(e => e.ValueKind == JsonValueKind.Object);
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Consul copies the text into Envoy's JSON, whose durations have no other unit.</summary>
    [GeneratedRegex(@"^\d+(\.\d+)?s$")]
    private static partial Regex Seconds();

    /// <summary>Names with dots can be those of upstreams.</summary>
    [GeneratedRegex(@"""collector_?[cC]luster""\s*:\s*""([\w-]+)""")]
    private static partial Regex CollectorCluster();
}
