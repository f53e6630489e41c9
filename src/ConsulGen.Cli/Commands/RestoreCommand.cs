using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen restore prod.yml --list")]
[Example("consulgen restore prod.yml backup.snap --check")]
[Example("consulgen restore prod.yml backup.snap")]
[CommandGroup("Run a cluster")]
[Verb("restore", HelpText = "Restore a backup into a running datacenter, or into empty servers.")]
internal sealed class RestoreOptions : DisasterOptions
{
    [Value(1, MetaName = "SNAPSHOT", HelpText = "A name from --list, or a local file. Default: the newest backup.")]
    public string? Snapshot { get; set; }

    [Option("list", HelpText = "Only show the backups on the servers.")]
    public bool List { get; set; }

    [Option("check", HelpText = "Only restore into an isolated, temporary agent, and show what the snapshot contains.")]
    public bool Check { get; set; }

    [Option("datacenter", MetaValue = "NAME", HelpText = "Required if the inventory has several.")]
    public string? Datacenter { get; set; }

    [Option("new-cluster", HelpText = "Let other datacenters start empty, if they have lost their data too.")]
    public bool NewCluster { get; set; }

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [
            .. base.ListVariables(),
            ("snapshot", Snapshot),
            ("list", List),
            ("check", Check),
            ("datacenter", Datacenter),
            ("new_cluster", NewCluster),
        ];
}

internal static class RestoreCommand
{
    public static int Run(RestoreOptions options, CliContext context)
    {
        // New servers need their certificates and tokens.
        using var workspace =
            options.List || options.Check
                ? Workspace.Open(options, context)
                : Workspace.Prepare(options, mayCreateSecrets: _ => false, context);
        return DisasterRun.Run("restore", options.Check ? ["--check"] : [], workspace, options, context);
    }
}
