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
        var common = MeasureCommonSubsequences(old, next);
        List<Line> lines = [];
        var hunkStart = 0;
        var (i, j) = (0, 0);
        while (i < old.Length || j < next.Length)
        {
            if (i < old.Length && j < next.Length && old[i] == next[j])
            {
                lines.Add(new(Unchanged, old[i]));
                hunkStart = lines.Count;
                i++;
                j++;
            }
            else if (j == next.Length || (i < old.Length && common[i + 1][j] >= common[i][j + 1]))
            {
                lines.Add(new(Removed, old[i]));
                i++;
            }
            else
            {
                var word = FirstWord(next[j]);
                var earlier = lines.FindIndex(hunkStart, line => line.Mark == Removed && FirstWord(line.Text) == word);
                if (earlier >= 0)
                    lines.RemoveAt(earlier);
                lines.Add(new(earlier >= 0 ? Replaced : Added, next[j]));
                j++;
            }
        }

        return lines;
    }

    /// <summary>
    /// Element [i][j] is the length of the longest common subsequence of <c>old[i..]</c> and <c>next[j..]</c>.
    /// </summary>
    private static int[][] MeasureCommonSubsequences(string[] old, string[] next)
    {
        int[][] lengths = [.. Enumerable.Range(0, old.Length + 1).Select(_ => new int[next.Length + 1])];
        for (var i = old.Length - 1; i >= 0; i--)
        {
            for (var j = next.Length - 1; j >= 0; j--)
            {
                if (old[i] == next[j])
                    lengths[i][j] = lengths[i + 1][j + 1] + 1;
                else
                    lengths[i][j] = Math.Max(lengths[i + 1][j], lengths[i][j + 1]);
            }
        }

        return lengths;
    }

    /// <summary>With its indentation, and up to a space or an equals sign.</summary>
    private static string FirstWord(string line) => Regex.Match(line, @"^\s*[^\s=]*").Value;

    private sealed record Line(char Mark, string Text)
    {
        public override string ToString() => Text.Length == 0 ? $"{Mark}" : $"{Mark} {Text}";
    }
}
