using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Compares two topologies, in linear time.</summary>
internal static class TopologyDifference
{
    /// <param name="withFiles">False if one of them has errors, so that its bundle can't be built.</param>
    public static TopologyChange Compare(Topology old, Topology next, bool withFiles = true) =>
        new(old, next, CompareHosts(old, next, withFiles)) { HasFiles = withFiles };

    /// <inheritdoc cref="Compare"/>
    public static HostChanges CompareHosts(Topology old, Topology next, bool withFiles)
    {
        var difference = new AgentDifference(old, next);
        var updates = new HostUpdates(old, next, withFiles);
        var matches = HostMatching.Match(old, next).ToArray();
        ParallelWork.For(matches.Length, i => matches[i] = CompareAgent(matches[i]));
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
        return new HostChanges([.. datacenters], agents, CompareLoadBalancers(old, next, updates));

        AgentChange CompareAgent(AgentChange agent)
        {
            if (agent is not { Old: { } before, New: { } after })
                return agent with { Update = agent.Old is null ? HostUpdate.Add : HostUpdate.Remove };
            var host = updates.Compare(before, after, difference.Compare(before, after));
            return agent with { Update = host.Update, Keys = host.Keys, Files = host.Files };
        }
    }

    /// <summary>The team's own templates that are new, changed or removed, with their hashes.</summary>
    public static List<KeyChange> CompareTemplates(Topology old, Topology next) =>
        CompareTemplateInputs(old.Templates.Hashes(), next.Templates.Hashes());

    public static List<KeyChange> CompareTemplateInputs(MapValue old, MapValue next) =>
        [.. CompareKeys(old, next).Select(key => key with { Path = "templates." + key.Path })];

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
        HostUpdates updates
    )
    {
        var unmatched = old.LoadBalancers.DistinctBy(b => b.BundlePath).ToDictionary(b => b.BundlePath);
        var changes = new List<LoadBalancerChange>();
        foreach (var balancer in next.LoadBalancers)
        {
            if (!unmatched.Remove(balancer.BundlePath, out var former))
            {
                changes.Add(new LoadBalancerChange(null, balancer, []) { Update = HostUpdate.Add });
                continue;
            }

            var keys = CompareKeys(ListSettings(former, old, balancer), ListSettings(balancer, next, former));
            var host = updates.Compare(former, balancer, [.. keys.Select(ClassifyForLoadBalancer)]);
            changes.Add(new(former, balancer, host.Keys) { Update = host.Update, Files = host.Files });
        }

        foreach (var removed in unmatched.Values)
            changes.Add(new LoadBalancerChange(removed, null, []) { Update = HostUpdate.Remove });
        return StableOrder.Sort(changes, (a, b) => CompareNames(a.Balancer, b.Balancer));
    }

    private static IEnumerable<KeyChange> CompareKeys(MapValue before, MapValue after)
    {
        var keys = before.Entries.Select(e => e.Key).Union(after.Entries.Select(e => e.Key));
        foreach (var key in keys.Order(StringComparer.Ordinal))
        {
            var (old, next) = (before[key], after[key]);
            if (!ValueComparison.AreEqual(old, next))
                yield return new KeyChange(key, old, next, ChangeClass.NoEffect);
        }
    }

    private static KeyChange ClassifyForLoadBalancer(KeyChange key) =>
        LevelKey.Find(key.Path)?.NoRestartReason is { } reason
            ? key with { Note = reason }
            : key with { Class = key.Path == "software" ? ChangeClass.Restart : ChangeClass.Reload };

    private static List<string> ListNeighbors(LoadBalancer balancer, Topology topology)
    {
        var others = topology.MachineOf(balancer).LoadBalancers.Where(b => b.BundlePath != balancer.BundlePath);
        return [.. others.Select(b => $"{b.Name} of {b.Datacenter}")];
    }

    /// <summary>What defines a load balancer, under the keys that a plan shows.</summary>
    /// <param name="other">The same load balancer in the other inventory.</param>
    private static MapValue ListSettings(LoadBalancer balancer, Topology topology, LoadBalancer other)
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
        {
            settings.Add(("vip", vip));
            // The order of the machines decides which of them has the address.
            var machines = topology.SharingVip(balancer).Select(peer => peer.Address);
            if (other.Vip is not null)
                settings.Add(("shares_vip_with", ListValue.From(machines)));
            if (VipPassword.FileOf(topology) is { } file)
                settings.Add(($"secrets.{VipPassword.Name}", ScalarValue.From(file)));
        }

        // A load balancer that is added or removed changes the proxy that others on the machine share.
        if (ListNeighbors(balancer, topology) is { Count: > 0 } neighbors)
            settings.Add(("shares_machine_with", ListValue.From(neighbors)));
        var files = AgentDifference.FilesOf(topology, balancer, other);
        settings.AddRange(files.Entries.Select(file => ("files." + file.Key, file.Value)));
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
