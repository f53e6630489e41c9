using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

internal static class RouterBody
{
    private static readonly ImmutableArray<string> RetryConditions =
    [
        "5xx",
        "cancelled",
        "connect-failure",
        "deadline-exceeded",
        "envoy-ratelimited",
        "gateway-error",
        "internal",
        "refused-stream",
        "reset",
        "resource-exhausted",
        "retriable-4xx",
        "unavailable",
    ];

    public static void Check(EntryFields entry, ConsulVersion version, EntryBody.ReportProblem reportProblem)
    {
        foreach (var route in entry.Items("routes"))
        {
            var http = route.In("match").In("http");
            HttpMatch.Check(http, version, reportProblem);
            var destination = route.In("destination");
            foreach (var condition in destination.Scalars("retry_on").Where(c => !RetryConditions.Contains(c.Text)))
                reportProblem(
                    condition,
                    $"has the unknown condition `{condition.Text.Truncate()}` in `retry_on`",
                    $"Use one of {string.Join(", ", RetryConditions)}."
                );
            if (destination.Has("prefix_rewrite") && http.Count("path_exact", "path_prefix") == 0)
                reportProblem(
                    destination["prefix_rewrite"],
                    http.Has("path_regex")
                        ? "has a route with `prefix_rewrite`, which doesn't work with `path_regex`"
                        : "has a `prefix_rewrite` in a route without `path_prefix` or `path_exact`",
                    http.Has("path_regex")
                        ? "Use `path_prefix` or `path_exact` instead of `path_regex`."
                        : "Add `path_prefix` or `path_exact` to `match.http`."
                );
        }
    }
}
