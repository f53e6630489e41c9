namespace ConsulGen.Core.Formats;

/// <summary>
/// Values of systemd directives. Each kind has its own rules: a word of a command expands <c>%</c> and <c>$</c>, an
/// assignment expands only <c>%</c>, and a whole line has no quotes.
/// </summary>
public static partial class Systemd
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

    /// <summary>
    /// Applies the user's directives to a unit, by section and key. A text replaces all values of the key, a list gives
    /// it several, an empty text writes <c>Key=</c>, and null removes the key or section.
    /// </summary>
    /// <exception cref="FormatException">A name or value would break the file.</exception>
    public static string Override(string unit, MapValue overrides)
    {
        if (overrides.IsEmpty)
            return unit;
        var sections = SectionStart().Split(unit).Select(s => LineEnd().Split(s.TrimEnd('\n')).ToList()).ToList();
        foreach (var (name, _, value) in overrides.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
        {
            var heading = $"[{Name(name)}]";
            var lines = sections.Find(s => s[0].TrimEnd() == heading);
            if (lines is null)
            {
                lines = [heading];
                sections.Add(lines);
            }

            if (value is ScalarValue { Kind: ScalarKind.Null })
                sections.Remove(lines);
            else if (value is MapValue keys)
                foreach (var entry in keys.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
                    OverrideValues.Replace(lines, entry.Key, OverrideValues.Read(entry).Select(v => Set(entry.Key, v)));
            else
                throw new FormatException($"Write directives below `{name}`.");
        }

        // Sections that have only their heading are left out.
        sections.RemoveAll(lines => lines is [var only] && (only == "" || only.StartsWith('[')));
        return string.Join("\n\n", sections.Select(lines => string.Join('\n', lines))) + "\n";

        static string Set(string key, string text) => $"{Name(key)}={PreventLineContinuation(PlainWord.OneLine(text))}";
    }

    private static string Name(string name) =>
        PlainWord.IsMadeOf(name, "-") && char.IsAsciiLetter(name[0])
            ? name
            : throw new FormatException($"`{name}` can't be the name of a section or directive.");

    [GeneratedRegex(@"^(?=\[)", RegexOptions.Multiline)]
    private static partial Regex SectionStart();

    [GeneratedRegex(@"(?<!\\)\n")]
    private static partial Regex LineEnd();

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
