namespace ConsulGen.Core.Formats;

/// <summary>The user's values for a directive, in the format's own syntax.</summary>
internal static class OverrideValues
{
    /// <summary>The values of a directive. Empty for null, one value for a scalar, and several for a list.</summary>
    public static ImmutableArray<string> Read(Entry entry) =>
        entry.Value switch
        {
            ScalarValue { Kind: ScalarKind.Null } => [],
            ScalarValue scalar => [scalar.Spelling],
            ListValue list => [.. list.Items.Select(i => Item(i))],
            MapValue or SecretValue or PendingMerge => throw NotTextError(),
        };

    private static string Item(Value item) =>
        item is ScalarValue { Kind: not ScalarKind.Null } scalar ? scalar.Spelling : throw NotTextError();

    private static FormatException NotTextError() => new("Write a text, a list of texts, or null.");
}
