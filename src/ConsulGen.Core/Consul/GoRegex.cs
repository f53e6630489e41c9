namespace ConsulGen.Core.Consul;

/// <summary>Go's regular expressions (RE2), which Consul and Prometheus use.</summary>
internal static class GoRegex
{
    /// <summary>
    /// What means something else in .NET than in Go: classes such as <c>[[:alpha:]]</c>, and named groups, which are
    /// numbered differently.
    /// </summary>
    private static readonly string[] OtherInGo = ["[:", "(?<"];

    /// <summary>Creates an expression that matches in linear time. Null if only Go can read the pattern.</summary>
    public static Regex? Parse(string pattern)
    {
        if (OtherInGo.Any(pattern.Contains))
            return null;
        try
        {
            return new Regex(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
