using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>An entry of the inventory's <c>files</c> for one host, after placeholders are expanded.</summary>
/// <param name="Name">The key of the entry.</param>
/// <param name="Path">The absolute path on the host.</param>
public sealed record CustomFile(string Name, string Path, SourceSpan Span)
{
    /// <summary>The inventory's block, after placeholders are expanded.</summary>
    public MapValue Block { get; init; } = MapValue.Empty;

    /// <summary>The path of the file or template, or the template itself.</summary>
    public required ScalarValue Source { get; init; }

    /// <summary>Whether <see cref="Source"/> is the template itself.</summary>
    public bool IsInline { get; init; }

    /// <summary>Whether <see cref="Source"/> names a file that is copied unchanged.</summary>
    public bool IsCopied { get; init; }

    /// <summary>Four octal digits.</summary>
    public string Mode { get; init; } = "0644";

    /// <summary>Whether other users can't read it. Its text may be a secret then, so plans don't show it.</summary>
    public bool IsPrivate => Mode.LastOrDefault() < '4';

    public string Owner { get; init; } = "root";

    public string Group { get; init; } = "root";

    /// <summary>The values of placeholders, which the template can use under the same names.</summary>
    public MapValue Variables { get; init; } = MapValue.Empty;
}

/// <summary>An entry of <c>files</c>, with its text for one host.</summary>
public sealed record ExpandedFile(CustomFile File, string Text)
{
    /// <summary>The Liquid that has made the text. Empty for a copy.</summary>
    public string Template { get; init; } = "";

    /// <summary>Whether a protected file is its source, or gives it a variable.</summary>
    public bool IsProtected { get; init; }

    /// <summary>Whether its text may be a secret, so that plans don't show it.</summary>
    public bool IsHidden => File.IsPrivate || IsProtected;
}
