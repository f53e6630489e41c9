using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>
/// A lint rule, a risk or a check of <c>audit</c>. Its page <c>NAME.md</c> is beside its class. The page's third line
/// is the only place that has its severity and title: <c>error, since 0.1.0. Gossip is not encrypted.</c>
/// </summary>
public abstract partial class DocumentedRule(string? name = null)
{
    /// <summary>
    /// The name in findings. By default, the name of the class in kebab-case. Users write it down, so it never changes.
    /// </summary>
    public string Name => field ??= name ?? JsonNamingPolicy.KebabCaseLower.ConvertName(GetType().Name);

    /// <summary>The text that <c>explain</c> prints, in Markdown.</summary>
    public virtual string Page => PageFile;

    /// <summary>The default severity. For a risk or a check, the highest one that it reports.</summary>
    public virtual Severity Severity => Heading.Severity;

    /// <summary>One short sentence without a period, for <c>consulgen explain</c>.</summary>
    public virtual string Title => Heading.Title;

    private string PageFile => Resources.Text($"rules/{Name}.md", GetType().Assembly);

    // Threads share each rule, so this must be immutable. A Match isn't, because it creates its groups on first use.
    private PageHeading Heading => field ??= ParseHeading(PageFile);

    private static PageHeading ParseHeading(string page)
    {
        var groups = HeadingLine().Match(page).Groups;
        return new(Enum.Parse<Severity>(groups["severity"].ValueSpan, ignoreCase: true), groups["title"].Value);
    }

    [GeneratedRegex(@"^(?<severity>error|warning|info), since [\d.]+ (?<title>.+)\.\r?$", RegexOptions.Multiline)]
    private static partial Regex HeadingLine();

    private sealed record PageHeading(Severity Severity, string Title);
}
