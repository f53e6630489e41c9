namespace ConsulGen.Core.Text;

/// <summary>Builds text whose lines end with a line feed on each operating system.</summary>
public static class StringBuilderExtensions
{
    /// <summary>Appends a line that ends with a line feed on every system.</summary>
    public static StringBuilder Line(this StringBuilder text, string line = "") => text.Append(line).Append('\n');

    /// <summary>The number of characters in the last line.</summary>
    public static int Column(this StringBuilder text)
    {
        var start = text.Length;
        while (start > 0 && text[start - 1] != '\n')
            start--;
        return text.Length - start;
    }
}
