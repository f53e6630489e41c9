using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>Asks Git why it wouldn't commit some files.</summary>
internal static class IgnorePatterns
{
    /// <summary>Describes each pattern that ignores one of the files, with its position.</summary>
    /// <param name="paths">In one repository, or in none. They needn't exist.</param>
    public static List<string> Find(List<string> paths)
    {
        if (paths.Count == 0 || LinkPolicy.WorkTreeOf(paths[0]) is not { } root)
            return [];
        var input = string.Concat(paths.Select(path => $"./{LocalPath.GetRelativePath(root, path)}\0"));
        var git = new ProcessStartInfo("git", ["-C", root, "check-ignore", "--verbose", "-z", "--stdin"]);
        var patterns = new List<string>();
        foreach (var match in ExternalProgram.Run(git, input).Output.Split('\0').Chunk(4))
        {
            // Git also lists the exceptions, which start with an exclamation mark.
            if (match is [var file, var line, var pattern, _] && !pattern.StartsWith('!'))
                patterns.Add($"the pattern `{pattern}` at `{file}:{line}`");
        }

        return [.. patterns.Distinct()];
    }
}
