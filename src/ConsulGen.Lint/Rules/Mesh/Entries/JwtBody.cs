using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

internal static class JwtBody
{
    private static readonly ImmutableArray<string> Locations = ["header", "query_param", "cookie"];

    public static void Check(EntryFields entry, EntryBody.ReportProblem reportProblem)
    {
        CheckKeys(entry, reportProblem);
        CheckRemote(entry.In("json_web_key_set").In("remote"), reportProblem);
        foreach (var location in entry.Items("locations"))
        {
            var places = Locations.Where(p => location[p] is MapValue).ToList();
            if (places.Count != 1)
                reportProblem(
                    location.Map,
                    places.Count == 0
                        ? $"has a token location without {string.Join(" or ", Locations)}"
                        : $"has a token location with both {string.Join(" and ", places)}",
                    "Set exactly one of them in each item of `locations`."
                );
            else if (!location.In(places[0]).Has("name"))
                reportProblem(location[places[0]], $"has a `{places[0]}` without a name", "Set `name`.");
        }

        if (entry["forwarding"] is MapValue forwarding && !entry.In("forwarding").Has("header_name"))
            reportProblem(forwarding, "has `forwarding` without a `header_name`", "Set `header_name`.");
    }

    private static void CheckKeys(EntryFields entry, EntryBody.ReportProblem reportProblem)
    {
        if (entry["json_web_key_set"] is not MapValue set)
        {
            reportProblem(
                entry.Map,
                "has no `json_web_key_set`",
                "Add `json_web_key_set: { remote: { uri: https://… } }`."
            );
            return;
        }

        var keys = entry.In("json_web_key_set");
        var isLocal = keys["local"] is MapValue;
        var isRemote = keys["remote"] is MapValue;
        if (isLocal == isRemote)
            reportProblem(
                set,
                isLocal ? "has both local and remote keys" : "has neither local nor remote keys",
                "Set either `local` or `remote`."
            );
        else if (isRemote)
            CheckUri(keys.In("remote"), reportProblem);
        else
            CheckLocal(keys.In("local"), reportProblem);
    }

    private static void CheckUri(EntryFields remote, EntryBody.ReportProblem reportProblem)
    {
        if (!remote.Has("uri"))
        {
            reportProblem(remote.Map, "has no `uri` in `json_web_key_set.remote`", "Set `uri`.");
            return;
        }

        if (remote["uri"] is not ScalarValue { HasPlaceholders: false } uri)
            return;
        if (!uri.Text.Contains(':', StringComparison.Ordinal) && !uri.Text.StartsWith('/'))
            reportProblem(uri, $"has the URI `{uri.Text.Truncate()}` without a scheme", "Begin it with https://.");
    }

    private static void CheckLocal(EntryFields local, EntryBody.ReportProblem reportProblem)
    {
        var sources = local.Count("filename", "jwks");
        if (sources != 1)
            reportProblem(
                local.Map,
                sources == 0
                    ? "has neither `filename` nor `jwks` in `json_web_key_set.local`"
                    : "has both `filename` and `jwks` in `json_web_key_set.local`",
                "Set either `filename` or `jwks`."
            );
        else if (local["jwks"] is ScalarValue { HasPlaceholders: false } jwks && !IsBase64(jwks.Text))
            reportProblem(
                jwks,
                "has a `jwks` value that isn't in Base64",
                "Encode the value with `openssl base64 -A`."
            );
    }

    private static void CheckRemote(EntryFields remote, EntryBody.ReportProblem reportProblem)
    {
        var backOff = remote.In("retry_policy").In("retry_policy_back_off");
        if (GoDuration.Seconds(backOff.Text("max_interval")) < GoDuration.Seconds(backOff.Text("base_interval")))
            reportProblem(backOff.Map, "has a `max_interval` below its `base_interval`", "Raise `max_interval`.");
        var cluster = remote.In("jwks_cluster");
        ImmutableArray<string> types = ["STRICT_DNS", "STATIC", "LOGICAL_DNS", "EDS", "ORIGINAL_DST"];
        EntryBody.CheckWord(cluster, "discovery_type", types, reportProblem);
        if (cluster["tls_certificates"] is not MapValue)
            return;
        var tls = cluster.In("tls_certificates");
        string[] sources = ["filename", "environment_variable", "inline_string", "inline_bytes"];
        if ((tls["trusted_ca"] is null) == (tls["ca_certificate_provider_instance"] is null))
            reportProblem(tls.Map, "needs exactly one CA", "Set `trusted_ca` or `ca_certificate_provider_instance`.");
        else if (tls["trusted_ca"] is { } ca && tls.In("trusted_ca").Count(sources) != 1)
            reportProblem(ca, "needs exactly one source for its CA", $"Set one of {string.Join(", ", sources)}.");
    }

    /// <summary>
    /// Whether Go can decode the text. Spaces need a test of their own, because only .NET skips them.
    /// </summary>
    private static bool IsBase64(string text) =>
        !text.Contains(' ', StringComparison.Ordinal)
        && Convert.TryFromBase64String(text, new byte[text.Length], out _);
}
