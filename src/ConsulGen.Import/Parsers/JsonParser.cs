namespace ConsulGen.Import;

/// <summary>
/// Reads JSON with positions, which System.Text.Json doesn't provide. It accepts comments, trailing commas and
/// duplicate keys with a finding, because people write them although Consul refuses them.
/// </summary>
internal sealed class JsonParser(SourceText source, FindingBag findings)
{
    private readonly string _text = source.Text;
    private int _at;
    private int _depth;
    private int _count;
    private bool _hasReportedComment;

    /// <exception cref="SyntaxException">The text is not a JSON object.</exception>
    public MapValue Document()
    {
        SkipBlanks();
        if (Current != '{')
            throw SyntaxError(1, "Expected an object.", "Start the file with `{`.");
        var root = Map();
        SkipBlanks();
        return _at == _text.Length ? root : throw SyntaxError(1, "There is text after the last `}`.", "Remove it.");
    }

    private char Current => _at < _text.Length ? _text[_at] : '\0';

    private SourceSpan SpanFrom(int start) => ConfigText.SpanOf(source, start, _at - start);

    private Value Value()
    {
        if (++_count > ReadLimits.Values)
            throw SyntaxError(1, "It has too many values.", "Split it into several files.");
        var start = _at;
        switch (Current)
        {
            case '{':
                return Map();
            case '[':
                return List();
            case '"':
                var text = Text();
                return new ScalarValue(ScalarKind.String, text) { Origin = new Origin(SpanFrom(start), "") };
            case '-' or (>= '0' and <= '9'):
                return Number();
        }

        while (char.IsLetterOrDigit(Current) || Current is '_' or '.' or '-')
            _at++;
        return _text.AsSpan(start, _at - start) switch
        {
            "true" or "false" => new ScalarValue(ScalarKind.Boolean, _text[start.._at])
            {
                Origin = new Origin(SpanFrom(start), ""),
            },
            "null" => new ScalarValue(ScalarKind.Null, "null") { Origin = new Origin(SpanFrom(start), "") },
            [] => throw SyntaxError(1, "Expected a value.", "Add a string, number, boolean, list or object."),
            _ => throw SyntaxErrorAt(start, "This string has no quotes.", "Put it in double quotes."),
        };
    }

    private MapValue Map()
    {
        EnterNesting();
        var start = _at++;
        var span = SpanFrom(start);
        var map = new ObjectBuilder();
        for (SkipBlanks(); Current != '}'; SkipBlanks())
        {
            var keyStart = _at;
            if (Current != '"')
                throw SyntaxError(1, "Expected a key in double quotes, or `}`.", "Add a key, or remove this text.");
            var key = Text();
            var keySpan = SpanFrom(keyStart);
            SkipBlanks();
            if (Current != ':')
                throw SyntaxError(1, "Expected a colon after the key.", "Add `:` here.");
            _at++;
            SkipBlanks();
            if (!map.Set(new Entry(key, keySpan, Value())))
                findings.Add(
                    ConfigText.FormRule,
                    keySpan,
                    $"The key `{TruncatedText.Truncate(key)}` appears twice. Consul uses the last value.",
                    "Remove one of them."
                );
            Comma('}', "an object");
        }

        _at++;
        _depth--;
        return map.Build(span);
    }

    private ListValue List()
    {
        EnterNesting();
        var start = _at++;
        var span = SpanFrom(start);
        var items = ImmutableArray.CreateBuilder<Value>();
        for (SkipBlanks(); Current != ']'; SkipBlanks())
        {
            items.Add(Value());
            Comma(']', "a list");
        }

        _at++;
        _depth--;
        return new ListValue(items.DrainToImmutable()) { Origin = new Origin(span, "") };
    }

    private void Comma(char end, string what)
    {
        SkipBlanks();
        if (Current == end)
            return;
        if (Current != ',')
            throw SyntaxError(1, $"Expected `,` or `{end}` in {what}.", "Add the missing character.");
        var comma = _at++;
        SkipBlanks();
        if (Current != end)
            return;
        findings.Add(
            ConfigText.FormRule,
            ConfigText.SpanOf(source, comma, 1),
            $"Consul rejects a trailing comma in {what}.",
            "Remove the comma."
        );
    }

    private ScalarValue Number()
    {
        var start = _at++;
        while (char.IsAsciiLetterOrDigit(Current) || Current is '.' or '+' or '-')
            _at++;
        var written = _text[start.._at];
        if (!Numbers.IsJsonNumber(written))
            throw SyntaxErrorAt(start, "This is not a number.", "Put it in double quotes.");
        var origin = new Origin(SpanFrom(start), "");
        if (!written.AsSpan().ContainsAny('.', 'e', 'E'))
            return new ScalarValue(ScalarKind.Integer, written) { Origin = origin };
        return Numbers.FromFloat(written) is { } number
            ? new ScalarValue(number.Kind, number.Text) { Origin = origin }
            : new ScalarValue(ScalarKind.Float, written) { Origin = origin };
    }

    private string Text()
    {
        var start = _at++;
        var text = new StringBuilder();
        for (; Current != '"'; _at++)
        {
            if (_at >= _text.Length || Current == '\n')
                throw SyntaxErrorAt(start, "This string is not closed.", "Add a double quote on the same line.");
            if (Current < ' ')
                throw SyntaxError(1, "This string contains a control character.", "Use an escape such as `\\t`.");
            text.Append(Current == '\\' ? Escape() : Current);
        }

        _at++;
        return text.ToString();
    }

    /// <summary>Afterwards, the position is at the last character.</summary>
    private char Escape()
    {
        _at++;
        if (
            Current == 'u'
            && _at + 4 < _text.Length
            && ushort.TryParse(
                _text.AsSpan(_at + 1, 4),
                NumberStyles.AllowHexSpecifier,
                CultureInfo.InvariantCulture,
                out var code
            )
        )
        {
            _at += 4;
            return (char)code;
        }

        return Current switch
        {
            'b' => '\b',
            'f' => '\f',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            '"' or '\\' or '/' => Current,
            _ => throw new SyntaxException(
                _at - 1,
                2,
                "This escape sequence is unknown.",
                "Write a backslash as `\\\\`."
            ),
        };
    }

    private void SkipBlanks()
    {
        while (_at < _text.Length)
        {
            if (Current is ' ' or '\t' or '\n' or '\r')
                _at++;
            else if (Current == '#' || _text.AsSpan(_at).StartsWith("//"))
                SkipComment("\n", needed: false);
            else if (_text.AsSpan(_at).StartsWith("/*"))
                SkipComment("*/", needed: true);
            else
                return;
        }
    }

    private void SkipComment(string end, bool needed)
    {
        var start = _at;
        var found = _text.IndexOf(end, start, StringComparison.Ordinal);
        if (found < 0 && needed)
            throw SyntaxError(2, "This comment is not closed.", "Add the missing `*/`.");
        _at = found < 0 ? _text.Length : found + end.Length;
        if (_hasReportedComment)
            return;
        _hasReportedComment = true;
        findings.Add(
            ConfigText.FormRule,
            SpanFrom(start),
            "Consul rejects comments in JSON files.",
            "Remove the comments, or convert the file to HCL."
        );
    }

    private void EnterNesting()
    {
        if (++_depth > ReadLimits.Depth)
            throw SyntaxError(
                1,
                $"It is nested more than {ReadLimits.Depth} levels deep.",
                "Check that this is a Consul configuration file."
            );
    }

    private SyntaxException SyntaxErrorAt(int start, string message, string help) =>
        new(start, Math.Max(1, _at - start), message, help);

    private SyntaxException SyntaxError(int length, string message, string help) => new(_at, length, message, help);
}
