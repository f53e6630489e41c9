using System.Collections.Concurrent;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>A systemd unit or a drop-in, after parsing.</summary>
public sealed class UnitFile
{
    private readonly Parsed _parsed;

    public UnitFile(SourceText source)
        : this(source, new Parsed(IniFile.Parse(source))) { }

    /// <param name="parsed">Can belong to another file with the same text.</param>
    private UnitFile(SourceText source, Parsed parsed)
    {
        _parsed = parsed;
        Source = source;
        Lines =
        [
            .. from line in parsed.File.Lines
            where line.Kind != IniLineKind.Comment
            select line with { Span = line.Span with { Source = source } },
        ];
    }

    public SourceText Source { get; }

    /// <summary>Its lines without comments.</summary>
    public ImmutableArray<IniLine> Lines { get; }

    public IEnumerable<IniLine> Directives => Lines.Where(line => line.Kind == IniLineKind.Directive);

    /// <summary>The result of <see cref="UnitSyntax.FindProblem"/>. Null for a line of another file.</summary>
    internal (string Rule, DirectiveProblem Problem)? FindProblem(IniLine line) =>
        line.Span.Source == Source ? _parsed.Problems.GetValueOrDefault(line.Span.Line) : null;

    /// <summary>Parses and checks each text once, because most hosts have the same units. Thread-safe.</summary>
    internal sealed class Parser
    {
        private readonly ConcurrentDictionary<string, Parsed> _known = [];

        public UnitFile Parse(SourceText file) => new(file, _known.GetOrAdd(file.Text, _ => new(IniFile.Parse(file))));
    }

    private sealed record Parsed(IniFile File)
    {
        /// <summary>By the number of the line.</summary>
        public Dictionary<int, (string Rule, DirectiveProblem Problem)?> Problems { get; } =
            File.Directives.ToDictionary(line => line.Span.Line, UnitSyntax.FindProblem);
    }
}
