using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Whether something is new, changed or gone.</summary>
public enum DifferenceKind
{
    Added,
    Changed,
    Removed,
}

/// <summary>Things that change in the same way: one line of a plan, with its details.</summary>
/// <param name="Type">Such as <c>host</c>, <c>service</c> or <c>token</c>.</param>
/// <param name="Names">All of them. Hosts have the form <c>dc1/web1</c>.</param>
/// <param name="Title">The names in short, such as <c>web[01:20]</c> or <c>token dc1.web1.agent</c>.</param>
/// <param name="Summary">Such as <c>restart</c>. Can be empty.</param>
public sealed record Change(
    DifferenceKind Kind,
    string Type,
    ImmutableArray<string> Names,
    string Title,
    string Summary
)
{
    /// <summary>Keys with their changed values, without secrets. A value can have several lines.</summary>
    public ImmutableArray<(string Key, string Value)> Details { get; init; } = [];

    /// <summary>The names for <c>--prune</c> of objects in Consul, such as <c>entry:mesh/mesh</c>.</summary>
    public ImmutableArray<string> PruneNames { get; init; } = [];
}

/// <summary>Describes what a reviewer must judge. More hosts don't make it longer.</summary>
/// <param name="shown">The keys of hosts whose lines the plan shows under "Not checked".</param>
internal sealed class ChangeList(TopologyChange change, ValueText text, HashSet<(string Host, string Key)> shown)
{
    /// <summary>In characters. A longer value is truncated.</summary>
    private const int MaxValue = 100;

    /// <summary>How many different changes of one key are shown.</summary>
    private const int MaxVariants = 3;

    private HashSet<string?> NewApps =>
        field ??= [.. change.Pairs.Apps.Where(pair => pair.Old is null).Select(pair => pair.New!.App.Name)];

    /// <param name="selected">As in <see cref="PlanSettings.Hosts"/>.</param>
    public static ImmutableArray<Change> Create(
        TopologyChange change,
        ClusterObjects objects,
        ValueText text,
        IReadOnlySet<string>? selected,
        ImmutableArray<UncheckedChange> notChecked
    )
    {
        var shown = notChecked.SelectMany(part => part.Shown, (_, key) => (key.Host!.BundlePath, key.Name));
        var list = new ChangeList(change, text, [.. shown]);
        if (selected is null)
            return
            [
                .. list.ForHosts(change.Hosts),
                .. list.ForServices(),
                .. list.ForObjects(objects),
                .. list.ForKeysWithOnce(),
                .. list.ForSecrets(),
                .. list.ForPrometheus(),
                .. list.ForHeader(),
            ];
        var hosts = change.Hosts.Where(h => selected.Contains($"{h.Host.Datacenter}/{h.Host.Name}"));
        return [.. list.ForHosts(hosts), .. list.ForObjects(objects).Where(c => c.Kind != DifferenceKind.Removed)];
    }

    /// <summary>With <c>deploy.vendor</c>, the bundle has the engine, and a copy of the inventory.</summary>
    public static IEnumerable<Change> ForVendored(List<UnexplainedFile> files)
    {
        if (files.Exists(file => file.IsForEngine))
            yield return new(DifferenceKind.Changed, "playbook", ["playbook"], "the vendored playbook", "no restart");
    }

    /// <summary>Counts the files whose difference from the committed ones needs no review.</summary>
    public static IEnumerable<Change> ForUnimportant(FileMeanings meanings, ValueText text)
    {
        if (meanings.Reformatted.Count > 0)
            yield return Count(meanings.Reformatted, "only the layout or comments change");
        if (meanings.Installers.Count > 0)
            yield return Count(meanings.Installers, "new versions of ConsulGen's scripts, such as setup.sh");

        Change Count(List<UnexplainedFile> files, string summary) =>
            new(
                DifferenceKind.Changed,
                "file",
                [.. files.Select(file => text.Format(file.Path)).Distinct()],
                Quantity.Format(files.Count, "file"),
                summary
            );
    }

    /// <summary>
    /// Lists the changed secrets. It skips new and deleted tokens, which are listed as objects, and new and deleted
    /// private keys, which go with their certificates.
    /// </summary>
    private IEnumerable<Change> ForSecrets()
    {
        var changes =
            from secrets in change.Secrets
            from entry in secrets.Entries
            where entry.Kind == DifferenceKind.Changed
                || entry.Reference is not ({ IsToken: true } or { IsIssued: true, IsPrivateKey: true })
            let type = entry.IsCertificate ? "certificate" : "secret"
            group text.Format(secrets.NameOf(entry.Reference)) by (entry.Kind, Type: type, Summary: entry.Describe());
        return changes.Select(names => Create(names.Key.Kind, names.Key.Type, names, names.Key.Summary));
    }

    private IEnumerable<Change> ForPrometheus()
    {
        var old = change.Old.Monitoring?.Source ?? MapValue.Empty;
        var next = change.New.Monitoring?.Source ?? MapValue.Empty;
        if (!change.Old.Datacenters.IsEmpty && MergeKeys(Compare("", old, next)) is [_, ..] details)
            yield return new(DifferenceKind.Changed, "prometheus", ["prometheus"], "Prometheus", "")
            {
                Details = details,
            };
    }

    private IEnumerable<Change> ForHeader()
    {
        if (change.Old.Hosts.Any() && change.Old.Header != change.New.Header)
            yield return new Change(DifferenceKind.Changed, "header", ["header"], "header of the files", "no restart");
    }

    /// <summary>New hosts, then removed ones, then changed ones. Hosts with the same keys share a line.</summary>
    private IEnumerable<Change> ForHosts(IEnumerable<HostChange> changes)
    {
        var changed = changes.Where(host => host.Update != HostUpdate.None || !host.Keys.IsEmpty);
        var groups = changed.GroupBy(host => (host.Update, FindShownRole(host), JoinPaths(host)));
        var lines = groups.Select(hosts => DescribeHosts([.. hosts]));
        return lines.OrderBy(line => line.Kind == DifferenceKind.Changed).ThenBy(line => line.Kind);

        // Servers and clients that only change their settings share a line.
        static string? FindShownRole(HostChange host) =>
            host.Update < HostUpdate.Replace && host.Host is Agent { Pool: null } ? null : host.Role;

        static string JoinPaths(HostChange host) => string.Join('\n', host.Keys.Select(key => key.Path));
    }

    private Change DescribeHosts(List<HostChange> hosts)
    {
        var kind = hosts[0].Update switch
        {
            HostUpdate.Add => DifferenceKind.Added,
            HostUpdate.Remove => DifferenceKind.Removed,
            _ => DifferenceKind.Changed,
        };
        ImmutableArray<string> names = [.. hosts.Select(h => $"{h.Host.Datacenter}/{h.Host.Name}")];
        var title = PlanText.Describe(hosts.Select(h => h.Host), change);
        return new Change(kind, "host", names, title, DescribeEffect(hosts))
        {
            Details = MergeKeys(hosts[0].Keys.SelectMany((key, i) => DescribeKey(hosts, key.Path, i))),
        };
    }

    private string DescribeEffect(List<HostChange> hosts)
    {
        var role = hosts[0].Role + (hosts.Count > 1 && hosts[0].Host.Pool is null ? "s" : "");
        return hosts[0].Update switch
        {
            HostUpdate.Add when change.IsTakeover => $"running {role}",
            HostUpdate.Add when hosts[0].Host.Pool is not null => $"new {role}",
            HostUpdate.Restart when hosts[0].Host.Pool is not null => $"{role}: replace its machines",
            HostUpdate.Files when hosts[0].Host.Pool is not null => $"{role}: its machines stay",
            HostUpdate.Add => $"new {role}, {HostNames.Short(hosts.Select(h => h.Host.Address).Distinct(), 3)}",
            HostUpdate.Remove => $"removed {role}",
            HostUpdate.Replace when hosts[0].Host is LoadBalancer => $"replaced {role}: it moves to another machine",
            HostUpdate.Replace => $"replaced {role}: the old agent leaves, and a new one joins without its data",
            HostUpdate.Restart when hosts[0].Keys.Any(k => k.Path == "software") => "replace the proxy",
            HostUpdate.Restart => "restart",
            HostUpdate.Reload => "reload, no restart",
            HostUpdate.Files when hosts[0].Host is LoadBalancer => "no reload of the proxy",
            _ => "no restart",
        };
    }

    /// <summary>One row, or one for each group of hosts if the values differ.</summary>
    private IEnumerable<(string, string)> DescribeKey(List<HostChange> hosts, string path, int index)
    {
        if (hosts.TrueForAll(host => shown.Contains((host.Host.BundlePath, path))))
            return [];
        var variants = hosts
            .GroupBy(h => Describe(h.Keys[index]), h => h.Host)
            .OrderByDescending(v => v.Count())
            .ToList();
        if (variants is [var only])
            return [(path, only.Key)];
        var asWritten = hosts.Select(host => Describe(UsePlaceholders(host.Keys[index], host))).Distinct();
        if (asWritten.Take(2).ToList() is [var common])
            return [(path, common)];
        var rows = variants.Take(MaxVariants).Select(v => ($"{path} of {PlanText.Describe(v, change)}", v.Key));
        var others = variants.Skip(MaxVariants).Sum(v => v.Count());
        return others == 0 ? rows : rows.Append(($"{path} of {Quantity.Format(others, "more host")}", "other values"));
    }

    /// <summary>Puts the inventory's placeholders in place of a host's own address and name.</summary>
    private static KeyChange UsePlaceholders(KeyChange key, HostChange host)
    {
        if (host is not { Old: { } old, Host: var next })
            return key;
        // A reviewer must see a new address or name once, and the items that a list gains and loses.
        var isLongerText = key.New is ScalarValue { Text: var text } && text != next.Address && text != next.Name;
        if (!isLongerText && (old.Address != next.Address || old.Name != next.Name))
            return key;
        return key with { Old = Replace(key.Old, old), New = Replace(key.New, next) };

        static Value? Replace(Value? value, Host owner)
        {
            if (value is null)
                return null;
            var withAddress = HostPairs.ReplaceWord(value, owner.Address, "${address}");
            return HostPairs.ReplaceWord(withAddress, owner.Name, "${node_name}");
        }
    }

    /// <summary>A proxy's listeners with the same change share a row.</summary>
    private ImmutableArray<(string, string)> MergeKeys(IEnumerable<(string Key, string Value)> rows)
    {
        var groups = rows.GroupBy(row => (Key: GroupKey(row.Key), row.Value), row => row.Key);
        return [.. groups.Select(keys => (text.Format(HostNames.Short(keys, MaxVariants)), keys.Key.Value))];

        static string GroupKey(string key) => new KeyPath(key).IsBelow("listeners") ? "listeners" : key;
    }

    /// <summary>Running services that gain or lose instances.</summary>
    private IEnumerable<Change> ForServices()
    {
        var resized = ServiceChange.Find(change).Where(service => service.New.Count != service.Old.Count);
        foreach (var services in resized.GroupBy(DescribeCounts))
        {
            var kind = services.First().New.Count == 0 ? DifferenceKind.Removed : DifferenceKind.Changed;
            yield return Create(kind, "service", services.Select(service => text.Format(service.Name)), services.Key);
        }

        string DescribeCounts(ServiceChange service)
        {
            var place = change.Datacenters.Length > 1 ? $" in {service.Datacenter}" : "";
            return $"{service.Old.Count} -> {Quantity.Format(service.New.Count, "instance")}{place}";
        }
    }

    /// <summary>What a plan shows about one object in Consul.</summary>
    private sealed record ObjectRow(
        ClusterObject Item,
        DifferenceKind Kind,
        string Summary,
        ImmutableArray<(string, string)> Details
    );

    /// <summary>Objects of one type that change in the same way share a line.</summary>
    private IEnumerable<Change> ForObjects(ClusterObjects objects)
    {
        var rows = objects.Changes.Select(pair => DescribeObject(pair.Old, pair.New)).OfType<ObjectRow>();
        foreach (var similar in rows.GroupBy(row => (row.Kind, row.Item.Type, row.Summary, string.Concat(row.Details))))
        {
            var first = similar.First();
            var names = similar.Select(row => text.Format(row.Item.Name));
            yield return Create(first.Kind, first.Item.Type, names, text.Format(first.Summary)) with
            {
                PruneNames = [.. similar.Select(row => row.Item.PruneName)],
                Details = first.Details,
            };
        }
    }

    /// <summary>Null for a derived policy that shows as the rights of its token, or that goes with its host.</summary>
    private ObjectRow? DescribeObject(ClusterObject? old, ClusterObject? next)
    {
        if (next is null)
            return old!.IsDerived && old.Owner is not null ? null : new(old, DifferenceKind.Removed, "deleted", []);
        if (next.IsDerived)
            return null;
        var kind = old is null ? DifferenceKind.Added : DifferenceKind.Changed;
        var details = MergeKeys(Compare("", ShowBody(old), ShowBody(next)));
        return new(next, kind, DescribeRights(old, next), details);
    }

    private static Change Create(DifferenceKind kind, string type, IEnumerable<string> names, string summary) =>
        new(kind, type, [.. names], $"{type} {HostNames.Short(names, MaxVariants + 1)}", summary);

    /// <summary>
    /// Returns an object's body without secrets. A key's value can contain an application's passwords.
    /// </summary>
    private MapValue ShowBody(ClusterObject? item) =>
        item?.KvPair is null ? item?.Body ?? MapValue.Empty : (MapValue)item.Body.ReplaceStrings(text.FormatDocument);

    /// <summary>
    /// Lists changes of keys with <c>once</c>. The bundle has them, but a deployment leaves an existing key alone.
    /// </summary>
    private IEnumerable<Change> ForKeysWithOnce() =>
        from pair in change.Pairs.Keys
        where pair is { Old: not null, Relation: not Relation.Replacement } && (pair.New ?? pair.Old).IsCreatedOnce
        let hasOtherValue = pair.New is not null && pair.New.Value != pair.Old!.Value
        where hasOtherValue || pair.Old!.IsCreatedOnce != pair.New?.IsCreatedOnce
        let outcome = hasOtherValue ? "the new value isn't written" : "Consul keeps its current value"
        group text.Format(pair.Old!.Key) by outcome into keys
        select Create(DifferenceKind.Changed, ClusterObjects.Key, keys.Distinct(), $"{keys.Key}, because of `once`");

    private string DescribeRights(ClusterObject? old, ClusterObject item)
    {
        if (old is null)
            return IsTokenOfNewHost(item) ? "for the new hosts" : HostNames.Short(item.ListRights());
        if (item.Type == ClusterObjects.Entry && ValueComparison.AreEqual(old.Body, item.Body))
            return "another spelling of the same entry";
        var gained = ClusterObjects.ListExtraRights(item, old).ToList();
        var lost = ClusterObjects.ListExtraRights(old, item).ToList();
        if (item.ResolveRights is not null && gained.SequenceEqual(lost))
            return ClusterObjects.ChangesUnmodeledRules(old, item) ? "other rules" : "the same effective rights";
        // A deployment doesn't change a token that the cluster had before its takeover.
        var mayBeImported = change.New.IsImported && item.Type == ClusterObjects.Token && item.Name != "anonymous";
        return JoinLists(
            (mayBeImported ? "needs" : "gains", HostNames.Short(gained.Except(lost))),
            (mayBeImported ? "no longer needs" : "loses", HostNames.Short(lost.Except(gained)))
        );
    }

    /// <summary>A reviewer must see the rights of a new app, but not those that follow from a host.</summary>
    private bool IsTokenOfNewHost(ClusterObject item) =>
        item is { Type: ClusterObjects.Token, Owner: { } owner }
        && change.Pairs.Hosts.FindOldPath(owner, Relation.Same) != owner.BundlePath
        && !NewApps.Contains(item.App?.Name);

    /// <summary>A row for each value that differs between two maps, at any depth.</summary>
    private List<(string, string)> Compare(string prefix, MapValue old, MapValue next)
    {
        var rows = new List<(string, string)>();
        foreach (var (key, before, after) in Difference.CompareFields(old, next))
        {
            var isInTitle = prefix.Length == 0 && key.ToLowerInvariant() is "kind" or "name" or "id";
            if (isInTitle)
                continue;
            if (before is null or MapValue && after is null or MapValue)
                rows.AddRange(Compare($"{prefix}{key}.", old.Map(key), next.Map(key)));
            else
                rows.Add((prefix + key, old.IsEmpty ? Short(after) : Describe(new(key, before, after, default))));
        }

        return rows;
    }

    /// <summary>Such as <c>3 -> 5 (used only to start a new cluster)</c>, or <c>+ 10.0.0.4</c> for a list.</summary>
    private string Describe(KeyChange key)
    {
        var hasOnlyNote = key.Path is "firewall" or KeyChange.FilesPath && ValueComparison.AreEqual(key.Old, key.New);
        if (hasOnlyNote && key.Note is not null)
            return key.Note;
        if (key.Note is null)
            return DescribeValues(key);
        var values = DescribeValues(key);
        return values.Contains('\n', StringComparison.Ordinal) ? $"({key.Note})\n{values}" : $"{values} ({key.Note})";
    }

    private string DescribeValues(KeyChange key)
    {
        if (key.KeyPath.Names is ["apps", var app] && (key.Old is null || key.New is null))
            return $"{(key.Old is null ? "new" : "removed")} app {text.Format(app)}";
        if (key.KeyPath.Root == "services" && (key.Old ?? key.New) is MapValue service && IsWholeService(key))
            return $"{(key.Old is null ? "new" : "removed")} service {DescribeService(service, key.New is not null)}";
        if (key.IsRename && Short(key.Old) == Short(key.New))
            return Short(key.New);
        if (key is { Old: SecretValue secret, New: SecretValue next } && secret.Name == next.Name)
            return $"{Source(change.Old, secret)} -> {Source(change.New, secret)}";
        if (ValueDifference.Describe(key.Old, key.New, text) is [_, ..] lines)
            return string.Join('\n', lines);
        if (key is { Old: ListValue old, New: ListValue now })
        {
            var removed = ListMissing(old, key.Ports.Old, now, key.Ports.New);
            var added = ListMissing(now, key.Ports.New, old, key.Ports.Old);
            var items = JoinLists(("+", ListItems(added)), ("-", ListItems(removed)));
            return items == "" ? "the same items" : items;
        }

        var before = OrDefault(key.Old, key.Ports.Old);
        var after = OrDefault(key.New, key.Ports.New);
        if (before == after)
            return $"{after.Truncate(MaxValue)}, updated";
        (before, after) = SkipCommonStart(before, after);
        return $"{before.Truncate(MaxValue)} -> {after.Truncate(MaxValue)}";

        static string ListItems(List<string> items) =>
            HostNames.Short(items.Select(item => item.Truncate(MaxValue)), MaxVariants + 1);

        string OrDefault(Value? value, Port port)
        {
            var changesPort = key.Ports.Old != key.Ports.New && (key.Old ?? key.New) is ScalarValue;
            return value is null && port.IsOpen && changesPort ? $"{port.Number} (default)" : Format(value);
        }
    }

    private static bool IsWholeService(KeyChange key) =>
        (key.Old is null || key.New is null) && key.Path == $"services.{((MapValue)(key.Old ?? key.New)!).Text("id")}";

    /// <summary>Its name, port and tags come first, so that no truncation hides them.</summary>
    private string DescribeService(MapValue service, bool withOtherKeys)
    {
        string[] firstKeys = ["port", "tags"];
        var first = firstKeys.Where(key => service[key] is not null).Select(key => $"{key} {Short(service[key])}");
        var others = service.Without("id", "name", "port", "tags");
        string[] rest = withOtherKeys && !others.IsEmpty ? [Short(others)] : [];
        return string.Join(", ", [Short(service["name"]), .. first, .. rest]);
    }

    /// <summary>Shortens two long texts at the start, so that their difference survives the truncation.</summary>
    private static (string Old, string New) SkipCommonStart(string old, string next)
    {
        const int Context = 30;
        var common = old.AsSpan().CommonPrefixLength(next);
        if (Math.Max(old.Length, next.Length) <= MaxValue || common <= MaxValue / 2)
            return (old, next);
        var start = TruncatedText.Border(old, common - Context);
        return ("..." + old[start..], "..." + next[start..]);
    }

    /// <summary>The items that the other list lacks. In join lists, the default port is optional.</summary>
    private List<string> ListMissing(ListValue list, Port port, ListValue other, Port otherPort)
    {
        var endpoints = other.Items.Select(i => Endpoint(i, otherPort)).OfType<string>().ToHashSet();
        var items = list.Items.Where(item =>
            Endpoint(item, port) is { } endpoint
                ? !endpoints.Contains(endpoint)
                : !other.Items.Any(o => ValueComparison.AreEqual(item, o))
        );
        return [.. items.Select(Format)];

        static string? Endpoint(Value item, Port defaultPort) =>
            defaultPort.IsOpen && JoinEntry.Parse(item) is { } entry
                ? Address.WithPort(entry.Host, entry.Port ?? defaultPort.Number)
                : null;
    }

    private static string JoinLists(params (string Label, string Items)[] lists) =>
        string.Join("; ", lists.Where(l => l.Items.Length > 0).Select(l => $"{l.Label} {l.Items}"));

    private string Source(Topology topology, SecretValue secret)
    {
        if (topology.SourceOf(secret.Name) is { } source)
            return $"{{ {text.Format(source)} }}";
        if (topology.Secrets.ContainsKey(secret.Name))
            return "(hidden)";
        return "(generated)";
    }

    private string Short(Value? value) => Format(value).Truncate(MaxValue);

    private string Format(Value? value)
    {
        if (value is null)
            return "not set";
        var formatted = text.Format(value);
        return formatted.StartsWith('"')
            ? formatted[1..^1].Replace("\\\"", "\"", StringComparison.Ordinal)
            : formatted;
    }
}
