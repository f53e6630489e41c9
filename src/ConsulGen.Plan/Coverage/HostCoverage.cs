using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A changed key of one host that no rule judges.</summary>
/// <param name="Old">Null for a new host.</param>
internal sealed record UncheckedKey(Host? Old, Host New, string Path, SourceSpan Span);

/// <summary>Looks up the changed keys of each host in <see cref="KeyCoverage"/>.</summary>
internal static class HostCoverage
{
    public static IEnumerable<UncheckedKey> FindUnchecked(TopologyChange change)
    {
        List<(Host? Old, Host? New, ImmutableArray<KeyChange> Keys)> hosts =
        [
            .. change.Agents.Select(agent => ((Host?)agent.Old, (Host?)agent.New, agent.Keys)),
            .. change.LoadBalancers.Select(balancer => ((Host?)balancer.Old, (Host?)balancer.New, balancer.Keys)),
        ];
        var kept = hosts.FindAll(host => host.Old is not null && host.New is not null);
        foreach (var (old, next, keys) in kept)
            foreach (var key in keys.SelectMany(SplitMaps).Where(key => !IsJudged(key, next!, old)))
                yield return new UncheckedKey(old, next!, key.Path, key.Span);

        // A new host brings nothing new with the lines that it shares with running hosts.
        HashSet<SourceSpan>? running = null;
        foreach (var added in hosts.Where(host => host.Old is null).Select(host => host.New!))
            foreach (var key in ListSettings(added, change.New).Where(key => !IsJudged(key, added, old: null)))
            {
                running ??= [.. kept.SelectMany(host => ListSettings(host.New!, change.New)).Select(k => k.Span)];
                if (!running.Contains(key.Span))
                    yield return new UncheckedKey(null, added, key.Path, key.Span);
            }
    }

    /// <summary>The settings and own files that the inventory gives a host, each as a new key.</summary>
    private static IEnumerable<KeyChange> ListSettings(Host host, Topology topology)
    {
        IEnumerable<Entry> entries =
        [
            .. (host as Agent)?.DeclaredConfig.Entries ?? [],
            .. host.Settings.Entries.Where(entry => entry.Key != "ssh"),
            new Entry("files", SourceSpan.None, AgentDifference.FilesOf(topology, host)),
        ];
        return entries.SelectMany(entry => SplitMaps(new KeyChange(entry.Key, null, entry.Value, default)));
    }

    /// <summary>Turns the change of a map, or of a service's checks, into one for each value in it.</summary>
    private static IEnumerable<KeyChange> SplitMaps(KeyChange key)
    {
        if (key is { Old: ListValue before, New: ListValue after } && AreSameChecks(key.Path, before, after))
            return before.Items.Zip(after.Items).SelectMany(check =>
                SplitMaps(key with { Old = check.First, New = check.Second })
            );
        if (key.Old is not (null or MapValue) || key.New is not (null or MapValue))
            return [key];
        var old = key.Old as MapValue ?? MapValue.Empty;
        var next = key.New as MapValue ?? MapValue.Empty;
        // An empty map can turn something on, as in `sidecar_service: {}`.
        if (old.IsEmpty && next.IsEmpty && key is { Old: not null, New: null })
            return [key];
        return old
            .Entries.Concat(next.Entries)
            .Select(entry => entry.Key)
            .Distinct()
            .Where(name => !ValueComparison.AreEqual(old[name], next[name]))
            .SelectMany(name => SplitMaps(key with { Path = $"{key.Path}.{name}", Old = old[name], New = next[name] }));
    }

    private static bool AreSameChecks(string path, ListValue before, ListValue after) =>
        path.EndsWith(".checks", StringComparison.Ordinal) && before.Items.Length == after.Items.Length;

    private static bool IsJudged(KeyChange key, Host host, Host? old)
    {
        if (key.KeepsValue)
            return true;
        var names = key.Path.Split('.');
        return names switch
        {
            // The inventory doesn't show what is behind another name or path.
            ["ansible_name"] or ["consul", "binary"] or ["pid_file"] => old is null || key.IsDerived,
            ["apps", _, ..] => IsAppJudged(names[1], (Agent)host, old as Agent),
            ["backup"] => KeepsBackupFiles((old as Agent)?.Backup, ((Agent)host).Backup),
            ["consul", "service_manager"] => true,
            ["consul", "version"] => !((Agent)host).Version.IsNewerThanKnown,
            ["files" or "systemd", ..] when key.IsDerived => true,
            ["firewall"] => OnlyAddsPrivateCallers(old?.Firewall, host.Firewall),
            ["managed"] => !host.IsManaged,
            ["nginx", .., var directive] => KeyCoverage.IsJudged("nginx." + directive, key.New),
            ["recursors"] => !ListTexts(key.Old).Except(ListTexts(key.New)).Any(),
            ["services", _, ..] => ServiceCoverage.IsJudged(key, (Agent)host, old as Agent),
            _ when AgentKeys.Instance.Find(names[0]) is null => KeyCoverage.IsJudged(key.Path, key.New),
            _ => !IsWritten(names, host, old) || KeyCoverage.IsJudged("agent." + key.Path, key.New),
        };
    }

    private static IEnumerable<string> ListTexts(Value? list) => list.ListItems<ScalarValue>().Select(one => one.Text);

    /// <summary>A running app can lose its token, or its state in Consul, if its settings change.</summary>
    private static bool IsAppJudged(string name, Agent agent, Agent? old)
    {
        var before = old?.Apps.FirstOrDefault(app => app.Name == name);
        var after = agent.Apps.FirstOrDefault(app => app.Name == name);
        if (before is null)
            return true;
        // An Envoy follows its service.
        if (before.Preset == AppPreset.Envoy)
            return agent.Settings.Flag("envoy") is true;
        return ValueComparison.AreEqual(before.Settings, after?.Settings);
    }

    /// <summary>Only the host knows what is behind another path.</summary>
    private static bool KeepsBackupFiles(Backup? old, Backup? next) =>
        old is null || next is null || (old.Dir == next.Dir && (old.TokenFile ?? next.TokenFile) == next.TokenFile);

    /// <summary>The inventory doesn't show who is in a network. Risks judge a new or removed firewall.</summary>
    private static bool OnlyAddsPrivateCallers(Firewall? old, Firewall? next)
    {
        if (old is null || next is null)
            return true;
        var added = ListCallers(next).Except(ListCallers(old));
        return !ListCallers(old).Except(ListCallers(next)).Any()
            && added.All(one => one.Source == AllowedSources.Anyone || Network.IsPrivate(one.Source));

        static IEnumerable<(string Port, string Source)> ListCallers(Firewall firewall) =>
            firewall.Allowed.SelectMany(allowed => allowed.Sources, (allowed, source) => (allowed.Port, source));
    }

    /// <summary>Whether the author sets an agent's key. ConsulGen knows the effect of those that it derives.</summary>
    private static bool IsWritten(string[] names, Host host, Host? old)
    {
        return IsSetFor(host) || IsSetFor(old);

        bool IsSetFor(Host? one) =>
            one is Agent agent && (Contains(agent.DeclaredConfig, names) || IsInAclPreset(agent));

        bool IsInAclPreset(Agent agent) => names is ["acl", _, ..] && Contains(agent.Security.Acl, names[1..]);

        // A key can contain dots, such as the name of a service in `service_ttl`.
        static bool Contains(Value? value, string[] path) =>
            value is MapValue map && (map[string.Join('.', path)] is not null || Contains(map[path[0]], path[1..]));
    }
}
