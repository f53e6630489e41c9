namespace ConsulGen.Core;

/// <summary>Words of a POSIX shell.</summary>
public static class Shell
{
    /// <summary>The word in single quotes. It can still start with a dash.</summary>
    public static string Quote(string word) => string.Concat("'", Escaped(word), "'");

    /// <summary>Appends the parts as one quoted word.</summary>
    public static StringBuilder Quote(StringBuilder text, params ReadOnlySpan<string> parts)
    {
        text.Append('\'');
        foreach (var part in parts)
            text.Append(Escaped(part));
        return text.Append('\'');
    }

    /// <summary>An argument or a path, with quotes if necessary.</summary>
    public static string Word(string word) => PlainWord.IsBare(word) ? word : Quote(word);

    public static string Line(params IEnumerable<string> words) => string.Join(' ', words.Select(Word));

    /// <summary>A variable assignment on its own line.</summary>
    public static void Assign(StringBuilder text, string name, string value) =>
        Quote(text.Append(name).Append('='), value).Line();

    /// <summary>A bash array with one item on each line.</summary>
    /// <param name="write">Appends an item as one word.</param>
    public static void AssignList<T>(
        StringBuilder text,
        string name,
        IEnumerable<T> items,
        Action<StringBuilder, T> write
    )
    {
        text.Append(name).Append("=(");
        var any = false;
        foreach (var item in items)
        {
            write(text.Line().Append("    "), item);
            any = true;
        }

        if (any)
            text.Line();
        text.Line(")");
    }

    private static string Escaped(string word) =>
        word.Contains('\0', StringComparison.Ordinal)
            ? throw new ArgumentException("a shell word can't contain NUL", nameof(word))
            : word.Replace("'", "'\\''", StringComparison.Ordinal);
}
