namespace ConsulGen.Core;

/// <summary>
/// Values of systemd directives. Each kind has its own rules: a word of a command expands <c>%</c> and <c>$</c>, an
/// assignment expands only <c>%</c>, and a whole line has no quotes.
/// </summary>
public static class Systemd
{
    /// <summary>A word of <c>ExecStart=</c> after the program.</summary>
    public static string Argument(string argument) =>
        PlainWord.IsBare(argument) ? argument : Quoted(argument, dollar: "$$");

    /// <summary>The program in <c>ExecStart=</c>: an absolute path, in which a dollar isn't special.</summary>
    public static string Executable(string path)
    {
        if (!path.StartsWith('/'))
            throw new FormatException("Write the absolute path of the program.");
        if (PlainWord.OneLine(path).AsSpan().IndexOfAny('\\', '"', '\'') >= 0)
            throw new FormatException("Remove quotes and backslashes from the path of the program.");
        return PlainWord.IsBare(path) ? path : Quoted(path, dollar: "$");
    }

    /// <summary>
    /// The value of <c>Description=</c> and other directives that use the whole line. Spaces around it are removed.
    /// </summary>
    public static string Line(string text) =>
        PreventLineContinuation(PlainWord.OneLine(text).Replace("%", "%%", StringComparison.Ordinal));

    /// <summary>
    /// An item of a list of paths, such as <c>ReadWritePaths=</c>. In these lists, a backslash only escapes the next
    /// character.
    /// </summary>
    public static string PathWord(string path)
    {
        if (PlainWord.IsBare(path))
            return path;
        var word = PlainWord
            .OneLine(path)
            .Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("%", "%%", StringComparison.Ordinal);
        return $"\"{word}\"";
    }

    /// <summary>
    /// The path of <c>WorkingDirectory=</c> and of conditions, which use the whole line without quotes.
    /// </summary>
    public static string WholePath(string path)
    {
        if (!path.StartsWith('/') || char.IsWhiteSpace(path[^1]))
            throw new FormatException("Write an absolute path without a space at its end.");
        return Line(path);
    }

    /// <summary>
    /// Adds a space after an odd number of backslashes, which would continue the line. systemd removes the space.
    /// </summary>
    public static string PreventLineContinuation(string value)
    {
        var backslashes = value.Length - value.AsSpan().TrimEnd('\\').Length;
        return backslashes % 2 == 0 ? value : value + " ";
    }

    private static string Quoted(string text, string dollar)
    {
        var quoted = new StringBuilder(text.Length + 16).Append('"');
        foreach (var c in text)
        {
            _ = c switch
            {
                '\\' => quoted.Append("\\\\"),
                '"' => quoted.Append("\\\""),
                '%' => quoted.Append("%%"),
                '$' => quoted.Append(dollar),
                '\n' => quoted.Append("\\n"),
                '\t' => quoted.Append("\\t"),
                '\r' => quoted.Append("\\r"),
                '\0' => throw new FormatException("Remove the NUL character."),
                < ' ' or '\x7f' => quoted.Append(CultureInfo.InvariantCulture, $"\\x{(int)c:x2}"),
                _ => quoted.Append(c),
            };
        }

        return quoted.Append('"').ToString();
    }
}

/// <summary>A systemd unit or drop-in. Sections are in the order in which they were first used.</summary>
public sealed class UnitFile
{
    private readonly List<UnitSection> _sections = [];

    /// <summary>Adds the section if it is new.</summary>
    public UnitSection Section(string name)
    {
        var section = _sections.Find(s => string.Equals(s.Name, name, StringComparison.Ordinal));
        if (section is not null)
            return section;
        section = new UnitSection(Name(name));
        _sections.Add(section);
        return section;
    }

    /// <summary>
    /// Applies the user's directives, by section and key. A text replaces all values of the key, a list gives it
    /// several, an empty text writes <c>Key=</c>, and null removes the key or section.
    /// </summary>
    public void Override(MapValue overrides)
    {
        if (overrides.IsEmpty)
            return;
        foreach (var entry in overrides.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
        {
            if (entry.Value is MapValue keys)
                Section(entry.Key).Override(keys);
            else if (entry.Value is ScalarValue { Kind: ScalarKind.Null })
                _sections.RemoveAll(s => string.Equals(s.Name, entry.Key, StringComparison.Ordinal));
            else
                throw new FormatException($"Write directives below `{entry.Key}`.");
        }
    }

    public string Write(string? comment = null)
    {
        var text = new StringBuilder();
        Comments.Write(text, comment);
        var written = !string.IsNullOrEmpty(comment);
        foreach (var section in _sections)
        {
            if (section.IsEmpty)
                continue;
            if (written)
                text.Line();
            section.Write(text);
            written = true;
        }

        return text.ToString();
    }

    /// <summary>Throws if the name of a section or key is invalid.</summary>
    public static string Name(string name) =>
        PlainWord.IsMadeOf(name, "-") && char.IsAsciiLetter(name[0])
            ? name
            : throw new FormatException($"`{name}` can't be the name of a section or directive.");
}

/// <summary>A section of a unit file. Keys can have several values. Use <see cref="Systemd"/> to escape them.</summary>
public sealed class UnitSection
{
    private readonly List<(string Key, string Value)> _lines = new(32);

    public UnitSection(string name) => Name = name;

    public string Name { get; }

    /// <summary>Makes this the only value of the key, at the position of the first one or at the end.</summary>
    public UnitSection Set(string key, string rawValue)
    {
        foreach (var line in _lines)
        {
            if (line.Key != key)
                continue;
            Replace(key, [rawValue]);
            return this;
        }

        return Add(key, rawValue);
    }

    /// <summary>Adds another value.</summary>
    public UnitSection Add(string key, string rawValue)
    {
        _lines.Add(Checked(key, rawValue));
        return this;
    }

    /// <summary>Empty sections aren't written.</summary>
    public bool IsEmpty => _lines.Count == 0;

    public void Override(MapValue overrides)
    {
        foreach (var entry in overrides.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
            Replace(entry.Key, OverrideValues.Read(entry));
    }

    public void Write(StringBuilder text)
    {
        text.Append('[').Append(Name).Line("]");
        foreach (var (key, value) in _lines)
            text.Append(key).Append('=').Line(value);
    }

    private void Replace(string key, ImmutableArray<string> values)
    {
        var at = _lines.FindIndex(l => string.Equals(l.Key, key, StringComparison.Ordinal));
        _lines.RemoveAll(l => string.Equals(l.Key, key, StringComparison.Ordinal));
        _lines.InsertRange(at < 0 ? _lines.Count : at, values.Select(v => Checked(key, v)));
    }

    private static (string Key, string Value) Checked(string key, string rawValue) =>
        (UnitFile.Name(key), Systemd.PreventLineContinuation(PlainWord.OneLine(rawValue)));
}
