using System.IO.Enumeration;

namespace ConsulGen.Tests;

/// <summary>
/// A word of a case's <c># snapshot:</c> comment. <c>PATH</c> selects files, and its <c>*</c> also matches slashes.
/// <c>PATH#REGEX</c> selects only those <see cref="Blocks"/> of the files whose first line matches. With <c>!</c> at
/// the start, it excludes them instead.
/// </summary>
internal sealed class FileSelector(string word)
{
    private readonly string[] _parts = word.TrimStart('!').Split('#', 2);

    public bool Excludes { get; } = word.StartsWith('!');

    /// <summary>
    /// The lines of a file that the selectors leave, with the first line of each enclosing block. For each line, the
    /// last selector that matches it decides.
    /// </summary>
    public static string[] Apply(IEnumerable<FileSelector> selectors, string[] lines)
    {
        var selected = new HashSet<int>();
        foreach (var selector in selectors)
        {
            if (selector.Excludes)
                selected.ExceptWith(selector.FindLines(lines));
            else
                selected.UnionWith(selector.FindLines(lines));
        }

        return [.. Blocks.AddEnclosingLines(lines, selected).Select(index => lines[index])];
    }

    public bool MatchesPath(string path) => FileSystemName.MatchesSimpleExpression(_parts[0], path);

    /// <summary>The indexes of the lines that it selects or excludes in a file whose path it matches.</summary>
    public IEnumerable<int> FindLines(string[] lines)
    {
        var all = Enumerable.Range(0, lines.Length);
        if (_parts is not [_, var regex])
            return all;
        return all.Where(i => Regex.IsMatch(lines[i], regex)).SelectMany(i => Blocks.ListLines(lines, i));
    }

    public override string ToString() => word;
}
