namespace ConsulGen.Core.Formats;

/// <summary>Words of a POSIX shell.</summary>
public static class Shell
{
    /// <summary>The word in single quotes. It can still start with a dash.</summary>
    public static string Quote(string word) =>
        word.Contains('\0', StringComparison.Ordinal)
            ? throw new ArgumentException("a shell word can't contain NUL", nameof(word))
            : string.Concat("'", word.Replace("'", "'\\''", StringComparison.Ordinal), "'");

    /// <summary>An argument or a path, with quotes if necessary.</summary>
    public static string Word(string word) => PlainWord.IsBare(word) ? word : Quote(word);

    public static string Line(params IEnumerable<string> words) => string.Join(' ', words.Select(Word));
}
