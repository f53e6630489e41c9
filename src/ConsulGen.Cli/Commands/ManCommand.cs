using CommandLine;

namespace ConsulGen.Cli.Commands;

[Example("consulgen man >consulgen.1")]
[CommandGroup("Tools")]
[Verb("man", HelpText = "Print the manual page.")]
internal sealed class ManOptions : CommandOptions;

internal static class ManCommand
{
    public static int Run(ProgramUsage usage, CliContext context)
    {
        context.Out.Write(ManPage.Text(usage, ProgramVersion.Text));
        return ExitCode.Ok;
    }
}
