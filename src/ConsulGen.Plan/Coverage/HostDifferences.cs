using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Lists the differences of hosts. It leaves out the values that ConsulGen derives from others.</summary>
internal sealed class HostDifferences(TopologyChange change)
{
    /// <summary>The key of a difference in an agent's address, if only its host knows the old or the new one.</summary>
    public const string UnknownAddressKey = "unknown_address";

    /// <summary>The key of a new path for a CA, certificate or key that no deployment installs.</summary>
    public const string ExternalTlsFileKey = "external_tls_file";

    /// <summary>The keys of an agent that are compared as apps, service instances and checks instead.</summary>
    private static readonly string[] PairedKeys = ["apps", "check", "checks", "service", "services"];

    /// <summary>The lines of the new inventory that apply to an agent that has had this role before.</summary>
    private readonly Dictionary<Role, HashSet<SourceSpan>> _linesOfRole = [];

    private IEnumerable<Host> KeptHosts =>
        change.Old.Hosts.Where(host => change.Pairs.Hosts.FindSuccessor(host) is not null);

    /// <summary>The lines of the old inventory that apply to a host that stays.</summary>
    private HashSet<SourceSpan> KeptLines =>
        field ??= [.. HostLines.List(KeptHosts).Select(origin => origin.Span)];

    public IEnumerable<Difference> List()
    {
        var agents = change.Pairs.Agents.SelectMany(agent => ForKeptHost(agent.Old!, agent.Agent, agent.Keys));
        var balancers = change
            .LoadBalancers.Where(balancer => balancer is { Old: not null, New: not null })
            .SelectMany(balancer => ForKeptHost(balancer.Old!, balancer.New!, balancer.Keys));
        var added = change.Hosts.Where(host => host.Update == HostUpdate.Add).Select(host => host.Host);
        var removed = change.Hosts.Where(host => host.Update == HostUpdate.Remove).Select(host => host.Host);
        return [.. agents, .. balancers, .. added.SelectMany(ForAddedHost), .. removed.SelectMany(ForRemovedHost)];
    }

    private IEnumerable<Difference> ForKeptHost(Host old, Host next, ImmutableArray<KeyChange> keys)
    {
        if (keys.IsEmpty)
            return [];
        var settings = keys
            .Where(key => !key.KeepsValue && !PairedKeys.Contains(key.KeyPath.Root))
            .Where(key => old.Role == next.Role || !FollowsRole(key, next.Role))
            .SelectMany(key => ForSetting(key.Path, key.Old, key.New, old, next));
        if (old is Agent oldAgent && next is Agent agent)
            settings = settings.Concat(keys.Select(key => ForHostFact(key, oldAgent, agent)).OfType<Difference>());
        return settings.Concat(ForNodeChecks(old, next)).Select(found => found with { OldHost = old, NewHost = next });
    }

    /// <summary>
    /// Whether a host with another role only takes a line that the hosts of that role have already, or leaves one that
    /// other hosts keep. An added or a removed host would do the same.
    /// </summary>
    private bool FollowsRole(KeyChange key, Role role)
    {
        if (key.New is null)
            return key.Old is not null && KeptLines.Contains(key.Old.Span);
        var staying = change.Pairs.Agents.Where(agent => agent.Old!.Role == role && agent.Agent.Role == role);
        var lines = HostLines.List(staying.Select(agent => agent.Agent)).Select(origin => origin.Span);
        return _linesOfRole.GetOrAdd(role, _ => [.. lines]).Contains(key.New.Span);
    }

    /// <summary>Returns the difference if only the host knows what the key's change means, written or not.</summary>
    private Difference? ForHostFact(KeyChange key, Agent old, Agent next)
    {
        if (key.KeepsValue)
            return null;
        if (key.Path is "address" or "advertise_addr" or "bind_addr" && HasUnknownAddress(old, next))
            return new Difference(UnknownAddressKey, key.Path, key.Old, key.New);
        var isTlsFile = key.KeyPath.Name is "ca_file" or "ca_path" or "cert_file" or "key_file"
            && KeyEffects.IsTls(key.Path);
        // An interface that loses its own file uses the default one.
        var file = key.New ?? (key.KeyPath.Root == "tls" ? next.Config.At("tls", "defaults", key.KeyPath.Name) : null);
        if (isTlsFile && old.Tls.IsOn && file is ScalarValue path && !IsInstalled(path.Text))
            return new Difference(ExternalTlsFileKey, key.Path, key.Old, key.New);
        return null;

        bool IsInstalled(string path) => change.New.RequiredSecrets.For(next).Any(copy => copy.Path == path);
    }

    /// <summary>Whether the agent counts as the same, although a template or a name can give another address.</summary>
    private static bool HasUnknownAddress(Agent old, Agent next)
    {
        var before = HostIdentity.FromHost(old);
        var after = HostIdentity.FromHost(next);
        return old.AdvertisedAddress != next.AdvertisedAddress
            && (before.Advertised is null || after.Advertised is null)
            && before.IsSameHost(after);
    }

    /// <summary>The host itself, and those of its lines that it neither inherits nor shares with its group.</summary>
    private IEnumerable<Difference> ForAddedHost(Host host)
    {
        yield return DescribeHost("the new", host) with { NewHost = host };
        var pair = change.Pairs.Hosts.Find(host);
        if (pair.IsSuccession && host is Agent)
            yield break;
        var precedent = pair.Old is null ? [] : ListWrittenLines(pair.Old, change.OldOf(host.Datacenter));
        var own = ListWrittenLines(host, change.New).Where(line => !change.Pairs.Hosts.IsInherited(line.Span));
        foreach (var line in own)
            if (!precedent.Any(old => old.Name == line.Name && HasSameValue(old, line)))
                yield return line with { NewHost = host };

        bool HasSameValue(Difference old, Difference next) =>
            ValueComparison.AreEqual(old.New, next.New)
            || ValueComparison.AreEqual(HostPairs.Transfer(old.New!, pair.Old!, host), next.New);
    }

    private IEnumerable<Difference> ForRemovedHost(Host host)
    {
        var lines = ListRemovedLines(host).Where(line => !KeptLines.Contains(line.Span));
        return lines.Prepend(DescribeHost("the removed", host)).Select(line => line with { OldHost = host });
    }

    private static Difference DescribeHost(string adjective, Host host) =>
        new(host.Role.Key, $"{adjective} {(host is Agent ? "agent" : "proxy")}", null, null) { Span = host.Span };

    private static IEnumerable<Difference> ListWrittenLines(Host host, Topology topology)
    {
        IEnumerable<Entry> entries =
        [
            .. (host as Agent)?.DeclaredConfig.Without(PairedKeys).Entries ?? [],
            .. host.Settings.Without("ssh").Entries,
            new Entry("files", SourceSpan.None, AgentDifference.FilesOf(topology, host)),
        ];
        var settings = entries.SelectMany(entry => ForSetting(entry.Key, null, entry.Value, null, host));
        return settings.Concat(ForNodeChecks(null, host));
    }

    private static IEnumerable<Difference> ForNodeChecks(Host? old, Host next)
    {
        var before = ListChecks(old).Select(check => (MapValue)HostPairs.Transfer(check, old!, next));
        return from check in Difference.SplitChecks("check", before, ListChecks(next))
               select new Difference("agent." + check.Path, check.Path, check.Old, check.New);

        static IEnumerable<MapValue> ListChecks(Host? host) =>
            host is Agent agent ? ServiceCheck.FromAgent(agent, serviceId: null).Select(c => c.Definition) : [];
    }

    /// <summary>
    /// Lists the watches and custom files of a removed host, because they can do work for the whole cluster.
    /// </summary>
    private IEnumerable<Difference> ListRemovedLines(Host host)
    {
        var files = AgentDifference.FilesOf(change.OldOf(host.Datacenter), host);
        var watches = (host as Agent)?.DeclaredConfig["watches"];
        return ForSetting("files", files, null, host, null).Concat(ForSetting("watches", watches, null, host, null));
    }

    private static IEnumerable<Difference> ForSetting(string root, Value? before, Value? after, Host? old, Host? next)
    {
        foreach (var (path, was, becomes) in Difference.Split(root, before, after))
        {
            var names = new KeyPath(path).Names;
            // Consul has an internal key with the name of the inventory's `consul`.
            var isKeyOfConsul = names[0] != "consul" && AgentKeys.Instance.Find(names[0]) is not null;
            if (isKeyOfConsul)
            {
                if (IsWritten(names, old) || IsWritten(names, next))
                    yield return new Difference("agent." + path, path, was, becomes);
            }
            else if (names is ["nginx", .., NginxOverrides.Upstream, "server"])
                foreach (var (name, oldValue, newValue) in CompareParameters(was, becomes))
                    yield return new Difference("nginx.server." + name, path, oldValue, newValue);
            else if (names is ["nginx", .., var directive])
                yield return new Difference("nginx." + directive, path, was, becomes);
            else if (!CanBeDerived(names) || !IsDerived(was, becomes))
                yield return new Difference(path, path, was, becomes);
        }

        static bool CanBeDerived(string[] names) =>
            names is ["systemd", ..] or ["consul", "binary" or "unit_dir"];
    }

    /// <summary>Compares the parameters of nginx's <c>server</c>, such as <c>max_fails=3 backup</c>.</summary>
    private static IEnumerable<(string Name, Value? Old, Value? New)> CompareParameters(Value? old, Value? next)
    {
        return Difference.CompareFields(Parse(old), Parse(next));

        static MapValue Parse(Value? directive) =>
            MapValue.Derived(
                from word in (directive?.Texts() ?? []).SelectMany(text => text.Split(' '))
                where word != ""
                let parts = word.Split('=', 2)
                group new ScalarValue(ScalarKind.String, parts[^1]) { Origin = directive!.Origin } by parts[0] into same
                select (same.Key, (Value)same.Last())
            );
    }

    public static bool IsDerived(Value? old, Value? next) =>
        old?.Span.Exists is not true && next?.Span.Exists is not true;

    /// <summary>Whether the author sets an agent's key.</summary>
    private static bool IsWritten(string[] names, Host? host)
    {
        if (host is not Agent agent)
            return false;
        return Contains(agent.DeclaredConfig, names)
            || (names is ["acl", _, ..] && Contains(agent.Security.Acl, names[1..]));

        // A key can contain dots, such as the name of a service in `service_ttl`.
        static bool Contains(Value? value, string[] path) =>
            value is MapValue map
            && path.Length > 0
            && (map[string.Join('.', path)] is not null || Contains(map[path[0]], path[1..]));
    }
}
