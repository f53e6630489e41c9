using CommandLine;

namespace ConsulGen.Cli;

[Example("source <(consulgen completion bash)")]
[CommandGroup("Tools")]
[Verb("completion", HelpText = "Print a shell completion script.")]
internal sealed class CompletionOptions : CommandOptions
{
    [ShellChoices]
    [Value(0, MetaName = "SHELL", Required = true, HelpText = "bash, zsh or fish.")]
    public string Shell { get; set; } = "";
}

internal sealed class ShellChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => CompletionCommand.Shells;
}

internal static class CompletionCommand
{
    private static readonly (string Name, Func<ProgramUsage, string> Script)[] All =
    [
        ("bash", BashCompletion.Script),
        ("zsh", ZshCompletion.Script),
        ("fish", FishCompletion.Script),
    ];

    public static IEnumerable<string> Shells => All.Select(s => s.Name);

    public static int Run(CompletionOptions options, ProgramUsage usage, CliContext context)
    {
        if (Array.Find(All, s => s.Name == options.Shell).Script is { } script)
        {
            context.Out.Write(script(usage));
            return ExitCode.Ok;
        }

        context.Error.WriteLine(
            $"consulgen: No completion for \"{options.Shell}\". Use one of {string.Join(", ", Shells)}."
        );
        return ExitCode.Usage;
    }
}
