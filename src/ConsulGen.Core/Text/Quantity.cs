namespace ConsulGen.Core.Text;

/// <summary>Numbers with nouns, such as "1 server" or "2 servers".</summary>
public static class Quantity
{
    /// <summary>Writes a count with its noun, such as <c>1 server</c> or <c>3 servers</c>.</summary>
    /// <param name="many">The plural, if it isn't the noun with an "s".</param>
    public static string Format(long count, string noun, string? many = null) =>
        $"{count} {(count == 1 ? noun : many ?? noun + "s")}";
}

/// <summary>Shortens long values for messages.</summary>
public static class TruncatedText
{
    private const string Ellipsis = "...";

    /// <summary>
    /// A visible character rarely has more UTF-16 units. The emoji of a family with four people has eleven.
    /// </summary>
    private const int LongestCharacter = 16;

    /// <summary>Shortens the text if necessary, without cutting a visible character.</summary>
    /// <param name="maxLength">The largest length in UTF-16 units, including the dots.</param>
    public static string Truncate(this string text, int maxLength = 80)
    {
        if (text.Length <= maxLength)
            return text;
        int available = maxLength - Ellipsis.Length,
            end = 0;
        // Find the end of the last whole character that fits.
        for (var next = 0; end + next <= available; next = StringInfo.GetNextTextElementLength(text, end))
            end += next;
        // A character can have any number of combining marks. If it is that long, cut inside it.
        return text[..(end < available - LongestCharacter ? Border(text, available) : end)] + Ellipsis;
    }

    /// <summary>The index, or the one before if it is within a surrogate pair.</summary>
    public static int Border(string text, int index) =>
        index > 0 && index < text.Length && char.IsSurrogatePair(text[index - 1], text[index]) ? index - 1 : index;
}
