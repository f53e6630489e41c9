using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Lists the differences of hosts. It leaves out the values that ConsulGen derives from others.</summary>
internal sealed class HostDifferences(TopologyChange change)
{
    private readonly List<(Host? Old, Host? New, ImmutableArray<KeyChange> Keys)> _hosts =
    [
        .. change.Agents.Select(agent => ((Host?)agent.Old, (Host?)agent.New, agent.Keys)),
        .. change.LoadBalancers.Select(balancer => ((Host?)balancer.Old, (Host?)balancer.New, balancer.Keys)),
    ];

    /// <summary>The lines of both inventories that apply to a host that stays.</summary>
    private HashSet<SourceSpan> SharedLines => field ??= FindSharedLines();

    public IEnumerable<Difference> List()
    {
        foreach (var (old, next, keys) in _hosts)
        {
            var differences = old is null || next is null ? ForWholeHost(old, next) : ForKeptHost(old, next, keys);
            foreach (var difference in differences.Concat(ForApps(old as Agent, next as Agent)))
                yield return difference with { OldHost = old, NewHost = next };
        }
    }

    /// <summary>Compares two definitions of a service. One of them can be null.</summary>
    public static IEnumerable<Difference> ForService(string id, MapValue? old, MapValue? next)
    {
        var written = Difference.Split("", old, next).Where(value => !IsDerived(value.Old, value.New));
        foreach (var (path, before, after) in written)
        {
            var key = path
                .Replace(".connect.sidecar_service.", ".", StringComparison.Ordinal)
                .Replace(".checks", ".check", StringComparison.Ordinal);
            yield return new("services" + key, $"services.{id}{path}", before, after)
            {
                OldOwner = old,
                NewOwner = next,
            };
        }
    }

    private static IEnumerable<Difference> ForKeptHost(Host old, Host next, ImmutableArray<KeyChange> keys)
    {
        var blocks = keys.Where(key => !key.KeepsValue).ToLookup(key => key.Path.Split('.')[0]);
        var settings = blocks
            .Where(block => block.Key != "apps")
            .SelectMany(block => block)
            .Where(key => !key.Path.StartsWith("services.", StringComparison.Ordinal))
            .SelectMany(key => ForSetting(key.Path, key.Old, key.New, old, next));
        return blocks.Contains("services") ? settings.Concat(ForServices(old as Agent, next as Agent)) : settings;
    }

    /// <summary>The host itself, and those of its lines that it shares with no host that stays.</summary>
    private IEnumerable<Difference> ForWholeHost(Host? old, Host? next)
    {
        var host = (next ?? old)!;
        var name = $"{(old is null ? "the new" : "the removed")} {(host is Agent ? "agent" : "proxy")}";
        var lines = old is null ? ListNewLines(host) : ListRemovedLines(host);
        var own = lines.Where(line => !SharedLines.Contains(line.Span));
        return own.Prepend(new Difference(host.Role.Key, name, null, null) { Span = host.Span });
    }

    private IEnumerable<Difference> ListNewLines(Host host)
    {
        IEnumerable<Entry> entries =
        [
            .. (host as Agent)?.DeclaredConfig.Entries ?? [],
            .. host.Settings.Without("ssh").Entries,
            new Entry("files", SourceSpan.None, AgentDifference.FilesOf(change.New, host)),
        ];
        var settings = entries.SelectMany(entry => ForSetting(entry.Key, null, entry.Value, null, host));
        return change.Old.Datacenters.IsEmpty ? settings : settings.Concat(ForServices(null, host as Agent));
    }

    /// <summary>With its watches and own files, a host can do work for the whole cluster.</summary>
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
            var names = path.Split('.');
            // Consul has an internal key with the name of the inventory's `consul`.
            if (names[0] != "consul" && AgentKeys.Instance.Find(names[0]) is not null)
            {
                if (IsWritten(names, old) || IsWritten(names, next))
                    yield return new Difference("agent." + path, path, was, becomes);
            }
            else if (names is ["nginx", .., var directive])
                yield return new Difference("nginx." + directive, path, was, becomes);
            else if (
                names is not (["files" or "systemd", ..] or ["consul", "binary" or "unit_dir"])
                || !IsDerived(was, becomes)
            )
                yield return new Difference(path, path, was, becomes);
        }
    }

    private static IEnumerable<Difference> ForServices(Agent? old, Agent? next) =>
        Difference
            .CompareFields(IndexServices(old), IndexServices(next))
            .SelectMany(service => ForService(service.Key, service.Old as MapValue, service.New as MapValue));

    private static MapValue IndexServices(Agent? agent) =>
        MapValue.Derived((agent?.Services ?? []).Select(service => (service.Id, (Value)service.Definition)));

    private static IEnumerable<Difference> ForApps(Agent? old, Agent? next)
    {
        foreach (var (name, before, after) in Difference.CompareFields(IndexApps(old), IndexApps(next)))
        {
            if (before is null || after is null)
            {
                var span = (after is null ? old : next)!.Apps.First(app => app.Name == name).Span;
                yield return new Difference("apps", $"apps.{name}", before, after) { Span = span };
                continue;
            }

            foreach (var (key, was, becomes) in Difference.CompareFields((MapValue)before, (MapValue)after))
                yield return new Difference($"apps.{key}", $"apps.{name}.{key}", was, becomes);
        }
    }

    /// <summary>An Envoy follows from its service and the key <c>envoy</c>.</summary>
    private static MapValue? IndexApps(Agent? agent) =>
        agent is null or { Apps.IsEmpty: true }
            ? null
            : MapValue.Derived(
                from app in agent.Apps
                where app.Preset != AppPreset.Envoy
                select (app.Name, (Value)app.HideTexts())
            );

    private HashSet<SourceSpan> FindSharedLines()
    {
        var lines = new HashSet<SourceSpan>();
        var visited = new HashSet<Value>();
        var kept = _hosts.Where(host => host.Old is not null && host.New is not null);
        foreach (var host in kept.SelectMany(host => new[] { host.Old!, host.New! }))
        {
            lines.UnionWith(host.CustomFiles.Select(file => file.Source.Span));
            Add(host.Settings);
            Add((host as Agent)?.DeclaredConfig);
            Add((host as Agent)?.DeclaredServices);
        }

        return lines;

        void Add(Value? value)
        {
            if (value is null || !visited.Add(value))
                return;
            lines.Add(value.Span);
            foreach (var entry in (value as MapValue)?.Entries ?? [])
                Add(entry.Value);
        }
    }

    private static bool IsDerived(Value? old, Value? next) =>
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
