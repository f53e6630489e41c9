using CommandLine;

namespace ConsulGen.Cli;

[CommandGroup("Change a running cluster")]
[Verb("drift", HelpText = "Compare the captured state of a cluster with the inventory.")]
internal sealed class DriftOptions : CommandOptions
{
    public const char Separator = ',';

    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Option(
        "members",
        Separator = Separator,
        MetaValue = "FILE",
        HelpText = "Output of `consul members` or /v1/agent/members. One file per datacenter."
    )]
    public IEnumerable<string> Members { get; set; } = [];

    [Option(
        "raft",
        Separator = Separator,
        MetaValue = "FILE",
        HelpText = "Output of `consul operator raft list-peers` or /v1/operator/raft/configuration."
    )]
    public IEnumerable<string> Raft { get; set; } = [];

    [Option(
        "agents",
        MetaValue = "DIR",
        HelpText = "Directory with the output of /v1/agent/self, one .json file per agent."
    )]
    public string? Agents { get; set; }

    [Choices("text", "json")]
    [Option("format", Default = "text", HelpText = "text or json.")]
    public string Format { get; set; } = "text";
}

internal static class DriftCommand
{
    /// <returns>3 if something differs.</returns>
    public static int Run(DriftOptions options, CliContext context)
    {
        if (options.Format is not ("text" or "json"))
            return context.RefuseFormat(options.Format, "text", "json");
        var (members, raft) = (NonEmpty(options.Members), NonEmpty(options.Raft));
        if (members.Count + raft.Count == 0 && options.Agents is null)
        {
            context.Error.WriteLine(
                "consulgen: The state of the cluster is missing. Run the bundle's capture.sh, and pass its files with "
                    + "--members, --raft or --agents."
            );
            return ExitCode.Usage;
        }

        if (FindingReport.LoadTopology(options.Inventory, context) is not var (_, topology))
            return ExitCode.Usage;

        var live = CaptureInput.Read(members, raft, options.Agents);
        var differences = DriftCheck.Run(topology, live.Members, live.Rafts, live.Agents);
        if (options.Format == "json")
            DriftFormats.WriteJson(differences, context.Out);
        else
            DriftFormats.WriteText(differences, context.Out);
        return differences.IsEmpty ? ExitCode.Ok : ExitCode.Differs;
    }

    private static List<string> NonEmpty(IEnumerable<string> files) => [.. files.Where(f => f.Length > 0)];
}
