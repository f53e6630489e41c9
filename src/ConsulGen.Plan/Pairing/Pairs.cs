using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>An app on one host.</summary>
internal sealed record AppInstance(Agent Agent, App App)
{
    /// <summary>Whether both belong to one cluster of Vault or Patroni: they share their keys or a service.</summary>
    public bool SharesStateWith(AppInstance other)
    {
        if (App.Preset != other.App.Preset || App.Preset.Owned.IsEmpty)
            return false;
        var prefix = App.FindStatePrefix(Agent);
        var sharesKeys = !string.IsNullOrEmpty(prefix) && prefix == other.App.FindStatePrefix(other.Agent);
        return sharesKeys || App.ServiceNames.Intersect(other.App.ServiceNames).Any();
    }
}

/// <summary>
/// Settles which thing of the new inventory follows which of the old one. Rules judge these pairs, and never search for
/// a predecessor themselves. Immutable.
/// </summary>
internal sealed class Pairs
{
    private static readonly Relation[] Successions = [Relation.Same, Relation.Replacement];

    private readonly TopologyChange _change;
    private readonly Dictionary<Topology, FirewallDifference> _firewalls = [];
    private readonly Dictionary<InstanceKey, ServiceInstance> _successors = [];
    private readonly Dictionary<InstanceKey, ServiceInstance> _predecessors = [];

    public Pairs(TopologyChange change)
    {
        _change = change;
        Hosts = new HostPairs(change);
        Agents = [.. change.Agents.Select(CompareWithPredecessor).OfType<AgentChange>()];
        Instances = [.. change.Datacenters.SelectMany(PairInstances)];
        Apps = [.. change.Datacenters.SelectMany(PairApps)];
        Holders = [.. PairHolders()];
        Lookups = [.. change.Datacenters.SelectMany(d => new LookupPairs(change, Hosts, d.Name).Find())];
        var kept = change.Datacenters.Where(d => d is { Old: not null, New: not null }).ToList();
        Keys = [.. kept.SelectMany(PairKeys)];
        Entries = [.. kept.SelectMany(PairEntries).Distinct()];

        foreach (var pair in Instances)
        {
            if (!pair.IsSuccession)
                continue;
            _successors[InstanceKey.From(pair.Old)] = pair.New;
            _predecessors[InstanceKey.From(pair.New)] = pair.Old;
        }
    }

    public HostPairs Hosts { get; }

    /// <summary>
    /// The agents that stay, and the new ones that replace another, each compared with its predecessor. Programs on a
    /// host notice these changes, whereas the deployment follows <see cref="TopologyChange.Agents"/>.
    /// </summary>
    public ImmutableArray<AgentChange> Agents { get; }

    /// <summary>Both sides of a pair have the same service name, ignoring case.</summary>
    public ImmutableArray<Pair<ServiceInstance>> Instances { get; }

    /// <summary>Without Envoy, which follows from its service.</summary>
    public ImmutableArray<Pair<AppInstance>> Apps { get; }

    /// <summary>Those of the clusters that have ACLs before and after the change.</summary>
    public ImmutableArray<Pair<TokenHolder>> Holders { get; }

    /// <summary>The look-ups of the new inventory. One is split if its hosts had different answers.</summary>
    public ImmutableArray<LookupChange> Lookups { get; }

    /// <summary>The look-ups that certainly lose their answer. Other rules don't repeat what these show.</summary>
    public List<LookupChange> BrokenLookups => field ??= [.. Lookups.Where(l => l.Impact == LookupImpact.Broken)];

    /// <summary>The keys of the KV store. A key replaces one with another name if its readers move to it.</summary>
    public ImmutableArray<Pair<KvPair>> Keys { get; }

    /// <summary>The configuration entries in Consul, whether a deployment or the leader writes them.</summary>
    public ImmutableArray<Pair<ConfigEntry>> Entries { get; }

    private HashSet<string> HostsWithoutDns =>
        field ??= [
            .. from lookup in BrokenLookups
            where lookup is { LostWay: not null, New.UsesDns: true }
            from host in lookup.New.Hosts
            select host.BundlePath,
        ];

    /// <summary>Null if the instance is removed.</summary>
    public ServiceInstance? FindSuccessor(ServiceInstance old) => _successors.GetValueOrDefault(InstanceKey.From(old));

    /// <summary>Null if the instance is added.</summary>
    public ServiceInstance? FindPredecessor(ServiceInstance next) =>
        _predecessors.GetValueOrDefault(InstanceKey.From(next));

    /// <summary>Those of <see cref="Agents"/> that are in a datacenter after the change.</summary>
    public IEnumerable<AgentChange> AgentsIn(DatacenterChange datacenter) =>
        Agents.Where(agent => agent.Agent.Datacenter == datacenter.Name);

    /// <summary>Whether one of <see cref="BrokenLookups"/> shows that a host can no longer ask through DNS.</summary>
    public bool LosesDns(Host host) => HostsWithoutDns.Contains(host.BundlePath);

    /// <summary>Pairs the health checks of one service or node. Their order doesn't matter.</summary>
    public static List<Pair<MapValue>> PairChecks(IEnumerable<MapValue> old, IEnumerable<MapValue> next)
    {
        var matcher = new Matcher<MapValue>(old, next);
        matcher.Match(Relation.Same, _ => "check", similarity: CountEqualFields);
        return matcher.ToPairs();
    }

    private AgentChange? CompareWithPredecessor(AgentChange agent)
    {
        if (agent.New is not { } next)
            return null;
        if (agent.Old is not null)
            return agent;
        if (Hosts.Find(next) is not { Relation: Relation.Replacement, Old: Agent old })
            return null;
        var running = _change.OldOf(next.Datacenter);
        var settings = new AgentDifference(running, _change.New).Compare(old, next);
        var keys = settings.RemoveAll(key => IsOwnedByMachine(key, old, next));
        var firewalls = _firewalls.GetOrAdd(running, _ => new(running, _change.New));
        var firewall = firewalls.Compare(old, next, hasOtherRules: false);
        return agent with { Old = old, Keys = firewall is null ? keys : keys.Add(firewall) };
    }

    /// <summary>Whether a key differs only because the hosts are two machines.</summary>
    private static bool IsOwnedByMachine(KeyChange key, Agent old, Agent next)
    {
        if (key.KeyPath.Root is "ansible_name" or "managed" or "node_id" or "pool" or "ssh")
            return true;
        return key.Old is not null && ValueComparison.AreEqual(HostPairs.Transfer(key.Old, old, next), key.New);
    }

    private List<Pair<ServiceInstance>> PairInstances(DatacenterChange datacenter)
    {
        var matcher = new Matcher<ServiceInstance>(
            _change.OldOf(datacenter.Name).Effects.Catalog.ListInstances(datacenter.Name),
            _change.Result.Effects.Catalog.ListInstances(datacenter.Name)
        );
        matcher.Match(Relation.Same, IdentifyExternal, similarity: Compare);
        foreach (var relation in Successions)
            MatchOnHosts(relation);
        matcher.Match(Relation.Replacement, NameService, similarity: Compare);
        MatchOnHosts(Relation.Addition);
        matcher.Match(Relation.Addition, NameService, similarity: Compare);
        return matcher.ToPairs();

        void MatchOnHosts(Relation relation) =>
            matcher.Match(
                relation,
                old => (NameService(old), old.Agent.BundlePath),
                next => (NameService(next), Hosts.FindOldPath(next.Agent, relation)),
                Compare
            );

        static string NameService(ServiceInstance instance) => instance.Name.ToLowerInvariant();

        static object? IdentifyExternal(ServiceInstance instance) =>
            instance.IsExternal ? (NameService(instance), instance.Id) : null;

        static int Compare(ServiceInstance old, ServiceInstance next) =>
            CountEqualFields(old.Definition, next.Definition);
    }

    private List<Pair<AppInstance>> PairApps(DatacenterChange datacenter)
    {
        var matcher = new Matcher<AppInstance>(ListApps(datacenter.Old), ListApps(datacenter.New));
        foreach (var relation in Successions)
        {
            MatchOnHosts(relation, app => app.Name);
            MatchOnHosts(relation, app => relation == Relation.Same ? app.Preset : NameWork(app));
        }

        matcher.Match(Relation.Replacement, instance => instance.App.Name, similarity: Compare);
        // The members of one cluster of Vault or Patroni belong together in any group.
        matcher.Match(Relation.Addition, instance => instance.App.Preset, similarity: CompareMembers);
        MatchOnHosts(Relation.Addition, app => app.Name);
        return matcher.ToPairs();

        void MatchOnHosts(Relation relation, Func<App, object> key) =>
            matcher.Match(
                relation,
                old => (key(old.App), old.Agent.BundlePath),
                next => (key(next.App), Hosts.FindOldPath(next.Agent, relation)),
                Compare
            );

        // On another machine, an own app with another name is the same only if it registers and uses the same.
        static object NameWork(App app)
        {
            var names = app.ServiceNames.Concat(app.Settings.Map("uses").Texts()).DefaultIfEmpty(app.Name);
            return app.Preset == AppPreset.Generic ? string.Join('\n', names) : app.Preset;
        }

        static int Compare(AppInstance old, AppInstance next) => CountEqualFields(old.App.Settings, next.App.Settings);

        static int CompareMembers(AppInstance old, AppInstance next) =>
            old.SharesStateWith(next) ? Compare(old, next) : -1;

        static IEnumerable<AppInstance> ListApps(Datacenter? datacenter) =>
            from agent in datacenter?.Agents ?? []
            from app in agent.Apps
            where app.Preset != AppPreset.Envoy
            select new AppInstance(agent, app);
    }

    private IEnumerable<Pair<TokenHolder>> PairHolders()
    {
        var rights = _change.New.Effects.Rights;
        foreach (var cluster in rights.Holders.Where(holder => holder.App is null).GroupBy(holder => holder.Primary))
        {
            var running = _change.OldOf(cluster.Key);
            var primaries = running.RequiredSecrets.Acl.Select(acl => acl.Primary).ToList();
            // A secondary datacenter that becomes the primary keeps its copies.
            var primary = primaries.Contains(cluster.Key) ? cluster.Key : primaries.FirstOrDefault();
            if (primary is null)
                continue;
            var before = running.Effects.Rights.Holders.Where(h => h.App is null && h.Primary == primary);
            var matcher = new Matcher<TokenHolder>(before, cluster);
            matcher.Match(Relation.Same, holder => holder.Id);
            matcher.Match(Relation.Replacement, NameKind, similarity: ComparePolicies);
            foreach (var pair in matcher.ToPairs())
                yield return pair;

            foreach (var (old, next, relation) in Apps.Where(app => app.New?.Agent.Acl.Primary == cluster.Key))
            {
                var predecessor = old is null ? null : running.Effects.Rights.FindForApp(old.Agent, old.App);
                if (rights.FindForApp(next!.Agent, next.App) is { } holder)
                    yield return new(predecessor, holder, predecessor is null ? Relation.None : relation);
            }
        }

        // Those who log in name their auth method, so only its binding rules can get other names.
        static object NameKind(TokenHolder holder) =>
            holder.User.Kind == UserKind.AuthMethod ? holder.User : holder.User.Kind;
    }

    /// <summary>A renamed token, role or binding rule keeps its rules, or has no policy that it lacked.</summary>
    private static int ComparePolicies(TokenHolder old, TokenHolder next)
    {
        var before = old.Rights.Grants.Select(grant => grant.Source).ToHashSet();
        var after = next.Rights.Grants.Select(grant => grant.Source).ToHashSet();
        var hasSameResources = old.Rights.Resources.ToHashSet().SetEquals(next.Rights.Resources);
        return Similarity.RequireAny(hasSameResources, before.SetEquals(after), before.IsSupersetOf(after));
    }

    private List<Pair<KvPair>> PairKeys(DatacenterChange datacenter)
    {
        var readers = Lookups.Where(lookup => lookup is { Old: not null, New.Target.Kind: TargetKind.Key });
        var moves = readers.Where(lookup => lookup.Old!.Target != lookup.New.Target).ToList();
        var matcher = new Matcher<KvPair>(ListKeys(_change.OldOf(datacenter.Name)), ListKeys(_change.New));
        matcher.Match(Relation.Same, pair => pair.Key);
        matcher.Match(Relation.Replacement, pair => pair.Key, FindOldName);
        return matcher.ToPairs();

        IEnumerable<KvPair> ListKeys(Topology topology) =>
            topology.KvPairs.Where(pair => pair.Datacenter == datacenter.Name);

        // If a key's readers have moved from another name or prefix, the key with that name is its predecessor.
        string? FindOldName(KvPair pair)
        {
            var move = moves.Find(lookup => lookup.New.Target.Includes(pair));
            return move is null ? null : move.Old!.Target.Name + pair.Key[move.New.Target.Name.Length..];
        }
    }

    private List<Pair<ConfigEntry>> PairEntries(DatacenterChange datacenter)
    {
        var running = _change.OldOf(datacenter.Name).LiveEntriesIn(datacenter.Name);
        var matcher = new Matcher<ConfigEntry>(running, _change.Result.LiveEntriesIn(datacenter.Name));
        matcher.Match(Relation.Same, entry => entry.Id);
        return matcher.ToPairs();
    }

    private static int CountEqualFields(MapValue old, MapValue next) =>
        old.Entries.Count(entry => ValueComparison.AreEqual(entry.Value, next[entry.Key]));
}

/// <summary>Identifies a service instance within one inventory.</summary>
internal readonly record struct InstanceKey(string Datacenter, string Host, string Id)
{
    public static InstanceKey From(ServiceInstance instance) =>
        new(instance.Agent.Datacenter, instance.Agent.Name, instance.Id);
}
