using CommandLine;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("source <(consulgen completion bash)")]
[CommandGroup("Tools")]
[Verb("completion", HelpText = "Print a shell completion script.")]
internal sealed class CompletionOptions : CommandOptions
{
    [Choices("bash", "zsh", "fish")]
    [Value(0, MetaName = "SHELL", Required = true, HelpText = "bash, zsh or fish.")]
    public string Shell { get; set; } = "";

    /// <summary>The arguments up to the cursor, which the scripts pass to get suggestions for the last one.</summary>
    [Value(1, Hidden = true)]
    public IEnumerable<string> Words { get; set; } = [];
}

internal static class CompletionCommand
{
    public static int Run(CompletionOptions options, ProgramUsage usage, CliContext context)
    {
        if (options.Shell is not ("bash" or "zsh" or "fish"))
            throw new InputException($"No completion for \"{options.Shell}\". Use one of bash, zsh, fish.");
        if (options.Words.ToList() is [.. var before, var current])
            foreach (var line in Suggest(before, current, usage))
                context.Out.WriteLine(line);
        else
            context.Out.Write(Resources.Text("completion." + options.Shell, typeof(CompletionCommand).Assembly));
        return ExitCode.Ok;
    }

    /// <returns><c>:files</c>, <c>:directories</c>, or words. A tab separates a word from its description.</returns>
    private static IEnumerable<string> Suggest(List<string> before, string current, ProgramUsage usage)
    {
        if (before.Count == 0)
            return usage.Commands.Select(c => $"{c.Name}\t{c.Help}").Concat(Describe(ProgramUsage.Options));
        if (usage.Commands.FirstOrDefault(c => c.Name == before[0]) is not { } command)
            return [];
        if (ArgumentOf(before[^1]) is { } argument)
            return Suggest(argument);
        if (current.StartsWith('-'))
            return Describe(command.Options);
        static bool IsOption(string word) => word.StartsWith('-') && word != "-";
        // Count the positional arguments so far: the words that are neither an option nor its value.
        var values = before.Zip(before.Skip(1)).Count(w => ArgumentOf(w.First) is null && !IsOption(w.Second));
        return Suggest(command.Value(values)?.Argument);

        ArgumentUsage? ArgumentOf(string word) =>
            command.Options.FirstOrDefault(o => o.Spellings.Contains(word))?.Argument;
    }

    private static ImmutableArray<string> Suggest(ArgumentUsage? argument) =>
        argument?.Kind switch
        {
            ArgumentKind.File => [":files"],
            ArgumentKind.Directory => [":directories"],
            _ => argument?.Choices ?? [],
        };

    private static IEnumerable<string> Describe(IEnumerable<OptionUsage> options) =>
        options.SelectMany(o => o.Spellings, (option, spelling) => $"{spelling}\t{option.Help}");
}
