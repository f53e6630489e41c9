using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Lists the look-ups of one datacenter. Hosts that share a line of the inventory share a look-up.</summary>
internal sealed partial class LookupFinder(Topology topology, Datacenter datacenter, LookupResolver resolver)
{
    /// <summary>The limit of RFC 1035, in characters.</summary>
    private const int MaxDnsName = 253;

    private static readonly (string Key, TargetKind Kind)[] UsesKeys =
    [
        ("services", TargetKind.Service),
        ("queries", TargetKind.Query),
        ("keys", TargetKind.Key),
    ];

    private readonly List<Lookup> _lookups = [];
    private readonly MeshEntries _entries = ServiceMesh.ForTopology(topology).EntriesIn(datacenter.Name);
    private readonly Dictionary<(string Rules, bool HasUnknownRights), TokenHolder> _holdersByRules = [];

    public static ImmutableArray<Lookup> Find(Topology topology)
    {
        var resolver = new LookupResolver(topology, topology);
        return [.. topology.Datacenters.SelectMany(d => new LookupFinder(topology, d, resolver).Find())];
    }

    private List<Lookup> Find()
    {
        AddQueries();
        AddUpstreams();
        AddGateways();
        AddSubsets();
        AddUsesOfHosts();
        AddUsesOfApps();
        AddPresets();
        AddScrapeJobs();
        AddNamesInKeys();
        AddWatches();
        return _lookups;
    }

    /// <summary>
    /// Adds a look-up for each prepared query. It skips templates with variables, whose answer depends on the name that
    /// a user asks for.
    /// </summary>
    private void AddQueries()
    {
        foreach (var query in topology.PreparedQueries.Where(query => query.Datacenter == datacenter.Name))
        {
            var user = new ConsulUser(UserKind.Query, query.Name);
            var target = new LookupTarget(TargetKind.Query, query.Name, datacenter.Name);
            if (!query.Definition.HasPlaceholders && query.Definition["service"] is { } service)
                Add(new Lookup(LookupKind.Query, user, datacenter.Name, target, service.Span));
        }
    }

    private void AddUpstreams()
    {
        var upstreams =
            from defined in topology.UsesMesh ? AgentDefinitions.FromAgent(datacenter.Agents) : []
            from service in defined.Services
            from upstream in DefinitionKeys.UpstreamsOf(service)
            where Tenancy.IsDefault(service)
            let caller = DefinitionKeys.SidecarOf(service)?.Service ?? "a proxy"
            let target = MeshTarget.FromUpstream(new EntryFields(upstream))
            let span = (upstream["destination_name"] ?? upstream).Span
            let modes = GatewayModes.Read(service, upstream)
            group (Host)defined.Agent by (caller, target, upstream.Number("local_bind_port"), span, modes);
        foreach (var hosts in upstreams)
        {
            var (caller, target, port, span, modes) = hosts.Key;
            AddCalls(caller, target, port, span, [.. hosts], modes);
        }
    }

    private void AddGateways()
    {
        foreach (var entry in _entries.FindAll("ingress-gateway"))
            foreach (var listener in entry.Items("listeners"))
                AddServices(entry.Text("name"), listener.Items("services"));
        foreach (var route in _entries.FindAll("http-route").Concat(_entries.FindAll("tcp-route")))
            foreach (var parent in route.Items("parents"))
            {
                // An HTTP route lists its services in its rules, and a TCP route lists them itself.
                foreach (var rule in route.Items("rules"))
                    AddServices(parent.Text("name"), rule.Items("services"));
                AddServices(parent.Text("name"), route.Items("services"));
            }

        void AddServices(string gateway, IEnumerable<EntryFields> services)
        {
            List<Host> hosts = [.. topology.Effects.Catalog.Find(datacenter.Name, gateway).Select(s => s.Agent)];
            if (hosts.Count == 0)
                return;
            foreach (var service in services.Where(service => Tenancy.IsDefault(service.Map)))
                if (service["name"] is ScalarValue name)
                    AddCalls(gateway, new MeshTarget(name.Text), port: null, name.Span, hosts, GatewayModes.None);
        }
    }

    private void AddCalls(
        string caller,
        MeshTarget destination,
        int? port,
        SourceSpan span,
        List<Host> hosts,
        GatewayModes modes
    )
    {
        if (destination.Name is "" or MeshTarget.AnyService)
            return;
        var user = new ConsulUser(UserKind.Service, caller);
        foreach (var lookup in ListRouted(LookupKind.Upstream, user, destination, span.Exists ? span : hosts[0].Span))
            Add(lookup with { Hosts = hosts, Port = port, GatewayModes = modes });
    }

    /// <summary>
    /// Adds a look-up for each subset that a router, splitter or resolver leads to, in each datacenter that has the
    /// service. Callers reach these subsets even if they declare no upstream.
    /// </summary>
    private void AddSubsets()
    {
        string[] kinds = ["service-router", "service-splitter", "service-resolver"];
        foreach (var name in kinds.SelectMany(_entries.FindAll).Select(entry => entry.Text("name")).Distinct())
            foreach (var lookup in ListRoutedBy(name))
            {
                var target = lookup.Target;
                var subset = _entries.Find("service-resolver", target.Name).In("subsets").Map.Find(target.Subset);
                if (subset is not null && topology.Effects.Catalog.FindInMesh(target.Datacenter, target.Name).Any())
                    Add(lookup with { Span = subset.KeySpan });
            }

        IEnumerable<Lookup> ListRoutedBy(string service) =>
            ListRouted(LookupKind.Subset, new ConsulUser(UserKind.Entry, service), new MeshTarget(service), default);
    }

    private IEnumerable<Lookup> ListRouted(LookupKind kind, ConsulUser user, MeshTarget destination, SourceSpan span)
    {
        if (destination.Datacenter == "")
            destination = destination with { Datacenter = datacenter.Name };
        foreach (var (end, share) in _entries.Route(destination).Where(route => !route.Key.IsInOtherTenancy))
            yield return new(kind, user, datacenter.Name, LookupTarget.FromMesh(end), span)
            {
                Call = destination,
                Share = share,
            };
    }

    private void AddUsesOfHosts()
    {
        var hosts =
            from host in datacenter.Hosts
            where host.Settings["uses"] is MapValue
            let agent = host as Agent
            // Without a DNS token, the anonymous token's rights limit the answers. Otherwise, assume no limit.
            let holder = agent is { Acl.HasDnsToken: false } ? topology.Effects.Rights.FindForDns(agent) : null
            select (host, host.Settings.Map("uses"), holder);
        AddUses(hosts, app: null);
    }

    private void AddUsesOfApps()
    {
        var apps =
            from agent in datacenter.Agents
            from app in agent.Apps
            where app.Settings["uses"] is MapValue
            group ((Host)agent, app.Settings.Map("uses"), topology.Effects.Rights.FindForApp(agent, app)) by app.Name;
        foreach (var hosts in apps)
            AddUses(hosts, hosts.Key);
    }

    private void AddUses(IEnumerable<(Host Host, MapValue Uses, TokenHolder? Holder)> users, string? app)
    {
        // Hosts that inherit a list share one object, so group by that object first.
        var sharedLists =
            from user in users
            let holder = GetOrAddEquivalentHolder(user.Holder)
            from key in UsesKeys
            where user.Uses[key.Key] is ListValue
            group user.Host by new UsedNames(key.Kind, user.Uses[key.Key]!, holder);
        // A list with a placeholder is copied for each host. Join the copies that have the same position and text.
        var equalLists = sharedLists.GroupBy(list => (list.Key.Kind, Identify(list.Key.Names), list.Key.Holder));
        foreach (var equal in equalLists)
        {
            var (kind, names, rights) = equal.First().Key;
            List<Host> hosts = [.. equal.SelectMany(list => list)];
            var user = app is null ? ConsulUser.FromHosts(UserKind.Hosts, hosts) : new ConsulUser(UserKind.App, app);
            foreach (var name in names.ListItems<ScalarValue>().Where(name => !name.HasPlaceholders))
            {
                // Each machine of a pool completes such a name at boot, so the name is unknown here.
                if (hosts[0].Pool?.HasStandIns(name.Text) is true)
                    continue;
                var target = LookupTarget.Parse(kind, name.Text, datacenter.Name);
                Add(new Lookup(LookupKind.Use, user, datacenter.Name, target, name.Span) { Hosts = hosts }, rights);
            }
        }

        static (SourceSpan, string) Identify(Value list) => (list.Span, string.Join('\n', list.Texts()));
    }

    /// <summary>
    /// Returns the first holder that had the same rules for services, nodes and keys as this one, or null for null.
    /// Many tokens differ only in the rule for their own agent, so their hosts can share one look-up.
    /// </summary>
    private TokenHolder? GetOrAddEquivalentHolder(TokenHolder? holder)
    {
        if (holder is not { Rights: var rights })
            return null;
        var resources = rights.Resources.Where(resource => resource.Kind is "service" or "node" or "key");
        var rules = string.Join('\n', resources.Select(resource => $"{resource} {rights.GetAccess(resource)}"));
        return _holdersByRules.GetOrAdd((rules, holder.HasUnknownRights), _ => holder);
    }

    /// <summary>One list in <c>uses</c>, with the holder of the token that looks its names up.</summary>
    private readonly record struct UsedNames(TargetKind Kind, Value Names, TokenHolder? Holder);

    private void AddPresets()
    {
        var items =
            from agent in datacenter.Agents
            from app in agent.Apps
            from item in app.Preset.LooksUp.Entries
            group (Host)agent by (app.Name, app.Span, item);
        foreach (var hosts in items)
        {
            var (app, span, item) = hosts.Key;
            var target = item.Key == "tag"
                ? LookupTarget.FromSelector(new(NameSet.Empty, new NameSet([$"{item.Value}"])), datacenter.Name)
                : new LookupTarget(TargetKind.Service, $"{item.Value}", datacenter.Name);
            Add(new(LookupKind.Preset, new(UserKind.App, app), datacenter.Name, target, span) { Hosts = [.. hosts] });
        }
    }

    private void AddScrapeJobs()
    {
        foreach (var job in topology.Monitoring?.Jobs.Where(job => job.Searches(datacenter)) ?? [])
        {
            var user = new ConsulUser(UserKind.ScrapeJob, job.Name);
            var target = LookupTarget.FromSelector(job.Selector, datacenter.Name);
            var lookup = new Lookup(LookupKind.ScrapeJob, user, datacenter.Name, target, job.Span);
            _lookups.Add(lookup with { Answer = resolver.ResolveJob(job, datacenter) });
        }
    }

    private void AddNamesInKeys()
    {
        var domains = datacenter.Agents.IsEmpty ? ["consul"] : DnsService.DomainsOf(datacenter.Agents[0]);
        // Many keys can name one file, and then share its text.
        var namesByText = new Dictionary<string, List<(LookupTarget, int?)>>(ReferenceEqualityComparer.Instance);
        foreach (var pair in topology.KvPairs.Where(pair => pair.Datacenter == datacenter.Name))
        {
            var user = new ConsulUser(UserKind.Key, pair.Key);
            foreach (var (target, port) in namesByText.GetOrAdd(pair.Value, ListNames))
                Add(new Lookup(LookupKind.KeyValue, user, datacenter.Name, target, pair.Span) { Port = port });
        }

        List<(LookupTarget, int?)> ListNames(string text) =>
            [.. domains.SelectMany(domain => FindNames(text, "." + domain)).Distinct()];
    }

    private IEnumerable<(LookupTarget Target, int? Port)> FindNames(string text, string suffix)
    {
        if (!text.Contains(suffix, StringComparison.OrdinalIgnoreCase))
            yield break;
        foreach (Match match in HostAndPort().Matches(text))
        {
            var name = match.Groups["host"].Value.TrimEnd('.');
            if (name.Length > MaxDnsName || !name.EndsWith(suffix, StringComparison.OrdinalIgnoreCase))
                continue;
            int? port = int.TryParse(match.Groups["port"].Value, CultureInfo.InvariantCulture, out var n) ? n : null;
            if (LookupTarget.ParseDnsName(name[..^suffix.Length], datacenter.Name) is { } target)
                yield return (target, port);
        }
    }

    private void AddWatches()
    {
        var watches =
            from agent in datacenter.Agents
            from watch in agent.Watches
            let fields = watch.Definition
            let name = (fields["service"] ?? fields["key"] ?? fields["prefix"]) as ScalarValue
            where name is not null && fields["peer"] is null
            let holder = watch.HasToken ? null : topology.Effects.Rights.FindDefault(agent)
            group (Host)agent by (Target: ReadTarget(fields, name.Text), name.Span, holder);
        foreach (var hosts in watches)
        {
            var (target, span, holder) = hosts.Key;
            var user = ConsulUser.FromHosts(UserKind.Watch, hosts);
            Add(new Lookup(LookupKind.Watch, user, datacenter.Name, target, span) { Hosts = [.. hosts] }, holder);
        }
    }

    /// <remarks>api/watch/funcs.go. Consul's client drops the first slash of a key.</remarks>
    private LookupTarget ReadTarget(MapValue watch, string name)
    {
        var place = watch.Text("datacenter") ?? datacenter.Name;
        if (watch["service"] is not null)
            return new LookupTarget(TargetKind.Service, name, place) { Tags = new(watch["tag"]?.Texts() ?? []) };
        return new LookupTarget(TargetKind.Key, name.TrimStart('/'), place) { IsPrefix = watch["key"] is null };
    }

    /// <param name="holder">Null if the user can read everything, or if the inventory doesn't show its token.</param>
    private void Add(Lookup lookup, TokenHolder? holder = null)
    {
        var answer = resolver.Resolve(lookup.Target, datacenter.Name, holder?.Rights);
        var denial = answer.Outcome == Outcome.Denied ? answer : null;
        // The token has rights that the inventory doesn't show, so assume that they allow the look-up.
        if (holder is { HasUnknownRights: true })
            answer = resolver.Resolve(lookup.Target, datacenter.Name, rights: null);
        _lookups.Add(lookup with { Answer = answer, Denial = denial });
    }

    /// <summary>
    /// A host name with an optional port. It doesn't match the rest of a name after a template or a wildcard, such as
    /// <c>${x}.service.consul</c>.
    /// </summary>
    [GeneratedRegex(@"(?<![\w.}>*%$\\-])(?<host>\w[\w.-]*)(:(?<port>[0-9]{1,5})\b)?")]
    private static partial Regex HostAndPort();
}
