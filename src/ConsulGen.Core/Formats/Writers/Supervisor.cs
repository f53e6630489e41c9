namespace ConsulGen.Core.Formats;

/// <summary>
/// Values in supervisor's files. Python reads them: it interpolates <c>%</c>, and cuts a value at <c>;</c> or <c>#</c>
/// after a space, even within quotes.
/// </summary>
public static class Supervisor
{
    private static readonly string[] Numbers =
    [
        "numprocs",
        "numprocs_start",
        "priority",
        "startretries",
        "startsecs",
        "stopwaitsecs",
    ];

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
        return text.Replace("%", "%%", StringComparison.Ordinal);
    }

    /// <summary>
    /// Applies the user's options to a file with one program. A text replaces the value, a list is joined with commas,
    /// and null removes the option.
    /// </summary>
    /// <exception cref="FormatException">A name or value would break the file.</exception>
    public static string Override(string program, MapValue overrides)
    {
        var lines = program.TrimEnd('\n').Split('\n').ToList();
        foreach (var entry in overrides.Entries.OrderBy(e => e.Key, StringComparer.Ordinal))
        {
            var value = PlainWord.OneLine(string.Join(',', OverrideValues.Read(entry)));
            var isRemoved = entry.Value is ScalarValue { Kind: ScalarKind.Null };
            OverrideValues.Replace(
                lines,
                entry.Key,
                isRemoved ? [] : [$"{Key(entry.Key)}={ValidateValue(entry.Key, value)}"]
            );
        }

        return string.Join('\n', lines) + "\n";
    }

    /// <summary>Checks the value, because supervisor starts no program at all if one value is invalid.</summary>
    private static string ValidateValue(string key, string value)
    {
        for (var i = value.IndexOf('%', StringComparison.Ordinal); i >= 0; i = value.IndexOf('%', i + 2))
        {
            if (i + 1 == value.Length || value[i + 1] is not ('%' or '('))
                throw new FormatException("Write `%%` for a percent sign.");
            if (i + 2 == value.Length)
                break;
        }

        // Only supervisor knows what an expression such as %(ENV_X)s expands to, so skip the other checks.
        if (value.Contains("%(", StringComparison.Ordinal))
            return value;
        var isNumber = int.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _);
        if (Numbers.Contains(key) && !isNumber)
            throw new FormatException("Write a whole number.");
        if (key == "process_name" && value.AsSpan().ContainsAny(' ', ':', '/'))
            throw new FormatException("Remove spaces, colons and slashes.");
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
