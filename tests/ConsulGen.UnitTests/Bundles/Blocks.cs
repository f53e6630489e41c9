namespace ConsulGen.Tests;

/// <summary>
/// The structure of a generated file, whatever its format. A block is a line and the lines after it that are indented
/// further. A heading, such as <c>[Service]</c> or <c>## Members</c>, starts a block that ends at the next heading.
/// </summary>
internal static class Blocks
{
    /// <summary>The indexes of all lines of the block that starts at an index.</summary>
    public static IEnumerable<int> ListLines(IReadOnlyList<string> lines, int start)
    {
        var depth = Depth(lines[start]);
        var nested = lines.Skip(start + 1).TakeWhile(line => Depth(line) > depth);
        return Enumerable.Range(start, 1 + nested.Count());
    }

    /// <summary>The indexes, and those of the first line of each block around them, in ascending order.</summary>
    public static SortedSet<int> AddEnclosingLines(IReadOnlyList<string> lines, IEnumerable<int> indexes)
    {
        var result = new SortedSet<int>();
        foreach (var index in indexes)
        {
            result.Add(index);
            var depth = Depth(lines[index]);
            for (var i = index - 1; i >= 0; i--)
            {
                if (lines[i].Length > 0 && Depth(lines[i]) < depth)
                {
                    depth = Depth(lines[i]);
                    result.Add(i);
                }
            }
        }

        return result;
    }

    private static int Depth(string line)
    {
        if (line is ['[', not ' ', .., ']'] or ['#', '#', ' ', ..])
            return -1;
        return line.Length - line.TrimStart(' ').Length;
    }
}
