using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Compares the old and new settings of an agent: configuration, services, installation and unit.
/// </summary>
internal sealed class AgentDifference(Topology oldTopology, Topology newTopology, bool withFiles)
{
    private readonly Func<SecretValue, SecretValue, bool> _isSameSecret = (old, next) =>
        old.Name == next.Name && Source(oldTopology, old) == Source(newTopology, next);

    private readonly bool _hasLoadBalancers = oldTopology.LoadBalancers.Any() || newTopology.LoadBalancers.Any();

    private const int FewServices = 16;

    // Hosts of a group share the result, and several threads use it.
    private readonly ConcurrentDictionary<ConsulInstall, MapValue> _installations = new(
        ReferenceEqualityComparer.Instance
    );

    public ImmutableArray<KeyChange> Compare(Agent old, Agent next)
    {
        var pairs = new List<(string Path, Value? Old, Value? New)>();
        Collect("", old.Config, next.Config, pairs);
        CollectServices(old, next, pairs);
        Collect("consul.", InstallationOf(old), InstallationOf(next), pairs);
        if (old.Install.Method != next.Install.Method)
            pairs.Add(("consul.install", old.Install.Source["install"], next.Install.Source["install"]));
        // Each version has its own checksums.
        if (old.Version == next.Version)
            Collect("consul.sha256.", old.Install.Source.Map("sha256"), next.Install.Source.Map("sha256"), pairs);
        Collect("", old.Settings, next.Settings, pairs);
        if (next.IsServer)
            pairs.RemoveAll(p => p.Path == "rejoin");
        if (old.Pool is { } oldPool && next.Pool is { } newPool)
        {
            Collect("pool.", oldPool.Source, newPool.Source, pairs);
            CollectText("networks", string.Join(", ", oldPool.Networks), string.Join(", ", newPool.Networks));
        }

        if (
            withFiles
            && pairs.Exists(p => IsUnitSetting(p.Path))
            && HostServiceFiles.HaveSameUnit(old, oldTopology, next, newTopology)
        )
            pairs.RemoveAll(p => IsUnitSetting(p.Path));
        if (
            oldTopology.Templates != newTopology.Templates
            && !HostServiceFiles.HaveSameUnit(old, oldTopology, next, newTopology)
        )
        {
            var unit = next.Install.Supervisor ? "supervisor.conf" : "consul.service";
            Collect("templates.", oldTopology.Templates.Hashes(unit), newTopology.Templates.Hashes(unit), pairs);
        }

        if (oldTopology.HasCustomFiles || newTopology.HasCustomFiles)
            Collect("files.", FilesOf(oldTopology, old), FilesOf(newTopology, next), pairs);
        CollectText("address", old.Address, next.Address);
        CollectText("host", old.Name, next.Name);
        CollectText("managed", old.IsManaged ? "true" : "false", next.IsManaged ? "true" : "false");
        CollectText("wan_address", old.WanAddress, next.WanAddress);
        if (old.Tls.IsOn && next.Tls.IsOn)
            CollectText("certificates", NameIssuer(old), NameIssuer(next));
        CollectText("zone", old.Zone, next.Zone);
        foreach (var (key, before, after) in HostServiceFiles.Compare(old, oldTopology, next, newTopology))
            pairs.Add((key, ValueOf(before), ValueOf(after)));
        if (!old.Apps.IsEmpty || !next.Apps.IsEmpty)
            CollectApps(old, next, pairs);
        // Load balancers add their names to the certificate. Other names follow from keys that are already listed.
        if (
            (_hasLoadBalancers || pairs.Count > 0)
            && old.Address == next.Address
            && old.NodeName == next.NodeName
            && old.IsServer == next.IsServer
            && CertificateNamesOf(old, oldTopology) is { } oldNames
            && CertificateNamesOf(next, newTopology) is { } newNames
            && !IsSame(oldNames, newNames)
        )
            pairs.Add(("certificate", oldNames, newNames));
        if (pairs.Count == 0)
            return [];
        // If the agent uses the host's address, bind_addr shows the same change.
        if (pairs.Exists(p => p.Path == "bind_addr"))
            pairs.RemoveAll(p => p.Path == "address");
        if (pairs.Exists(p => p.Path == "node_name"))
            pairs.RemoveAll(p => p.Path == "host");
        if (pairs.Exists(p => p.Path == "advertise_addr_wan"))
            pairs.RemoveAll(p => p.Path == "wan_address");
        var renames = TakeRenames(pairs, old, next);
        List<KeyChange> keys =
        [
            .. pairs.Select(p => Judge(p.Path, p.Old, p.New)),
            .. renames.Select(r => r.Rename.Change(r.Old, r.New, next, Judge)),
        ];
        if (withFiles && next.IsManaged && keys.TrueForAll(k => k.Class < ChangeClass.Restart))
            keys.AddRange(CompareUnits(old, next));
        return [.. keys.OrderBy(k => k.Path, StringComparer.Ordinal)];

        void CollectText(string path, string? before, string? after)
        {
            if ((before ?? "") != (after ?? ""))
                pairs.Add((path, ValueOf(before is "" ? null : before), ValueOf(after is "" ? null : after)));
        }

        // If the value is equal, other hosts cause the change.
        KeyChange Judge(string path, Value? before, Value? after) =>
            path.Split('.')[0] is not ("apps" or "backup" or "dns_forward") && MeanTheSame(before, after)
                ? new KeyChange(path, before, after, ChangeClass.NoEffect)
                {
                    KeepsValue = true,
                    Note = "the same secret with another name",
                }
                : KeyEffects.Classify(path, before, after, old, next);
    }

    /// <summary>Explains a restart that no key asks for.</summary>
    private IEnumerable<KeyChange> CompareUnits(Agent old, Agent next)
    {
        var before = HostServiceFiles.ListDirectives(old, oldTopology);
        var after = HostServiceFiles.ListDirectives(next, newTopology);
        if (!IsSame(before, after))
            yield return new("systemd", before, after, ChangeClass.Restart) { Note = "follows from the other changes" };
    }

    private static string NameIssuer(Agent agent) => agent.HasExternalCertificates ? "external" : "from ConsulGen";

    private static ListValue? CertificateNamesOf(Agent agent, Topology topology) =>
        topology.RequiredSecrets.ClusterOf(agent).FindCertificate(agent) is { } certificate
            ? ListValue.From(certificate.Names.Select(name => name.Split(':', 2)[1]).Order(StringComparer.Ordinal))
            : null;

    private static bool IsUnitSetting(string path) =>
        path.StartsWith("systemd.", StringComparison.Ordinal)
        || path.StartsWith("supervisor.", StringComparison.Ordinal);

    private void CollectApps(Agent old, Agent next, List<(string, Value?, Value?)> pairs)
    {
        var before = Describe(old);
        var after = Describe(next);
        foreach (var name in before.Entries.Concat(after.Entries).Select(e => e.Key).Distinct())
            if (before[name] is null || after[name] is null)
                pairs.Add(($"apps.{name}", before[name], after[name]));
            else if (!IsSame(before[name], after[name]))
                Collect($"apps.{name}", before[name], after[name], pairs);
        if (withFiles && pairs.Count == 0)
            foreach (var (app, file, _) in AppFile.FindChanged(old, oldTopology, next, newTopology))
                pairs.Add(($"apps.{app.Name}", ValueOf(file.Path), ValueOf(file.Path)));

        // Policies and roles change only the app's token, and no file.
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

    private void CollectServices(Agent old, Agent next, List<(string, Value?, Value?)> pairs)
    {
        if (HaveSameIds(old.Services, next.Services))
        {
            for (var i = 0; i < old.Services.Length; i++)
                if (!IsSame(old.Services[i].Definition, next.Services[i].Definition))
                    Collect(
                        $"services.{old.Services[i].Id}.",
                        old.Services[i].Definition,
                        next.Services[i].Definition,
                        pairs
                    );
            return;
        }

        // Duplicate ids are an error. Consul keeps the last one.
        var before = old.Services.GroupBy(s => s.Id).ToDictionary(g => g.Key, g => g.Last().Definition);
        foreach (var service in next.Services.GroupBy(s => s.Id).Select(g => g.Last()))
            if (before.Remove(service.Id, out var definition))
                Collect($"services.{service.Id}.", definition, service.Definition, pairs);
            else
                pairs.Add(($"services.{service.Id}", null, service.Definition));
        foreach (var (id, definition) in before)
            pairs.Add(($"services.{id}", definition, null));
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

    private void Collect(string prefix, MapValue old, MapValue next, List<(string Path, Value? Old, Value? New)> pairs)
    {
        if (ReferenceEquals(old, next))
            return;
        int i = 0,
            j = 0;
        while (i < old.Entries.Length || j < next.Entries.Length)
        {
            var order =
                i == old.Entries.Length ? 1
                : j == next.Entries.Length ? -1
                : string.CompareOrdinal(old.Entries[i].Key, next.Entries[j].Key);
            var before = order <= 0 ? old.Entries[i++] : null;
            var after = order >= 0 ? next.Entries[j++] : null;
            // Most values are equal, and need no path.
            if (!IsSame(before?.Value, after?.Value))
                Collect(prefix + (before ?? after)!.Key, before?.Value, after?.Value, pairs);
        }
    }

    /// <param name="old">Differs from <paramref name="next"/>.</param>
    private void Collect(string path, Value? old, Value? next, List<(string Path, Value? Old, Value? New)> pairs)
    {
        // If a whole map is added or removed, report each of its values.
        if (
            old is null or MapValue
            && next is null or MapValue
            && (old is MapValue { IsEmpty: false } || next is MapValue { IsEmpty: false })
        )
            Collect(path + ".", old as MapValue ?? MapValue.Empty, next as MapValue ?? MapValue.Empty, pairs);
        else
            pairs.Add((path, old, next));
    }

    private bool IsSame(Value? old, Value? next) => ValueComparison.AreEqual(old, next, _isSameSecret);

    /// <summary>Secrets are equal if they have the same source, even with different names.</summary>
    private bool MeanTheSame(Value? old, Value? next) =>
        ValueComparison.AreEqual(old, next, (a, b) => Source(oldTopology, a) == Source(newTopology, b));

    private static (SecretSource, string) Source(Topology topology, SecretValue secret) =>
        topology.Secrets.TryGetValue(secret.Name, out var definition)
            ? (definition.Source, definition.Text)
            : (SecretSource.Generated, secret.Name);

    /// <summary>Removes renamed keys from the pairs, so that each is one change instead of two.</summary>
    private List<(KeyRename Rename, Value? Old, Value? New)> TakeRenames(
        List<(string Path, Value? Old, Value? New)> pairs,
        Agent old,
        Agent next
    )
    {
        var added = ByPath(pairs.Where(p => p.Old is null).Select(p => (p.Path, p.New)));
        var removed = added.Count == 0 ? [] : ByPath(pairs.Where(p => p.New is null).Select(p => (p.Path, p.Old)));
        if (removed.Count == 0)
            return [];
        var renames = new List<(KeyRename Rename, Value? Old, Value? New)>();
        foreach (
            var rename in removed
                .Keys.Select(key => KeyRename.ToNewer(key, next))
                .Concat(added.Keys.Select(key => KeyRename.ToOlder(key, old)))
        )
            if (
                rename is { } known
                && removed.TryGetValue(known.From, out var before)
                && added.TryGetValue(known.To, out var after)
                && MeanTheSame(before, after)
                && !renames.Exists(r => r.Rename.From == known.From && r.Rename.To == known.To)
            )
                renames.Add((known, before, after));
        if (renames.Count > 0)
            pairs.RemoveAll(p => renames.Exists(r => r.Rename.From == p.Path || r.Rename.To == p.Path));
        return renames;
    }

    /// <summary>Paths can be equal, because a key can contain a dot. The first one counts.</summary>
    private static Dictionary<string, Value?> ByPath(IEnumerable<(string Path, Value? Value)> values) =>
        values.DistinctBy(v => v.Path).ToDictionary();

    private MapValue InstallationOf(Agent agent) => _installations.GetOrAdd(agent.Install, Installation);

    private static MapValue Installation(ConsulInstall install) =>
        MapValue.Derived(
            from setting in install
                .ListSettings()
                .Append((Key: "commands", Text: string.Join("; ", install.ServiceCommands.Select(c => c.Line))))
                .Append((Key: "sandbox", Text: install.HasSandbox || !install.Systemd ? "" : "false"))
            where setting.Text.Length > 0
            let origin = install.Source[setting.Key]?.Origin ?? Origin.Derived
            select (setting.Key, (Value)new ScalarValue(ScalarKind.String, setting.Text) { Origin = origin })
        );

    /// <summary>The inventory's custom files, by path.</summary>
    public static MapValue FilesOf(Topology topology, Host host) =>
        MapValue.Derived(
            topology
                .GetCustomFiles(host)
                .Select(custom =>
                {
                    var file = custom.File;
                    var access = file is { Mode: "0644", Owner: "root", Group: "root" }
                        ? ""
                        : $"{file.Mode} {file.Owner}:{file.Group}";
                    var text = file.IsPrivate ? $"checksum {new Content(custom.Text).Hash[..16]} " : custom.Text;
                    return (
                        file.Path,
                        (Value)new ScalarValue(ScalarKind.String, text + access) { Origin = file.Source.Origin }
                    );
                })
        );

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
            if (after.Config.At(companion.Key.Split('.')) is null)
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
