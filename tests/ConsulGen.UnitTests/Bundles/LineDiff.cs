namespace ConsulGen.Tests;

/// <summary>
/// A diff of two files for snapshots. <c>+</c> marks an added line, <c>-</c> a removed one, and <c>~</c> one that
/// replaces a line with the same first word. <c>- …</c> stands for the middle of a long run of removed lines.
/// </summary>
/// <remarks>
/// It has no line numbers, and its only context is the first line of each enclosing block. So it stays the same when
/// both files get the same new line.
/// </remarks>
internal static class LineDiff
{
    private const char Unchanged = ' ';
    private const char Added = '+';
    private const char Removed = '-';
    private const char Replaced = '~';

    public static List<string> Create(string[] old, string[] next)
    {
        var lines = Align(old, next);
        var changed = Enumerable.Range(0, lines.Count).Where(i => lines[i].Mark != Unchanged);
        var shown = Blocks.AddEnclosingLines([.. lines.Select(line => line.Text)], changed);
        List<string> diff = [];
        foreach (var i in shown)
        {
            var isInsideRun = IsRemoved(i - 1) && IsRemoved(i) && IsRemoved(i + 1);
            if (!isInsideRun || (!IsRemoved(i - 2) && !IsRemoved(i + 2)))
                diff.Add(lines[i].ToString());
            else if (!IsRemoved(i - 2))
                diff.Add($"{Removed} …");
        }

        return diff;

        bool IsRemoved(int index) => lines.ElementAtOrDefault(index)?.Mark == Removed;
    }

    /// <summary>Marks all lines of both files. Their longest common subsequence is unchanged.</summary>
    private static List<Line> Align(string[] old, string[] next)
    {
        List<Line> lines = [];
        var position = 0;
        foreach (var (removed, added) in FileDifference.FindHunks(old, next))
        {
            lines.AddRange(old[position..removed.Start].Select(text => new Line(Unchanged, text)));
            var hunkStart = lines.Count;
            lines.AddRange(old[removed].Select(text => new Line(Removed, text)));
            foreach (var text in next[added])
            {
                var word = FirstWord(text);
                var earlier = lines.FindIndex(hunkStart, line => line.Mark == Removed && FirstWord(line.Text) == word);
                if (earlier >= 0)
                    lines.RemoveAt(earlier);
                lines.Add(new(earlier >= 0 ? Replaced : Added, text));
            }

            position = removed.End.Value;
        }

        return [.. lines, .. old[position..].Select(text => new Line(Unchanged, text))];
    }

    /// <summary>With its indentation, and up to a space or an equals sign.</summary>
    private static string FirstWord(string line) => Regex.Match(line, @"^\s*[^\s=]*").Value;

    private sealed record Line(char Mark, string Text)
    {
        public override string ToString() => Text.Length == 0 ? $"{Mark}" : $"{Mark} {Text}";
    }
}
