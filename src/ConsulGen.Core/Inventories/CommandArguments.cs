using System.Buffers;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Inventories;

/// <summary>Helps with keys that take a program and its arguments as a list, which no shell splits.</summary>
public static class CommandArguments
{
    private static readonly SearchValues<char> ShellCharacters = SearchValues.Create("|&;<>()$`\\\"'*~\n");

    /// <summary>Whether the key of the inventory or the agent takes such a list.</summary>
    internal static bool IsKey(string? key) =>
        key is "args" or "after" or "command" or "secrets_command" or "values_command" or "start" or "stop" or "pid"
            or "log";

    /// <summary>Whether the text is a command line, and not the path of a program, which can have spaces too.</summary>
    public static bool IsCommandLine(string text)
    {
        if (text.Split((char[])[' ', '\t'], StringSplitOptions.RemoveEmptyEntries) is not [var program, var next, ..])
            return false;
        if (program.Split('/') is [.., "bin" or "sbin", _])
            return true;
        var continuesPath = program[0] == '/' && char.IsAsciiLetterOrDigit(next[0]) && next.AsSpan().Contains('/');
        return !continuesPath || next.Contains("://", StringComparison.Ordinal);
    }

    /// <summary>Returns a sentence with the list that runs a command line. It never shows a secret.</summary>
    /// <param name="rest">More arguments, which are already split.</param>
    public static string SuggestList(string key, string line, params IEnumerable<string> rest)
    {
        const int MaxLength = 200;
        var whole = $"{line} {Shell.Line(rest.Select(word => word.Replace('\0', ' ')))}".Trim();
        if (SecretSearch.MayContain(whole) || whole.Length > MaxLength)
            return $"Write `{key}` as a list, with the program and each argument as an item of its own.";
        // A placeholder of ours is no variable of the shell.
        var text = line.Replace("${", "", StringComparison.Ordinal).Trim();
        var setsVariable = text.Split(' ')[0].Contains('=', StringComparison.Ordinal);
        var needsShell = setsVariable || text.AsSpan().ContainsAny(ShellCharacters);
        string[] words = needsShell
            ? ["/bin/sh", "-c", whole]
            : [.. line.Split((char[])[' ', '\t'], StringSplitOptions.RemoveEmptyEntries), .. rest];
        return $"Write `{key}: [{string.Join(", ", words.Select(YamlWriter.Word))}]`.";
    }
}
