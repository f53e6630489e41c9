using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>
/// Moves values that most levels share to the level above. Levels with another value keep theirs, and levels without
/// one get null. Inheritance gives the same result as before.
/// </summary>
internal static class CommonValues
{
    /// <summary>At most one of this many levels can be without a shared value.</summary>
    private const int RareOneIn = 10;

    private static readonly ScalarValue Null = new(ScalarKind.Null, "null");

    /// <param name="levels">The blocks of each level below, by name. At least one.</param>
    public static (MapValue Common, ImmutableArray<MapValue> Rests) Find(ImmutableArray<MapValue> levels) =>
        Find(levels, "");

    private static (MapValue Common, ImmutableArray<MapValue> Rests) Find(ImmutableArray<MapValue> maps, string path)
    {
        var common = new List<Entry>();
        var rests = maps.Select(_ => ImmutableArray.CreateBuilder<Entry>()).ToArray();
        foreach (var (key, present) in ByKey(maps))
        {
            // A key that too many levels lack stays where it is. Without this limit, services named after their host
            // would give as many keys to compare as there are levels.
            if (IsRare(maps.Length - present.Count, maps.Length))
            {
                foreach (var (at, value) in present)
                    rests[at].Add(new Entry(key, SourceSpan.None, value));
                continue;
            }

            var values = new Value?[maps.Length];
            foreach (var (at, value) in present)
                values[at] = value;
            if (Array.TrueForAll(values, v => v is MapValue { IsEmpty: false }))
            {
                var (shared, inner) = Find([.. values.Cast<MapValue>()], $"{path}{key}.");
                if (!shared.IsEmpty)
                    common.Add(new Entry(key, SourceSpan.None, shared));
                for (var i = 0; i < inner.Length; i++)
                    if (!inner[i].IsEmpty)
                        rests[i].Add(new Entry(key, SourceSpan.None, inner[i]));
                continue;
            }

            var frequent = MostFrequent(values, path + key);
            if (frequent is not null)
                common.Add(new Entry(key, SourceSpan.None, frequent));
            for (var i = 0; i < values.Length; i++)
                if (frequent is null ? values[i] is not null : !ValueComparison.AreEqual(values[i], frequent))
                    rests[i].Add(new Entry(key, SourceSpan.None, values[i] ?? Null));
        }

        return (MapValue.Sorted(common), [.. rests.Select(r => MapValue.Sorted(r.ToImmutable()))]);
    }

    private static bool IsRare(int without, int all) => without * RareOneIn > all;

    /// <summary>In ordinal order of keys, with the levels that have each.</summary>
    public static SortedDictionary<string, List<(int Level, Value Value)>> ByKey(ImmutableArray<MapValue> maps)
    {
        var keys = new SortedDictionary<string, List<(int, Value)>>(StringComparer.Ordinal);
        for (var i = 0; i < maps.Length; i++)
            foreach (var entry in maps[i].Entries)
            {
                if (!keys.TryGetValue(entry.Key, out var levels))
                    keys[entry.Key] = levels = [];
                levels.Add((i, entry.Value));
            }

        return keys;
    }

    /// <summary>The value that most hosts share, or null if the level above shouldn't have a value.</summary>
    private static Value? MostFrequent(Value?[] values, string path)
    {
        var present = values.OfType<Value>().ToList();
        var without = values.Length - present.Count;
        var frequent = present.GroupBy(v => v, ValueEquality.Instance).MaxBy(g => g.Count());
        if (frequent is null || frequent.Count() * 2 <= values.Length)
            return null;
        // Levels without the key use the derived value, which a null would remove.
        if (without > 0 && (IsDerived(path) || IsNull(frequent.Key)))
            return null;
        // A differing mapping can't override the shared value, because inheritance merges mappings.
        return frequent.Count() < present.Count && present.Exists(v => v is MapValue) ? null : frequent.Key;
    }

    private static bool IsDerived(string path) =>
        path.StartsWith("agent.", StringComparison.Ordinal) && DerivedValues.Keys.Contains(path["agent.".Length..]);

    private static bool IsNull(Value value) => value is ScalarValue { Kind: ScalarKind.Null };
}

/// <summary>Compares values for use as dictionary keys.</summary>
internal sealed class ValueEquality : IEqualityComparer<Value>
{
    public static readonly ValueEquality Instance = new();

    public bool Equals(Value? x, Value? y) => ValueComparison.AreEqual(x, y);

    public int GetHashCode(Value value) =>
        value switch
        {
            ScalarValue scalar => scalar.Text.GetHashCode(StringComparison.Ordinal),
            SecretValue secret => secret.Name.GetHashCode(StringComparison.Ordinal),
            ListValue list => list.Items.Select(GetHashCode).Aggregate(0, HashCode.Combine),
            MapValue map => map.Entries.Aggregate(0, (hash, e) => HashCode.Combine(hash, e.Key, GetHashCode(e.Value))),
            PendingMerge => 0,
        };
}
