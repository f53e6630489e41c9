using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Overrides a base with an inventory, by the rules of <see cref="Merge"/>. It works on YAML trees, so that the schema
/// and all readers see one document in which each value has its own position.
/// </summary>
internal sealed class YamlOverride(FindingBag findings)
{
    /// <summary>Limits the work on ranges. Real inventories need a small part of it.</summary>
    private int _remainingSteps = 20 * Limits.Hosts;

    /// <summary>What a mapping contains, which decides what a null in it means.</summary>
    private enum Section
    {
        Level,
        NamedLevels,
        Hosts,

        /// <summary>A null stays, because it also removes what the level inherits or derives.</summary>
        Setting,
        Other,
    }

    public YamlMapping ApplyToInventory(YamlMapping lower, YamlMapping upper) => Apply(lower, upper, Section.Level);

    public YamlMapping ApplyToHosts(YamlMapping lower, YamlMapping upper) => Apply(lower, upper, Section.Hosts);

    /// <summary>
    /// A merged inventory that means the same as a file of its own: without <c>hosts_from</c> and <c>priority</c>,
    /// and without ranges that skip members.
    /// </summary>
    public YamlMapping Flatten(YamlMapping root) => Flatten(root, Section.Level);

    /// <summary>Records which of nginx's access rules a file has first, because later stages sort all keys.</summary>
    public static YamlMapping KeepAccessOrder(YamlMapping root) =>
        RewriteInLevels(root, Section.Level, "nginx", AddAccessOrder);

    /// <summary>Applies entries such as <c>web17: null</c> to the range <c>web[01:36]</c> beside them.</summary>
    public YamlMapping ApplyRangeExceptions(YamlMapping root) =>
        RewriteInLevels(root, Section.Level, "hosts", ApplyExceptions);

    /// <summary>Replaces the mapping at a key in each level that has one.</summary>
    private static YamlMapping RewriteInLevels(
        YamlMapping map,
        Section section,
        string key,
        Func<YamlMapping, YamlMapping> rewrite
    )
    {
        return map.With(map.Entries.Select(entry => entry with { Value = RewriteValue(entry) }));

        YamlNode RewriteValue(YamlEntry entry)
        {
            if (entry.Value is not YamlMapping child)
                return entry.Value;
            if (section == Section.Level && entry.Key.Text == key)
                return rewrite(child);
            var inner = SectionOf(section, entry.Key.Text);
            return inner is Section.Setting or Section.Other ? child : RewriteInLevels(child, inner, key, rewrite);
        }
    }

    /// <summary>
    /// Adds a key that says whether <c>allow</c> or <c>deny</c> comes first. It is inherited like any other key, so the
    /// nearest level decides.
    /// </summary>
    internal static YamlMapping AddAccessOrder(YamlMapping directives)
    {
        var entries = directives
            .Entries.Select(e => e.Value is YamlMapping listener ? e with { Value = AddAccessOrder(listener) } : e)
            .ToList();
        var first = entries.Find(entry => entry.Key.Text is "allow" or "deny" && !entry.Value.IsNull).Key;
        if (first is not null && directives[Nginx.FirstRule] is null)
            entries.Add(new YamlEntry(CreateWord(Nginx.FirstRule), CreateWord(first.Text)));
        return directives.With(entries);

        YamlScalar CreateWord(string text) => new(first.Span, text, plain: false);
    }

    /// <summary>Lets a host, or a smaller range, override or remove the members of a range that includes it.</summary>
    private YamlMapping ApplyExceptions(YamlMapping hosts)
    {
        if (hosts.Entries.Length < 2 || hosts.Entries.All(entry => HostRange.Parse(entry.Key.Text) is null))
            return hosts;
        var pending = hosts.Entries.Where(entry => !hosts.Excluded.Contains(entry.Key.Text));
        var defined = new HashSet<string>();
        var exceptions = new List<YamlEntry>();
        foreach (var entry in pending.OrderByDescending(CountHosts))
        {
            var names = ListNames(entry);
            if (names.Count == CountHosts(entry) && defined.IsSupersetOf(names))
                exceptions.Add(entry);
            else if (entry.Value is YamlMapping)
                defined.UnionWith(names);
        }

        var result = hosts.With(hosts.Entries.Except(exceptions));
        foreach (var sameSize in exceptions.GroupBy(CountHosts))
            result = ApplyToHosts(result, new YamlMapping(hosts.Span, [.. sameSize]));
        return result;

        static long CountHosts(YamlEntry entry) => HostRange.Parse(entry.Key.Text)?.Count ?? 1;
    }

    /// <summary>The hosts of an entry. Incomplete if the inventory's ranges are too large.</summary>
    private HashSet<string> ListNames(YamlEntry entry)
    {
        if (HostRange.Parse(entry.Key.Text) is not { } range)
            return [entry.Key.Text];
        HashSet<string> names = [];
        for (var i = 0; i < range.Count && --_remainingSteps > 0; i++)
            names.Add(range[i]);
        return names;
    }

    private YamlMapping Flatten(YamlMapping map, Section section)
    {
        var kept = map.Entries.Where(entry =>
            section != Section.Level || entry.Key.Text is not (HostsFrom.Key or TraitPriorities.Key)
        );
        return map.With(kept.SelectMany(ListMembers).Select(FlattenChild));

        YamlEntry FlattenChild(YamlEntry entry)
        {
            var inner = SectionOf(section, entry.Key.Text);
            if (entry.Value is not YamlMapping child || inner is Section.Setting or Section.Other)
                return entry;
            return entry with { Value = Flatten(child, inner) };
        }

        // A range of hosts is written out if some of its hosts are excluded.
        IEnumerable<YamlEntry> ListMembers(YamlEntry entry)
        {
            if (section != Section.Hosts || map.Excluded.IsEmpty || HostRange.Parse(entry.Key.Text) is not { } range)
                return [entry];
            return from i in Enumerable.Range(0, (int)range.Count)
                   where !map.Excluded.Contains(range[i])
                   select new YamlEntry(new(entry.Key.Span, range[i], plain: false), Pick(entry.Value, range, i));
        }
    }

    private YamlMapping Apply(YamlMapping lower, YamlMapping upper, Section section)
    {
        var entries = new OrderedDictionary<string, YamlEntry>();
        foreach (var entry in lower.Entries)
            entries[entry.Key.Text] = entry;
        var ignored = lower.Duplicates.AddRange(upper.Duplicates).ToBuilder();
        var excluded = lower.Excluded.Union(upper.Excluded).ToBuilder();
        upper = section == Section.Hosts ? SplitRanges(upper, lower) : upper;
        if (section == Section.Hosts)
            // An overridden member of a base's range leaves that range, and gets an entry of its own.
            foreach (var host in FindInRanges(lower, [.. upper.Entries.Select(e => e.Key.Text).Except(entries.Keys)]))
                if (excluded.Add(host.Key.Text))
                    entries[host.Key.Text] = host;
        var removed = new HashSet<string>();
        foreach (var entry in upper.Entries)
        {
            var name = entry.Key.Text;
            var inner = SectionOf(section, entry.Key.Text);
            if (!entries.TryGetValue(name, out var old))
            {
                entries[name] = entry;
                continue;
            }

            var setting = section == Section.Level ? LevelKey.Find(name) : null;
            if (entry.Value.IsBlank && !old.Value.IsNull)
                EmptyValues.Report(entry.Key, findings, setting?.IsSwitch is true);
            if (old.Value is not YamlMapping || entry.Value is not YamlMapping)
                ignored.Add(old);
            if (entry.Value.IsNull && inner != Section.Setting)
                removed.Add(name);
            else
                entries[name] = Apply(old, entry, inner, setting);
        }

        return new YamlMapping(upper.Span, [.. entries.Values.Where(e => !removed.Contains(e.Key.Text))])
        {
            Duplicates = ignored.ToImmutable(),
            Excluded = excluded.ToImmutable().Union(removed),
        };
    }

    private YamlEntry Apply(YamlEntry lower, YamlEntry upper, Section section, LevelKey? setting)
    {
        var (first, second) = (AsMapping(lower.Value), AsMapping(upper.Value));
        if (first is not null && second is not null)
            return new YamlEntry(KeepBelow(lower.Key.Overrides), Apply(first, second, section));
        var canBothBeMappings = (first is not null || IsVariable(lower.Value))
            && (second is not null || IsVariable(upper.Value));
        if (canBothBeMappings && section == Section.Setting)
            return upper with { Key = KeepBelow(lower.Key.Overrides.Add(lower)) };
        if (upper.Value is not YamlSequence added)
            return upper;
        if (!upper.Key.Adds)
            return upper with
            {
                Value = new YamlSequence(added.Span, added.Items) { ReplacesInherited = lower.Value is YamlSequence },
            };
        return new YamlEntry(
            new YamlScalar(upper.Key.Span, upper.Key.Text, plain: false) { Adds = lower.Key.Adds },
            new YamlSequence(added.Span, [.. ListAdditions.Items(lower.Value) ?? [], .. added.Items])
        );

        YamlMapping? AsMapping(YamlNode node) =>
            IsVariable(node) ? null : (setting?.Expand(node) ?? node) as YamlMapping;

        YamlScalar KeepBelow(ImmutableArray<YamlEntry> earlier) =>
            earlier.IsEmpty ? upper.Key : new(upper.Key.Span, upper.Key.Text, plain: false) { Overrides = earlier };

        static bool IsVariable(YamlNode node) =>
            node is YamlScalar word && PlaceholderSyntax.IsVariableOrItem(word.Text);
    }

    private static Section SectionOf(Section parent, string key) =>
        (parent, key) switch
        {
            (Section.NamedLevels or Section.Hosts, _) => Section.Level,
            (Section.Level, "hosts") => Section.Hosts,
            (Section.Level, "datacenters" or "groups" or "traits") => Section.NamedLevels,
            (Section.Level, _) when Role.All.Any(role => role.Key == key) => Section.Level,
            (Section.Level, _) when key == HostsFrom.Key || LevelKey.Find(key) is not null => Section.Setting,
            (Section.Setting, _) when !Inventory.AclObjectKeys.Contains(key) => Section.Setting,
            _ => Section.Other,
        };

    /// <summary>Gives each member of a range an entry of its own, if the range has a host of the base.</summary>
    public YamlMapping SplitRanges(YamlMapping upper, YamlMapping lower)
    {
        var known = lower.Entries.Select(e => e.Key.Text).ToHashSet();
        return upper.With([.. upper.Entries.SelectMany(Split)]);

        IEnumerable<YamlEntry> Split(YamlEntry entry)
        {
            if (known.Contains(entry.Key.Text) || HostRange.Parse(entry.Key.Text) is not { } range)
                return [entry];
            var names = ListNames(entry);
            var overlaps = names.Overlaps(known) || FindInRanges(lower, names).Any();
            List<YamlEntry> members = overlaps ? [.. FindInRanges(upper.With([entry]), names)] : [];
            return overlaps && members.Count == range.Count ? members : [entry];
        }
    }

    /// <summary>The hosts with these names that are members of a range, each as an entry of its own.</summary>
    private IEnumerable<YamlEntry> FindInRanges(YamlMapping hosts, HashSet<string> names)
    {
        foreach (var (key, value) in names.Count == 0 ? [] : hosts.Entries)
            if (HostRange.Parse(key.Text) is { } range)
                for (var i = 0; i < range.Count && --_remainingSteps > 0; i++)
                    if (names.Contains(range[i]))
                        yield return new(new YamlScalar(key.Span, range[i], plain: false), Pick(value, range, i));
    }

    /// <summary>Replaces each range in a host range's values with the item for the host at an index.</summary>
    private YamlNode Pick(YamlNode node, HostRange hosts, int index)
    {
        _remainingSteps--;
        return node switch
        {
            YamlScalar scalar when HostRange.Parse(scalar.Text) is { } range && range.CanPairWith(hosts) =>
                new YamlScalar(scalar.Span, range[index], plain: false),
            YamlSequence list => new YamlSequence(list.Span, [.. list.Items.Select(item => Pick(item, hosts, index))]),
            YamlMapping map => map.With(map.Entries.Select(PickInEntry)),
            YamlScalar => node,
        };

        YamlEntry PickInEntry(YamlEntry entry)
        {
            var key = entry.Key;
            if (!key.Overrides.IsEmpty)
                key = new(key.Span, key.Text, plain: false) { Overrides = [.. key.Overrides.Select(PickInEntry)] };
            return new YamlEntry(key, Pick(entry.Value, hosts, index));
        }
    }
}
