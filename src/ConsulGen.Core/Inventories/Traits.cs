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
    private readonly TraitConflicts _conflicts = new();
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

        var priorities = new TraitPriorities(root);
        foreach (var (key, value) in traits.Entries)
        {
            var map = value as YamlMapping ?? new YamlMapping(key.Span, []);
            _traits[key.Text] = new Trait(key, read(map, new(LevelKind.Trait, key.Text)))
            {
                Names = Names(map),
                SelectsHosts = map[HostsFrom.Key] is YamlMapping,
                Priority = priorities[key.Text],
            };
        }

        // The traits are resolved in the order of the file.
        foreach (var (key, _) in traits.Entries)
            Resolve(_traits[key.Text], []);
        ReportUnusedPriorities(traits);
    }

    public IEnumerable<string> DefinedNames => _traits.Keys;

    /// <summary>The parent of a level with traits: the traits over the level above.</summary>
    public Level ApplyTraits(YamlMapping map, Level above)
    {
        var names = Names(map);
        if (names.IsEmpty)
            return above;
        foreach (var trait in Trait.Expand(names.Select(Find).OfType<Trait>()))
        {
            trait.IsUsed = true;
            above = _appliedLevels.GetOrAdd((above, trait.Name), _ => trait.Level with { Parent = above });
        }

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

    /// <summary>Compares the traits that <c>hosts_from</c> has given to a host.</summary>
    /// <param name="map">The host's mapping.</param>
    public void CheckConflicts(string host, YamlMapping map, Level level)
    {
        if (_isExceeded || map["traits"] is not YamlSequence { Items.Length: > 1 })
            return;
        // HostsFrom adds the keys of the definitions themselves, which tells them from names that the author wrote.
        List<Trait> selected =
        [
            .. from name in Names(map)
            let trait = _traits.GetValueOrDefault(name.Text)
            where trait?.Key == name
            select trait,
        ];
        if (selected.Count > 1)
            _conflicts.Check(host, selected, level);
    }

    /// <summary>Reports conflicts and unused traits, after all hosts are read.</summary>
    public void Report()
    {
        _conflicts.Report(_findings);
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

    private void ReportUnusedPriorities(YamlMapping traits)
    {
        var selectable = Trait.Expand(_traits.Values.Where(trait => trait.SelectsHosts)).ToHashSet();
        foreach (var (key, value) in traits.Entries.Where(entry => !selectable.Contains(_traits[entry.Key.Text])))
            if ((value as YamlMapping)?[TraitPriorities.Key] is { IsNull: false } priority)
                UnusedSettings.Report(
                    _findings,
                    priority.Span,
                    TraitPriorities.Key,
                    $"`{key.Text.Truncate()}` has no `hosts_from`",
                    "Remove it. In a list of traits, the last one wins."
                );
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
    public static ImmutableArray<YamlScalar> Names(YamlMapping map) =>
        map["traits"] switch
        {
            YamlSequence list => [.. list.Items.OfType<YamlScalar>()],
            YamlScalar name when CoreSchema.Resolve(name).Kind == ScalarKind.String => [name],
            _ => [],
        };
}
