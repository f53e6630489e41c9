namespace ConsulGen.Cli;

/// <summary>
/// Remembers what Git has said about directories. For the second directory of one parent, it asks about that parent, so
/// the bundles or secrets of 20 inventories need two questions, and those of one inventory only a small one.
/// </summary>
/// <param name="ask">Gets a path from the root of the repository.</param>
internal sealed class DirectoryAnswers<T>(Func<string, T> ask)
{
    private readonly Dictionary<string, T> _answers = [];

    /// <summary>Returns the answer about the directory, or about one above it.</summary>
    /// <param name="directory">From the root of the repository, which is <c>.</c>.</param>
    public T Get(string directory)
    {
        lock (_answers)
        {
            if (_answers.Keys.FirstOrDefault(known => GitEntry.IsAtOrBelow(directory, known)) is { } above)
                return _answers[above];
            var parent = RelativePath.Parent(directory);
            var hasSibling = parent.Length > 0 && _answers.Keys.Any(known => RelativePath.Parent(known) == parent);
            var asked = hasSibling ? parent : directory;
            return _answers[asked] = ask(asked);
        }
    }
}
