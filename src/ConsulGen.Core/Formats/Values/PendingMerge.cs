namespace ConsulGen.Core.Formats;

/// <summary>
/// A value and the one that it inherits, while a placeholder hides how they merge. For example, <c>"tags+": [a]</c>
/// below <c>tags: "${vars.tags}"</c>. Expansion merges them.
/// </summary>
public sealed class PendingMerge : Value
{
    public PendingMerge(Value above, Value below) => (Above, Below, Origin) = (above, below, below.Origin);

    public Value Above { get; }

    public Value Below { get; }

    public override bool HasPlaceholders => true;

    /// <summary>Whether the result depends on a placeholder's value.</summary>
    public static bool IsNeeded(Value above, Value below)
    {
        if (!HasUnknownShape(below))
            return below is MapValue or ListValue { Adds: true } && HasUnknownShape(above);
        // The key of an item can be absent, and even a scalar is then inherited.
        var mayBeAbsent = below is ScalarValue scalar && PlaceholderSyntax.IsItem(scalar.Text);
        return above is not ScalarValue || HasUnknownShape(above) || mayBeAbsent;
    }

    /// <summary>Whether only expansion shows if the value is a scalar, a list or a map.</summary>
    public static bool HasUnknownShape(Value value) =>
        value is PendingMerge
        || (value is ScalarValue { HasPlaceholders: true } scalar && PlaceholderSyntax.CanBeCollection(scalar.Text));
}
