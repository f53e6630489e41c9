namespace ConsulGen.Core.Formats;

/// <summary>The value of <c>--prune</c> and <c>--adopt</c>, as <c>parse_names</c> of the engine reads it.</summary>
public static class NameList
{
    /// <summary>Joins names with commas. In a name, it encodes a comma, a space and <c>%</c> as in a URL.</summary>
    public static string Format(IEnumerable<string> names) => string.Join(',', names.Select(Escape));

    private static string Escape(string name) =>
        name.Replace("%", "%25", StringComparison.Ordinal)
            .Replace(",", "%2C", StringComparison.Ordinal)
            .Replace(" ", "%20", StringComparison.Ordinal);
}
