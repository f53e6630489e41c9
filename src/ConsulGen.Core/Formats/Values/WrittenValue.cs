namespace ConsulGen.Core.Formats;

/// <summary>
/// A value that equals another if every file would print both alike. Unlike <see cref="ValueComparison"/>, it tells
/// <c>0077</c> from <c>77</c>, and minds the order of keys. Positions don't count.
/// </summary>
public readonly record struct WrittenValue(Value? Value)
{
    public bool Equals(WrittenValue other) => AreEqual(Value, other.Value);

    public override int GetHashCode() => Hash(Value);

    public static bool AreEqual(Value? a, Value? b) =>
        ReferenceEquals(a, b)
        || (a, b) switch
        {
            (ScalarValue x, ScalarValue y) => x.Kind == y.Kind && x.Text == y.Text && x.Spelling == y.Spelling,
            (SecretValue x, SecretValue y) => x.Name == y.Name,
            (ListValue x, ListValue y) => x.Items.SequenceEqual(y.Items, AreEqual),
            (MapValue x, MapValue y) => x.Entries.SequenceEqual(y.Entries, HaveSameKeyAndValue),
            (PendingMerge x, PendingMerge y) => AreEqual(x.Above, y.Above) && AreEqual(x.Below, y.Below),
            _ => false,
        };

    private static bool HaveSameKeyAndValue(Entry a, Entry b) => a.Key == b.Key && AreEqual(a.Value, b.Value);

    private static int Hash(Value? value) =>
        value switch
        {
            ScalarValue scalar => scalar.Text.GetHashCode(StringComparison.Ordinal),
            ListValue list => list.Items.Aggregate(0, (hash, item) => HashCode.Combine(hash, Hash(item))),
            MapValue map => map.Entries.Aggregate(0, (hash, entry) => HashCode.Combine(hash, Hash(entry.Value))),
            SecretValue or PendingMerge or null => 0,
        };
}
