namespace ConsulGen.Core.Topologies;

/// <summary>Says whether an instance matches. Null if the inventory doesn't show that.</summary>
public delegate bool? InstanceTest(ServiceInstance instance);

/// <summary>
/// Evaluates the simple filters of subsets: <c>==</c> and <c>!=</c> on <c>Service.Meta</c> and <c>Node.Meta</c>,
/// <c>in</c> and <c>contains</c> on <c>Service.Tags</c>, and <c>not</c>, <c>and</c>, <c>or</c> and parentheses.
/// </summary>
/// <remarks>github.com/hashicorp/go-bexpr 0.1.2.</remarks>
public sealed partial class ServiceFilter
{
    /// <summary>Limits the depth of the recursion.</summary>
    private const int MaxTokens = 200;

    private readonly Queue<string> _tokens;

    private ServiceFilter(IEnumerable<string> tokens) => _tokens = new(tokens);

    /// <summary>Parses a filter. An empty one matches all instances. Null for a filter that isn't simple.</summary>
    public static InstanceTest? Parse(string filter)
    {
        var parser = new ServiceFilter(Token().Matches(filter).Select(match => match.Value));
        if (parser._tokens.Count == 0)
            return _ => true;
        if (parser._tokens.Count > MaxTokens)
            return null;
        var test = parser.ParseOr();
        return parser._tokens.Count == 0 ? test : null;
    }

    private InstanceTest? ParseOr()
    {
        var left = ParseAnd();
        if (left is null || !Accept("or"))
            return left;
        return ParseOr() is { } right ? instance => left(instance) | right(instance) : null;
    }

    private InstanceTest? ParseAnd()
    {
        var left = ParseTerm();
        if (left is null || !Accept("and"))
            return left;
        return ParseAnd() is { } right ? instance => left(instance) & right(instance) : null;
    }

    private InstanceTest? ParseTerm()
    {
        if (Accept("not"))
            return Negate(ParseTerm());
        if (Accept("("))
        {
            var inner = ParseOr();
            return Accept(")") ? inner : null;
        }

        var left = Take();
        var isNegated = Accept("not");
        var comparison = Take();
        var right = Take();
        var test = comparison switch
        {
            "==" => TestMeta(left, right),
            "!=" => Negate(TestMeta(left, right)),
            "in" => TestTag(right, left),
            "contains" => TestTag(left, right),
            _ => null,
        };
        return isNegated ? Negate(test) : test;
    }

    private static InstanceTest? TestMeta(string selector, string literal)
    {
        var match = MetaSelector().Match(selector);
        if (!match.Success || Unquote(literal) is not { } value)
            return null;
        var key = match.Groups["key"].Value;
        if (match.Groups["owner"].Value == "Node")
            return instance => instance.HasNodeMeta(key, value);
        return instance => instance.HasMeta(key, value);
    }

    private static InstanceTest? TestTag(string selector, string literal)
    {
        if (selector != "Service.Tags" || Unquote(literal) is not { } tag)
            return null;
        return instance => instance.HasTag(tag, StringComparer.Ordinal);
    }

    private static InstanceTest? Negate(InstanceTest? test) => test is null ? null : instance => !test(instance);

    private static string? Unquote(string literal) =>
        literal switch
        {
            ['"', .. var text, '"'] => text,
            ['`', .. var text, '`'] => text,
            [var first, ..] when char.IsAsciiLetterOrDigit(first) && !literal.EndsWith(']') => literal,
            _ => null,
        };

    private string Take() => _tokens.TryDequeue(out var token) ? token : "";

    private bool Accept(string expected)
    {
        if (!_tokens.TryPeek(out var token) || token != expected)
            return false;
        _tokens.Dequeue();
        return true;
    }

    [GeneratedRegex("""[\w.]+(\["[\w-]*"\])?|"[^"\\]*"|`[^`]*`|[=!]=|\S""")]
    private static partial Regex Token();

    [GeneratedRegex("""^(?<owner>Service|Node)\.Meta(\.(?<key>\w+)|\["(?<key>[\w-]*)"\])$""")]
    private static partial Regex MetaSelector();
}
