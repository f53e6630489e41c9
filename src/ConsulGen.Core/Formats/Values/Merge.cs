namespace ConsulGen.Core.Formats;

/// <summary>
/// Inheritance. Maps are merged key by key, scalars and lists replace inherited ones, lists with a plus are added to
/// them, and null removes a value.
/// </summary>
public static class Merge
{
    /// <summary>
    /// Merges <paramref name="below"/> into the map that it inherits. Nulls stay in the result, because they can also
    /// remove derived keys. <see cref="Prune"/> removes them at the end. Both maps must be sorted.
    /// </summary>
    public static MapValue Maps(MapValue above, MapValue below) => Maps(above, below, canWait: false);

    /// <summary>The entries must be sorted.</summary>
    public static MapValue Maps(ReadOnlySpan<Entry> above, MapValue below) => Maps(above, below, canWait: false);

    /// <summary>Merges two values of a key whose placeholders are expanded.</summary>
    internal static Value Values(string key, Value above, Value below) => Values(key, above, below, canWait: false);

    /// <summary>Merges two values before expansion. The result can contain a <see cref="PendingMerge"/>.</summary>
    internal static Value Unexpanded(string key, Value above, Value below) => Values(key, above, below, canWait: true);

    private static MapValue Maps(MapValue above, MapValue below, bool canWait)
    {
        if (above.IsEmpty)
            return below;
        return below.IsEmpty ? above : Maps(above.Entries.AsSpan(), below, canWait);
    }

    private static MapValue Maps(ReadOnlySpan<Entry> above, MapValue below, bool canWait)
    {
        var under = below.Entries.AsSpan();
        var merged = new Entry[above.Length + under.Length - CountSharedKeys(above, under)];
        var i = 0;
        var j = 0;
        for (var k = 0; k < merged.Length; k++)
        {
            var order = CompareFirstKeys(above[i..], under[j..]);
            if (order < 0)
                merged[k] = above[i++];
            else if (order > 0)
                merged[k] = under[j++];
            else
                merged[k] = Override(above[i++], under[j++], canWait);
        }

        return MapValue.Sorted(merged, below.Origin);
    }

    /// <summary>Compares the first keys of two lists. An empty list sorts last.</summary>
    private static int CompareFirstKeys(ReadOnlySpan<Entry> left, ReadOnlySpan<Entry> right)
    {
        if (left.IsEmpty)
            return 1;
        return right.IsEmpty ? -1 : string.CompareOrdinal(left[0].Key, right[0].Key);
    }

    private static Entry Override(Entry upper, Entry lower, bool canWait)
    {
        var value = Values(lower.Key, upper.Value, lower.Value, canWait);
        return ReferenceEquals(value, lower.Value) ? lower : lower with { Value = value };
    }

    private static Value Values(string key, Value above, Value below, bool canWait) =>
        (above, below) switch
        {
            (MapValue a, MapValue b) => Maps(a, b, canWait),
            _ when canWait && PendingMerge.IsNeeded(above, below) => new PendingMerge(above, below),
            (ListValue a, ListValue { Adds: true } b) => RemoveRepeatedTags(key, b.AppendTo(a)),
            // A single value, as a variable can have, counts as a list with one item.
            (ScalarValue { Kind: not ScalarKind.Null, Span.Exists: true } a, ListValue { Adds: true } b) =>
                Values(key, new ListValue([a]) { Origin = a.Origin }, b, canWait),
            // The inherited list was removed, so this one doesn't add to anything.
            (_, ListValue { Adds: true } b) => new ListValue(b.Items) { Origin = b.Origin },
            (ListValue { Span.Exists: true } a, ListValue b) when a.Span != b.Span => b.AsReplacement(),
            _ => below,
        };

    /// <summary>
    /// Keeps each tag of a joined list once. Consul would keep a repeated one, and SmallRye Stork then finds no
    /// instance. Other values stay as they are.
    /// </summary>
    public static Value RemoveRepeatedTags(string key, Value value)
    {
        if (key != "tags" || value is not ListValue { AddedTo.IsEmpty: false } tags)
            return value;
        return tags.With([.. tags.Items.DistinctBy(tag => tag is ScalarValue scalar ? scalar.Spelling : (object)tag)]);
    }

    /// <summary>The number of keys that both sorted lists have.</summary>
    private static int CountSharedKeys(ReadOnlySpan<Entry> above, ReadOnlySpan<Entry> below)
    {
        var shared = 0;
        for (int i = 0, j = 0; i < above.Length && j < below.Length;)
        {
            var order = string.CompareOrdinal(above[i].Key, below[j].Key);
            if (order == 0)
                shared++;
            if (order <= 0)
                i++;
            if (order >= 0)
                j++;
        }

        return shared;
    }

    /// <summary>Removes nulls at any depth. A map that contained only nulls stays as an empty map.</summary>
    public static MapValue Prune(MapValue map) => map.HoldsNull ? (MapValue)Pruned(map) : map;

    private static Value Pruned(Value value) =>
        value switch
        {
            { HoldsNull: false } => value,
            MapValue map => MapValue.Sorted(
                map.Entries.Where(e => !IsNull(e.Value)).Select(e => e with { Value = Pruned(e.Value) }),
                map.Origin
            ),
            ListValue list => list.With([.. list.Items.Where(i => !IsNull(i)).Select(Pruned)]),
            ScalarValue or SecretValue or PendingMerge => value,
        };

    private static bool IsNull(Value value) => value is ScalarValue { Kind: ScalarKind.Null };
}
