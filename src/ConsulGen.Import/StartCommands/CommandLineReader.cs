using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Reads files that contain nothing but <c>consul agent</c> command lines, and comments.</summary>
internal static partial class CommandLineReader
{
    /// <returns>Nothing if the file has any other command, because that could change what the agent reads.</returns>
    public static List<Launch> Read(SourceText file, FindingBag findings)
    {
        var launches = new List<Launch>();
        var notes = new FindingBag();
        foreach (Match line in LogicalLine().Matches(file.Text))
        {
            if (string.IsNullOrWhiteSpace(line.Value) || line.Value.TrimStart().StartsWith('#'))
                continue;
            if (AgentLine().Match(line.Value).Groups["command"] is not { Success: true } found)
                return [];
            var (row, column) = file.PositionOf(line.Index + found.Index);
            var span = new SourceSpan(file, row, column, found.Length);
            if (AgentCommand.Find(ShellWords.Split(line.Value[found.Index..]), span, notes) is not { } command)
                return [];
            launches.Add(new Launch(span, null, command));
        }

        findings.Add(notes);
        return launches;
    }

    /// <summary>A line, with the lines that a backslash joins to it.</summary>
    [GeneratedRegex(@"(?:\\\n|[^\n])+")]
    private static partial Regex LogicalLine();

    [GeneratedRegex(@"^\s*(?:(?:sudo|exec|nohup) +)*(?<command>[\w./-]*consul(?:[ \t]|\\\n)+agent)\b")]
    private static partial Regex AgentLine();
}
