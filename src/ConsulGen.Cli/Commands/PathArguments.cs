using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using CommandLine;

namespace ConsulGen.Cli.Commands;

/// <summary>
/// Resolves the paths of a command line before the command sees them, so that they mean the same on all systems. Each
/// gets <c>/</c> and the spelling of the disk, and patterns among the positional arguments are expanded.
/// </summary>
internal static class PathArguments
{
    /// <summary>An option or an argument is a path if <c>--help</c> shows it with one of these names.</summary>
    private static readonly string?[] PathNames = ["DIR", "FILE", "INVENTORY", "NEW", "OLD", "PATH"];

    /// <exception cref="InputException">A pattern has several matches, but its argument takes one path.</exception>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "AllCommands keeps all option classes whole.")]
    public static void Resolve(CommandOptions options)
    {
        // With --base, the command expands the patterns, because they also match files that only the revision has.
        var keepsPatterns = options is PlanningOptions { Base: not null };
        foreach (var property in options.GetType().GetProperties())
        {
            var argumentName = property.GetCustomAttribute<ValueAttribute>()?.MetaName;
            if (!PathNames.Contains(argumentName ?? property.GetCustomAttribute<OptionAttribute>()?.MetaValue))
                continue;
            var expands = argumentName is not null && !keepsPatterns;
            var value = property.GetValue(options);
            if (value is IEnumerable<string> paths)
                property.SetValue(options, paths.SelectMany(path => ResolvePath(path, expands)).ToList());
            else if (value is string path)
                property.SetValue(options, ResolveSinglePath(path, expands));
        }
    }

    private static List<string> ResolvePath(string path, bool expands)
    {
        var corrected = DiskSpelling.Correct(path);
        return expands ? PathPattern.Expand(corrected) : [corrected];
    }

    private static string ResolveSinglePath(string path, bool expands)
    {
        var matches = ResolvePath(path, expands);
        if (matches.Count > 1)
            throw new InputException($"{LocalPath.WithSlashes(path)} matches {matches.Count} paths. Name one of them.");
        return matches[0];
    }
}
