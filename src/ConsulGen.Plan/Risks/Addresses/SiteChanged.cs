using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Compares what each URL of a site lets through before and after the change.</summary>
internal sealed class SiteChanged : RiskRule
{
    private const string Accept = "If you intend this, accept the risk in `risks`.";
    private const string Prepare = "First check in nginx's access log that no program depends on this.";

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => [Site.Key];

    /// <summary>Leaves other files of a running site unjudged, because only its host knows what they contain.</summary>
    public override bool Judges(Difference difference, TopologyChange change)
    {
        if (difference.OldHost?.Site is null || difference.NewHost?.Site is null)
            return true;
        return difference.Key switch
        {
            "site.include" or "site.ssl_protocols" => false,
            "site.auth_basic_user_file" or "site.ssl_certificate" or "site.ssl_certificate_key" =>
                difference.Old is null || difference.New is null,
            _ => true,
        };
    }

    public override void Check(TopologyChange change, Report report)
    {
        var before = ListEndpoints(change.Old).ToLookup(endpoint => endpoint.Url);
        var after = ListEndpoints(change.New).ToLookup(endpoint => endpoint.Url);
        var byAddress = before.SelectMany(endpoints => endpoints).ToLookup(endpoint => endpoint.Address);
        var risks = new List<(Endpoint At, SourceSpan Span, string Consequence, string Help)>();
        foreach (var old in before.SelectMany(endpoints => endpoints))
            if (FindLoss(old, [.. after[old.Url]]) is { } loss)
                risks.Add((old, old.Site.Span, loss, "Before you deploy, point its callers to a site that stays."));
        foreach (var next in after.SelectMany(endpoints => endpoints))
        {
            // A new name or port is compared with the site that its machine had.
            var candidates = before[next.Url].Concat(byAddress[next.Address]);
            var old = candidates.MinBy(candidate => candidate.Address == next.Address ? 0 : 1);
            foreach (var (key, consequence, help) in Compare(old?.Site, next.Site))
                risks.Add((next, next.Site.SpanOf(key), consequence, help));
        }

        foreach (var same in risks.GroupBy(risk => (risk.Consequence, risk.Help)))
            report(
                Severity.Warning,
                same.First().Span,
                $"The site {HostNames.Short(same.Select(risk => risk.At.Url).Distinct())} will {same.Key.Consequence}.",
                same.Key.Help,
                same.Select(risk => risk.At.Host.Name).Distinct()
            );
    }

    private static string? FindLoss(Endpoint old, List<Endpoint> successors)
    {
        if (successors.Count == 0)
            return "no longer answer";
        // Behind a virtual IP, a site still listens on its machine's own address.
        if (successors.Find(next => next.Address == old.Address || next.Host.Address == old.Address) is not { } kept)
            return $"no longer answer at {old.Address}";
        return old.Site.IsDefaultServer && !kept.Site.IsDefaultServer ? "no longer answer for other names" : null;
    }

    /// <param name="old">Null for a new site.</param>
    private static IEnumerable<(string Key, string Consequence, string Help)> Compare(Site? old, Site next)
    {
        if (old is null)
        {
            if (!next.RestrictsCallers)
                yield return ("", "open the API to everyone", "Set `site.allow` or `site.auth_basic_user_file`.");
            yield break;
        }

        const string Password = "auth_basic_user_file";
        if (old.PasswordFile is not null && next.PasswordFile is null)
            yield return (Password, "no longer ask for a password", Accept);
        if (old.PasswordFile is null && next.PasswordFile is not null)
            yield return (Password, "reject callers without a password", "First give them `CONSUL_HTTP_AUTH`.");
        if (old.HasTls && !next.HasTls)
            yield return ("ssl_certificate", "carry tokens without TLS", Accept);
        if (!old.Allowed.IsEmpty && next.Allowed.IsEmpty)
            yield return ("allow", "accept callers from any address", Accept);
        if (DescribeRejected(old.Allowed, next.Allowed) is { } rejected)
            yield return ("allow", $"reject callers from {rejected}", Prepare);
        if (old.DeniedPaths.Where(path => !next.Denies(path)).ToList() is [_, ..] opened)
            yield return ("deny_paths", $"forward requests for {string.Join(", ", opened)}", Accept);
        if (next.DeniedPaths.Where(path => !old.Denies(path)).ToList() is [_, ..] closed)
            yield return ("deny_paths", $"reject requests for {string.Join(", ", closed)}", Prepare);
    }

    /// <summary>The sources that lose their access. Null if there are none. An empty list allows everyone.</summary>
    private static string? DescribeRejected(ImmutableArray<string> old, ImmutableArray<string> next)
    {
        if (next.IsEmpty)
            return null;
        if (old.IsEmpty)
            return $"outside {string.Join(", ", next)}";
        var allowed = new AddressSet(next);
        return old.Where(source => !allowed.Contains(source)).ToList() is [_, ..] lost ? string.Join(", ", lost) : null;
    }

    private static IEnumerable<Endpoint> ListEndpoints(Topology topology) =>
        from host in topology.Hosts
        where host.Site is not null
        from url in host.Site!.ListUrls(host)
        select new Endpoint(url, (host as LoadBalancer)?.PublicAddress ?? host.Address, host, host.Site!);

    /// <param name="Address">Where the site's name must point for this host to answer.</param>
    private sealed record Endpoint(string Url, string Address, Host Host, Site Site);
}
