using CommandLine;

namespace ConsulGen.Cli;

[CommandGroup("Tools")]
[Verb("lsp", HelpText = "Run the language server for editors.")]
internal sealed class LspOptions : CommandOptions
{
    [Option("stdio", HelpText = "Has no effect. Some editors add it.")]
    public bool Stdio { get; set; }
}

internal static class LspCommand
{
    public static int Run(CliContext context) =>
        new LanguageServer(StandardStream.Input(), StandardStream.Output(), context).Run();
}
