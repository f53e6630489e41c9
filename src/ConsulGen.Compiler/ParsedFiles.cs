using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Compiler;

/// <summary>The files that a compilation has parsed. Each kind of <see cref="Compilation"/> holds them.</summary>
internal sealed class ParsedFiles
{
    private readonly Lazy<Dictionary<SourceText, HashSet<int>>> _anchoredLines;

    /// <param name="bases">The files that the inventory extends.</param>
    public ParsedFiles(InventoryFiles input, CompileOptions options, ImmutableArray<SourceText> bases)
    {
        Input = input;
        Options = options;
        Sources = [.. input.Sources];
        Bases = bases;
        YamlFiles = [.. bases, .. Sources.Where(source => !bases.Any(source.IsSameFile))];
        _anchoredLines = new(() => YamlFiles.ToDictionary(file => file, YamlReader.FindAnchoredLines));
    }

    public InventoryFiles Input { get; }

    public CompileOptions Options { get; }

    /// <summary>The inventory's file, or the files of its directory.</summary>
    public ImmutableArray<SourceText> Sources { get; }

    /// <summary>The files that the inventory extends.</summary>
    public ImmutableArray<SourceText> Bases { get; }

    /// <summary>The bases, and then the other sources.</summary>
    public ImmutableArray<SourceText> YamlFiles { get; }

    /// <summary>Whether a position is on a line of a YAML anchor's value. The inventory must be valid YAML.</summary>
    public bool IsInAnchor(SourceSpan span) =>
        span.Source is { } file && _anchoredLines.Value.GetValueOrDefault(file)?.Contains(span.Line) is true;
}
