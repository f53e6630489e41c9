using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Hides the anchors of scalars and brackets from the parser, and remembers them. The parser of YamlDotNet 18.1.0
/// rejects <c>{ a: &amp;x 1, b: 2 }</c>, and would count the anchor as a part of the value's position.
/// </summary>
internal sealed class AnchorScanner(string text) : IScanner
{
    private readonly Scanner _scanner = new(new StringReader(text));
    private readonly Dictionary<long, Anchor> _anchorsByValue = [];
    private Token? _lookahead;

    public Mark CurrentPosition => _scanner.CurrentPosition;

    public Token? Current { get; private set; }

    /// <summary>The anchor of the value that starts at a position, or null if it has none.</summary>
    public Anchor? FindAnchor(Mark start) => _anchorsByValue.GetValueOrDefault(start.Index);

    public bool MoveNext()
    {
        Current = _lookahead ?? ReadToken();
        _lookahead = null;
        if (Current is not Anchor anchor)
            return Current is not null;
        var next = ReadToken();
        if (next is Scalar or FlowMappingStart or FlowSequenceStart)
        {
            _anchorsByValue[next.Start.Index] = anchor;
            Current = next;
        }
        else
        {
            _lookahead = next;
        }

        return true;
    }

    public bool MoveNextWithoutConsuming() => MoveNext();

    public void ConsumeCurrent() => Current = null;

    private Token? ReadToken() => _scanner.MoveNext() ? _scanner.Current : null;
}
