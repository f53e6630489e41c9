namespace ConsulGen.Lint;

/// <remarks>agent/ui_endpoint.go, <c>UIMetricsProxy</c>; github.com/hashicorp/consul-k8s issue 4444.</remarks>
internal sealed class UiMetricsDenied()
    : LintRule("ui-metrics-denied", Severity.Warning, "Agents deny the web UI's requests for metrics")
{
    /// <summary>What the UI requests from Prometheus, and the default of <c>path_allowlist</c>.</summary>
    private static readonly ImmutableArray<string> Queries = ["/api/v1/query", "/api/v1/query_range"];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
        {
            var ui = agent.Config.Map("ui_config");
            var proxy = ui.Map("metrics_proxy");
            if (
                ui.Text("metrics_provider") != "prometheus"
                || proxy["base_url"] is not ScalarValue baseUrl
                || !Uri.TryCreate(baseUrl.Text, UriKind.Absolute, out var url)
                || url.Scheme is not ("http" or "https")
            )
                continue;
            var allowed = proxy["path_allowlist"] is ListValue { Items.IsEmpty: false } list
                ? [.. list.Items.OfType<ScalarValue>().Select(path => path.Text)]
                : Queries;
            var needed = Queries.Select(query => url.AbsolutePath.TrimEnd('/') + query).ToList();
            if (needed.Find(path => !allowed.Contains(path)) is { } denied)
                report(
                    agent.PlaceOf(proxy["path_allowlist"] ?? baseUrl),
                    $"The web UI can't show metrics, because `path_allowlist` doesn't contain "
                        + $"{TruncatedText.Truncate(denied)}.",
                    $"Set `ui_config.metrics_proxy.path_allowlist: [{string.Join(", ", needed)}]`."
                );
        }
    }
}
