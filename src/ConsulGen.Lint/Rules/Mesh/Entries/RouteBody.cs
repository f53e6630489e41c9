using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>An http-route or tcp-route: <c>Validate</c> in agent/structs/config_entry_routes.go.</summary>
internal sealed class RouteBody(EntryBody.ReportProblem reportProblem)
{
    private static readonly ImmutableArray<(string Key, ImmutableArray<string> Kinds)> MatchKindsByKey =
    [
        ("headers", ["exact", "prefix", "present", "regex", "suffix"]),
        ("query", ["exact", "present", "regex"]),
    ];

    private static readonly ImmutableArray<string> PathKinds = ["exact", "prefix", "regex"];

    public void Check(EntryFields entry)
    {
        foreach (var host in entry.Scalars("hostnames").Where(h => h.Text.Contains('*', StringComparison.Ordinal)))
            reportProblem(
                host,
                "has a wildcard in `hostnames`",
                "List the host names. Or remove `hostnames`, and set the wildcard as `hostname` of the listener."
            );
        foreach (var host in entry.Scalars("hostnames"))
            EntryBody.CheckHostName(host, reportProblem);
        var parents = new HashSet<(string, string, string)>();
        foreach (var parent in entry.Items("parents"))
        {
            EntryBody.CheckWord(parent, "kind", ["api-gateway"], reportProblem);
            if (!parents.Add((parent.Text("namespace"), parent.Text("name"), parent.Text("section_name"))))
                reportProblem(parent.Map, "has the same parent twice", "Remove one of them.");
        }

        if (entry.Items("services").Skip(1).Any())
            reportProblem(entry["services"], "has several services", "Use a listener and a route for each service.");
        foreach (var match in entry.Items("rules").SelectMany(r => r.Items("matches")))
        {
            if (match.Text("method") is { Length: > 0 } method && !HttpMatch.IsMethod(method))
                reportProblem(
                    match["method"],
                    $"matches the unknown method `{method.Truncate()}`",
                    "Use a method such as GET."
                );
            CheckKind(match.In("path"), "path", PathKinds);
            var path = match.In("path");
            var isLiteral = path.Text("match") != "regex" && path.Count("match", "value") > 0;
            if (isLiteral && !path.Text("value").StartsWith('/'))
                reportProblem(path["value"], "matches a path that doesn't begin with `/`", "Add the slash.");
            foreach (var (place, kinds) in MatchKindsByKey)
                foreach (var item in match.Items(place))
                {
                    if (!item.Has("name"))
                        reportProblem(item.Map, $"has a match in `{place}` without a name", "Set `name`.");
                    CheckKind(item, place, kinds);
                }
        }
    }

    private void CheckKind(EntryFields match, string place, ImmutableArray<string> kinds)
    {
        if (match.Text("match") is { Length: > 0 } kind && !kinds.Contains(kind))
            reportProblem(
                match["match"],
                $"has the unknown match type `{kind.Truncate()}` in `{place}`",
                $"Use one of {string.Join(", ", kinds)}."
            );
    }
}
