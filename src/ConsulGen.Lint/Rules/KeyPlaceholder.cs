namespace ConsulGen.Lint;

internal static class KeyPlaceholder
{
    /// <summary>Whether a key contains <c>${</c>. One rule reports these keys, and the others skip them.</summary>
    public static bool IsIn(string key) => key.Contains("${", StringComparison.Ordinal);
}
