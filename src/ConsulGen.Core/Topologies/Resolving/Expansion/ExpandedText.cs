using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Builds a text from what the author wrote, and from the values of its placeholders.</summary>
/// <param name="isTemplate">Whether the result is rendered as Liquid, in which the values must stay data.</param>
internal sealed class ExpandedText(ScalarValue written, bool isTemplate)
{
    private readonly StringBuilder _text = new();
    private ValueSource? _source;
    private UnresolvedValue? _unresolved;
    private bool _hasUnsafePart;
    private bool _hasOtherTags;

    public int Length => _text.Length;

    /// <summary>Finds a text in a variable that would become a template at this place. Null if it has none.</summary>
    public static ScalarValue? FindLiquid(Value value, ValuePlace place) =>
        value switch
        {
            _ when place.Path is not ["files" or "apps", ..] => null,
            ScalarValue { IsUnsafe: false } text when place.HoldsLiquid && LiquidSource.HasTags(text.Text) => text,
            MapValue map => map.Entries.Select(e => FindLiquid(e.Value, place[e.Key])).FirstOrDefault(t => t != null),
            PendingMerge merge => FindLiquid(merge.Below, place) ?? FindLiquid(merge.Above, place),
            _ => null,
        };

    public void Append(ReadOnlySpan<char> text) => _text.Append(text);

    /// <summary>Adds the value of a placeholder. False if it would run as Liquid.</summary>
    /// <param name="rest">What the author wrote after the placeholder.</param>
    public bool TryInsert(string name, ScalarValue part, ReadOnlySpan<char> rest)
    {
        if (part.Kind == ScalarKind.Null)
            return true;
        var isVariable = name.StartsWith("vars.", StringComparison.Ordinal);
        var text = isTemplate ? LiquidSource.AsData(part, isVariable, _text.ToString(), rest) : part.Spelling;
        if (text is null)
            return false;
        _text.Append(text);
        _unresolved ??= part.Unresolved;
        _hasUnsafePart |= part.IsUnsafe;
        _hasOtherTags |= !part.IsUnsafe && LiquidSource.HasTags(text);
        // If there are several variables, a host's own one most likely causes a finding.
        if (Placeholders.SourceOf(part) is { } own && (_source is null || (_source.Host is null && own.Host != null)))
            _source = own;
        return true;
    }

    public ScalarValue ToValue()
    {
        var hasOnlyUnsafeTags = _hasUnsafePart && !isTemplate && !_hasOtherTags && !LiquidSource.HasTags(written.Text);
        return new ScalarValue(ScalarKind.String, _text.ToString())
        {
            Origin = written.Origin with { Span = written.Span with { Via = _source ?? written.Span.Via } },
            IsUnsafe = written.IsUnsafe || hasOnlyUnsafeTags,
            Unresolved = _unresolved,
        };
    }
}
