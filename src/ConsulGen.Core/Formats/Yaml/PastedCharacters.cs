using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Finds <see cref="LookalikeCharacters"/> in the place of YAML's syntax. YAML reads them as text, so it can't tell
/// where they were meant as syntax. This class follows each line as its author saw it, and skips comments and texts.
/// </summary>
public sealed partial class PastedCharacters
{
    public const string Rule = "pasted-character";

    private const int None = int.MaxValue;

    private readonly SourceText _source;
    private readonly FindingBag _findings;

    /// <summary>The open brackets and braces, as they are written.</summary>
    private readonly Stack<char> _brackets = [];

    private string _line = "";
    private int _number;

    /// <summary>The quote of a text that goes on in the next line, or zero.</summary>
    private char _openQuote;

    /// <summary>Lines that are indented more than this continue a text.</summary>
    private int _textParent = None;

    private bool _isKeyPlace;
    private bool _isAfterValue;

    private PastedCharacters(SourceText source, FindingBag findings)
    {
        _source = source;
        _findings = findings;
    }

    private bool IsInBrackets => _brackets.Count > 0;

    /// <summary>Adds a finding for each such character, with a fix if its meaning is certain.</summary>
    /// <returns>Whether there is one.</returns>
    public static bool Report(SourceText source, FindingBag findings)
    {
        if (!LookalikeCharacters.AreIn(source.Text))
            return false;
        var search = new PastedCharacters(source, new FindingBag());
        for (var number = 1; number <= source.LineCount && !search._findings.IsFull; number++)
            search.ReadLine(number);
        findings.Add(search._findings);
        return search._findings.Findings.Count > 0;
    }

    private void ReadLine(int number)
    {
        (_number, _line) = (number, _source.Line(number));
        if (_openQuote != 0)
        {
            ReadTokens(SkipQuoted(0));
            return;
        }

        var asciiIndent = _line.Length - _line.AsSpan().TrimStart(" \t").Length;
        if (asciiIndent > _textParent || asciiIndent == _line.Length)
            return;
        var start = SkipSpaces(0);
        if (start == _line.Length || FindColumn(start) > _textParent)
            return;
        _textParent = None;
        if (!IsInBrackets)
            (_isKeyPlace, _isAfterValue) = (true, false);
        if (_line[start] == '＃')
            ReportPunctuation(start);
        else
            ReadTokens(start);
    }

    private void ReadTokens(int first)
    {
        // The positions of the last value, and of the key or dash that the next one belongs to.
        var (value, parent) = (first, -1);
        var endsWithPlain = false;
        for (var at = SkipSpaces(first); at < _line.Length && _line[at] != '#'; at = SkipSpaces(at))
        {
            var c = LookalikeCharacters.ToAscii(_line[at]);
            if (c == ':' && _isAfterValue)
            {
                (parent, _isKeyPlace, _isAfterValue, endsWithPlain) = (value, false, false, false);
                ReportPunctuation(at++);
            }
            else if (c == '-' && _isKeyPlace && !IsInBrackets && IsSpaceAt(at + 1))
            {
                parent = at;
                ReportPunctuation(at++);
            }
            else if (ReadBracketOrComma(at))
            {
                ReportPunctuation(at++);
            }
            else if (_line[at] is '&' or '!')
            {
                while (!IsSpaceAt(at))
                    at++;
            }
            else
            {
                value = at;
                var end = SkipQuotedValue(at);
                endsWithPlain = end is null && !IsInBrackets;
                at = end ?? SkipPlain(at, isListItem: parent >= 0 && !IsInBrackets);
                _isAfterValue = true;
            }
        }

        if (endsWithPlain)
            _textParent = parent < 0 ? FindColumn(value) - 1 : FindColumn(parent);
    }

    private bool ReadBracketOrComma(int at)
    {
        var c = LookalikeCharacters.ToAscii(_line[at]);
        var isAscii = c == _line[at];
        if (c is '[' or '{' && (isAscii || WideBracket().IsMatch(_line, at)))
            _brackets.Push(_line[at]);
        else if (c is ']' or '}' && IsInBrackets)
            _brackets.Pop();
        else if (c != ',' || !IsInBrackets || !(isAscii || _isAfterValue))
            return false;
        _isAfterValue = c is ']' or '}';
        _isKeyPlace = _brackets.TryPeek(out var open) && open is '{' or '｛';
        return true;
    }

    /// <returns>The position after the value. Null unless it starts with a quote that is syntax.</returns>
    private int? SkipQuotedValue(int start)
    {
        var quote = LookalikeCharacters.ToAscii(_line[start]);
        if (quote is not ('"' or '\''))
            return null;
        var isAscii = quote == _line[start];
        if (isAscii && QuotedText().Match(_line, start) is { Success: true } text && EndsValue(start + text.Length))
        {
            ReportInvisible(start, start + text.Length);
            return start + text.Length;
        }

        // A text such as `“a” or “b”` has an opening quote before any that could end the value.
        for (var at = start + 1; at < _line.Length; at++)
        {
            if (LookalikeCharacters.ToAscii(_line[at]) != quote)
                continue;
            if (EndsValue(at + 1))
            {
                ReportPunctuation(start);
                ReportPunctuation(at);
                return at + 1;
            }

            if (_line[at] is '“' or '‘' or '„' || _line[at] == _line[start])
                break;
        }

        if (!isAscii)
            return null;
        _openQuote = quote;
        return SkipQuoted(start + 1);
    }

    /// <summary>Returns the position after the closing quote, or the end of the line.</summary>
    private int SkipQuoted(int at)
    {
        for (; at < _line.Length; at++)
        {
            var isEscape = _openQuote == '"' ? _line[at] == '\\' : _line.AsSpan(at).StartsWith("''");
            if (isEscape)
            {
                at++;
            }
            else if (_line[at] == _openQuote)
            {
                _openQuote = '\0';
                return at + 1;
            }
        }

        return _line.Length;
    }

    /// <summary>Skips a value without quotes, or the header of a block text.</summary>
    private int SkipPlain(int start, bool isListItem)
    {
        // An item of a list, such as `- MySQL：主库`, is rather a text than a mapping.
        if (_isKeyPlace && KeyWithWideColon().Match(_line, start) is { Success: true } key)
            if (!isListItem || !IsWideLetterAt(start + key.Length + 1))
                return start + key.Length;

        var at = start + 1;
        while (at < _line.Length && !EndsPlain(at))
        {
            // Each run of spaces is looked at once.
            var isSpace = IsSpaceAt(at++);
            while (isSpace && at < _line.Length && IsSpaceAt(at))
                at++;
        }

        ReportInvisible(start, at);
        return at;
    }

    private bool EndsPlain(int at) =>
        _line[at] switch
        {
            ':' => IsSpaceAt(at + 1) && (_isKeyPlace || at + 1 == _line.Length || _line[at + 1] == ' '),
            _ when IsSpaceAt(at) => EndsValue(at),
            _ when !IsInBrackets => false,
            ',' or '[' or ']' or '{' or '}' or '］' or '｝' => true,
            '】' => _brackets.Peek() == '【',
            '，' or '、' => SeparatesItems(at),
            _ => false,
        };

    /// <summary>In Chinese text, such a comma has letters on both sides, and no key follows it.</summary>
    private bool SeparatesItems(int at) =>
        _brackets.Peek() is '{' or '｛'
            ? NextKey().IsMatch(_line, at + 1)
            : !IsWideLetterAt(at - 1) || !IsWideLetterAt(at + 1);

    /// <summary>Whether only a comment, a colon or a separator follows this position.</summary>
    private bool EndsValue(int at)
    {
        var next = at;
        while (next < _line.Length && IsSpaceAt(next))
            next++;
        if (next == _line.Length || (_line[next] == '#' && next > at))
            return true;
        return LookalikeCharacters.ToAscii(_line[next]) switch
        {
            ':' => _isKeyPlace && (IsInBrackets || IsSpaceAt(next + 1) || (next == at && _line[next] != ':')),
            ',' or ']' or '}' => IsInBrackets && (next == at || _line[next] < 128),
            _ => false,
        };
    }

    /// <summary>Reports each run of unusual spaces between two tokens, and returns the position after them.</summary>
    private int SkipSpaces(int start)
    {
        var end = start;
        while (end < _line.Length && IsSpaceAt(end))
            end++;
        var spaces = _line.AsSpan(start..end);
        if (spaces.IndexOfAnyExcept(' ', '\t') is >= 0 and var first)
        {
            var width = end == _line.Length ? first : MeasureWidth(spaces);
            var needsSpace = end < _line.Length && start > 0 && _line[start - 1] is ':' or '-';
            // `issue #12` can be a text with a non-breaking space.
            var mayBeText = _isAfterValue && start > 0 && _line.AsSpan(end) is ['#', not ' ', ..];
            var text = new string(' ', Math.Max(width, needsSpace ? 1 : 0));
            var fix = mayBeText ? null : new Fix(new(_source, _number, start + 1, end - start), text);
            Add(start + first, text.Length > first ? "Replace it with a space" : "Delete it", fix);
        }

        return end;
    }

    /// <summary>Reports characters without a width inside an ASCII word, such as an address or a key.</summary>
    private void ReportInvisible(int start, int end)
    {
        for (var at = start + 1; at < end - 1; at++)
            if (_line[at - 1] < 128 && _line[at + 1] < 128 && LookalikeCharacters.HasNoWidth(_line[at]))
                Add(at, "Delete it", new Fix(new(_source, _number, at + 1, 1), ""));
    }

    /// <summary>Reports a character of the syntax, unless it is ASCII.</summary>
    private void ReportPunctuation(int at)
    {
        var ascii = LookalikeCharacters.ToAscii(_line[at]);
        if (ascii == _line[at])
            return;
        // A full-width colon or comma includes the space after it.
        var text = ascii is ':' or ',' && !IsSpaceAt(at + 1) ? $"{ascii} " : $"{ascii}";
        Add(at, $"Replace it with `{ascii}`", new Fix(new(_source, _number, at + 1, 1), text));
    }

    private void Add(int at, string advice, Fix? fix) =>
        _findings.Add(
            Rule,
            new SourceSpan(_source, _number, at + 1, 1),
            $"This is {LookalikeCharacters.Describe(_line[at])}, which YAML reads as a part of a key or value.",
            $"{advice}. If it belongs to the text, put that text in ASCII quotes.",
            fix
        );

    private int FindColumn(int at) => MeasureWidth(_line.AsSpan(0, at));

    private static int MeasureWidth(ReadOnlySpan<char> text)
    {
        var width = 0;
        foreach (var c in text)
            width += c == '\u3000' ? 2 : LookalikeCharacters.HasNoWidth(c) ? 0 : 1;
        return width;
    }

    /// <summary>The end of the line counts as a space.</summary>
    private bool IsSpaceAt(int at) =>
        at >= _line.Length || _line[at] is ' ' or '\t' || LookalikeCharacters.IsSpace(_line[at]);

    /// <summary>Whether it is a letter of Chinese, Japanese or Korean.</summary>
    private bool IsWideLetterAt(int at) => at < _line.Length && _line[at] >= '\u2e80' && char.IsLetter(_line[at]);

    [GeneratedRegex("""\G(?:"(?>[^"\\]+|\\.)*"|'(?>[^']+|'')*')""")]
    private static partial Regex QuotedText();

    [GeneratedRegex(@"\G[A-Za-z0-9_][A-Za-z0-9_./+-]*(?= *：(?![^\s,{\[]{0,200}:(?:\s|$)))")]
    private static partial Regex KeyWithWideColon();

    [GeneratedRegex("""\G\s*(?:$|[#}｝]|["'“‘]?[A-Za-z0-9_./+-]+["'”’]?\s*[:：])""")]
    private static partial Regex NextKey();

    /// <summary>A text can start with a label such as <c>【重要】</c>, or <c>【prod】</c> and more words.</summary>
    [GeneratedRegex(@"\G(?:[［｛](?![\u2e80-\ud7ff])|【[\x20-\x7e，“”‘’]*】(?=\s*(?:$|[#,，\]}])))")]
    private static partial Regex WideBracket();
}
