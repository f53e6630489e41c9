namespace ConsulGen.Core.Text;

/// <summary>An input file.</summary>
public sealed class SourceText(string path, string text)
{
    private int[]? _lineStarts;

    // The line and its number are one object, so that other threads never see a mixed pair.
    private NumberedLine? _lastLine;

    public string Path { get; } = path;

    /// <summary>The path that other files are relative to. Unlike <see cref="Path"/>, it has no revision.</summary>
    public string Location { get; init; } = path;

    /// <summary>The file's content, without the byte order mark, which editors don't count as a column.</summary>
    public string Text { get; } = text.StartsWith('\ufeff') ? text[1..] : text;

    /// <summary>The encoding that the file's byte order mark names. Null if it has none.</summary>
    public Encoding? MarkedEncoding { get; init; }

    private int[] LineStarts => _lineStarts ??= FindLineStarts(Text);

    public int LineCount => LineStarts.Length;

    public SourceText WithText(string other) =>
        new(Path, other) { Location = Location, MarkedEncoding = MarkedEncoding };

    /// <summary>Compares the paths, without asking the file system.</summary>
    public bool IsSameFile(SourceText other) =>
        PortablePath.Normalize(Location) == PortablePath.Normalize(other.Location);

    /// <summary>The index of an existing line and column, which start at 1.</summary>
    public int IndexOf(int line, int column) => LineStarts[line - 1] + column - 1;

    /// <summary>The line and column of an index, which start at 1.</summary>
    public (int Line, int Column) PositionOf(int index)
    {
        var found = Array.BinarySearch(LineStarts, index);
        var line = found >= 0 ? found : ~found - 1;
        return (line + 1, index - LineStarts[line] + 1);
    }

    /// <summary>The line's text without its line end. Empty after the last line.</summary>
    public string Line(int line)
    {
        if (line < 1 || line > LineStarts.Length)
            return "";
        if (_lastLine is { } last && last.Number == line)
            return last.Text;
        var start = LineStarts[line - 1];
        var end = line < LineStarts.Length ? LineStarts[line] : Text.Length;
        // Cache the line, because many findings can be on one line, which can be the whole file.
        var text = Text[start..end].TrimEnd('\n', '\r');
        _lastLine = new NumberedLine(line, text);
        return text;
    }

    private static int[] FindLineStarts(string text)
    {
        var starts = new List<int> { 0 };
        // In YAML, a single carriage return also ends a line.
        for (var i = text.AsSpan().IndexOfAny('\n', '\r'); i >= 0;)
        {
            if (text[i] == '\r' && i + 1 < text.Length && text[i + 1] == '\n')
                i++;
            starts.Add(i + 1);
            var next = text.AsSpan(i + 1).IndexOfAny('\n', '\r');
            i = next < 0 ? -1 : i + 1 + next;
        }

        return [.. starts];
    }

    private sealed record NumberedLine(int Number, string Text);
}

/// <summary>A position in a file. Line and column start at 1. Columns count UTF-16 units, as editors do.</summary>
public readonly record struct SourceSpan(SourceText? Source, int Line, int Column, int Length)
{
    /// <summary>The position of derived values and defaults.</summary>
    public static SourceSpan None => default;

    /// <summary>Where a placeholder's value comes from. Comparisons of positions ignore it.</summary>
    public ValueSource? Via { get; init; }

    public bool Exists => Source is not null;

    public string Path => Source?.Path ?? "";

    /// <summary>The text at this position, with its quotes.</summary>
    public string Text
    {
        get
        {
            var line = Source?.Line(Line) ?? "";
            var from = Math.Clamp(Column - 1, 0, line.Length);
            return line.Substring(from, Math.Clamp(Length, 0, line.Length - from));
        }
    }

    /// <summary>
    /// The position for a message, such as <c>line 9</c>, or <c>dc1.yml:9:5</c> if the file differs from that of
    /// <paramref name="from"/>.
    /// </summary>
    public string Describe(SourceSpan from) =>
        ReferenceEquals(from.Source, Source) ? $"line {Line}" : $"{Path}:{Line}:{Column}";

    public bool Equals(SourceSpan other) =>
        (Source, Line, Column, Length) == (other.Source, other.Line, other.Column, other.Length);

    public override int GetHashCode() => HashCode.Combine(Source, Line, Column, Length);

    /// <summary>Sorts by file, line and column.</summary>
    public static int Compare(SourceSpan a, SourceSpan b)
    {
        var order = ReferenceEquals(a.Source, b.Source) ? 0 : string.CompareOrdinal(a.Path, b.Path);
        if (order == 0)
            order = a.Line.CompareTo(b.Line);
        return order != 0 ? order : a.Column.CompareTo(b.Column);
    }
}

/// <summary>The order of positions. If two settings conflict, the later one is reported.</summary>
public sealed class SourceOrder : IComparer<SourceSpan>
{
    public static readonly SourceOrder Instance = new();

    public int Compare(SourceSpan x, SourceSpan y) => SourceSpan.Compare(x, y);
}
