using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen secrets prod.yml -o ~/prod-secrets --new-cluster")]
[Example("consulgen secrets prod.yml -o ~/prod-secrets --from ~/old-keys")]
[Example("consulgen secrets prod.yml -o ~/prod-secrets --renew-before 60d")]
[CommandGroup("Tools")]
[Verb("secrets", HelpText = "Create or renew certificates, the gossip key and ACL tokens.")]
internal sealed class SecretsOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Option('o', "output", Required = true, MetaValue = "DIR", HelpText = "Directory for the secrets, outside Git.")]
    public string Output { get; set; } = "";

    [Option("new-cluster", HelpText = "Create a CA, a gossip key and a management token if they are missing.")]
    public bool NewCluster { get; set; }

    [Option("from", MetaValue = "DIR", HelpText = "Copy the secrets of a running cluster from this directory.")]
    public string? From { get; set; }

    [Option(
        "renew-before",
        Default = "30d",
        MetaValue = "TIME",
        HelpText = "Renew certificates that expire within this time."
    )]
    public string RenewBefore { get; set; } = "30d";
}

internal static class SecretsCommand
{
    /// <summary>More names than this are only counted.</summary>
    private const int MaxNames = 4;

    public static int Run(SecretsOptions options, CliContext context)
    {
        var lifetime = CertificateAuthority.CertificateLifetime;
        if (Duration.Parse(options.RenewBefore) is not { } renewBefore || renewBefore >= lifetime)
        {
            context.Error.WriteLine(
                $"consulgen: --renew-before \"{options.RenewBefore}\" is not a time such as 30d, "
                    + FormattableString.Invariant($"4w or 12h, or not below {lifetime.Days} days.")
            );
            return ExitCode.Usage;
        }

        if (options.Output.Length == 0)
        {
            context.Error.WriteLine("consulgen: --output is empty. Name a directory.");
            return ExitCode.Usage;
        }

        // A bundle's README can't know the inventory's file, and shows this command with the bundle's name.
        if (options.Inventory != "-" && !Path.Exists(options.Inventory) && File.Exists(InventoryInput.DefaultPath))
            throw new InputException(
                $"There is no file {options.Inventory}. Did you mean {InventoryInput.DefaultPath}?"
            );

        var compilation = FindingReport.Compile(options.Inventory, context);
        if (compilation.Topology is not { } topology || compilation.HasErrors)
        {
            context.Error.WriteLine(
                "consulgen: The inventory has errors. To see them, run: "
                    + Shell.Line("consulgen", "lint", options.Inventory)
            );
            return compilation.Topology is null ? ExitCode.Usage : ExitCode.GateFails;
        }

        var required = RequiredSecrets.ForTopology(topology);
        if (required.IsEmpty)
        {
            context.Note("This inventory needs no secrets. The presets gossip, tls and acl would need some.");
            return ExitCode.Ok;
        }

        try
        {
            using var source = options.From is null ? null : SecretsDirectory.OpenToRead(options.From);
            using var directory = SecretsDirectory.OpenToWrite(options.Output);
            var report = new SecretsUpdate(
                required,
                directory,
                source,
                new SecretsUpdate.Settings(
                    options.Inventory,
                    options.Output,
                    options.NewCluster,
                    renewBefore,
                    context.Clock.GetUtcNow(),
                    context.Variable
                )
            ).Run();
            Print(report, options, context);
            return ExitCode.Ok;
        }
        catch (SecretsException e)
        {
            var lines = e.Message.Split('\n');
            context.Error.WriteLine("consulgen: " + lines[0]);
            foreach (var line in lines.Skip(1))
                context.Error.WriteLine(line);
            return ExitCode.GateFails;
        }
    }

    private static void Print(SecretsReport report, SecretsOptions options, CliContext context)
    {
        foreach (var group in report.Changes.GroupBy(c => (c.Action, c.Kind, c.Reason)))
            context.Out.WriteLine(
                $"{group.Key.Action,-10}  {Describe(group.Key.Kind, [.. group.Select(c => c.Name)])}"
                    + (group.Key.Reason.Length > 0 ? $": {group.Key.Reason}" : "")
            );
        if (report.DeletedFiles > 0)
            context.Out.WriteLine(
                $"deleted     {Quantity.Format(report.DeletedFiles, "file")} that no host needs any more"
            );
        context.Out.Flush();

        foreach (var note in report.Notes)
            context.Note(note);
        var contents = new List<string>();
        if (report.Certificates > 0)
            contents.Add(Quantity.Format(report.Certificates, "certificate"));
        if (report.Tokens > 0)
            contents.Add(Quantity.Format(report.Tokens, "ACL token"));
        context.Note(
            $"{options.Output}: {(report.HasChanges ? "updated" : "nothing to do")}"
                + (contents.Count > 0 ? $" ({string.Join(", ", contents)})" : "")
        );
        if (report.FirstExpiry is { } expiry)
            context.Note(
                $"The first certificate expires on {SecretsUpdate.Date(expiry)}. Run this command again before that, "
                    + "and deploy."
            );
        if (report.HasChanges)
            context.Note(
                "Next, build the bundle. To deploy it with these secrets, run in its directory: ansible-playbook "
                    + $"deploy/site.yml -e secrets={Shell.Word(Path.GetFullPath(options.Output))}"
            );
    }

    private static string Describe(string kind, List<string> names)
    {
        if (names is [""])
            return kind;
        return names.Count <= MaxNames ? $"{kind} of {string.Join(", ", names)}" : Quantity.Format(names.Count, kind);
    }
}
