using System.Collections.Concurrent;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Compares the old and new settings of an agent: configuration, services, installation and unit.
/// </summary>
internal sealed class AgentDifference(Topology oldTopology, Topology newTopology)
{
    private readonly Func<SecretValue, SecretValue, bool> _isSameSecret = (old, next) =>
        old.Name == next.Name && Source(oldTopology, old) == Source(newTopology, next);

    private readonly bool _hasLoadBalancers = oldTopology.LoadBalancers.Any() || newTopology.LoadBalancers.Any();

    /// <summary>Up to this number of services, comparing their IDs in a loop replaces the dictionaries.</summary>
    private const int FewServices = 16;

    // Caches the settings of each installation, which the hosts of a group share. Several threads use the cache.
    private readonly ConcurrentDictionary<ConsulInstall, MapValue> _installations = new(
        ReferenceEqualityComparer.Instance
    );

    /// <summary>A value that differs, before it is known what the agent needs to apply it.</summary>
    private readonly record struct ChangedValue(string Path, Value? Old, Value? New);

    private sealed record RenamedValue(KeyRename Rename, Value? Old, Value? New);

    public ImmutableArray<KeyChange> Compare(Agent old, Agent next)
    {
        var changes = new List<ChangedValue>();
        CollectSettings(old, next, changes);
        if (oldTopology.HasCustomFiles || newTopology.HasCustomFiles)
            Collect("files.", FilesOf(oldTopology, old, next), FilesOf(newTopology, next, old), changes);
        CollectHostFacts(old, next, changes);
        CollectBackup(old.ActiveBackup, next.ActiveBackup, changes);
        if (!old.Apps.IsEmpty || !next.Apps.IsEmpty)
            CollectApps(old, next, changes);
        // Only load balancers and `tls.names` can change the names in a certificate without any other change.
        if (_hasLoadBalancers || changes.Count > 0 || !IsSame(old.Security.Tls?["names"], next.Security.Tls?["names"]))
            CollectCertificateNames(old, next, changes);
        if (changes.Count == 0)
            return [];

        RemoveRepeated(changes, "address", shownBy: "bind_addr");
        RemoveRepeated(changes, "host", shownBy: "node_name");
        RemoveRepeated(changes, "wan_address", shownBy: "advertise_addr_wan");
        return ClassifyAll(old, next, changes);
    }

    private ImmutableArray<KeyChange> ClassifyAll(Agent old, Agent next, List<ChangedValue> changes)
    {
        var renames = RemoveRenames(changes, old, next);
        List<KeyChange> keys =
        [
            .. changes.Select(change => Classify(change.Path, change.Old, change.New)),
            .. renames.Select(renamed => renamed.Rename.Change(renamed.Old, renamed.New, next, Classify)),
        ];
        return [.. keys.OrderBy(k => k.Path, StringComparer.Ordinal)];

        KeyChange Classify(string path, Value? before, Value? after)
        {
            if (!MeanTheSame(before, after))
                return KeyEffects.Classify(path, before, after, old, next);
            return new KeyChange(path, before, after, ChangeClass.NoEffect)
            {
                KeepsValue = true,
                Note = "the same secret with another name",
            };
        }
    }

    private void CollectSettings(Agent old, Agent next, List<ChangedValue> changes)
    {
        Collect("", old.Config, next.Config, changes);
        CollectServices(old, next, changes);
        Collect("consul.", InstallationOf(old), InstallationOf(next), changes);
        if (old.Install.Method != next.Install.Method)
            changes.Add(new("consul.install", old.Install.Source["install"], next.Install.Source["install"]));
        // Each version has its own checksums.
        if (old.Version == next.Version)
            Collect("consul.sha256.", old.Install.Source.Map("sha256"), next.Install.Source.Map("sha256"), changes);
        Collect("", old.Settings, next.Settings, changes);

        // Only clients have the unit that `rejoin` controls.
        if (next.IsServer)
            changes.RemoveAll(change => change.Path == "rejoin");
        if (old.Pool is { } oldPool && next.Pool is { } newPool)
        {
            Collect("pool.", oldPool.Source, newPool.Source, changes);
            CollectText("networks", string.Join(", ", oldPool.Networks), string.Join(", ", newPool.Networks), changes);
        }
    }

    /// <summary>Compares the effective values, so a removed key shows as its default.</summary>
    private void CollectBackup(Backup? old, Backup? next, List<ChangedValue> changes)
    {
        if (old is null && next is null)
            return;
        CollectText("backup.after", DescribeCommand(old), DescribeCommand(next), changes);
        if (old is null || next is null)
            CollectText("backup", Summarize(old), Summarize(next), changes);
        else
            Collect("backup.", ListSettings(old), ListSettings(next), changes);

        static string? DescribeCommand(Backup? backup) => backup is null ? null : Shell.Line(backup.After);

        static string? Summarize(Backup? backup) =>
            backup is null ? null : $"every {backup.EveryMinutes} min, {backup.Keep} kept in {backup.Dir}";

        static MapValue ListSettings(Backup backup) =>
            ToSettings(
                backup.Source,
                ("dir", backup.Dir),
                ("every", $"{backup.EveryMinutes} min"),
                ("keep", $"{backup.Keep}"),
                ("on_every_server", backup.OnEveryServer ? "true" : "false"),
                ("textfile_dir", backup.TextfileDir),
                ("token_file", backup.TokenFile ?? "")
            );
    }

    private static void CollectHostFacts(Agent old, Agent next, List<ChangedValue> changes)
    {
        CollectText("address", old.Address, next.Address, changes);
        CollectText("dns_forward", old.DnsForward?.Name, next.DnsForward?.Name, changes);
        CollectText("host", old.Name, next.Name, changes);
        CollectText("managed", old.IsManaged ? "true" : "false", next.IsManaged ? "true" : "false", changes);
        CollectText("wan_address", old.WanAddress, next.WanAddress, changes);
        if (old.Tls.IsOn && next.Tls.IsOn)
            CollectText("certificates", NameIssuer(old), NameIssuer(next), changes);
        CollectText("zone", old.Zone, next.Zone, changes);
    }

    private static void CollectText(string path, string? before, string? after, List<ChangedValue> changes)
    {
        if ((before ?? "") != (after ?? ""))
            changes.Add(new(path, ValueOf(before is "" ? null : before), ValueOf(after is "" ? null : after)));
    }

    private void CollectCertificateNames(Agent old, Agent next, List<ChangedValue> changes)
    {
        // Another address, node name or role explains the new names, and the plan already lists that change.
        if (old.Address != next.Address || old.NodeName != next.NodeName || old.IsServer != next.IsServer)
            return;
        if (CertificateNamesOf(old, oldTopology) is not { } oldNames)
            return;
        if (CertificateNamesOf(next, newTopology) is { } newNames && !IsSame(oldNames, newNames))
            changes.Add(new("certificate", oldNames, newNames));
    }

    /// <summary>Removes a change of the host if one of Consul's keys shows it too.</summary>
    private static void RemoveRepeated(List<ChangedValue> changes, string path, string shownBy)
    {
        if (changes.Exists(change => change.Path == shownBy))
            changes.RemoveAll(change => change.Path == path);
    }

    private static string NameIssuer(Agent agent) => agent.HasExternalCertificates ? "external" : "from ConsulGen";

    private static ListValue? CertificateNamesOf(Agent agent, Topology topology) =>
        topology.RequiredSecrets.ClusterOf(agent).FindCertificate(agent) is { } certificate
            ? ListValue.From(certificate.Names.Select(name => name.Split(':', 2)[1]).Order(StringComparer.Ordinal))
            : null;

    private void CollectApps(Agent old, Agent next, List<ChangedValue> changes)
    {
        var before = Describe(old);
        var after = Describe(next);
        foreach (var name in before.Entries.Concat(after.Entries).Select(e => e.Key).Distinct())
            if (before[name] is null || after[name] is null)
                changes.Add(new($"apps.{name}", before[name], after[name]));
            else if (!IsSame(before[name], after[name]))
                Collect($"apps.{name}", before[name], after[name], changes);

        // Policies and roles are left out, because they change only the app's token, and no file.
        static MapValue Describe(Agent agent) =>
            MapValue.Derived(agent.Apps.Select(app => (app.Name, DescribeApp(app))));

        static Value DescribeApp(App app) =>
            app.Preset == AppPreset.Envoy ? DescribeUnit(app) : app.HideTexts().Without("policies", "policy", "roles");

        static ScalarValue DescribeUnit(App envoy) =>
            ScalarValue.From(
                $"a unit with admin port {envoy.Settings.Number("admin_port")}"
                    + (envoy.Settings.Flag("binds_low_ports") is true ? " and ports below 1024" : "")
            );
    }

    private void CollectServices(Agent old, Agent next, List<ChangedValue> changes)
    {
        // This usual case needs no dictionaries.
        if (HaveSameIds(old.Services, next.Services))
        {
            for (var i = 0; i < old.Services.Length; i++)
            {
                var service = old.Services[i];
                if (!IsSame(service.Settings, next.Services[i].Settings))
                    Collect($"services.{service.Id}.", service.Settings, next.Services[i].Settings, changes);
            }

            return;
        }

        var before = DefinitionsById(old);
        var after = DefinitionsById(next);
        foreach (var (id, definition) in after)
            if (before.TryGetValue(id, out var oldDefinition))
                Collect($"services.{id}.", oldDefinition, definition, changes);
            else
                changes.Add(new($"services.{id}", null, definition));
        foreach (var id in before.Keys.Except(after.Keys))
            changes.Add(new($"services.{id}", before[id], null));

        // Duplicate ids are an error. Consul keeps the last one.
        static Dictionary<string, MapValue> DefinitionsById(Agent agent) =>
            agent.Services.GroupBy(service => service.Id).ToDictionary(g => g.Key, g => g.Last().Settings);
    }

    /// <summary>Whether both have a few services with the same ids in the same order.</summary>
    private static bool HaveSameIds(ImmutableArray<Service> old, ImmutableArray<Service> next)
    {
        if (old.Length != next.Length || old.Length > FewServices)
            return false;
        for (var i = 0; i < old.Length; i++)
        {
            if (old[i].Id != next[i].Id)
                return false;
            for (var j = 0; j < i; j++)
                if (old[i].Id == old[j].Id)
                    return false;
        }

        return true;
    }

    /// <summary>Walks through the sorted keys of both maps at the same time.</summary>
    private void Collect(string prefix, MapValue old, MapValue next, List<ChangedValue> changes)
    {
        if (ReferenceEquals(old, next))
            return;
        var i = 0;
        var j = 0;
        while (i < old.Entries.Length || j < next.Entries.Length)
        {
            var order = CompareNextKeys();
            var before = order <= 0 ? old.Entries[i++] : null;
            var after = order >= 0 ? next.Entries[j++] : null;
            // Most values are equal, and need no path.
            if (!IsSame(before?.Value, after?.Value))
                Collect(prefix + (before ?? after)!.Key, before?.Value, after?.Value, changes);
        }

        int CompareNextKeys()
        {
            if (i == old.Entries.Length)
                return 1;
            if (j == next.Entries.Length)
                return -1;
            return string.CompareOrdinal(old.Entries[i].Key, next.Entries[j].Key);
        }
    }

    /// <param name="old">Differs from <paramref name="next"/>.</param>
    private void Collect(string path, Value? old, Value? next, List<ChangedValue> changes)
    {
        // If a whole map is added or removed, report each of its values.
        var areMaps = old is null or MapValue && next is null or MapValue;
        var hasEntries = old is MapValue { IsEmpty: false } || next is MapValue { IsEmpty: false };
        if (areMaps && hasEntries)
            Collect(path + ".", old as MapValue ?? MapValue.Empty, next as MapValue ?? MapValue.Empty, changes);
        else
            changes.Add(new(path, old, next));
    }

    private bool IsSame(Value? old, Value? next) => ValueComparison.AreEqual(old, next, _isSameSecret);

    /// <summary>Secrets are equal if they have the same source, even with different names.</summary>
    private bool MeanTheSame(Value? old, Value? next) =>
        ValueComparison.AreEqual(old, next, (a, b) => Source(oldTopology, a) == Source(newTopology, b));

    private static (SecretSource, string) Source(Topology topology, SecretValue secret) =>
        topology.Secrets.TryGetValue(secret.Name, out var definition)
            ? (definition.Source, definition.Text)
            : (SecretSource.Generated, secret.Name);

    /// <summary>Removes renamed keys from the changes, so that each is one change instead of two.</summary>
    private List<RenamedValue> RemoveRenames(List<ChangedValue> changes, Agent old, Agent next)
    {
        var added = ByPath(changes.Where(change => change.Old is null));
        if (added.Count == 0)
            return [];
        var removed = ByPath(changes.Where(change => change.New is null));
        if (removed.Count == 0)
            return [];

        var upgrades = removed.Keys.Select(key => KeyRename.ToNewer(key, next));
        var downgrades = added.Keys.Select(key => KeyRename.ToOlder(key, old));
        var renames = new List<RenamedValue>();
        foreach (var rename in upgrades.Concat(downgrades).OfType<KeyRename>().DistinctBy(r => (r.From, r.To)))
        {
            if (!removed.TryGetValue(rename.From, out var from) || !added.TryGetValue(rename.To, out var to))
                continue;
            if (MeanTheSame(from.Old, to.New))
                renames.Add(new(rename, from.Old, to.New));
        }

        changes.RemoveAll(change => renames.Exists(r => r.Rename.From == change.Path || r.Rename.To == change.Path));
        return renames;
    }

    /// <summary>Paths can be equal, because a key can contain a dot. The first one counts.</summary>
    private static Dictionary<string, ChangedValue> ByPath(IEnumerable<ChangedValue> changes) =>
        changes.DistinctBy(change => change.Path).ToDictionary(change => change.Path);

    private MapValue InstallationOf(Agent agent) => _installations.GetOrAdd(agent.Install, Installation);

    private static MapValue Installation(ConsulInstall install)
    {
        var commands = string.Join("; ", install.ServiceCommands.Select(command => command.Line));
        var lacksSandbox = install.Systemd && !install.HasSandbox;
        return ToSettings(
            install.Source,
            [.. install.ListSettings(), ("commands", commands), ("sandbox", lacksSandbox ? "false" : "")]
        );
    }

    /// <summary>Leaves out empty texts, and gives each other one the position of its key in the source.</summary>
    private static MapValue ToSettings(MapValue source, params (string Key, string Text)[] settings)
    {
        return MapValue.Derived(settings.Where(s => s.Text.Length > 0).Select(s => (s.Key, ToValue(s.Key, s.Text))));

        Value ToValue(string key, string text) =>
            new ScalarValue(ScalarKind.String, text) { Origin = source[key]?.Origin ?? Origin.Derived };
    }

    /// <summary>
    /// The inventory's custom files, by path. Each value has the text or a checksum, and a line with any unusual
    /// permissions.
    /// </summary>
    /// <param name="other">The same host in the other inventory. A file that is private there is hidden.</param>
    public static MapValue FilesOf(Topology topology, Host host, Host? other = null)
    {
        var files = new List<(string, Value)>();
        foreach (var custom in topology.GetCustomFiles(host))
        {
            var file = custom.File;
            var isPrivate = custom.IsHidden || other?.CustomFiles.Any(f => f.Path == file.Path && f.IsPrivate) is true;
            var text = isPrivate ? $"checksum {new Content(custom.Text).Hash[..16]}" : custom.Text;
            if (file is not { Mode: "0644", Owner: "root", Group: "root" })
                text += $"{(text.EndsWith('\n') ? "" : "\n")}mode {file.Mode} {file.Owner}:{file.Group}";
            files.Add((file.Path, new ScalarValue(ScalarKind.String, text) { Origin = file.Source.Origin }));
        }

        return MapValue.Derived(files);
    }

    public static ScalarValue? ValueOf(string? text) => text is null ? null : ScalarValue.From(text);
}

/// <summary>A setting that gets its new name, as an upgrade requires.</summary>
/// <param name="From">The name in the old inventory.</param>
/// <param name="To">The name in the new inventory.</param>
/// <param name="Companions">Other keys that the new name needs for the same effect. Empty for a change back to the old
/// name.</param>
internal readonly record struct KeyRename(string From, string To, ImmutableArray<KeyCompanion> Companions)
{
    /// <summary>Judges the change of another key. If a companion is missing, the old key's effect is lost.</summary>
    public delegate KeyChange Classifier(string path, Value? old, Value? next);

    /// <returns>Null if the target release has no newer name.</returns>
    public static KeyRename? ToNewer(string key, Agent next) =>
        AgentKeys.Instance.Find(key)?.ReplacementFor(next.Version) is { } newer
            ? new KeyRename(key, newer.Key, newer.Companions)
            : null;

    /// <summary>The rename for a downgrade.</summary>
    public static KeyRename? ToOlder(string key, Agent old) =>
        AgentKeys.Instance.Find(key)?.ReplacementFor(old.Version) is { } newer
            ? new KeyRename(newer.Key, key, [])
            : null;

    /// <summary>The running agent isn't affected unless a companion is missing.</summary>
    public KeyChange Change(Value? old, Value? next, Agent after, Classifier classify)
    {
        var change = new KeyChange(To, old, next, ChangeClass.NoEffect)
        {
            KeepsValue = true,
            IsRename = true,
            Note = $"same value, renamed from {From}",
        };
        // If the key was off, it had no other effects.
        if (old is ScalarValue { Kind: ScalarKind.Boolean, Text: "false" })
            return change;
        foreach (var companion in Companions)
            if (new KeyPath(companion.Key).FindIn(after.Config) is null)
            {
                var lost = classify(companion.Key, new ScalarValue(ScalarKind.Boolean, companion.Value), null);
                change = change with
                {
                    Class = lost.Class,
                    Note = $"to work like {From}, it also needs `{companion.Key}: {companion.Value}`",
                };
            }

        return change;
    }
}
