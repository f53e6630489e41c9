namespace ConsulGen.Core;

/// <summary>Comments with <c>#</c>, which all formats except JSON use.</summary>
internal static class Comments
{
    /// <summary>Writes each line of the text as a comment. No text can end a comment early.</summary>
    public static void Write(StringBuilder text, string? comment, int indent = 0)
    {
        if (string.IsNullOrEmpty(comment))
            return;
        if (ForbiddenCharacters.IndexIn(comment, allowLineFeed: true) is >= 0 and var at)
            throw new ArgumentException(
                $"a comment cannot hold {ForbiddenCharacters.Name(comment[at])}",
                nameof(comment)
            );
        foreach (var line in comment.TrimEnd('\n').Split('\n'))
            text.Append(' ', indent).Line(line.Length == 0 ? "#" : $"# {line}");
    }

    /// <summary>Writes a comment at the start of a file, followed by an empty line.</summary>
    public static void WriteHeader(StringBuilder text, string? comment)
    {
        if (string.IsNullOrEmpty(comment))
            return;
        Write(text, comment);
        text.Line();
    }
}
