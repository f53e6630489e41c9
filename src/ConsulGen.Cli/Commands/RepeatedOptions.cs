using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using CommandLine;

namespace ConsulGen.Cli.Commands;

/// <summary>CommandLineParser keeps only the last value of an option. No command may drop the others.</summary>
internal static class RepeatedOptions
{
    /// <summary>The options whose value is a list with commas.</summary>
    private static readonly string[] ListOptions =
    [
        "--accept",
        "--activate",
        "--adopt",
        "--cancel",
        "--datacenter",
        "--drop-previous",
        "--ignore",
        "--limit",
        "--lost",
        "--prune",
        "--release",
        "--rotate",
    ];

    /// <summary>Returns the arguments, where the last value of each list option includes the earlier ones.</summary>
    public static string[] JoinLists(string[] args)
    {
        string[] words = [.. args.SelectMany(a => ListOptions.Contains(a.Split('=')[0]) ? a.Split('=', 2) : [a])];
        var lists = new Dictionary<string, string>();
        for (var i = 1; i < words.Length; i++)
        {
            var option = words[i - 1];
            if (!ListOptions.Contains(option))
                continue;
            if (lists.TryGetValue(option, out var earlier))
                words[i] = $"{earlier},{words[i]}";
            lists[option] = words[i];
        }

        return words;
    }

    /// <exception cref="InputException">An option that takes one value has several different ones.</exception>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "AllCommands keeps all option classes whole.")]
    public static void RefuseConflicts(string[] args, CommandOptions options)
    {
        foreach (var property in options.GetType().GetProperties())
        {
            var hasOneValue = property.PropertyType != typeof(bool)
                && property.PropertyType != typeof(IEnumerable<string>);
            if (!hasOneValue || property.GetCustomAttribute<OptionAttribute>() is not { } option)
                continue;
            var name = "--" + option.LongName;
            if (!ListOptions.Contains(name) && ListValues(args, option).Distinct().Count() > 1)
                throw new InputException($"{name} takes one value, but this command has several. Keep one of them.");
        }
    }

    /// <summary>Finds <c>--output A</c>, <c>--output=A</c>, <c>-o A</c> and <c>-oA</c>.</summary>
    private static IEnumerable<string?> ListValues(string[] args, OptionAttribute option)
    {
        var longName = "--" + option.LongName;
        var shortName = option.ShortName.Length == 0 ? null : "-" + option.ShortName;
        foreach (var (index, word) in args.TakeWhile(word => word != "--").Index())
        {
            if (word == longName || word == shortName)
                yield return args.ElementAtOrDefault(index + 1);
            else if (word.StartsWith(longName + "=", StringComparison.Ordinal))
                yield return word[(longName.Length + 1)..];
            else if (shortName is not null && word.StartsWith(shortName, StringComparison.Ordinal))
                yield return word[shortName.Length..];
        }
    }
}
