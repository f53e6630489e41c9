using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Reads a host's <c>site</c>. Hosts of a group share the result.</summary>
internal sealed partial class SiteReader(FindingBag findings)
{
    private const string Rule = "invalid-site";
    private const string DefaultServer = "default_server";

    private readonly Dictionary<MapValue, Site> _known = new(ReferenceEqualityComparer.Instance);

    /// <returns>Null if the host has no site.</returns>
    public Site? Read(EffectiveLevel level, Placeholders placeholders) =>
        level.Settings.Find(Site.Key) is { Value: MapValue declared, KeySpan: var span }
            ? placeholders.Read(declared, Site.Key, _known, block => Read(block, span))
            : null;

    private Site Read(MapValue block, SourceSpan span)
    {
        var site = new Site(block, span)
        {
            Names = [.. ReadNames(block)],
            Certificate = ReadPaths(block, "ssl_certificate").FirstOrDefault(),
            CertificateKey = ReadPaths(block, "ssl_certificate_key").FirstOrDefault(),
            PasswordFile = ReadPaths(block, "auth_basic_user_file").FirstOrDefault(),
            Includes = [.. ReadPaths(block, "include")],
            Allowed = new NetworkListReader(findings).Read("site.allow", block["allow"]),
            DeniedPaths = [.. ReadDeniedPaths(block["deny_paths"])],
        };
        if (block["ssl_protocols"] is ListValue { Items.IsEmpty: false } protocols)
            site = site with { Protocols = [.. protocols.Texts().Distinct().Order(StringComparer.Ordinal)] };
        site = ReadListen(site);
        CheckCombination(site);
        return site;
    }

    private void CheckCombination(Site site)
    {
        var block = site.Source;
        if (!ListNames(block).Any() && !site.IsDefaultServer)
            findings.Add(
                Rule,
                site.Span,
                "The site has no name, so nginx's default site would get its requests.",
                "Set `server_name`, such as `consul.example.org`. To answer for every name that no other site has, set "
                    + $"`listen: {site.Port} {DefaultServer}` instead."
            );
        if (block["ssl_certificate"] is null != block["ssl_certificate_key"] is null)
            findings.Add(
                Rule,
                (block["ssl_certificate"] ?? block["ssl_certificate_key"])!.Span,
                "nginx needs both `ssl_certificate` and `ssl_certificate_key`.",
                "Set both to paths on the host. If one file has the certificate and its key, name it twice."
            );
        if (block["allow"] is ListValue { Items.IsEmpty: true } empty)
            findings.Add(
                Rule,
                empty.Span,
                "An empty `allow` could mean everyone or nobody.",
                "List the networks of the callers, such as `[10.9.0.0/16]`. To allow everyone, set `allow: null`."
            );
    }

    private Site ReadListen(Site site)
    {
        site = site with { Port = site.Source["ssl_certificate"] is null ? Site.HttpPort : Site.HttpsPort };
        if (site.Source["listen"] is not ScalarValue listen)
            return site;
        var words = listen.Spelling.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        site = site with { IsDefaultServer = words.Contains(DefaultServer) };
        var (problem, help) = words.Except([DefaultServer, "ssl"]).ToList() switch
        {
            [var first, ..] when first.AsSpan().ContainsAny(':', '.') => (
                "An address in `listen` would take that address away from all other sites on the port.",
                "Write only the port. To restrict the callers, use `allow`."
            ),
            [_, var other, ..] => (
                $"A site can't have `{other.Truncate()}` in `listen`, because that affects all sites on the port.",
                $"Write a port, optionally followed by `{DefaultServer}`. Put other directives into an `include`."
            ),
            [var port] when ParsePort(port) is not null => (null, null),
            _ => ("`listen` has no valid port.", "Write a number from 1 to 65535."),
        };
        if (problem is null && words.Contains("ssl") && site.Source["ssl_certificate"] is null)
            (problem, help) = ("`listen` has `ssl`, but the site has no certificate.", "Set `ssl_certificate`.");
        if (problem is not null)
            findings.Add(Rule, listen.Span, problem, help);
        return site with { Port = words.Select(ParsePort).FirstOrDefault(port => port is not null) ?? site.Port };

        static int? ParsePort(string text) =>
            ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
                ? port
                : null;
    }

    private IEnumerable<string> ReadNames(MapValue block)
    {
        var names = new List<string>();
        foreach (var name in ListNames(block))
            if (Address.IsName(name.Spelling) || Address.IsIPv4(name.Spelling))
                names.Add(name.Spelling.TrimEnd('.').ToLowerInvariant());
            else
                findings.Add(
                    Rule,
                    name.Span,
                    $"`{name.Spelling.Truncate()}` is not a DNS name or an IPv4 address.",
                    "Write one name without a scheme, a port or a wildcard, or a list of such names. To answer for "
                        + $"every name that no other site has, add `{DefaultServer}` to `listen` instead."
                );
        return names.Distinct();
    }

    private List<string> ReadPaths(MapValue block, string key)
    {
        var paths = new List<string>();
        foreach (var path in ListScalars(block[key]))
            if (NamePatterns.IsAbsolutePath(path.Text) && !path.Text.EndsWith('/'))
                paths.Add(path.Text);
            else
                findings.Add(
                    "invalid-path",
                    path.Span,
                    $"`{path.Text.Truncate()}` is not a valid value for `site.{key}`, which names a file on the host.",
                    NamePatterns.PathHelp
                );
        return [.. paths.Distinct()];
    }

    private IEnumerable<string> ReadDeniedPaths(Value? value)
    {
        var paths = new List<string>();
        foreach (var path in ListScalars(value))
            if (UrlPath().IsMatch(path.Text))
                paths.Add(path.Text);
            else
                findings.Add(
                    Rule,
                    path.Span,
                    $"`{path.Text.Truncate()}` can't be in `deny_paths`.",
                    "Write the start of a path, such as `/v1/agent/`, without wildcards, `%`, `?`, `//` or `/..`."
                );
        return paths.Distinct();
    }

    /// <summary>Leaves out <c>_</c>, which is nginx's custom for a site without a name. It is no wildcard.</summary>
    private static IEnumerable<ScalarValue> ListNames(MapValue block) =>
        ListScalars(block["server_name"]).Where(name => name.Spelling != "_");

    private static IEnumerable<ScalarValue> ListScalars(Value? value) =>
        value is MapValue ? [] : value?.Leaves().OfType<ScalarValue>() ?? [];

    /// <summary>A path other than <c>/</c> that nginx's normalization leaves as it is. Others never match.</summary>
    [GeneratedRegex(@"^(?!.*/\.\.?(/|\z))(/[A-Za-z0-9._~@:+=,-]+)+/?\z")]
    private static partial Regex UrlPath();
}
