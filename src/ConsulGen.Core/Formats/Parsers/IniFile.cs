using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>
/// A systemd unit or a file of supervisor, as sections and directives. It keeps comments and blank lines, so
/// <see cref="ToString"/> differs from the parsed text only in the directives that were replaced.
/// </summary>
public sealed class IniFile
{
    private readonly List<IniLine> _lines;

    private IniFile(IEnumerable<IniLine> lines) => _lines = [.. lines];

    public IReadOnlyList<IniLine> Lines => _lines;

    /// <summary>The lines that aren't headings, comments, blank or invalid, in their order.</summary>
    public IEnumerable<IniLine> Directives => _lines.Where(line => line.Kind == IniLineKind.Directive);

    /// <inheritdoc cref="Parse(SourceText)"/>
    public static IniFile Parse(string text) => Parse(new SourceText("", text));

    /// <summary>Reads a systemd unit. It accepts any text.</summary>
    public static IniFile Parse(SourceText source) => new(SystemdLines.Read(source));

    /// <summary>Reads a file of supervisor. It accepts any text.</summary>
    public static IniFile ParseSupervisor(SourceText source) => new(ConfigParserLines.Read(source, ";#"));

    /// <summary>Reads an <c>ansible.cfg</c>. It accepts any text.</summary>
    public static IniFile ParseAnsible(SourceText source) => new(ConfigParserLines.Read(source, ";"));

    /// <summary>
    /// The options of each section for supervisor and Ansible: the last one of each name, including those of
    /// <c>[DEFAULT]</c>.
    /// </summary>
    public ILookup<string, IniLine> ListOptions()
    {
        var own = Directives.ToLookup(line => line.Section);
        return (
            from section in _lines.Select(line => line.Section).Distinct()
            from option in own["DEFAULT"].Concat(own[section]).Reverse().DistinctBy(line => line.Setting!.Value.Key)
            select (section, option)
        ).ToLookup(pair => pair.section, pair => pair.option);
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
}

/// <summary>What an <see cref="IniLine"/> is.</summary>
public enum IniLineKind
{
    /// <summary>A comment, or a blank line.</summary>
    Comment,
    Heading,
    Directive,

    /// <summary>A line for which the program refuses the whole file.</summary>
    Invalid,
}

/// <summary>A line of an <see cref="IniFile"/>, with the lines that continue it.</summary>
/// <param name="Section">Without brackets. Empty before the first section.</param>
/// <param name="Text">Without spaces at both ends. Continued lines are joined as their program joins them.</param>
public sealed record IniLine(IniLineKind Kind, string Section, string Text, SourceSpan Span)
{
    /// <summary>The line as the file has it, without the last line feed.</summary>
    public required string Written { get; init; }

    /// <summary>Key and value around the first equals sign. Null if there is none.</summary>
    public (string Key, string Value)? Setting { get; private init; } = Split(Kind, Text);

    public IniLine WithText(string text) => this with { Text = text, Setting = Split(Kind, text) };

    /// <summary>The line <c>KEY=VALUE</c>. Both must already have the syntax of the file.</summary>
    public static IniLine CreateDirective(string section, string key, string value) =>
        new(IniLineKind.Directive, section, $"{key}={value.Trim()}", SourceSpan.None) { Written = $"{key}={value}" };

    /// <param name="first">The number of its first line.</param>
    /// <param name="last">That of the last line which continues it.</param>
    internal static IniLine FromSource(
        IniLineKind kind,
        string section,
        string text,
        SourceText source,
        int first,
        int last
    )
    {
        var line = source.Line(first);
        var span = new SourceSpan(source, first, line.Length - line.TrimStart().Length + 1, line.Trim().Length);
        if (last > first)
            line = string.Join('\n', Enumerable.Range(first, last - first + 1).Select(source.Line));
        return new IniLine(kind, section, text, span) { Written = line };
    }

    /// <summary>A comment of one line.</summary>
    public static IniLine CreateComment(string section, string text) =>
        new(IniLineKind.Comment, section, $"# {text}", SourceSpan.None) { Written = $"# {text}" };

    internal bool Is(string section, string key) => Section == section && Setting?.Key == key;

    private static (string Key, string Value)? Split(IniLineKind kind, string text) =>
        kind == IniLineKind.Directive && text.Split('=', 2) is [var key, var value] && key != ""
            ? (key.TrimEnd(' ', '\t'), value.TrimStart(' ', '\t'))
            : null;
}
