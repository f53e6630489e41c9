using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Pairs the look-ups of one datacenter, host by host. A predecessor has the same target, or the same purpose, on the
/// same machine. Its answer never decides, because that would hide a loss.
/// </summary>
internal sealed class LookupPairs(TopologyChange change, HostPairs hosts, string datacenter)
{
    public IEnumerable<LookupChange> Find()
    {
        if (change.Datacenter(datacenter)?.Old is null)
            return [];
        var running = change.OldOf(datacenter);
        var oldRoutes = ListLookups(running).Where(IsRouted).ToLookup(NamePurpose);
        var pairs = Match(ListRequests(running), ListRequests(change.Result)).Where(pair => pair.New is not null);

        // The hosts of a look-up share one change if they have the same predecessor, and lose the same way to ask.
        var groups = pairs.GroupBy(
            pair => (Old: pair.Old?.Lookup, New: pair.New!.Lookup, LostWay: DescribeLostWay(pair)),
            pair => pair.New!.Host
        );
        return groups.Select(alike =>
        {
            var (old, next, lostWay) = alike.Key;
            var narrowed = LimitToHosts(next, [.. alike.OfType<Host>()]);
            return new LookupChange(old, narrowed) { LostWay = lostWay, OldLoad = FindOldLoad(old, next) };
        });

        double FindOldLoad(Lookup? old, Lookup next)
        {
            if (old is null)
                return 0;
            var keepsRoute = old.Target == next.Target && old.Share == next.Share;
            var routes = keepsRoute ? [] : oldRoutes[NamePurpose(old)];
            return routes.DefaultIfEmpty(old).Max(LookupChange.ComputeLoad);
        }
    }

    private List<Pair<Request>> Match(IEnumerable<Request> before, IEnumerable<Request> after)
    {
        var matcher = new Matcher<Request>(before, after);
        foreach (var relation in (Relation[])[Relation.Same, Relation.Replacement])
        {
            MatchOnHosts(relation, lookup => (lookup.Kind, lookup.Target, NameUser(lookup)));
            MatchOnHosts(relation, lookup => (IsRouted(lookup), lookup.Kind == LookupKind.Query, lookup.Target));
            MatchOnHosts(relation, NamePurpose);
        }

        // A user can move to another host, a group can grow, and a splitter can get one more target.
        matcher.Match(Relation.Replacement, item => (item.Lookup.Kind, item.Lookup.Target), similarity: Compare);
        MatchOnHosts(Relation.Addition, lookup => (lookup.Kind, lookup.Target, NameUser(lookup)));
        MatchOnHosts(Relation.Addition, lookup => IsRouted(lookup) ? NamePurpose(lookup) : lookup);
        return matcher.ToPairs();

        void MatchOnHosts(Relation relation, Func<Lookup, object> key) =>
            matcher.Match(
                relation,
                old => (key(old.Lookup), old.Host?.BundlePath ?? ""),
                next => (key(next.Lookup), next.Host is null ? "" : hosts.FindOldPath(next.Host, relation)),
                Compare
            );
    }

    private static int Compare(Request old, Request next) =>
        Similarity.Count(
            NameUser(old.Lookup) == NameUser(next.Lookup),
            old.Lookup.Target.Name == next.Lookup.Target.Name,
            old.Lookup.Target.Tags == next.Lookup.Target.Tags,
            old.Lookup.Destination == next.Lookup.Destination,
            old.Lookup.Port == next.Lookup.Port
        );

    /// <summary>What stays if a look-up gets another target. An application knows an upstream by its port.</summary>
    private static object NamePurpose(Lookup lookup) =>
        lookup switch
        {
            { Kind: LookupKind.Upstream, Port: { } port } => (lookup.Kind, lookup.User, port),
            { Kind: LookupKind.Upstream or LookupKind.Subset } => (lookup.Kind, lookup.User, lookup.Destination),
            { Kind: LookupKind.Query } => (lookup.Kind, lookup.Answer.Service),
            { Kind: LookupKind.KeyValue or LookupKind.ScrapeJob } => (lookup.Kind, lookup.User),
            _ => (lookup.Kind, lookup.User.Kind, lookup.Target.Kind == TargetKind.Key),
        };

    /// <summary>A user that is named after its hosts stays the same if hosts are added or removed.</summary>
    private static string NameUser(Lookup lookup) => lookup.User.IsNamedAfterHosts ? "" : lookup.User.Name;

    private static bool IsRouted(Lookup lookup) => lookup.Kind is LookupKind.Upstream or LookupKind.Subset;

    /// <summary>Null unless the old inventory gave a way to ask, and the new one takes it away.</summary>
    private string? DescribeLostWay(Pair<Request> pair)
    {
        if (pair is not { Old: { Host: { } oldHost } old, New: { Host: { } host } next })
            return null;
        // Hosts that never had a way from the inventory can have their own resolvers.
        if (!hosts.IsPredecessor(oldHost, host))
            return null;
        var before = old.Lookup.FindWayToAsk(oldHost);
        var after = next.Lookup.FindWayToAsk(host);
        if (old.Lookup.UsesDns != next.Lookup.UsesDns || after == WayToAsk.Unknown || after >= before)
            return null;
        if (after == WayToAsk.Port)
            return "the host's resolver won't ask the agent (`dns_forward`)";
        return next.Lookup.UsesDns ? "the agent's DNS port is closed" : "the agent's API is closed";
    }

    private static Lookup LimitToHosts(Lookup lookup, List<Host> hosts)
    {
        var user = lookup.User.IsNamedAfterHosts ? ConsulUser.FromHosts(lookup.User.Kind, hosts) : lookup.User;
        return lookup with { Hosts = hosts, User = user };
    }

    private IEnumerable<Lookup> ListLookups(Topology topology) =>
        topology.Effects.Lookups.Where(lookup => lookup.Datacenter == datacenter);

    private IEnumerable<Request> ListRequests(Topology topology) =>
        from lookup in ListLookups(topology)
        from host in lookup.Hosts.DefaultIfEmpty()
        select new Request(lookup, host);

    /// <summary>A look-up on one of its hosts.</summary>
    /// <param name="Host">Null if any host can ask.</param>
    private sealed record Request(Lookup Lookup, Host? Host);
}
