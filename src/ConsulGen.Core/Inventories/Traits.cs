using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// The inventory's <c>traits</c>: named sets of values that levels use. A trait overrides what the level inherits, and
/// the level's own values override the trait. A trait overrides the traits that it uses itself.
/// </summary>
internal sealed class Traits
{
    private readonly SortedDictionary<string, Trait> _traits = new(StringComparer.Ordinal);
    private readonly Dictionary<(Level Above, string Name), Level> _appliedLevels = [];
    private readonly FindingBag _findings;

    /// <summary>Whether the inventory has too many traits. Later findings would be noise.</summary>
    private bool _isExceeded;

    /// <param name="read">Creates a level without a parent from a mapping and a label.</param>
    public Traits(YamlMapping root, Func<YamlMapping, LevelName, Level> read, FindingBag findings)
    {
        _findings = findings;
        if (root["traits"] is not YamlMapping traits)
            return;
        if (traits.Entries.Length > Limits.Traits)
        {
            _isExceeded = true;
            Limits.Report(
                findings,
                traits.Span,
                $"{Limits.Count(Limits.Traits)} traits",
                "Combine traits that are always used together, or use one inventory for each cluster."
            );
            return;
        }

        foreach (var (key, value) in traits.Entries)
        {
            var map = value as YamlMapping ?? new YamlMapping(key.Span, []);
            _traits[key.Text] = new Trait(key, read(map, new(LevelKind.Trait, key.Text)))
            {
                Names = Names(map),
                SelectsHosts = map[HostsFrom.Key] is YamlMapping,
            };
        }

        // The traits are resolved in the order of the file.
        foreach (var (key, _) in traits.Entries)
            Resolve(_traits[key.Text], []);
    }

    private sealed class Trait(YamlScalar key, Level level)
    {
        public YamlScalar Key { get; } = key;

        public Level Level { get; } = level;

        /// <summary>The names of the traits that this one uses.</summary>
        public required ImmutableArray<YamlScalar> Names { get; init; }

        /// <summary>Whether it has <c>hosts_from</c>.</summary>
        public required bool SelectsHosts { get; init; }

        /// <summary>The valid ones among them. Null before they are resolved.</summary>
        public List<Trait>? ResolvedTraits { get; set; }

        public bool IsUsed { get; set; }
    }

    /// <summary>The parent of a level with traits: the traits over the level above.</summary>
    public Level ApplyTraits(YamlMapping map, Level above)
    {
        var names = Names(map);
        if (names.IsEmpty)
            return above;
        var seen = new HashSet<Trait>(ReferenceEqualityComparer.Instance);
        foreach (var name in names)
            if (Find(name) is { } trait)
                above = Apply(trait, above, seen);
        if (_appliedLevels.Count <= Limits.TraitLevels || _isExceeded)
            return above;
        _isExceeded = true;
        Limits.Report(
            _findings,
            names[0].Span,
            $"{Limits.Count(Limits.TraitLevels)} uses of traits",
            "Use traits for groups instead of single hosts, or use one inventory for each cluster."
        );
        return above;
    }

    public void ReportUnused()
    {
        foreach (var trait in _traits.Values.Where(t => !t.IsUsed))
            _findings.Add(
                "unused-trait",
                trait.Key.Span,
                $"No host uses the trait `{trait.Key.Text.Truncate()}` (a named set of settings), so it has no effect.",
                trait.SelectsHosts
                    ? "Its `hosts_from` selects none of your hosts. Correct that, export the hosts again, or remove "
                        + "the trait."
                    : $"Add `traits: [{trait.Key.Text.Truncate()}]` to a host or group, or remove the trait."
            );
    }

    /// <param name="seen">Traits that the level uses already. If there are several ways to a trait, the first one
    /// counts.</param>
    private Level Apply(Trait trait, Level above, HashSet<Trait> seen)
    {
        trait.IsUsed = true;
        if (!seen.Add(trait))
            return above;
        foreach (var inner in trait.ResolvedTraits ?? [])
            above = Apply(inner, above, seen);
        return _appliedLevels.GetOrAdd((above, trait.Key.Text), _ => trait.Level with { Parent = above });
    }

    /// <param name="path">The traits that are being resolved.</param>
    private void Resolve(Trait trait, List<Trait> path)
    {
        if (trait.ResolvedTraits is not null)
            return;
        path.Add(trait);
        var taken = new List<Trait>();
        foreach (var name in trait.Names)
        {
            if (Find(name) is not { } inner)
                continue;
            var at = path.IndexOf(inner);
            if (at >= 0)
            {
                var cycle = path.Skip(at).Append(inner).Select(t => t.Key.Text.Truncate());
                foreach (var member in path)
                    member.IsUsed = true;
                _findings.Add(
                    "trait-cycle",
                    name.Span,
                    $"These traits (named sets of settings) include each other in a loop: "
                        + $"{string.Join(" -> ", cycle)}.",
                    $"Remove `{name.Text.Truncate()}` from this `traits` list."
                );
                continue;
            }

            Resolve(inner, path);
            taken.Add(inner);
        }

        path.RemoveAt(path.Count - 1);
        trait.ResolvedTraits = taken;
    }

    private Trait? Find(YamlScalar name)
    {
        if (_isExceeded)
            return null;
        if (_traits.TryGetValue(name.Text, out var trait))
            return trait;
        var close = Suggestion.For(name.Text, _traits.Keys);
        // Don't also report the trait that was probably meant as unused.
        if (close is not null)
            _traits[close].IsUsed = true;
        var names = string.Join(", ", _traits.Keys.Take(MaxNames)) + (_traits.Count > MaxNames ? ", …" : ".");
        var help = _traits.Count == 0
            ? "Add it there, with the settings that its hosts should get."
            : $"Use one of these traits: {names}";
        _findings.Add(
            "undefined-trait",
            name.Span,
            $"The trait `{name.Text.Truncate()}` (a named set of settings) is not defined in `traits` at "
                + $"the top of the inventory.",
            close is null ? help : $"Did you mean `{close}`?",
            close is not null && string.Equals(close, name.Text, StringComparison.OrdinalIgnoreCase)
                ? Fix.Word(name.Span, name.Text, close)
                : null
        );
        return null;
    }

    private const int MaxNames = 12;

    /// <summary>Reads the list of traits. A single name counts too, although the schema check reports it.</summary>
    private static ImmutableArray<YamlScalar> Names(YamlMapping map) =>
        map["traits"] switch
        {
            YamlSequence list => [.. list.Items.OfType<YamlScalar>()],
            YamlScalar name when CoreSchema.Resolve(name).Kind == ScalarKind.String => [name],
            _ => [],
        };
}
