using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Reads HCL 1 as Consul does. Attributes and blocks mean the same. Each label of a block becomes a map around it.
/// Commas between entries are optional. A repeated block becomes a list of maps.
/// </summary>
internal sealed class HclParser
{
    private readonly SourceText _source;
    private readonly HclScanner _scanner;
    private readonly bool _rejectsRepeats;
    private HclToken _token;
    private int _depth;
    private int _count;

    public HclParser(SourceText source, bool rejectsRepeats)
    {
        _source = source;
        _rejectsRepeats = rejectsRepeats;
        _scanner = new HclScanner(source.Text);
    }

    /// <exception cref="SyntaxException">The text is not valid HCL.</exception>
    public MapValue Document()
    {
        Take();
        return Entries(HclTokenKind.End, new SourceSpan(_source, 1, 1, 1));
    }

    private string Text => _source.Text.Substring(_token.Start, _token.Length);

    private SourceSpan Span => ConfigText.SpanOf(_source, _token.Start, _token.Length);

    private void Take() => _token = _scanner.Next();

    private MapValue Entries(HclTokenKind end, SourceSpan span)
    {
        var map = new ObjectBuilder();
        while (_token.Kind != end)
        {
            var key = _token;
            var isRepeated = !map.Add(Entry(end));
            if (isRepeated && _rejectsRepeats)
                throw new SyntaxException(key.Start, key.Length, "This attribute is set twice.", "Remove one of them.");
            if (_token.Kind == HclTokenKind.Comma)
                Take();
        }

        return map.Build(span);
    }

    /// <param name="isLabel">Whether the key follows another one, so that it can't have a value after <c>=</c>.</param>
    private Entry Entry(HclTokenKind end, bool isLabel = false)
    {
        if (++_count > ReadLimits.Values)
            throw SyntaxError("It has too many keys.", "Split it into several files.");
        var (key, span) = Key(end);
        switch (_token.Kind)
        {
            case HclTokenKind.Assign when !isLabel:
                Take();
                return new Entry(key, span, Value());
            case HclTokenKind.OpenBrace:
                return new Entry(key, span, Map());
            case HclTokenKind.Identifier or HclTokenKind.Text:
                // A label becomes a map around the block.
                EnterNesting();
                var inner = Entry(end, isLabel: true);
                _depth--;
                return new Entry(key, span, MapValue.Sorted([inner], new Origin(inner.KeySpan)));
            case var _ when isLabel:
                throw SyntaxError("Expected a block after the label.", "Add `{` here.");
            default:
                throw SyntaxError($"The key `{key.Truncate()}` has no value.", "Add `=` and a value, or a block.");
        }
    }

    private (string Key, SourceSpan Span) Key(HclTokenKind end)
    {
        var key = _token.Kind switch
        {
            HclTokenKind.Identifier => (Text, Span),
            HclTokenKind.Text => (HclLiterals.Text(Text, _token.Start), Span),
            HclTokenKind.End => throw SyntaxError("A block is not closed.", "Add the missing `}`."),
            _ => throw SyntaxError(
                $"Expected a key{(end == HclTokenKind.End ? "" : " or `}`")}.",
                "Add a key, or remove this text."
            ),
        };
        Take();
        return key;
    }

    private Value Value()
    {
        var origin = new Origin(Span);
        Value value;
        switch (_token.Kind)
        {
            case HclTokenKind.OpenBrace:
                return Map();
            case HclTokenKind.OpenBracket:
                return List();
            case HclTokenKind.Text:
                value = new ScalarValue(ScalarKind.String, HclLiterals.Text(WithLineFeeds(Text), _token.Start))
                {
                    Origin = origin,
                };
                break;
            case HclTokenKind.HereDocument:
                var content = HclLiterals.HereDocument(WithLineFeeds(Text));
                value = new ScalarValue(ScalarKind.String, content) { Origin = origin };
                break;
            case HclTokenKind.Boolean:
                value = new ScalarValue(ScalarKind.Boolean, Text) { Origin = origin };
                break;
            case HclTokenKind.Number when HclLiterals.Number(Text) is { } number:
                value = new ScalarValue(number.Kind, number.Text) { Origin = origin };
                break;
            case HclTokenKind.Identifier:
                throw SyntaxError("This string has no quotes.", "Put it in double quotes.");
            default:
                throw SyntaxError("Expected a value.", "Add a string, number, boolean, list or block.");
        }

        Take();
        return value;
    }

    private MapValue Map()
    {
        EnterNesting();
        var span = Span;
        Take();
        var map = Entries(HclTokenKind.CloseBrace, span);
        Take();
        _depth--;
        return map;
    }

    private ListValue List()
    {
        EnterNesting();
        var origin = new Origin(Span);
        Take();
        var items = ImmutableArray.CreateBuilder<Value>();
        while (_token.Kind != HclTokenKind.CloseBracket)
        {
            if (++_count > ReadLimits.Values)
                throw SyntaxError("It has too many values.", "Split it into several files.");
            items.Add(Value());
            // Repeated commas count as one.
            if (_token.Kind == HclTokenKind.Comma)
                TakeCommas();
            else if (_token.Kind != HclTokenKind.CloseBracket)
                throw SyntaxError("Expected `,` or `]` in a list.", "Add the missing character.");
        }

        Take();
        _depth--;
        return new ListValue(items.DrainToImmutable()) { Origin = origin };
    }

    private void TakeCommas()
    {
        while (_token.Kind == HclTokenKind.Comma)
            Take();
    }

    private void EnterNesting()
    {
        if (++_depth > ReadLimits.Depth)
            throw SyntaxError(
                $"It is nested more than {ReadLimits.Depth} levels deep.",
                "Check that this is a Consul configuration file."
            );
    }

    /// <summary>Replaces Windows line ends with line feeds, as HCL does.</summary>
    private static string WithLineFeeds(string text) => text.Replace("\r\n", "\n", StringComparison.Ordinal);

    private SyntaxException SyntaxError(string message, string help) => new(_token.Start, _token.Length, message, help);
}
