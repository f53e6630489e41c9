namespace ConsulGen.Lint;

/// <summary>Consul's filter language (github.com/hashicorp/go-bexpr 0.1.2, grammar.peg; tried with 1.18.2).</summary>
internal static partial class FilterExpression
{
    private const string Word = "[a-zA-Z][a-zA-Z0-9_]*";
    private const string Text = """(?:`[^`]*`|"(?:[^"\\\n]|\\[abfnrtvxuU0-7\\])*")""";
    private const string Selector = $@"{Word}(?:\.{Word}|\[\s*{Text}\s*\])*";
    private const string Value = $@"(?:{Selector}|-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?=[\s)]|\z)|{Text})";
    private const string Match =
        $@"(?:{Selector}(?:\s*[=!]=\s*{Value}|\s+(?:not\s+)?(?:contains|matches)\s+{Value}|\s+is\s+(?:not\s+)?empty)"
        + $@"|{Value}\s+(?:not\s+)?in\s+{Selector})";

    /// <summary>A comparison with <c>not</c> and parentheses around it. The groups count the parentheses.</summary>
    private const string Term = $@"(?:not\s+|(?<open>\()\s*)*{Match}(?:\s*(?<-open>\)))*";

    public static bool IsValid(string text) => Expression().IsMatch(text);

    [GeneratedRegex($@"^\s*{Term}(?:\s+(?:and|or)\s+{Term})*\s*\z(?(open)(?!))")]
    private static partial Regex Expression();
}
