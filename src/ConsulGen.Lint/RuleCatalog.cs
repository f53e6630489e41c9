namespace ConsulGen.Lint;

/// <summary>All rules. The build finds each class that has a page: see <c>src/Directory.Build.props</c>.</summary>
public static partial class RuleCatalog
{
    /// <summary>The checks of the topology, in ordinal order of names.</summary>
    public static readonly ImmutableArray<LintRule> Rules = [.. Create().OrderBy(r => r.Name, StringComparer.Ordinal)];

    /// <summary>In ordinal order of names, with the rules that have only a page.</summary>
    public static readonly IReadOnlyDictionary<string, RuleDescriptor> All = ListAll();

    /// <summary>The page of a rule, in Markdown; null for an unknown rule.</summary>
    public static string? Page(string rule) => All.GetValueOrDefault(rule)?.Page;

    private static SortedDictionary<string, RuleDescriptor> ListAll()
    {
        var all = new SortedDictionary<string, RuleDescriptor>(StringComparer.Ordinal);
        foreach (var rule in Rules)
            all.Add(rule.Name, rule);
        foreach (var name in Resources.List("rules/", ".md", typeof(RuleCatalog).Assembly))
            all.TryAdd(name, new RuleDescriptor(name));
        return all;
    }
}
