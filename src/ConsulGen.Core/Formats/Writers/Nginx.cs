using System.Buffers;

namespace ConsulGen.Core.Formats;

/// <summary>Words of an nginx configuration.</summary>
public static class Nginx
{
    /// <summary>
    /// The key beside the directives that says whether <c>allow</c> or <c>deny</c> comes first. nginx uses the first
    /// rule that matches (ngx_stream_access_module).
    /// </summary>
    public const string FirstRule = "first_rule";

    // Brackets are for IPv6 addresses.
    private static readonly SearchValues<char> Bare = SearchValues.Create(
        "+,-./0123456789:=@ABCDEFGHIJKLMNOPQRSTUVWXYZ[]_abcdefghijklmnopqrstuvwxyz"
    );

    /// <summary>Adds quotes if necessary. Throws for a dollar, because it starts a variable even in quotes.</summary>
    public static string Word(string word)
    {
        if (word.Length > 0 && !word.AsSpan().ContainsAnyExcept(Bare))
            return word;
        if (PlainWord.OneLine(word).Contains('$', StringComparison.Ordinal))
            throw new FormatException("Remove the `$`, which begins a variable.");
        var escaped = word.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal);
        return $"\"{escaped}\"";
    }

    /// <summary>
    /// Checks a user's text for a directive: it can't end the directive with an open quote, or with <c>;</c>, a brace
    /// or a comment outside quotes.
    /// </summary>
    public static string RawWords(string text)
    {
        PlainWord.OneLine(text);
        var quote = '\0';
        var isStartOfWord = true;
        for (var i = 0; i < text.Length; i++)
        {
            var c = text[i];
            if (c == '\\')
            {
                if (++i == text.Length)
                    throw new FormatException("Remove the backslash at the end.");
            }
            else if (quote != '\0')
            {
                if (c != quote)
                    continue;
                quote = '\0';
                if (i + 1 < text.Length && text[i + 1] != ' ')
                    throw new FormatException("Add a space after the closing quote.");
            }
            else if (isStartOfWord && c is '"' or '\'')
            {
                quote = c;
            }
            else if (c is ';' or '{' or '}' || (isStartOfWord && c == '#'))
            {
                throw new FormatException(
                    $"Remove `{c}` from the value. If it is part of the text, quote it for both YAML and nginx: "
                        + $"`'\"a{c}b\"'`."
                );
            }

            isStartOfWord = c == ' ' && quote == '\0';
        }

        return quote == '\0' ? text : throw new FormatException("Add the missing quote.");
    }

    /// <summary>
    /// Applies the user's directives to a block. A text replaces all uses of the directive, a list adds one for each
    /// item, and null removes it. True and false are <c>on</c> and <c>off</c>. In an upstream, true is a directive
    /// without arguments.
    /// </summary>
    /// <exception cref="FormatException">A value would break the file.</exception>
    public static void Override(NginxBlock block, MapValue overrides, bool isUpstream)
    {
        var directives = overrides
            .Without(FirstRule)
            .Entries.OrderByDescending(entry => entry.Key == overrides.Text(FirstRule))
            .ThenBy(entry => entry.Key, StringComparer.Ordinal);
        foreach (var entry in directives)
        {
            if (!PlainWord.IsMadeOf(entry.Key, "_"))
                throw new FormatException($"`{entry.Key}` can't be the name of a directive.");
            var values = entry.Value switch
            {
                ScalarValue { Kind: ScalarKind.Boolean, Text: "true" } => [isUpstream ? "" : "on"],
                ScalarValue { Kind: ScalarKind.Boolean } => isUpstream ? [] : ["off"],
                _ => OverrideValues.Read(entry),
            };
            // All directives in a stream server have an argument.
            if (!isUpstream && values.Contains(""))
                throw new FormatException("Add a value. It can't be empty.");
            block.Replace(entry.Key, values.Select(RawWords));
        }
    }
}
