namespace ConsulGen.Plan;

/// <summary>All risks. The build finds each class that has a page: see <c>src/Directory.Build.props</c>.</summary>
public static partial class RiskCatalog
{
    /// <summary>In ordinal order of names.</summary>
    public static readonly ImmutableArray<RiskRule> Rules = [.. Create().OrderBy(r => r.Name, StringComparer.Ordinal)];

    public static readonly ImmutableSortedDictionary<string, RiskRule> All =
        Rules.ToImmutableSortedDictionary(r => r.Name, r => r, StringComparer.Ordinal);

    /// <summary>The page of a risk in Markdown. Null for an unknown one.</summary>
    public static string? Page(string rule) => All.GetValueOrDefault(rule)?.Page;
}
