namespace ConsulGen.Lint;

/// <summary>
/// Consul's filter language, for subsets and binding rules (github.com/hashicorp/go-bexpr 0.1.2, grammar.peg; run with
/// 1.18.2 and 1.22.7).
/// </summary>
internal static partial class FilterExpression
{
    private const string Space = @"[ \t\r\n]";
    private const string Word = "[a-zA-Z][a-zA-Z0-9_]*";
    private const string Hex = "[0-9a-fA-F]";
    private const string NoSurrogate = $"(?![dD][89a-fA-F]){Hex}{{4}}";
    private const string CodePoint = $"u{NoSurrogate}|U00(?:00{NoSurrogate}|(?:0[1-9a-fA-F]|10){Hex}{{4}})";
    private const string Escape = $@"\\(?:[abfnrtv\\]|[0-3][0-7]{{2}}|x{Hex}{{2}}|{CodePoint})";
    private const string Text = $"""(?:`[^`]*`|"(?:[^"\\\n]|{Escape})*")""";
    private const string Number = $@"-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?={Space}|\)|\z)";
    private const string Field = $@"(?<name>{Word})(?:\.(?<name>{Word})|\[{Space}*(?<name>{Text}){Space}*\])*";
    private const string Operand =
        $@"(?<operand>{Word}(?:\.{Word}|\[{Space}*{Text}{Space}*\])*|{Number}|{Text})";

    private const string Not = $"(?:not{Space}+)?";
    private const string Comparison =
        $"(?:{Field}(?:{Space}*(?<operator>[=!]=){Space}*{Operand}"
        + $"|{Space}+{Not}(?<operator>contains|matches){Space}+{Operand}"
        + $"|{Space}+is{Space}+{Not}(?<operator>empty))"
        + $"|{Operand}{Space}+{Not}(?<operator>in){Space}+{Field})";

    /// <summary>
    /// A comparison with <c>not</c> and parentheses around it. The groups count the parentheses. It is atomic, because
    /// <c>not</c> can also be an operand, and trying both meanings for each term would take exponential time.
    /// </summary>
    private const string Term =
        $@"(?>(?:not{Space}+|(?<open>\(){Space}*)*(?<comparison>{Comparison})(?:{Space}*(?<-open>\)))*)";

    /// <summary>The comparisons of an expression, from left to right. Null if it has a syntax error.</summary>
    public static List<FilterComparison>? Parse(string text) =>
        Expression().Match(text) is { Success: true } expression
            ? [.. expression.Groups["comparison"].Captures.Select(capture => ParseComparison(capture.Value))]
            : null;

    private static FilterComparison ParseComparison(string text)
    {
        var groups = OneComparison().Match(text).Groups;
        var operand = groups["operand"].Value;
        return new FilterComparison(
            [.. groups["name"].Captures.Select(name => Unquote(name.Value))],
            groups["operator"].Value switch
            {
                "==" or "!=" => FilterOperator.Equal,
                "in" or "contains" => FilterOperator.Contains,
                "matches" => FilterOperator.Matches,
                _ => FilterOperator.IsEmpty,
            },
            Unquote(operand),
            IsQuoted: operand is ['"' or '`', ..]
        );
    }

    private static string Unquote(string literal) =>
        literal switch
        {
            ['`', .. var raw, '`'] => raw,
            ['"', .. var quoted, '"'] => OneEscape().Replace(quoted, escape => Unescape(escape.Value)),
            _ => literal,
        };

    /// <summary><see cref="Regex.Unescape"/> reads all of Go's escapes, except that with eight digits.</summary>
    private static string Unescape(string escape) =>
        escape[1] == 'U' ? char.ConvertFromUtf32(Convert.ToInt32(escape[2..], 16)) : Regex.Unescape(escape);

    [GeneratedRegex($@"\A{Space}*{Term}(?:{Space}+(?:and|or){Space}+{Term})*{Space}*\z(?(open)(?!))")]
    private static partial Regex Expression();

    [GeneratedRegex($@"\A{Comparison}\z")]
    private static partial Regex OneComparison();

    [GeneratedRegex(Escape)]
    private static partial Regex OneEscape();
}

/// <summary>The operators of the filter language. Each stands for its negation too.</summary>
internal enum FilterOperator
{
    Equal,
    Contains,
    Matches,
    IsEmpty,
}

/// <summary>One comparison of a filter, such as <c>value.team == shop</c>.</summary>
/// <param name="Field">The names of the path, such as <c>value</c> and <c>team</c>. At least one.</param>
/// <param name="Operand">The text that the field is compared with, without quotes. Empty for <c>is empty</c>.</param>
internal sealed record FilterComparison(
    ImmutableArray<string> Field,
    FilterOperator Operator,
    string Operand,
    bool IsQuoted
);
