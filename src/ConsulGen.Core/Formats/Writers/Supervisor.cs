namespace ConsulGen.Core.Formats;

/// <summary>
/// Values in supervisor's files. Python reads them: it interpolates <c>%</c>, and cuts a value at <c>;</c> or <c>#</c>
/// after a space, even within quotes.
/// </summary>
public static class Supervisor
{
    /// <summary>The option that sends a program's errors into the log of its output. It is off by default.</summary>
    public const string RedirectOption = "redirect_stderr";

    /// <summary>The user's options that supervisor ignores while <see cref="RedirectOption"/> is on.</summary>
    public static IEnumerable<Entry> ListErrorLogOptions(MapValue options) =>
        from option in options.Entries
        where option.Key.StartsWith("stderr_", StringComparison.Ordinal)
        where option.Value is not ScalarValue { Kind: ScalarKind.Null }
        select option;

    /// <summary>
    /// A word of <c>command</c>. Empty quotes separate a space from a character that would start a comment.
    /// </summary>
    public static string CommandWord(string word)
    {
        if (PlainWord.IsBare(word))
            return word;
        var quoted = PlainWord
            .OneLine(word)
            .Replace("'", "'\"'\"'", StringComparison.Ordinal)
            .Replace("%", "%%", StringComparison.Ordinal)
            .Replace(";", "'';", StringComparison.Ordinal)
            .Replace("#", "''#", StringComparison.Ordinal);
        return $"'{quoted}'";
    }

    /// <summary>The value of any other option. It has no quotes, so it throws for some texts.</summary>
    public static string Value(string text)
    {
        PlainWord.OneLine(text);
        if (text.Length > 0 && (char.IsWhiteSpace(text[0]) || char.IsWhiteSpace(text[^1])))
            throw new FormatException("Remove the spaces around the value.");
        for (var i = 1; i < text.Length; i++)
            if (text[i] is ';' or '#' && char.IsWhiteSpace(text[i - 1]))
                throw new FormatException("Remove the space before `;` or `#`, which begins a comment.");
        // In an included file, supervisor replaces this text before it looks at escapes (options.py, expand_here).
        if (text.Contains("%(here)s", StringComparison.Ordinal))
            throw new FormatException("Remove `%(here)s`, which supervisor always replaces.");
        return text.Replace("%", "%%", StringComparison.Ordinal);
    }

    /// <summary>
    /// One variable of the option <c>environment</c>. supervisor has no escapes there, and strips all quotes from both
    /// ends of a value (datatypes.py, 4.2.5 and 4.3.0).
    /// </summary>
    /// <exception cref="FormatException">The value would not arrive unchanged.</exception>
    public static string Assignment(string name, string value)
    {
        if (value.Trim('"', '\'') != value)
            throw new FormatException("Remove the quotes at the start and the end of the value.");
        var quote = value.Contains('"', StringComparison.Ordinal) ? '\'' : '"';
        if (value.Contains(quote, StringComparison.Ordinal))
            throw new FormatException("Use only one kind of quotes in the value.");
        return Value($"{name}={quote}{value}{quote}");
    }

    /// <summary>
    /// Adds variables to a program. They join its line <c>environment</c>, because supervisor reads only the last such
    /// line.
    /// </summary>
    /// <param name="assignments">Results of <see cref="Assignment"/>.</param>
    public static void AddVariables(IniFile file, string section, IReadOnlyCollection<string> assignments)
    {
        const string Option = "environment";
        if (assignments.Count == 0)
            return;
        var own = file.Find(section, Option).LastOrDefault()?.Setting?.Value.Replace('\n', ' ').Trim(' ', ',');
        var value = string.Join(',', string.IsNullOrEmpty(own) ? assignments : assignments.Prepend(own));
        file.Replace(section, Option, [IniLine.CreateDirective(section, Option, value)]);
    }

    /// <summary>
    /// Applies the user's options to a program. A text replaces the value, a list is joined with commas, and null
    /// removes the option.
    /// </summary>
    /// <param name="section">Such as <c>program:consul</c>.</param>
    /// <exception cref="FormatException">A name or value would break the file.</exception>
    public static void Override(IniFile file, string section, MapValue overrides)
    {
        foreach (var entry in overrides.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
        {
            List<IniLine> lines = [];
            if (entry.Value is not ScalarValue { Kind: ScalarKind.Null })
            {
                var value = PlainWord.OneLine(string.Join(',', OverrideValues.Read(entry)));
                lines.Add(IniLine.CreateDirective(section, Key(entry.Key), CheckPercentSigns(value)));
            }

            file.Replace(section, entry.Key, lines);
        }
    }

    /// <summary>supervisor starts no program at all if a percent sign starts no expression.</summary>
    private static string CheckPercentSigns(string value)
    {
        for (var i = value.IndexOf('%', StringComparison.Ordinal); i >= 0; i = value.IndexOf('%', i + 2))
        {
            if (i + 1 == value.Length || value[i + 1] is not ('%' or '('))
                throw new FormatException("Write `%%` for a percent sign.");
            if (i + 2 == value.Length)
                break;
        }

        return value;
    }

    private static string Key(string key)
    {
        if (key.Length == 0)
            throw new FormatException("An option needs a name.");
        if (key.All(c => char.IsAsciiLetterLower(c) || c == '_'))
            return key;
        throw new FormatException("Use only lower-case letters and `_` in the name, such as `startsecs`.");
    }
}
