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
            var keys =
                before is null || after is null
                    ? []
                    : With(difference.Compare(before, after), firewalls.Compare(before, after));
            keys = AddTemplates(keys, before, after);
            matches[i] = matches[i] with { Keys = keys, Update = updates.Find(before, after, keys) };
        });
        var agents = StableOrder.Sort(matches, (a, b) => Compare(a.Agent, b.Agent));
        var byDatacenter = agents
            .SelectMany(a => Identities(a).Select(name => (Name: name, Agent: a)))
            .ToLookup(a => a.Name, a => a.Agent);
        var names = old
            .Datacenters.Concat(next.Datacenters)
            .Select(d => d.Name)
            .Distinct()
            .Order(StringComparer.Ordinal);
        var datacenters = names.Select(n => new DatacenterChange(n, Find(old, n), Find(next, n), [.. byDatacenter[n]]));
        var balancers =
            from balancer in LoadBalancers(old, next, firewalls, withFiles)
            let keys = AddTemplates(balancer.Keys, balancer.Old, balancer.New)
            select balancer with { Keys = keys, Update = updates.Find(balancer.Old, balancer.New, keys) };
        return new TopologyChange(old, next, [.. datacenters], agents) { LoadBalancers = [.. balancers] };

        // Any template can be the reason why a host's files differ.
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
        [.. Compare(old, next).Select(k => k with { Path = "templates." + k.Path, Class = ChangeClass.NoEffect })];

    private static ImmutableArray<KeyChange> With(IEnumerable<KeyChange> keys, KeyChange? firewall) =>
        firewall is null ? [.. keys] : [.. keys.Append(firewall).OrderBy(k => k.Path, StringComparer.Ordinal)];

    private static int Compare(Host a, Host b)
    {
        var order = string.CompareOrdinal(a.Datacenter, b.Datacenter);
        return order != 0 ? order : NaturalOrder.Instance.Compare(a.Name, b.Name);
    }

    private static IEnumerable<string> Identities(AgentChange change) =>
        new[] { change.Old?.Datacenter, change.New?.Datacenter }.OfType<string>().Distinct();

    private static Datacenter? Find(Topology topology, string name) =>
        topology.Datacenters.FirstOrDefault(d => d.Name == name);

    private static ImmutableArray<LoadBalancerChange> LoadBalancers(
        Topology old,
        Topology next,
        FirewallDifference firewalls,
        bool withFiles
    )
    {
        var before = old.LoadBalancers.GroupBy(b => b.BundlePath).ToDictionary(g => g.Key, g => g.First());
        var changes = new List<LoadBalancerChange>();
        foreach (var balancer in next.LoadBalancers)
            changes.Add(
                before.Remove(balancer.BundlePath, out var former)
                    ? new(former, balancer, With(FindKeys(former, balancer), firewalls.Compare(former, balancer)))
                    : new(null, balancer, [])
            );
        changes.AddRange(before.Values.Select(b => new LoadBalancerChange(b, null, [])));
        return StableOrder.Sort(changes, (a, b) => Compare(a.Balancer, b.Balancer));

        // Its files also depend on other hosts: on the peers of its address, and on how its backends answer.
        List<KeyChange> FindKeys(LoadBalancer former, LoadBalancer balancer)
        {
            var keys = Compare(Describe(former, old), Describe(balancer, next)).ToList();
            return keys.TrueForAll(k => k.IsInNoFile) && withFiles && balancer.IsManaged
                ? [.. keys, .. Compare(ProxyFiles(former, old), ProxyFiles(balancer, next))]
                : keys;
        }
    }

    private static MapValue ProxyFiles(LoadBalancer balancer, Topology topology) =>
        MapValue.Derived(
            from file in BundleBuilder.PlacedFiles(balancer, topology, withCustomFiles: false)
            where file.Path.Split('/') is ["", "etc", "nginx" or "haproxy" or "keepalived", ..]
            select ("files." + file.Path, (Value)ScalarValue.From("checksum " + file.Content.Hash[..8]))
        );

    private static IEnumerable<KeyChange> Compare(MapValue before, MapValue after) =>
        before
            .Entries.Select(e => e.Key)
            .Union(after.Entries.Select(e => e.Key))
            .Order(StringComparer.Ordinal)
            .Where(k => !ValueComparison.AreEqual(before[k], after[k]))
            .Select(k =>
                k is "ansible_name" or "optional" or "os_family" or "ssh" or "uses"
                    ? new KeyChange(k, before[k], after[k], ChangeClass.NoEffect) { Note = KeyEffects.Known(k)?.Note }
                    : new KeyChange(k, before[k], after[k], k == "software" ? ChangeClass.Restart : ChangeClass.Reload)
            );

    private static List<string> Neighbors(LoadBalancer balancer, Topology topology) =>
        [
            .. topology
                .MachineOf(balancer)
                .LoadBalancers.Where(b => b.BundlePath != balancer.BundlePath)
                .Select(b => $"{b.Name} of {b.Datacenter}"),
        ];

    private static MapValue Describe(LoadBalancer balancer, Topology topology) =>
        MapValue.Derived(
            balancer
                .Listeners.Select(l =>
                    (
                        $"listeners.{l.Role.Key}.{l.Name.Name}",
                        (Value)
                            ListValue.From(
                                l.Backends.Select(b => Listening.EndpointFromOutside(b, l.Name.Name))
                                    .Prepend(l.Port.ToString(CultureInfo.InvariantCulture))
                            )
                    )
                )
                .Append(("address", ScalarValue.From(balancer.Address)))
                .Concat(balancer.Settings.Entries.Select(e => (e.Key, e.Value)))
                .Append(("software", ScalarValue.From(balancer.Software)))
                .Concat(balancer.Vip is { } vip ? [("vip", (Value)vip)] : [])
                // A load balancer that is added or removed changes the proxy that others on the machine share.
                .Concat(
                    Neighbors(balancer, topology) is { Count: > 0 } others
                        ? [("shares_machine_with", (Value)ListValue.From(others))]
                        : []
                )
                .Concat(AgentDifference.FilesOf(topology, balancer).Entries.Select(f => ("files." + f.Key, f.Value)))
                .Concat(
                    topology
                        .Templates.Hashes(balancer.Software, balancer.Vip is null ? balancer.Software : "keepalived")
                        .Entries.Select(t => ("templates." + t.Key, t.Value))
                )
                .Append(("managed", ScalarValue.From(balancer.IsManaged)))
        );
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
