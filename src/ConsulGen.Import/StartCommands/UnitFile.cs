using System.Collections.Concurrent;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>A systemd unit or a drop-in, after parsing.</summary>
public sealed class UnitFile
{
    public UnitFile(SourceText source)
        : this(source, IniFile.Parse(source)) { }

    /// <param name="parsed">Can belong to another file with the same text.</param>
    private UnitFile(SourceText source, IniFile parsed)
    {
        Source = source;
        Lines =
        [
            .. from line in parsed.Lines
            where line.Kind != IniLineKind.Comment
            select line with { Span = line.Span with { Source = source } },
        ];
    }

    public SourceText Source { get; }

    /// <summary>Its lines without comments.</summary>
    public ImmutableArray<IniLine> Lines { get; }

    public IEnumerable<IniLine> Directives => Lines.Where(line => line.Kind == IniLineKind.Directive);

    /// <summary>Parses each text once, because most hosts of a fleet have the same units. Thread-safe.</summary>
    internal sealed class Parser
    {
        private readonly ConcurrentDictionary<string, IniFile> _known = [];

        public UnitFile Parse(SourceText file) => new(file, _known.GetOrAdd(file.Text, _ => IniFile.Parse(file)));
    }
}
