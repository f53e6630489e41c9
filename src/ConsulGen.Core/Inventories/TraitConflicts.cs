using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Finds the values that only the names of a host's traits from <c>hosts_from</c> would decide.</summary>
internal sealed class TraitConflicts
{
    private const string Rule = "trait-conflict";

    private readonly Dictionary<string, Combination> _combinations = [];
    private readonly Dictionary<(Trait Earlier, Trait Later), List<Difference>> _differences = [];
    private readonly Dictionary<(Trait Earlier, Trait Later, string Key), Conflict> _conflicts = [];

    /// <summary>Records the conflicts of one host.</summary>
    /// <param name="selected">Its traits from <c>hosts_from</c>, in the order in which they apply.</param>
    /// <param name="level">Its nearest level, whose parents include these traits.</param>
    public void Check(string host, List<Trait> selected, Level level)
    {
        var combination = _combinations.GetOrAdd(string.Join('\n', selected.Select(t => t.Name)), _ => new(selected));
        var pairs = combination.Pairs ??= [.. combination.ListUnordered().Where(p => ListDifferences(p).Count > 0)];
        if (pairs.Count == 0)
            return;
        var values = new LevelValues(level);
        foreach (var (earlier, later) in pairs)
        {
            // A trait between both doesn't count if its own place depends on its name.
            var nearer = values.ListBelow(later.Name)
                .Concat(combination.ListOrderedAfter(earlier).Select(trait => trait.Level))
                .Where(other => other.Trait != later.Name)
                .ToList();
            foreach (var difference in ListDifferences((earlier, later)).SelectMany(values.Refine))
                if (!nearer.Exists(other => values.Replaces(other, difference.Path)))
                    _conflicts
                        .GetOrAdd(
                            (earlier, later, string.Join('.', difference.Path)),
                            _ => combination.Describe(difference, earlier, later)
                        )
                        .Hosts.Add(host);
        }
    }

    public void Report(FindingBag findings)
    {
        // With these priorities, all values stay as they are, also if a trait wins one conflict and loses another.
        var priorities = new Dictionary<Trait, long>();
        foreach (var (_, loser, winner) in _conflicts.Values.OrderBy(c => c.Winner.Name, StringComparer.Ordinal))
            priorities[winner] = Math.Max(PriorityOf(winner), PriorityOf(loser) + 1);
        foreach (var ((earlier, later, key), conflict) in _conflicts)
        {
            var (difference, loser, winner) = conflict;
            var hosts = HostNames.Short(conflict.Hosts.Distinct().Order(NaturalOrder.Instance));
            var (decider, otherwise) = conflict.IsShared
                ? ($"another trait that uses {Quote(earlier)}", $"set it in {Quote(loser)}, with the higher priority")
                : ("only their names", $"give {Quote(loser)} the higher priority");
            findings.Add(
                Rule,
                difference.Later.Span,
                $"The traits {Quote(earlier)} and {Quote(later)} give {hosts} different values for "
                    + $"`{key.Truncate(80)}`, and {decider} would decide which one wins.",
                FormattableString.Invariant($"To keep this value, set `priority: {priorities[winner]}` in the trait ")
                    + $"{Quote(winner)}. To use the one at {difference.Earlier.Span.Describe(difference.Later.Span)} "
                    + $"instead, {otherwise}."
            );
        }

        long PriorityOf(Trait trait) => priorities.GetValueOrDefault(trait, trait.Priority);

        static string Quote(Trait trait) => $"`{trait.Name.Truncate()}`";
    }

    private List<Difference> ListDifferences((Trait Earlier, Trait Later) pair) =>
        _differences.GetOrAdd(pair, _ =>
            [.. Compare(new([], pair.Earlier.Level.Settings, pair.Later.Level.Settings), resolve: value => value)]
        );

    /// <summary>The places at which the later value would replace a different one.</summary>
    private static IEnumerable<Difference> Compare(Difference place, Func<Value, Value> resolve) =>
        (resolve(place.Earlier), resolve(place.Later)) switch
        {
            (MapValue earlier, MapValue later) =>
                from entry in later.Entries
                where earlier[entry.Key] is not null
                from inner in Compare(new(place.Path.Add(entry.Key), earlier[entry.Key]!, entry.Value), resolve)
                select inner,
            (not ScalarValue { Kind: ScalarKind.Null }, ListValue { Adds: true }) => [],
            var (earlier, later) => WrittenValue.AreEqual(earlier, later) ? [] : [place],
        };

    private sealed record Difference(ImmutableArray<string> Path, Value Earlier, Value Later);

    /// <param name="Loser">The trait whose priority counts for the earlier value.</param>
    /// <param name="Winner">The same for the later value.</param>
    private sealed record Conflict(Difference Difference, Trait Loser, Trait Winner)
    {
        public List<string> Hosts { get; } = [];

        /// <summary>Whether a trait with a lower priority than the loser brings the earlier value too.</summary>
        public bool IsShared { get; init; }
    }

    /// <summary>The traits that select the same hosts.</summary>
    private sealed class Combination(List<Trait> selected)
    {
        private readonly List<Trait> _applied = Trait.Expand(selected);

        /// <summary>For each applied trait, the selected ones of the lowest priority that bring it.</summary>
        private readonly Dictionary<Trait, List<Trait>> _sources = selected
            .SelectMany(source => source.Expansion, (source, trait) => (source, trait))
            .GroupBy(pair => pair.trait, pair => pair.source)
            .ToDictionary(all => all.Key, all => all.Where(source => source.Priority == all.First().Priority).ToList());

        /// <summary>For each applied trait, a selected one of the highest priority that brings it.</summary>
        private readonly Dictionary<Trait, Trait> _highestSource = selected
            .SelectMany(source => source.Expansion, (source, trait) => (source, trait))
            .GroupBy(pair => pair.trait, pair => pair.source)
            .ToDictionary(all => all.Key, all => all.Last());

        /// <summary>The unordered pairs that can conflict. Null before they are known.</summary>
        public List<(Trait Earlier, Trait Later)>? Pairs { get; set; }

        public IEnumerable<(Trait Earlier, Trait Later)> ListUnordered() =>
            _applied.SelectMany((earlier, index) =>
                _applied.Skip(index + 1).Where(later => !IsOrdered(earlier, later)).Select(later => (earlier, later))
            );

        public IEnumerable<Trait> ListOrderedAfter(Trait trait) =>
            _applied.Skip(_applied.IndexOf(trait) + 1).Where(later => IsOrdered(trait, later));

        public Conflict Describe(Difference difference, Trait earlier, Trait later) =>
            _highestSource[earlier].Priority > _sources[earlier][0].Priority
                ? new(difference, _highestSource[earlier], FindSource(later)) { IsShared = true }
                : new(difference, FindSource(earlier), FindSource(later));

        /// <summary>The selected trait whose priority decides when this one applies.</summary>
        private Trait FindSource(Trait trait) => _sources[trait].Contains(trait) ? trait : _sources[trait][0];

        /// <summary>Whether priorities or written lists put them in this order, whatever their names are.</summary>
        private bool IsOrdered(Trait earlier, Trait later) =>
            _highestSource[earlier].Priority < _sources[later][0].Priority
            || _sources[later].TrueForAll(source => source.Expansion.TakeWhile(t => t != later).Contains(earlier));
    }

    /// <summary>A host's levels. It looks into variables that stand for whole values, because mappings merge.</summary>
    private sealed class LevelValues(Level nearest)
    {
        private const int MaxDepth = 16;

        /// <summary>Ends the work on variables that use each other. Their expansion reports that.</summary>
        private int _remainingSteps = 10_000;

        private Value Vars =>
            field ??= ListLevels()
                .Select(level => level.Settings["vars"])
                .OfType<Value>()
                .Reverse()
                .Aggregate((Value)MapValue.Empty, (above, below) => Merge.Unexpanded("vars", above, below));

        /// <summary>The levels that apply after a trait.</summary>
        public IEnumerable<Level> ListBelow(string trait) => ListLevels().TakeWhile(level => level.Trait != trait);

        public IEnumerable<Difference> Refine(Difference difference) => Compare(difference, Resolve);

        /// <summary>Whether a level has a value at this path, or above it, that doesn't merge.</summary>
        public bool Replaces(Level level, ImmutableArray<string> path)
        {
            Value? value = level.Settings;
            for (var i = 0; i < path.Length && value is MapValue map; i++)
                value = map[path[i]] is { } inner ? Resolve(inner) : null;
            return value is not (null or MapValue or ListValue { Adds: true });
        }

        private IEnumerable<Level> ListLevels()
        {
            for (var level = nearest; level is not null; level = level.Parent)
                yield return level;
        }

        private Value Resolve(Value value) => Resolve(value, MaxDepth);

        private Value Resolve(Value value, int depth)
        {
            if (depth == 0 || !PendingMerge.HasUnknownShape(value) || --_remainingSteps < 0)
                return value;
            if (value is PendingMerge merge)
                return Merge.Values("", Resolve(merge.Above, depth - 1), Resolve(merge.Below, depth - 1));
            var text = ((ScalarValue)value).Text;
            var found = PlaceholderSyntax.IsVariable(text) ? Vars : null;
            foreach (var key in text[..^1].Split('.').Skip(1))
                found = (found as MapValue)?[key] is { } inner ? Resolve(inner, depth - 1) : null;
            return found ?? value;
        }
    }
}
