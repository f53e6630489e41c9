using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Compares two topologies, in linear time.</summary>
internal static class TopologyDifference
{
    /// <param name="withFiles">False if one of them has errors, so that its bundle can't be built.</param>
    public static TopologyChange Compare(Topology old, Topology next, bool withFiles = true)
    {
        var firewalls = new FirewallDifference(old, next);
        var difference = new AgentDifference(old, next, withFiles);
        var updates = new HostUpdates(old, next, withFiles);
        var templates = withFiles ? CompareTemplates(old, next) : [];
        var matches = HostMatching.Match(old, next).ToArray();
        ParallelWork.For(matches.Length, i =>
        {
            var (before, after) = matches[i];
            ImmutableArray<KeyChange> keys = [];
            if (before is not null && after is not null)
                keys = AddFirewall(difference.Compare(before, after), firewalls.Compare(before, after));
            keys = AddTemplates(keys, before, after);
            matches[i] = matches[i] with { Keys = keys, Update = updates.Find(before, after, keys) };
        });
        var agents = StableOrder.Sort(matches, (a, b) => CompareNames(a.Agent, b.Agent));
        var byDatacenter = agents
            .SelectMany(a => ListDatacenters(a).Select(name => (Name: name, Agent: a)))
            .ToLookup(a => a.Name, a => a.Agent);
        var names = old
            .Datacenters.Concat(next.Datacenters)
            .Select(d => d.Name)
            .Distinct()
            .Order(StringComparer.Ordinal);
        var datacenters = names.Select(n => new DatacenterChange(n, Find(old, n), Find(next, n), [.. byDatacenter[n]]));
        var balancers =
            from balancer in CompareLoadBalancers(old, next, firewalls, withFiles)
            let keys = AddTemplates(balancer.Keys, balancer.Old, balancer.New)
            select balancer with { Keys = keys, Update = updates.Find(balancer.Old, balancer.New, keys) };
        return new TopologyChange(old, next, [.. datacenters], agents) { LoadBalancers = [.. balancers] };

        // Any template can be the reason why a host's files differ, so all changed templates are added to its keys.
        ImmutableArray<KeyChange> AddTemplates(ImmutableArray<KeyChange> keys, Host? before, Host? after)
        {
            if (!withFiles || before is null || after is not { IsManaged: true })
                return keys;
            var causes = templates.Count > 0 ? templates : CompareVariables(before, after);
            if (causes.Count == 0 || HostEffects.CompareFiles(before, old, after, next) is null)
                return keys;
            return [.. keys.UnionBy(causes, key => key.Path).OrderBy(key => key.Path, StringComparer.Ordinal)];
        }

        List<KeyChange> CompareVariables(Host before, Host after)
        {
            if (next.Templates == TemplateSet.BuiltIn)
                return [];
            var earlier = old.Templates.ListMentionedVariables(before.BundlePath);
            return CompareTemplateInputs(earlier, next.Templates.ListMentionedVariables(after.BundlePath));
        }
    }

    /// <summary>The team's own templates that are new, changed or removed, with their hashes.</summary>
    public static List<KeyChange> CompareTemplates(Topology old, Topology next) =>
        CompareTemplateInputs(old.Templates.Hashes(""), next.Templates.Hashes(""));

    private static List<KeyChange> CompareTemplateInputs(MapValue old, MapValue next) =>
        [.. CompareKeys(old, next).Select(k => k with { Path = "templates." + k.Path, Class = ChangeClass.NoEffect })];

    private static ImmutableArray<KeyChange> AddFirewall(IEnumerable<KeyChange> keys, KeyChange? firewall) =>
        firewall is null ? [.. keys] : [.. keys.Append(firewall).OrderBy(k => k.Path, StringComparer.Ordinal)];

    private static int CompareNames(Host a, Host b)
    {
        var order = string.CompareOrdinal(a.Datacenter, b.Datacenter);
        return order != 0 ? order : NaturalOrder.Instance.Compare(a.Name, b.Name);
    }

    private static IEnumerable<string> ListDatacenters(AgentChange change) =>
        new[] { change.Old?.Datacenter, change.New?.Datacenter }.OfType<string>().Distinct();

    private static Datacenter? Find(Topology topology, string name) =>
        topology.Datacenters.FirstOrDefault(d => d.Name == name);

    private static ImmutableArray<LoadBalancerChange> CompareLoadBalancers(
        Topology old,
        Topology next,
        FirewallDifference firewalls,
        bool withFiles
    )
    {
        var unmatched = old.LoadBalancers.DistinctBy(b => b.BundlePath).ToDictionary(b => b.BundlePath);
        var changes = new List<LoadBalancerChange>();
        foreach (var balancer in next.LoadBalancers)
        {
            ImmutableArray<KeyChange> keys = [];
            if (unmatched.Remove(balancer.BundlePath, out var former))
                keys = AddFirewall(FindKeys(former, balancer), firewalls.Compare(former, balancer));
            changes.Add(new LoadBalancerChange(former, balancer, keys));
        }

        changes.AddRange(unmatched.Values.Select(b => new LoadBalancerChange(b, null, [])));
        return StableOrder.Sort(changes, (a, b) => CompareNames(a.Balancer, b.Balancer));

        // A load balancer's files also depend on its peers and its backends. So if no key explains a change, the files
        // themselves are compared.
        List<KeyChange> FindKeys(LoadBalancer former, LoadBalancer balancer)
        {
            var keys = CompareKeys(ListSettings(former, old), ListSettings(balancer, next)).ToList();
            if (withFiles && balancer.IsManaged && keys.TrueForAll(k => k.IsInNoFile))
                keys.AddRange(CompareKeys(ProxyFiles(former, old), ProxyFiles(balancer, next)));
            return keys;
        }
    }

    private static MapValue ProxyFiles(LoadBalancer balancer, Topology topology) =>
        MapValue.Derived(
            from file in BundleBuilder.PlacedFiles(balancer, topology, withCustomFiles: false)
            where file.Path.Split('/') is ["", "etc", "nginx" or "haproxy" or "keepalived", ..]
            select ("files." + file.Path, (Value)ScalarValue.From("checksum " + file.Content.Hash[..8]))
        );

    private static IEnumerable<KeyChange> CompareKeys(MapValue before, MapValue after)
    {
        var keys = before.Entries.Select(e => e.Key).Union(after.Entries.Select(e => e.Key));
        foreach (var key in keys.Order(StringComparer.Ordinal))
        {
            var (old, next) = (before[key], after[key]);
            if (ValueComparison.AreEqual(old, next))
                continue;
            var changeClass = key == "software" ? ChangeClass.Restart : ChangeClass.Reload;
            if (key is "ansible_name" or "optional" or "os_family" or "ssh" or "uses")
                yield return new KeyChange(key, old, next, ChangeClass.NoEffect) { Note = KeyEffects.Known(key)?.Note };
            else
                yield return new KeyChange(key, old, next, changeClass);
        }
    }

    private static List<string> ListNeighbors(LoadBalancer balancer, Topology topology)
    {
        var others = topology.MachineOf(balancer).LoadBalancers.Where(b => b.BundlePath != balancer.BundlePath);
        return [.. others.Select(b => $"{b.Name} of {b.Datacenter}")];
    }

    /// <summary>What defines a load balancer, under the keys that a plan shows.</summary>
    private static MapValue ListSettings(LoadBalancer balancer, Topology topology)
    {
        var settings = new List<(string Key, Value Value)>();
        foreach (var listener in balancer.Listeners)
        {
            var port = listener.Port.ToString(CultureInfo.InvariantCulture);
            var name = listener.Name.Name;
            var backends = listener.Backends.Select(b => Listening.EndpointFromOutside(b, name));
            settings.Add(($"listeners.{listener.Role.Key}.{name}", ListValue.From(backends.Prepend(port))));
        }

        settings.Add(("address", ScalarValue.From(balancer.Address)));
        settings.AddRange(balancer.Settings.Entries.Select(e => (e.Key, e.Value)));
        settings.Add(("software", ScalarValue.From(balancer.Software)));
        if (balancer.Vip is { } vip)
            settings.Add(("vip", vip));
        // A load balancer that is added or removed changes the proxy that others on the machine share.
        if (ListNeighbors(balancer, topology) is { Count: > 0 } neighbors)
            settings.Add(("shares_machine_with", ListValue.From(neighbors)));
        var files = AgentDifference.FilesOf(topology, balancer);
        settings.AddRange(files.Entries.Select(file => ("files." + file.Key, file.Value)));
        var templates = balancer.Vip is null
            ? topology.Templates.Hashes(balancer.Software)
            : topology.Templates.Hashes(balancer.Software, "keepalived");
        settings.AddRange(templates.Entries.Select(template => ("templates." + template.Key, template.Value)));
        settings.Add(("managed", ScalarValue.From(balancer.IsManaged)));
        return MapValue.Derived(settings);
    }
}

/// <summary>Finds datacenters that keep their servers but get another name.</summary>
internal static class RenamedDatacenters
{
    /// <summary>The servers, by the old and new name of their datacenter.</summary>
    public static IEnumerable<IGrouping<(string Old, string New), AgentChange>> Find(TopologyChange change) =>
        change
            .Agents.Where(IsMovedServer)
            .GroupBy(a => (Old: a.Old?.Datacenter ?? "", New: a.New?.Datacenter ?? ""))
            .Where(g => change.Datacenter(g.Key.Old) is { New: null or { Servers.IsEmpty: true } });

    public static bool IsMovedServer(AgentChange agent) =>
        agent is { Old: { IsServer: true } old, New: { IsServer: true } next } && old.Datacenter != next.Datacenter;
}
