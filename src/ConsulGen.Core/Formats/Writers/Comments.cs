using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>Comments with <c>#</c>, which all formats except JSON use.</summary>
internal static class Comments
{
    /// <summary>Starts a file with a comment and an empty line. No text can end the comment early.</summary>
    public static void WriteHeader(StringBuilder text, string? comment)
    {
        if (string.IsNullOrEmpty(comment))
            return;
        var at = ForbiddenCharacters.IndexIn(comment, allowLineFeed: true);
        if (at >= 0)
            throw new ArgumentException(
                $"a comment cannot hold {ForbiddenCharacters.Name(comment[at])}",
                nameof(comment)
            );
        foreach (var line in comment.TrimEnd('\n').Split('\n'))
            text.Line(line.Length == 0 ? "#" : $"# {line}");
        text.Line();
    }
}
