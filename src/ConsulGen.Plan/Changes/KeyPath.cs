using ConsulGen.Core.Formats;

namespace ConsulGen.Plan;

/// <summary>The path of a key, such as <c>acl.tokens.agent</c>: the names of its parents and its own name.</summary>
internal readonly record struct KeyPath(string Text)
{
    private const char Separator = '.';

    public string[] Names => Text.Split(Separator);

    /// <summary>The first name, such as <c>acl</c>.</summary>
    public string Root => Text.Split(Separator, 2)[0];

    /// <summary>The last name, such as <c>agent</c>.</summary>
    public string Name => Text[(Text.LastIndexOf(Separator) + 1)..];

    public bool IsAtOrBelow(string parent) => Text == parent || IsBelow(parent);

    public bool IsBelow(string parent) =>
        Text.Length > parent.Length
        && Text[parent.Length] == Separator
        && Text.StartsWith(parent, StringComparison.Ordinal);

    /// <summary>The path itself, and then each of its parents.</summary>
    public IEnumerable<string> ListWithParents()
    {
        for (var end = Text.Length; end > 0; end = Text.LastIndexOf(Separator, end - 1))
            yield return Text[..end];
    }

    /// <summary>The value at this path in a map. Null if it isn't set.</summary>
    public Value? FindIn(MapValue map) => map.At(Names);

    public override string ToString() => Text;
}
