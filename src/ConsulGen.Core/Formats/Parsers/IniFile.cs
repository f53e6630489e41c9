using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>
/// A systemd unit or a file of supervisor, as sections and directives. It keeps comments and blank lines, so
/// <see cref="ToString"/> differs from the parsed text only in the directives that were replaced.
/// </summary>
public sealed class IniFile
{
    private readonly List<IniLine> _lines = [];

    private IniFile() { }

    /// <summary>The lines that aren't headings, comments or blank, in their order.</summary>
    public IEnumerable<IniLine> Directives => _lines.Where(line => line.Kind == IniLineKind.Directive);

    /// <inheritdoc cref="Parse(SourceText, bool)"/>
    public static IniFile Parse(string text, bool indented = false) => Parse(new SourceText("", text), indented);

    /// <summary>Accepts any text. A backslash at the end of a line continues that line.</summary>
    /// <param name="indented">Whether an indented line continues the previous one too, as in supervisor.</param>
    public static IniFile Parse(SourceText source, bool indented = false)
    {
        var file = new IniFile();
        var section = "";
        for (var number = 1; number <= source.LineCount; number++)
        {
            var line = source.Line(number);
            var text = line.Trim();
            var span = new SourceSpan(source, number, line.Length - line.TrimStart().Length + 1, text.Length);
            var kind = FindKind(text);
            if (kind == IniLineKind.Heading)
                section = text[1..text.IndexOf(']', StringComparison.Ordinal)].Trim();

            List<string> lines = [line];
            while (kind == IniLineKind.Directive && number < source.LineCount)
            {
                var next = source.Line(number + 1);
                if (!Systemd.IsContinued(lines[^1]) && !(indented && IsIndented(next)))
                    break;
                lines.Add(next);
                number++;
            }

            var joined = string.Join(' ', lines.Select(part => (Systemd.IsContinued(part) ? part[..^1] : part).Trim()));
            file._lines.Add(new IniLine(kind, section, joined, span) { Written = string.Join('\n', lines) });
        }

        return file;
    }

    /// <summary>Each use of a directive. A section can occur several times in a file.</summary>
    public List<IniLine> Find(string section, string key) => _lines.FindAll(line => line.Is(section, key));

    /// <summary>
    /// Replaces each use of a directive. The new lines get the place of the first one, or follow the section's last
    /// directive. A missing section is added at the end.
    /// </summary>
    public void Replace(string section, string key, IReadOnlyCollection<IniLine> replacements)
    {
        var position = _lines.FindIndex(line => line.Is(section, key));
        _lines.RemoveAll(line => line.Is(section, key));
        if (replacements.Count > 0)
            _lines.InsertRange(position >= 0 ? position : FindOrAddEnd(section), replacements);
    }

    /// <summary>Inserts lines before one of the file's <see cref="Directives"/>, and before its comment.</summary>
    public void InsertBefore(IniLine directive, params IEnumerable<IniLine> lines)
    {
        var position = _lines.IndexOf(directive);
        while (position > 0 && _lines[position - 1] is { Kind: IniLineKind.Comment, Text.Length: > 0 })
            position--;
        _lines.InsertRange(position, lines);
    }

    /// <summary>Adds lines after the last directive of a section. A missing section is added at the end.</summary>
    public void Append(string section, IEnumerable<IniLine> lines) => _lines.InsertRange(FindOrAddEnd(section), lines);

    /// <summary>Removes the heading, the directives and the comments of a section.</summary>
    public void RemoveSection(string section) => _lines.RemoveAll(line => line.Section == section);

    /// <summary>The text of the file, with one line feed at its end.</summary>
    public override string ToString() =>
        string.Join('\n', _lines.Select(line => line.Written)).TrimEnd('\n') + "\n";

    /// <summary>The index after the last directive of a section, or after its heading.</summary>
    private int FindOrAddEnd(string section)
    {
        var last = _lines.FindLastIndex(line => line.Section == section && line.Kind != IniLineKind.Comment);
        if (last >= 0)
            return last + 1;
        if (_lines is [.., { Text.Length: > 0 } end])
            _lines.Add(new IniLine(IniLineKind.Comment, end.Section, "", SourceSpan.None) { Written = "" });
        var heading = $"[{section}]";
        _lines.Add(new IniLine(IniLineKind.Heading, section, heading, SourceSpan.None) { Written = heading });
        return _lines.Count;
    }

    private static IniLineKind FindKind(string text) =>
        text switch
        {
            "" or ['#' or ';', ..] => IniLineKind.Comment,
            ['[', ..] when text.Contains(']', StringComparison.Ordinal) => IniLineKind.Heading,
            _ => IniLineKind.Directive,
        };

    private static bool IsIndented(string line) => line is [' ' or '\t', ..] && !string.IsNullOrWhiteSpace(line);
}

/// <summary>What an <see cref="IniLine"/> is.</summary>
public enum IniLineKind
{
    /// <summary>A comment, or a blank line.</summary>
    Comment,
    Heading,
    Directive,
}

/// <summary>A line of an <see cref="IniFile"/>, with the lines that continue it.</summary>
/// <param name="Section">Without brackets. Empty before the first section.</param>
/// <param name="Text">Without spaces at both ends. Continued lines are joined.</param>
public sealed record IniLine(IniLineKind Kind, string Section, string Text, SourceSpan Span)
{
    /// <summary>The line as the file has it, without the last line feed.</summary>
    public required string Written { get; init; }

    /// <summary>Key and value around the first equals sign. Null if there is none.</summary>
    public (string Key, string Value)? Setting =>
        Kind == IniLineKind.Directive && Text.Split('=', 2) is [var key, var value] && key != ""
            ? (key.TrimEnd(), value.TrimStart())
            : null;

    /// <summary>The line <c>KEY=VALUE</c>. Both must already have the syntax of the file.</summary>
    public static IniLine CreateDirective(string section, string key, string value) =>
        new(IniLineKind.Directive, section, $"{key}={value.Trim()}", SourceSpan.None) { Written = $"{key}={value}" };

    /// <summary>A comment of one line.</summary>
    public static IniLine CreateComment(string section, string text) =>
        new(IniLineKind.Comment, section, $"# {text}", SourceSpan.None) { Written = $"# {text}" };

    internal bool Is(string section, string key) => Section == section && Setting?.Key == key;
}
