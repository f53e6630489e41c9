using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>
/// Address templates: Go's text/template with the functions of go-sockaddr. The result of a template depends on the
/// host.
/// </summary>
public static partial class GoTemplate
{
    private static readonly ImmutableArray<string> Selectors =
    [
        .. "address flag flags name network port rfc rfcs size type".Split(' '),
    ];

    /// <summary>
    /// Replaces each action of go-sockaddr with its string constants, and leaves those of other template languages. An
    /// action is one of go-sockaddr if it is valid, or if it calls a function such as <c>GetPrivateIP</c>.
    /// </summary>
    public static string RemoveCode(string text)
    {
        var rest = new StringBuilder();
        var copied = 0;
        foreach (var action in new GoTemplateParser(text).Actions)
        {
            if (action.Problem is not null && !SourceFunction().IsMatch(text.AsSpan(action.Start..action.End)))
                continue;
            rest.Append(text.AsSpan(copied..action.Start)).Append(' ').AppendJoin(' ', action.Strings).Append(' ');
            copied = action.End;
        }

        return rest.Append(text.AsSpan(copied)).ToString();
    }

    /// <summary>The first mistake for which Consul refuses the template on every host. Null if there is none.</summary>
    internal static TemplateProblem? FindProblem(string text) =>
        text.Contains("{{", StringComparison.Ordinal)
            ? new GoTemplateParser(text).Problem ?? FindPipelineProblem(text)
            : null;

    /// <summary>Whether the template returns all matching addresses, not only the first one.</summary>
    internal static bool ReturnsList(string text) =>
        text.Contains("{{", StringComparison.Ordinal) && AddressList().IsMatch(text);

    /// <remarks>go-sockaddr 1.0.2: <c>IncludeIfs</c>, <c>ExcludeIfs</c> and <c>IfAttr</c>. Tried with 1.21.4.</remarks>
    private static TemplateProblem? FindPipelineProblem(string text)
    {
        foreach (var selector in Selector().Matches(text).Select(m => m.Groups["name"].Value))
            if (!Selectors.Contains(selector.ToLowerInvariant()))
                return new(
                    $"selects addresses by `{selector.Truncate()}`, which isn't supported",
                    $"Use one of {string.Join(", ", Selectors)}."
                );
        // The path of a socket can contain any text.
        var lacksAddress = InterfaceList().IsMatch(text) && !text.Contains("unix://", StringComparison.Ordinal);
        return lacksAddress ? new("returns no IP address", "End it with `| attr \"address\"`.") : null;
    }

    [GeneratedRegex("""\|\s*(?:include|exclude)\s+["`](?<name>[^"`]*)["`]""")]
    private static partial Regex Selector();

    /// <summary>A pipeline that ends with interfaces, or with an attribute that isn't their address.</summary>
    [GeneratedRegex(
        """{{-?\s*Get\w+Interfaces(?:\s*\|\s*(?:include|exclude|sort|limit|offset|unique)"""
            + """(?:\s+(?:"[^"\\]*"|`[^`]*`|\d+))+)*(?:\s*\|\s*attr\s+["`](?:name|ip|addr)["`])?\s*-?}}"""
    )]
    private static partial Regex InterfaceList();

    [GeneratedRegex("""{{-?\s*Get(?:Private|Public|Interface)IPs(?:\s+(?:"[^"]*"|`[^`]*`))?\s*-?}}""")]
    private static partial Regex AddressList();

    [GeneratedRegex(@"(?<![.\w])Get[A-Z]")]
    private static partial Regex SourceFunction();
}
