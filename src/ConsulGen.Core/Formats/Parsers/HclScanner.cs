using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Splits HCL 1 into tokens like hcl/scanner of github.com/hashicorp/hcl v1, which all Consul releases use. A string
/// can contain quotes and line ends within <c>${ }</c>, and an identifier can contain dots and hyphens.
/// </summary>
internal sealed class HclScanner(string text)
{
    private int _position;

    /// <exception cref="SyntaxException">The next characters are no token.</exception>
    public HclToken Next()
    {
        SkipBlanks();
        var start = _position;
        if (_position == text.Length)
            return new HclToken(HclTokenKind.End, start, 0);
        var kind = text[_position] switch
        {
            '=' => Single(HclTokenKind.Assign),
            ',' => Single(HclTokenKind.Comma),
            '{' => Single(HclTokenKind.OpenBrace),
            '}' => Single(HclTokenKind.CloseBrace),
            '[' => Single(HclTokenKind.OpenBracket),
            ']' => Single(HclTokenKind.CloseBracket),
            '"' => Text(),
            '<' => HereDocument(),
            '-' or (>= '0' and <= '9') => Number(),
            '.' when char.IsAsciiDigit(NextCharacter) => Number(),
            var c when IsLetter(c) => Word(),
            '\'' => throw SyntaxError(1, "This string has single quotes.", "Use double quotes."),
            _ => throw SyntaxError(1, "This character is not allowed here.", "Remove it, or put it in double quotes."),
        };
        return new HclToken(kind, start, _position - start);
    }

    private char Current => _position < text.Length ? text[_position] : '\0';

    private char NextCharacter => _position + 1 < text.Length ? text[_position + 1] : '\0';

    private static bool IsLetter(char c) =>
        char.IsAsciiLetter(c) || c == '_' || (c >= 0x80 && (char.IsLetter(c) || char.IsSurrogate(c)));

    private HclTokenKind Single(HclTokenKind kind)
    {
        _position++;
        return kind;
    }

    private void SkipBlanks()
    {
        while (_position < text.Length)
        {
            if (Current is ' ' or '\t' or '\n' or '\r')
                _position++;
            else if (Current == '#' || (Current == '/' && NextCharacter == '/'))
                _position = EndOfLine(_position);
            else if (Current == '/' && NextCharacter == '*')
                SkipComment();
            else
                return;
        }
    }

    private void SkipComment()
    {
        var end = text.IndexOf("*/", _position + 2, StringComparison.Ordinal);
        if (end < 0)
            throw SyntaxError(2, "This comment is not closed.", "Add the missing `*/`.");
        _position = end + 2;
    }

    private int EndOfLine(int from)
    {
        var end = text.IndexOf('\n', from);
        return end >= 0 ? end : text.Length;
    }

    private HclTokenKind Word()
    {
        var start = _position;
        while (_position < text.Length && (IsLetter(Current) || char.IsDigit(Current) || Current is '-' or '.'))
            _position++;
        var word = text.AsSpan(start, _position - start);
        return word is "true" or "false" ? HclTokenKind.Boolean : HclTokenKind.Identifier;
    }

    private HclTokenKind Number()
    {
        if (Current == '-' && !char.IsAsciiDigit(NextCharacter))
            throw SyntaxError(1, "Expected a number after the hyphen.", "Put it in double quotes.");
        var start = _position++;
        while (char.IsAsciiLetterOrDigit(Current) || Current is '.' || IsSignOfExponent())
            _position++;
        if (HclLiterals.Number(text.AsSpan(start, _position - start)) is not null)
            return HclTokenKind.Number;
        var length = _position - start;
        _position = start;
        throw SyntaxError(length, "This is not a number.", "Put it in double quotes.");

        bool IsSignOfExponent() => Current is '+' or '-' && text[_position - 1] is 'e' or 'E';
    }

    private HclTokenKind Text()
    {
        var start = _position++;
        for (var braces = 0; ; _position++)
        {
            if (_position >= text.Length || (Current == '\n' && braces == 0))
            {
                _position = start;
                throw SyntaxError(
                    EndOfLine(start) - start,
                    "This string is not closed.",
                    "Add a double quote on the same line. For several lines, use `<<EOF`."
                );
            }

            if (Current == '"' && braces == 0)
                break;
            if (Current == '\\')
            {
                _position++;
            }
            else if (braces == 0 ? Current == '$' && NextCharacter == '{' : Current == '{')
            {
                // The first brace comes after a dollar sign, so skip both characters.
                if (braces++ == 0)
                    _position++;
            }
            else if (braces > 0 && Current == '}')
            {
                braces--;
            }
        }

        _position++;
        return HclTokenKind.Text;
    }

    private HclTokenKind HereDocument()
    {
        var start = _position;
        var mark = HclLiterals.MarkOf(text, start);
        if (mark.Length == 0)
            throw SyntaxError(2, "This heredoc has no delimiter.", "Start it with `<<EOF` and a line break.");
        for (var line = EndOfLine(start); line < text.Length;)
        {
            var end = EndOfLine(line + 1);
            if (HclLiterals.IsMark(text.AsSpan(line + 1, end - line - 1), mark))
            {
                _position = end;
                return HclTokenKind.HereDocument;
            }

            line = end;
        }

        throw SyntaxError(mark.Length + 2, "This heredoc is not closed.", $"Add a line with only `{mark.Truncate()}`.");
    }

    private SyntaxException SyntaxError(int length, string message, string help) =>
        new(_position, length, message, help);
}

internal enum HclTokenKind
{
    End,
    Identifier,
    Text,
    HereDocument,
    Number,
    Boolean,
    Assign,
    Comma,
    OpenBrace,
    CloseBrace,
    OpenBracket,
    CloseBracket,
}

/// <summary>A token of HCL 1 and its position, including quotes.</summary>
internal readonly record struct HclToken(HclTokenKind Kind, int Start, int Length);

/// <summary>Converts HCL 1 literals to values, like hcl/strconv and hcl/token of github.com/hashicorp/hcl v1.</summary>
internal static class HclLiterals
{
    /// <summary>
    /// Parses a number. Null if it is no number. A leading zero means octal, and <c>0x</c> means hexadecimal.
    /// </summary>
    public static ScalarValue? Number(ReadOnlySpan<char> text)
    {
        var negative = text.StartsWith('-');
        var digits = negative ? text[1..] : text;
        var culture = CultureInfo.InvariantCulture;
        if (digits.StartsWith("0x", StringComparison.OrdinalIgnoreCase))
        {
            if (!long.TryParse(digits[2..], NumberStyles.AllowHexSpecifier, culture, out var hex) || hex < 0)
                return null;
            return Integer(negative ? -hex : hex);
        }

        if (digits.ContainsAnyExceptInRange('0', '9'))
            return Numbers.FromFloat(text);
        var hasLeadingZero = digits.Length > 1 && digits.StartsWith('0');
        if (!hasLeadingZero)
            return long.TryParse(text, NumberStyles.AllowLeadingSign, culture, out var number) ? Integer(number) : null;
        if (digits.ContainsAnyExceptInRange('0', '7') || Octal(digits) is not { } octal)
            return null;
        return Integer(negative ? -octal : octal);
    }

    /// <summary>Decodes a string in double quotes. Text within <c>${ }</c> stays as it is.</summary>
    /// <param name="start">The index of the literal in the file, for the position of an error.</param>
    public static string Text(ReadOnlySpan<char> literal, int start)
    {
        var content = literal[1..^1];
        if (content.IndexOfAny('\\', '$') < 0)
            return content.ToString();
        var text = new StringBuilder(content.Length);
        for (var i = 0; i < content.Length;)
        {
            if (content[i..].StartsWith("${"))
            {
                var end = EndOfBraces(content, i + 2);
                text.Append(content[i..end]);
                i = end;
            }
            else if (content[i] == '\\')
            {
                i += Escape(content[i..], start + 1 + i, text);
            }
            else
            {
                text.Append(content[i++]);
            }
        }

        return text.ToString();
    }

    /// <summary>The word after <c>&lt;&lt;</c> or <c>&lt;&lt;-</c>. Empty if there is none.</summary>
    public static string MarkOf(string text, int start)
    {
        var from = start + 1;
        if (from >= text.Length || text[from++] != '<')
            return "";
        if (from < text.Length && text[from] == '-')
            from++;
        var end = from;
        while (end < text.Length && (char.IsLetterOrDigit(text[end]) || text[end] == '_'))
            end++;
        var endsLine = end < text.Length && (text[end] == '\n' || text.AsSpan(end).StartsWith("\r\n"));
        return endsLine ? text[from..end] : "";
    }

    /// <summary>The closing word can be indented in both forms (hcl/scanner of v1.0.0).</summary>
    public static bool IsMark(ReadOnlySpan<char> line, string mark) =>
        line.TrimStart().TrimEnd('\r').SequenceEqual(mark);

    /// <summary>
    /// The lines between the words. With <c>&lt;&lt;-</c>, all lines lose the indentation of the closing word if all
    /// have it.
    /// </summary>
    public static string HereDocument(string token)
    {
        var first = token.IndexOf('\n', StringComparison.Ordinal) + 1;
        var last = token.LastIndexOf('\n') + 1;
        var body = token[first..last];
        if (token[2] != '-')
            return body;
        var indent = token[last..(last + token.AsSpan(last).IndexOfAnyExcept(' ', '\t'))];
        var lines = body.Split('\n')[..^1];
        return Array.TrueForAll(lines, l => l.StartsWith(indent, StringComparison.Ordinal))
            ? string.Concat(lines.Select(l => l[indent.Length..] + "\n"))
            : body;
    }

    private static ScalarValue Integer(long number) =>
        new(ScalarKind.Integer, number.ToString(CultureInfo.InvariantCulture));

    private static long? Octal(ReadOnlySpan<char> digits)
    {
        long number = 0;
        foreach (var digit in digits)
        {
            if (number > long.MaxValue / 8)
                return null;
            number = (number * 8) + (digit - '0');
        }

        return number;
    }

    private static int EndOfBraces(ReadOnlySpan<char> text, int from)
    {
        for (var braces = 1; from < text.Length && braces > 0; from++)
        {
            if (text[from] == '{')
                braces++;
            if (text[from] == '}')
                braces--;
        }

        return from;
    }

    /// <returns>The length of the escape sequence.</returns>
    private static int Escape(ReadOnlySpan<char> text, int at, StringBuilder result)
    {
        var c = text.Length > 1 ? text[1] : '\0';
        var digits = c switch
        {
            'x' => 2,
            'u' => 4,
            'U' => 8,
            _ => 0,
        };
        if (ReadHex(text, digits) is { } code)
        {
            // A single surrogate is invalid, but two in a row are a character.
            if (code <= char.MaxValue)
                result.Append((char)code);
            else if (Rune.IsValid(code))
                result.Append(new Rune(code));
            else
                throw UnknownEscape();
            return 2 + digits;
        }

        var isOctal = text.Length > 3 && !text[1..4].ContainsAnyExceptInRange('0', '7');
        if (isOctal && Octal(text[1..4]) is { } octal && octal <= byte.MaxValue)
        {
            result.Append((char)octal);
            return 4;
        }

        result.Append(
            c switch
            {
                'a' => '\a',
                'b' => '\b',
                'f' => '\f',
                'n' => '\n',
                'r' => '\r',
                't' => '\t',
                'v' => '\v',
                '\\' or '"' => c,
                _ => throw UnknownEscape(),
            }
        );
        return 2;

        SyntaxException UnknownEscape() =>
            new(at, 2, "This escape sequence is unknown.", "Write a backslash as `\\\\`.");
    }

    /// <summary>The code after the first two characters of an escape sequence. Null for 0 digits.</summary>
    private static int? ReadHex(ReadOnlySpan<char> text, int digits)
    {
        if (text.Length < 2 + digits)
            return null;
        var hex = text.Slice(2, digits);
        var isNumber = int.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code);
        return isNumber && code >= 0 ? code : null;
    }
}
