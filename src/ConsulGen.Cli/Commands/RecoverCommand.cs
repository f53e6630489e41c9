using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen recover prod.yml")]
[Example("consulgen recover prod.yml --lost server2,server3")]
[Example("consulgen recover prod.yml --datacenter dc1")]
[CommandGroup("Run a cluster")]
[Verb("recover", HelpText = "Regain a lost quorum, or rebuild a lost primary datacenter.")]
internal sealed class RecoverOptions : DisasterOptions
{
    [Option("lost", MetaValue = "NAMES", HelpText = "The servers that are gone for good, separated by commas.")]
    public string? Lost { get; set; }

    [Option("datacenter", MetaValue = "NAMES", HelpText = "Only these. An empty primary gets a secondary's data.")]
    public string? Datacenter { get; set; }

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [.. base.ListVariables(), ("lost", Lost), ("datacenter", Datacenter)];
}

internal static class RecoverCommand
{
    public static int Run(RecoverOptions options, CliContext context)
    {
        // The new servers of a primary datacenter need their certificates and tokens.
        using var workspace = options.Datacenter is null
            ? Workspace.Open(options, context)
            : Workspace.Prepare(options, mayCreateSecrets: _ => false, context);
        return DisasterRun.Run("recover", [], workspace, options, context);
    }
}
