using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

internal sealed class ResolverBody(ConsulVersion version, EntryBody.ReportProblem reportProblem)
{
    private static readonly ImmutableArray<string> Policies =
    [
        "",
        "random",
        "round_robin",
        "least_request",
        "ring_hash",
        "maglev",
    ];

    public void Check(EntryFields entry)
    {
        if (version.Has(Feature.SubsetFiltersChecked))
            CheckFilters(entry);
        foreach (var subset in entry.In("subsets").Map.Entries.Where(s => !IsSubsetName(s.Key)))
            reportProblem(
                subset.Value,
                $"has a subset `{subset.Key.Truncate()}`, whose name isn't a DNS label in lower case",
                "Use lower-case letters, digits and hyphens, such as `v1-2`."
            );
        if (entry.Text("default_subset") is { Length: > 0 } usual)
            CheckSubset(entry, usual, entry["default_subset"]);
        EntryBody.CheckNotNegative(entry, reportProblem, "connect_timeout", "request_timeout");
        CheckRedirect(entry);
        CheckFailover(entry);
        CheckBalancer(entry.In("load_balancer"));
    }

    private static bool IsSubsetName(string name)
    {
        if (KeyPlaceholder.IsIn(name))
            return true;
        if (name.Length == 0 || name.StartsWith('-') || name.EndsWith('-'))
            return false;
        return name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');
    }

    private void CheckPeer(EntryFields target)
    {
        foreach (var key in (ReadOnlySpan<string>)["datacenter", "service_subset"])
            if (target.Has("peer") && target.Has(key))
                reportProblem(target[key], $"has a target with both `peer` and `{key}`", $"Remove `{key}`.");
    }

    private void CheckHashPolicy(EntryFields policy)
    {
        if (policy.Text("field") is not ("" or "header" or "cookie" or "query_parameter"))
            reportProblem(
                policy["field"],
                "has a hash policy with an unknown `field`",
                "Use header, cookie or query_parameter. For the caller's address, write `source_ip: true` instead."
            );
        else if (policy.Has("source_ip") && policy.Count("field", "field_value") > 0)
            reportProblem(policy.Map, "has a hash policy with both `source_ip` and a field", "Write two policies.");
        else if (policy.Count("field", "field_value") == 1)
            reportProblem(policy.Map, "has a hash policy with only one of `field` and `field_value`", "Set both.");
        var cookie = policy.In("cookie_config");
        if (policy["cookie_config"] is MapValue && policy.Text("field") != "cookie")
            reportProblem(cookie.Map, "has a `cookie_config` for another field", "Set `field: cookie`.");
        if (cookie.Has("session") && GoDuration.Seconds(cookie.Text("ttl")) > 0)
            reportProblem(cookie["ttl"], "has a session cookie with a `ttl`", "Remove `session` or `ttl`.");
    }

    private void CheckFilters(EntryFields entry)
    {
        foreach (var subset in entry.In("subsets").Map.Entries)
        {
            if (subset.Value is not MapValue map)
                continue;
            var filter = new EntryFields(map)["filter"].AsLiteral();
            if (filter is not null && FilterExpression.Parse(filter.Text) is null)
                reportProblem(
                    filter,
                    $"has a subset `{subset.Key.Truncate()}` with a syntax error in its `filter`",
                    "Write an expression such as `Service.Meta.version == \"1.2\"`."
                );
        }
    }

    private void CheckRedirect(EntryFields entry)
    {
        if (entry["redirect"] is not MapValue)
            return;
        var redirect = entry.In("redirect");
        CheckPeer(redirect);
        if (entry.Has("failover"))
            reportProblem(entry["redirect"], "has both a redirect and a failover", "Remove one of them.");
        if (version.Has(Feature.ResolverTenancyChecked) && !version.IsEnterprise)
            foreach (var key in (ReadOnlySpan<string>)["namespace", "partition"])
                if (redirect.Has(key))
                    reportProblem(
                        redirect[key],
                        $"redirects to a {key}, which needs Consul Enterprise",
                        $"Remove `{key}`."
                    );
        CheckRedirectTarget(entry, redirect);
    }

    private void CheckRedirectTarget(EntryFields entry, EntryFields redirect)
    {
        string[] keys = ["service", "service_subset", "namespace", "partition", "datacenter", "peer", "SamenessGroup"];
        var subset = redirect.Text("service_subset");
        if (redirect.Count(keys) == 0)
            reportProblem(
                entry["redirect"],
                "has a redirect without a target",
                "Add `service` or `datacenter` to `redirect`."
            );
        else if (!redirect.Has("service") && redirect.Has("service_subset"))
            reportProblem(
                redirect["service_subset"],
                "has a redirect with `service_subset`, but without `service`",
                "Add `service` to `redirect`."
            );
        else if (!redirect.Has("service") && redirect.Has("peer"))
            reportProblem(
                redirect["peer"],
                "has a redirect with `peer`, but without `service`",
                "Add `service` to `redirect`."
            );
        else if (subset.Length > 0 && redirect.Text("service") == entry.Text("name"))
            CheckSubset(entry, subset, redirect["service_subset"]);
    }

    private void CheckFailover(EntryFields entry)
    {
        foreach (var failover in entry.In("failover").Map.Entries)
        {
            if (failover.Key != "*")
                CheckSubset(entry, failover.Key, failover.Value);
            if (failover.Value is not MapValue map)
                continue;
            var fields = new EntryFields(map);
            foreach (var target in fields.Items("targets"))
                CheckPeer(target);
            if (fields.Has("namespace") && version.Has(Feature.ResolverTenancyChecked) && !version.IsEnterprise)
                reportProblem(map, "fails over to a namespace, which needs Consul Enterprise", "Remove `namespace`.");
            foreach (var datacenter in fields.Scalars("datacenters").Where(name => name.Text == ""))
                reportProblem(datacenter, "fails over to a datacenter without a name", "Remove this item.");
            if (fields.Count("service", "service_subset", "namespace", "datacenters", "targets", "SamenessGroup") == 0)
                reportProblem(
                    map,
                    "has a failover without a target",
                    "Add `service`, `service_subset` or `datacenters` to the failover."
                );
            if (fields.Has("targets") && fields.Count("service", "service_subset", "datacenters") > 0)
                reportProblem(
                    fields["targets"],
                    "has a failover with both `targets` and another target",
                    "Move everything to `targets`."
                );
            var subset = fields.Text("service_subset");
            var staysInService = !fields.Has("service") || fields.Text("service") == entry.Text("name");
            if (subset.Length > 0 && staysInService)
                CheckSubset(entry, subset, fields["service_subset"]);
        }
    }

    private void CheckBalancer(EntryFields balancer)
    {
        var policy = balancer.Text("policy");
        if (!Policies.Contains(policy))
        {
            reportProblem(
                balancer["policy"],
                $"has the unknown load balancing policy `{policy.Truncate()}`",
                $"Use one of {string.Join(", ", Policies[1..])}."
            );
            return;
        }

        foreach (var hash in balancer.Items("hash_policies"))
            CheckHashPolicy(hash);
        if (balancer["ring_hash_config"] is MapValue ring && policy != "ring_hash")
            reportProblem(
                ring,
                "has a `ring_hash_config`, but its `policy` is not `ring_hash`",
                "Set `policy: ring_hash`, or remove `ring_hash_config`."
            );
        if (balancer["least_request_config"] is MapValue least && policy != "least_request")
            reportProblem(
                least,
                "has a `least_request_config`, but its `policy` is not `least_request`",
                "Set `policy: least_request`, or remove `least_request_config`."
            );
        if (balancer.Has("hash_policies") && policy is not ("ring_hash" or "maglev"))
            reportProblem(
                balancer["hash_policies"],
                "has `hash_policies`, but its `policy` doesn't use hashes",
                "Set `policy` to ring_hash or maglev, or remove `hash_policies`."
            );
    }

    private void CheckSubset(EntryFields entry, string subset, Value? place)
    {
        var subsets = entry.In("subsets").Map.Entries;
        if (subsets.Any(s => s.Key == subset))
            return;
        reportProblem(
            place,
            $"uses the subset `{subset.Truncate()}`, but doesn't define it",
            Suggestion.For(subset, subsets.Select(s => s.Key)) is { } close
                ? $"Did you mean `{close.Truncate()}`?"
                : "Define it in `subsets`."
        );
    }
}
