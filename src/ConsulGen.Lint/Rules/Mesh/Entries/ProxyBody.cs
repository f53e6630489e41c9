using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Lint;

/// <summary>Proxy settings in proxy-defaults and service-defaults. Tested with 1.21.4 and 2.1.0-dev.</summary>
internal sealed class ProxyBody(ConsulVersion version, EntryBody.ReportProblem reportProblem)
{
    private const int MaxSocketDirectory = 70;

    public void Check(EntryFields entry)
    {
        EntryBody.CheckWord(entry.In("access_logs"), "type", ["file", "stderr", "stdout"], reportProblem);
        EntryBody.CheckWord(entry.In("failover_policy"), "mode", ["sequential", "order-by-locality"], reportProblem);
        EntryBody.CheckWord(entry, "balance_inbound_connections", ["exact_balance"], reportProblem);
        EntryBody.CheckWord(entry, "mutual_tls_mode", ["strict", "permissive"], reportProblem);
        var upstreams = entry.In("upstream_config");
        foreach (var upstream in upstreams.Items("overrides").Append(upstreams.In("defaults")))
            CheckUpstream(upstream);
        if (entry.In("config").Text("envoy_hcp_metrics_bind_socket_dir").Length > MaxSocketDirectory)
            reportProblem(entry["config"], "has a directory that is too long for a socket", "Use a shorter path.");
        CheckAccessLogs(entry.In("access_logs"));
        foreach (var extension in entry.Items("envoy_extensions"))
            ExtensionBody.Check(extension, version, reportProblem);
    }

    private void CheckAccessLogs(EntryFields logs)
    {
        if (logs.Has("path") && logs.Text("type") != "file")
            reportProblem(
                logs["path"],
                "has a path for its access logs, but doesn't write them to a file",
                "Set `type: file`."
            );
        if (logs.Text("type") == "file" && !logs.Has("path"))
            reportProblem(logs["type"], "writes access logs to a file, but has no `path`", "Set `path`.");
        if (logs.Has("json_format") && logs.Has("text_format"))
            reportProblem(
                logs["text_format"],
                "has both `json_format` and `text_format` for its access logs",
                "Remove one of them."
            );
        if (logs["json_format"].AsLiteral() is { } format && !IsJson(format.Text))
            reportProblem(
                format,
                "has a `json_format` for access logs that isn't valid JSON",
                "Write a JSON object, such as `{\"status\": \"%RESPONSE_CODE%\"}`."
            );
    }

    private void CheckUpstream(EntryFields upstream)
    {
        EntryBody.CheckWord(upstream, "balance_outbound_connections", ["exact_balance"], reportProblem);
        string[] limits = ["max_connections", "max_pending_requests", "max_concurrent_requests"];
        EntryBody.CheckNotNegative(upstream.In("limits"), reportProblem, limits);
        var check = upstream.In("passive_health_check");
        EntryBody.CheckNotNegative(check, reportProblem, "interval", "base_ejection_time");
        foreach (var key in (ReadOnlySpan<string>)["enforcing_consecutive_5xx", "max_ejection_percent"])
            if (int.TryParse(check.Text(key), CultureInfo.InvariantCulture, out var percent) && percent > 100)
                reportProblem(check[key], $"has a `{key}` above 100 percent", "Use a number from 0 to 100.");
    }

    private static bool IsJson(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
