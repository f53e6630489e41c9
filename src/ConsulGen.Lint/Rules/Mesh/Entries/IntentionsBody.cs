using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

internal sealed class IntentionsBody(ConsulVersion version, EntryBody.ReportProblem reportProblem)
{
    private static readonly ImmutableArray<string> Identity =
    [
        "name",
        "namespace",
        "partition",
        "peer",
        "sameness_group",
    ];

    public void Check(EntryFields entry)
    {
        CheckWildcard(entry);
        var sources = entry.Items("sources").ToList();
        if (sources.Count == 0 && entry["sources"] is null or ListValue { Items.IsEmpty: true })
            reportProblem(
                entry["sources"],
                "has no `sources`",
                "Add the calling services, such as `sources: [{ name: web, action: allow }]`."
            );
        var permissions = sources.SelectMany(source => source.Items("permissions"));
        foreach (var provider in permissions.Prepend(entry).SelectMany(p => p.In("jwt").Items("providers")))
            if (!provider.Has("name"))
                reportProblem(provider.Map, "has a JWT provider without a name", "Set `name`.");
        var seen = new HashSet<string>();
        foreach (var source in sources)
        {
            if (source["name"] is not SecretValue && !source.Has("name"))
                reportProblem(source.Map, "has a source without a name", "Set `name` to the service that connects.");
            else if (!seen.Add(string.Join('\n', Identity.Select(k => source.Text(k)))))
                reportProblem(
                    source.Map,
                    $"lists the source `{source.Text("name").Truncate()}` twice",
                    "Remove one of them."
                );
            if (source.Text("peer").Contains('*', StringComparison.Ordinal))
                reportProblem(source["peer"], "has a wildcard in `peer`", "Write a source for each peer.");
            CheckWildcard(source);
            CheckAction(entry, source);
        }
    }

    private void CheckAction(EntryFields entry, EntryFields source)
    {
        if (source.Text("type") is { Length: > 0 } type && type != "consul")
            reportProblem(source["type"], $"has a source with the unknown type `{type.Truncate()}`", "Remove `type`.");
        if (!source.Has("permissions"))
        {
            if (source["action"] is not SecretValue && source.Text("action") is not ("allow" or "deny"))
                reportProblem(
                    source["action"] ?? source.Map,
                    "has a source without a valid action",
                    "Set `action: allow` or `action: deny`."
                );
            return;
        }

        if (source.Has("action"))
            reportProblem(
                source["action"],
                "has a source with both `action` and `permissions`",
                "Remove `action` from the source. Each permission has its own `action`."
            );
        if (entry.Text("name") == "*")
            reportProblem(
                source["permissions"],
                "has `permissions` for the wildcard service `*`",
                "Use `action` instead of `permissions`, or replace `*` with the name of one service."
            );
        foreach (var permission in source.Items("permissions"))
        {
            if (permission.Text("action") is not ("allow" or "deny"))
                reportProblem(
                    permission["action"] ?? permission.Map,
                    "has a permission without a valid action",
                    "Set `action: allow` or `action: deny`."
                );
            var http = permission.In("http");
            HttpMatch.Check(http, version, reportProblem);
            var hasHttpCondition = http.Count("path_exact", "path_prefix", "path_regex", "header", "methods") > 0;
            if (!hasHttpCondition && !permission.Has("jwt"))
                reportProblem(
                    permission["http"] ?? permission.Map,
                    "has a permission without conditions",
                    "Add a path, header or method in `http`."
                );
        }
    }

    private void CheckWildcard(EntryFields fields)
    {
        if (fields.Text("name") is { Length: > 1 } name && name.Contains('*', StringComparison.Ordinal))
            reportProblem(
                fields["name"],
                $"has the name `{name.Truncate()}`, but `*` can't be a part of a name",
                "Use the full name of a service, or `*` for all services."
            );
    }
}
