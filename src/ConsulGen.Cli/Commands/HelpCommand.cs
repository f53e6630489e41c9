using CommandLine;

namespace ConsulGen.Cli.Commands;

[Verb("help", HelpText = "Show help for a command.")]
internal sealed class HelpOptions : CommandOptions
{
    [CommandChoices]
    [Value(0, MetaName = "COMMAND", HelpText = "Name of the command.")]
    public string? Command { get; set; }
}

internal sealed class CommandChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => AllCommands.Options.Select(o => ProgramUsage.Verb(o).Name);
}

internal static class HelpCommand
{
    public static int Run(HelpOptions options, CliContext context)
    {
        var usage = AllCommands.Usage();
        var command = usage.Commands.FirstOrDefault(c => c.Name == options.Command);
        if (command is null && options.Command is { } unknown)
            throw new InputException(UsageProblem.DescribeUnknownCommand(unknown, usage));
        context.Out.Write(command is null ? HelpPage.Write(usage) : HelpPage.Write(command));
        return ExitCode.Ok;
    }
}
