using CommandLine;

namespace ConsulGen.Cli.Commands;

[Example("consulgen recover prod.yml")]
[Example("consulgen recover prod.yml --lost server2,server3")]
[CommandGroup("Run a cluster")]
[Verb("recover", HelpText = "Regain a lost quorum with the data of a surviving server.")]
internal sealed class RecoverOptions : ChangeOptions
{
    [Option("lost", MetaValue = "NAMES", HelpText = "The servers that are gone for good, separated by commas.")]
    public string? Lost { get; set; }

    [Option("datacenter", MetaValue = "NAMES", HelpText = "Examine only these datacenters.")]
    public string? Datacenter { get; set; }

    [Option("yes", HelpText = "Don't ask. This also needs --accept data-lost.")]
    public bool Yes { get; set; }

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [.. base.ListVariables(), ("asks", !Yes), ("lost", Lost), ("datacenter", Datacenter)];
}

internal static class RecoverCommand
{
    public static int Run(RecoverOptions options, CliContext context)
    {
        using var workspace = Workspace.Open(options, context);
        workspace.RequireSsh("recover", "Remove that setting for this run, or start empty servers and use `restore`.");
        var launcher = new Launcher(workspace, options, context);
        launcher.Confirm = question => new Confirmation(launcher.ConfirmLoss(question, options.Yes));
        return launcher.RunAndReport("recover");
    }
}
