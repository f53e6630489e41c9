using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>Proxy settings in proxy-defaults and service-defaults. Tested with 1.21.4 and 2.1.</summary>
internal sealed class ProxyBody(EntryBody.ReportProblem reportProblem)
{
    private static readonly ImmutableArray<(string Map, string Key, ImmutableArray<string> Values)> Words =
    [
        ("access_logs", "type", ["file", "stderr", "stdout"]),
        ("failover_policy", "mode", ["sequential", "order-by-locality"]),
        ("", "balance_inbound_connections", ["exact_balance"]),
        ("", "mutual_tls_mode", ["strict", "permissive"]),
    ];

    public void Check(EntryFields entry)
    {
        foreach (var (map, key, values) in Words)
            CheckWord(map.Length == 0 ? entry : entry.In(map), key, values);
        var upstreams = entry.In("upstream_config");
        foreach (var upstream in upstreams.Items("overrides").Append(upstreams.In("defaults")))
            CheckWord(upstream, "balance_outbound_connections", ["exact_balance"]);

        var logs = entry.In("access_logs");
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
        if (
            logs["json_format"] is ScalarValue { HasPlaceholders: false, Text.Length: > 0 } format
            && !IsJson(format.Text)
        )
            reportProblem(
                format,
                "has a `json_format` for access logs that isn't valid JSON",
                "Write a JSON object, such as `{\"status\": \"%RESPONSE_CODE%\"}`."
            );
        foreach (var extension in entry.Items("envoy_extensions").Where(e => !e.Has("name")))
            reportProblem(
                extension.Map,
                "has an Envoy extension without a name",
                "Set its `name`, such as builtin/lua."
            );
        foreach (var extension in entry.Items("envoy_extensions"))
            if (extension.Text("name") is [_, ..] name && !name.StartsWith("builtin/", StringComparison.Ordinal))
                reportProblem(
                    extension["name"],
                    $"has the unknown Envoy extension `{name.Truncate()}`",
                    "Write the full name of a built-in extension, such as builtin/lua."
                );
    }

    private void CheckWord(EntryFields fields, string key, ImmutableArray<string> values)
    {
        if (fields.Text(key) is { Length: > 0 } word && !values.Contains(word))
            reportProblem(
                fields[key],
                $"has the unknown value `{word.Truncate()}` in `{key}`",
                "Use " + string.Join(" or ", values) + "."
            );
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
