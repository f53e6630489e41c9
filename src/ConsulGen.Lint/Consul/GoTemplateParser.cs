using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>A mistake in an address template.</summary>
/// <param name="Text">The end of a sentence that begins with "the template".</param>
internal sealed record TemplateProblem(string Text, string Help);

/// <summary>The text from a <c>{{</c> to its <c>}}</c>, which Go calls an action.</summary>
/// <param name="End">The index after the <c>}}</c>, or the length of the template if there is none.</param>
/// <param name="Strings">The content of its string constants, up to its problem.</param>
/// <param name="Problem">Null if it is valid.</param>
internal sealed record TemplateAction(int Start, int End, List<string> Strings, TemplateProblem? Problem);

/// <summary>
/// Reads the actions of Go's text/template (parse/lex.go and parse/parse.go) with the functions of go-sockaddr. It
/// doesn't check the types of arguments, or the scopes of variables.
/// </summary>
internal sealed partial class GoTemplateParser
{
    /// <summary>The functions of go-sockaddr that take no argument (template/template.go).</summary>
    private static readonly ImmutableSortedSet<string> Sources = Words(
        "GetAllInterfaces GetDefaultInterfaces GetPrivateIP GetPrivateIPs GetPrivateInterfaces GetPublicIP "
            + "GetPublicIPs GetPublicInterfaces"
    );

    private static readonly ImmutableSortedSet<string> Functions = Sources.Union(
        Words("GetInterfaceIP GetInterfaceIPs attr exclude include join limit math offset sort unique")
    );

    private static readonly ImmutableSortedSet<string> BuiltInFunctions = Words(
        "and call eq ge gt html index js le len lt ne not or print printf println slice urlquery"
    );

    /// <summary>The keywords that need an <c>end</c>.</summary>
    private static readonly ImmutableSortedSet<string> BlockKeywords = Words("block define if range with");

    /// <summary>The keywords that are valid only inside a block.</summary>
    private static readonly ImmutableSortedSet<string> InnerKeywords = Words("break continue else end");

    private static readonly ImmutableSortedSet<string> OtherKeywords = Words("false nil template true");

    private readonly string _text;
    private readonly HashSet<string> _variables = ["$"];

    /// <summary>For each open block, whether the dot is still the list of all interfaces inside it.</summary>
    private readonly Stack<bool> _blocks = [];

    public GoTemplateParser(string text)
    {
        _text = text;
        var start = text.IndexOf("{{", StringComparison.Ordinal);
        while (start >= 0)
        {
            Actions.Add(ReadAction(start));
            start = text.IndexOf("{{", Actions[^1].End, StringComparison.Ordinal);
        }
    }

    public List<TemplateAction> Actions { get; } = [];

    /// <summary>The first syntax error. Null if there is none.</summary>
    public TemplateProblem? Problem =>
        Actions.Find(action => action.Problem is not null)?.Problem
        ?? (_blocks.Count > 0 ? new("has a block without an end", "Add `{{ end }}`.") : null);

    private bool IsDotTheRoot => !_blocks.TryPeek(out var isRoot) || isRoot;

    private TemplateAction ReadAction(int start)
    {
        var at = start + Opening().Match(_text, start).Length;
        if (_text.AsSpan(at).StartsWith("/*"))
            return ReadComment(start, at);

        var tokens = new List<Match>();
        for (var token = Token().Match(_text, at); token.Success; token = token.NextMatch())
        {
            tokens.Add(token);
            at = token.Index + token.Length;
        }

        var strings = tokens.Select(ValueOf).Where(word => word[0] is '"' or '`').Select(word => word[1..^1]).ToList();
        var closing = Closing().Match(_text, at);
        if (closing.Success)
            return new(start, at + closing.Length, strings, CheckTokens(tokens) ?? CheckStructure(tokens));
        var end = _text.IndexOf("}}", at, StringComparison.Ordinal);
        var problem = CheckTokens(tokens) ?? DescribeUnexpected(_text.AsSpan(at).TrimStart());
        return new(start, end < 0 ? _text.Length : end + 2, strings, problem);
    }

    /// <summary>A comment must fill its action. Only the trim markers can be around it.</summary>
    private TemplateAction ReadComment(int start, int at)
    {
        var close = _text.IndexOf("*/", at + 2, StringComparison.Ordinal);
        if (close >= 0 && CommentClosing().Match(_text, close + 2) is { Success: true } closing)
            return new(start, closing.Index + closing.Length, [], Problem: null);
        return new(start, _text.Length, [], DescribeUnexpected("/*"));
    }

    private static TemplateProblem DescribeUnexpected(ReadOnlySpan<char> rest) =>
        rest switch
        {
            [] or ['}', ..] => new("has no closing `}}`", "Add the closing `}}`."),
            ['/', '*', ..] => new("contains a malformed comment", "Write it as `{{/* … */}}`, or remove it."),
            ['`', ..] => new("has no closing backtick", "Add the closing backtick."),
            ['"' or '\'', ..] => new("has no closing quote", $"Add the closing quote ({rest[0]})."),
            _ => new(
                $"has `{(char.IsSurrogate(rest[0]) ? '?' : rest[0])}` outside quotes",
                "Put each argument in double quotes or backticks."
            ),
        };

    private TemplateProblem? CheckTokens(List<Match> tokens)
    {
        var declaration = tokens.FindLastIndex(token => ValueOf(token) == ":=");
        _variables.UnionWith(tokens.Take(declaration).Select(ValueOf).Where(word => word[0] == '$'));
        return tokens.Select(CheckToken).FirstOrDefault(problem => problem is not null);
    }

    private TemplateProblem? CheckToken(Match token)
    {
        var word = ValueOf(token);
        // In Go, single quotes are for a single character.
        if (word[0] == '\'' && !CharacterConstant().IsMatch(word))
            return new("has text in single quotes", $"Use double quotes: `\"{word[1..^1].Truncate()}\"`.");
        if (word[0] == '"' && !StringConstant().IsMatch(word))
            return new("has an unknown escape sequence", "Put that argument in backticks instead of double quotes.");
        if (word[0] == '$' && !_variables.Contains(word.Split('.')[0]))
            return new($"uses the undefined variable `{word.Truncate()}`", "Replace it with its value.");
        // The list of all interfaces has one method. A field after a parenthesis belongs to that expression.
        if (word is ['.', _, ..] and not ".Len" && IsDotTheRoot && _text[token.Index - 1] != ')')
            return new($"uses the unknown field `{word.Truncate()}`", "Replace it with its value.");
        if ((char.IsLetter(word[0]) || word[0] == '_') && !IsFunction(word) && !IsKeyword(word))
            return new(
                $"uses the unknown function `{word.Truncate()}`",
                Suggestion.Ask(word, Functions)
                    ?? $"If `{word.Truncate()}` is an argument, such as an interface name, put it in double quotes. "
                        + "Otherwise, use a function such as `GetPrivateIP`."
            );
        return null;
    }

    private TemplateProblem? CheckStructure(List<Match> tokens)
    {
        var words = tokens.ConvertAll(ValueOf);
        if (words is not [var first, ..])
            return new("is empty", "Add a function, such as `GetPrivateIP`.");
        if (words.Count(word => word == "(") != words.Count(word => word == ")"))
            return new("has unbalanced parentheses", "Close each `(` with a `)`.");
        if (IsFunction(first) && !Sources.Contains(first) && first is not ("print" or "println"))
            if (words is [_] or [_, "|", ..])
                return new($"calls `{first}` without an argument", "Add its argument, such as `\"eth0\"`.");
        if (InnerKeywords.Contains(first) && _blocks.Count == 0)
            return new($"has `{first}` outside a block", "Remove it, or start the block with `if`, `range` or `with`.");

        if (first == "end" || words is ["else", "with", ..])
            _blocks.Pop();
        if (BlockKeywords.Contains(first) || words is ["else", "with", ..])
            _blocks.Push(first == "if" && IsDotTheRoot);
        return null;
    }

    private static bool IsFunction(string word) => Functions.Contains(word) || BuiltInFunctions.Contains(word);

    private static bool IsKeyword(string word) =>
        BlockKeywords.Contains(word) || InnerKeywords.Contains(word) || OtherKeywords.Contains(word);

    private static string ValueOf(Match token) => token.Value.TrimStart();

    private static ImmutableSortedSet<string> Words(string words) =>
        words.Split(' ').ToImmutableSortedSet(StringComparer.Ordinal);

    /// <summary>A hyphen next to the braces removes spaces around the action, if a space separates it.</summary>
    [GeneratedRegex(@"\G\{\{(?:-\s)?")]
    private static partial Regex Opening();

    [GeneratedRegex(@"\G(?:\s+-|\s*)\}\}")]
    private static partial Regex Closing();

    [GeneratedRegex(@"\G(?:\s-)?\}\}")]
    private static partial Regex CommentClosing();

    [GeneratedRegex(
        """\G(?>\s*)(?:"(?>[^"\\\n]+|\\.)*"|'(?>[^'\\\n]+|\\.)*'|`[^`]*`""" // text
            + @"|[+-]?\.?[0-9](?:[eEpP][+-]|[\w.])*" // a number
            + @"|[$.][\w.]*|\w+" // a variable, a field, a function or a keyword
            + @"|:=|[=|(),])"
    )]
    private static partial Regex Token();

    [GeneratedRegex(@"^'(?:[^\\]|\p{Cs}{2}|\\.+)'$")]
    private static partial Regex CharacterConstant();

    [GeneratedRegex("""^(?>[^\\]+|\\[abfnrtv\\"xuU0-7])*$""")]
    private static partial Regex StringConstant();
}
