using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>Conditions for HTTP requests in routers and intentions.</summary>
internal static class HttpMatch
{
    private static readonly ImmutableArray<string> Methods =
    [
        "GET",
        "HEAD",
        "POST",
        "PUT",
        "PATCH",
        "DELETE",
        "CONNECT",
        "OPTIONS",
        "TRACE",
    ];

    public static bool IsMethod(string text) => Methods.Contains(text, StringComparer.OrdinalIgnoreCase);

    public static void Check(EntryFields http, ConsulVersion version, EntryBody.ReportProblem reportProblem)
    {
        foreach (var key in (ReadOnlySpan<string>)["path_exact", "path_prefix"])
            if (http.Text(key) is { Length: > 0 } path && path[0] != '/')
                reportProblem(
                    http[key],
                    $"has the path `{path.Truncate()}`, which doesn't begin with `/`",
                    $"Write `/{path.Truncate()}`."
                );
        if (http.Count("path_exact", "path_prefix", "path_regex") > 1)
            reportProblem(
                http.Map,
                "has a match with more than one of `path_exact`, `path_prefix` and `path_regex`",
                "Use only one of them."
            );
        foreach (var header in http.Items("header"))
            CheckNamed(
                header,
                "header",
                header.Count("present", "exact", "prefix", "suffix", "regex", "contains"),
                reportProblem
            );
        foreach (var parameter in http.Items("query_param"))
            CheckNamed(parameter, "query_param", parameter.Count("present", "exact", "regex"), reportProblem);
        if (http["methods"] is not ListValue methods)
            return;
        var seen = new HashSet<string>(
            version.Has(Feature.EntriesNormalized) ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal
        );
        foreach (var method in methods.Items.OfType<ScalarValue>())
        {
            if (version.Has(Feature.HttpMethodsChecked) && !IsMethod(method.Text))
                reportProblem(
                    method,
                    $"has the unknown HTTP method `{method.Text.Truncate()}`",
                    $"Use one or more of {string.Join(", ", Methods)}."
                );
            else if (!seen.Add(method.Text))
                reportProblem(method, $"has the HTTP method `{method.Text}` twice", "Remove one of them.");
        }
    }

    private static void CheckNamed(
        EntryFields item,
        string what,
        int conditions,
        EntryBody.ReportProblem reportProblem
    )
    {
        if (item["name"] is not SecretValue && !item.Has("name"))
            reportProblem(item.Map, $"has a `{what}` match without a name", "Set `name`.");
        if (conditions != 1)
            reportProblem(
                item.Map,
                conditions == 0
                    ? $"has a `{what}` match without a condition"
                    : $"has a `{what}` match with more than one condition",
                $"Use exactly one of present, exact, regex{(what == "header" ? ", prefix, suffix" : "")}."
            );
    }
}
