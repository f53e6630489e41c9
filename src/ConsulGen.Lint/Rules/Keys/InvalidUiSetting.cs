using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidUiSetting : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        var ui = agent.Config.Map("ui_config");
        var directory = ui["dir"] ?? agent.Config["ui_dir"];
        if (agent.UiSetting is not null && directory is ScalarValue { Text.Length: > 0 })
            report(
                agent.SpanOf(directory),
                "Consul refuses to start, because the built-in UI is enabled, and a directory with a custom UI is "
                    + "also set.",
                "Remove the setting for the directory (`ui_config.dir` or `ui_dir`), or disable the built-in UI.",
                condition: "two-uis"
            );
        // Consul 1.6.5 ignores a path in a file.
        if (agent.Version.Has(Feature.UiContentPathInFile))
            CheckEach(
                "content_path",
                ui["content_path"] ?? agent.Config["ui_content_path"],
                PathProblem,
                "Use a path such as /consul/."
            );
        CheckEach(
            "metrics_provider",
            ui["metrics_provider"],
            NameProblem,
            "Use only lower-case letters, digits, `_` and `-` in the name."
        );
        CheckEach(
            "metrics_provider_options_json",
            ui["metrics_provider_options_json"],
            JsonProblem,
            "Use a value such as `{ \"key\": \"value\" }`."
        );
        CheckEach(
            "metrics_proxy.base_url",
            ui.At("metrics_proxy", "base_url"),
            UrlProblem,
            "Start it with http:// or https://."
        );
        CheckEach(
            "metrics_proxy.path_allowlist",
            ui.At("metrics_proxy", "path_allowlist"),
            AllowedPathProblem,
            "Write a path such as `/api/v1/query`, without a host and without `?`."
        );
        foreach (var template in ui.Map("dashboard_url_templates").Entries)
        {
            if (NameProblem(template.Key) is { } problem)
                report(
                    template.KeySpan.SpanOr(agent),
                    $"Consul refuses to start, because the name `{template.Key.Truncate()}` in "
                        + $"`ui_config.dashboard_url_templates` {problem}.",
                    "Use only lower-case letters, digits, `_` and `-` in the name.",
                    condition: "template-name"
                );
            CheckEach(
                "dashboard_url_templates." + template.Key,
                template.Value,
                UrlProblem,
                "Start it with http:// or https://."
            );
        }

        void CheckEach(string key, Value? setting, Func<string, string?> findProblem, string help)
        {
            var prefix = AgentKeys.Instance.Find("ui_config")?.IsKnownTo(agent.Version) == true ? "ui_config." : "ui_";
            foreach (var value in setting is ScalarValue scalar ? [scalar] : setting.ListItems<ScalarValue>())
            {
                // An empty text means the default, except in a list, where it counts as a path (tried with 1.10.11).
                var meansDefault = value.Text.Length == 0 && setting is not ListValue;
                if (value.Kind != ScalarKind.String || value.HasPlaceholders || meansDefault)
                    continue;
                if (findProblem(value.Text) is { } problem)
                    report(
                        agent.SpanOf(value),
                        $"Consul refuses to start, because `{prefix}{key}` {problem}.",
                        help,
                        condition: "value"
                    );
            }
        }
    }

    private static string? AllowedPathProblem(string text)
    {
        var isAbsolute = text.StartsWith('/') && !text.StartsWith("//", StringComparison.Ordinal);
        var isPlain = text.AsSpan().IndexOfAny("?#%") < 0;
        return isAbsolute && isPlain ? null : "must contain only absolute paths without a query";
    }

    /// <summary>
    /// Consul adds a slash on both sides. It rejects <c>/v1/</c>, but not <c>/v1/ui/</c> (tried with 1.8.4 and
    /// 1.10.11).
    /// </summary>
    private static string? PathProblem(string text)
    {
        if (!text.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '_' or '-'))
            return "contains a character other than letters, digits, `/`, `_` and `-`";
        var name = text.Trim('/');
        var isApiVersion = name.Length > 1 && name.StartsWith('v') && name[1..].All(char.IsAsciiDigit);
        return isApiVersion ? "conflicts with the path of the HTTP API" : null;
    }

    private static string? NameProblem(string text) =>
        text.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '_' or '-')
            ? null
            : "contains a character other than lowercase letters, digits, `_` and `-`";

    private static string? UrlProblem(string text) =>
        text.StartsWith("http://", StringComparison.OrdinalIgnoreCase)
        || text.StartsWith("https://", StringComparison.OrdinalIgnoreCase)
            ? null
            : "is not an HTTP or HTTPS URL";

    private static string? JsonProblem(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return document.RootElement.ValueKind == JsonValueKind.Object ? null : "is not a JSON object";
        }
        catch (JsonException)
        {
            return "is not valid JSON";
        }
    }
}
