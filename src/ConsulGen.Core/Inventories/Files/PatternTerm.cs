using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>One term of a pattern of Ansible, such as <c>!db*</c> (<c>lib/ansible/inventory/manager.py</c>).</summary>
/// <param name="Operator"><c>&amp;</c> for an intersection, <c>!</c> for an exclusion, <c>:</c> for a union.</param>
/// <param name="Wildcard">Null if the name stands only for itself.</param>
internal sealed partial record PatternTerm(char Operator, string Name, Regex? Wildcard)
{
    private const RegexOptions Options = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant;

    /// <summary>Splits a pattern such as <c>web:db:&amp;eu</c>.</summary>
    /// <exception cref="HostListException">A term has a subscript, or is no valid expression.</exception>
    public static List<PatternTerm> ParseAll(YamlScalar pattern)
    {
        // After a comma, a regular expression can have colons and spaces.
        var hasCommas = pattern.Text.Contains(',', StringComparison.Ordinal);
        var words = pattern
            .Text.Split(',', StringSplitOptions.TrimEntries)
            .SelectMany(part => hasCommas && IsRegex(part) ? [part] : Word().Matches(part).Select(word => word.Value));
        return [.. words.DefaultIfEmpty("").Select(word => Parse(word, pattern.Span))];

        static bool IsRegex(string term) => term.TrimStart('&', '!').StartsWith('~');
    }

    private static PatternTerm Parse(string word, SourceSpan at)
    {
        var (sign, name) = word is [('&' or '!') and var first, .. var rest] ? (first, rest) : (':', word);
        if (!name.StartsWith('~') && Subscript().IsMatch(name))
            throw new HostListException(
                at,
                $"`{name.Truncate()}` selects hosts by their position, which changes if someone sorts the group.",
                "Name these hosts, or give them a group of their own. To match a digit in a name, write `?`."
            );
        try
        {
            var expression = name switch
            {
                ['~', .. var own] => $@"\A(?:{own})",
                _ when name.AsSpan().ContainsAny("*?[") => $@"\A{GlobPart().Replace(name, Translate)}\z",
                _ => null,
            };
            return new PatternTerm(sign, name, expression is null ? null : new Regex(expression, Options));
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            throw new HostListException(
                at,
                $"`{name.Truncate()}` is not a valid wildcard or regular expression.",
                "Check its brackets. Instead of a lookahead, exclude hosts with `:!NAME`."
            );
        }
    }

    /// <summary>Translates like Python's <c>fnmatch</c>.</summary>
    private static string Translate(Match part) =>
        part.Value switch
        {
            "*" => ".*",
            "?" => ".",
            ['[', '!', .. var others, ']'] when others.Length > 0 => $"[^{Regex.Escape(others)}]",
            ['[', .. var set, ']'] => $"[{Regex.Escape(set)}]",
            var other => Regex.Escape(other),
        };

    [GeneratedRegex(@"(?:\[[^\]]*\]|[^\s:])+")]
    private static partial Regex Word();

    [GeneratedRegex(@".\[(?:-?[0-9]+|[0-9]+[:-][0-9]*)\]\z")]
    private static partial Regex Subscript();

    [GeneratedRegex(@"\[[^\]]+\]|.")]
    private static partial Regex GlobPart();
}
