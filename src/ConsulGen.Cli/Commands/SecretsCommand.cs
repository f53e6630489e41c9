using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen secrets prod.yml -o secrets/prod --new-cluster")]
[Example("consulgen secrets prod.yml -o secrets/prod --rotate gossip.key")]
[Example("consulgen secrets prod.yml -o secrets/prod --check")]
[CommandGroup("Tools")]
[Verb("secrets", HelpText = "Create, renew or rotate certificates, the gossip key and ACL tokens.")]
internal sealed class SecretsOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Option('o', "output", Required = true, MetaValue = "DIR", HelpText = "Directory for this inventory's secrets.")]
    public string Output { get; set; } = "";

    [Option("new-cluster", HelpText = "Create the CA, gossip key and management token of a cluster that never ran.")]
    public bool NewCluster { get; set; }

    [Option("from", MetaValue = "DIR", HelpText = "Take over the secrets of a running cluster from this directory.")]
    public string? From { get; set; }

    [Option("check", HelpText = "Write nothing. Exit with 1 if a secret is missing, damaged or expires soon.")]
    public bool Check { get; set; }

    [Option("rotate", MetaValue = "NAME", HelpText = "Replace one secret: gossip.key, ca, a token or a host's key.")]
    public string? Rotate { get; set; }

    [Option("drop-previous", MetaValue = "NAME", HelpText = "Forget the value that this secret had before --rotate.")]
    public string? DropPrevious { get; set; }

    [Option("vault-password-file", MetaValue = "FILE", HelpText = "Encrypt secret files with ansible-vault.")]
    public string? VaultPasswordFile { get; set; }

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
    /// <summary>More names or problems than this are only counted.</summary>
    private const int MaxNames = 4;
    private const int MaxProblems = 10;

    public static int Run(SecretsOptions options, CliContext context)
    {
        var lifetime = CertificateAuthority.CertificateLifetime;
        if (Duration.Parse(options.RenewBefore) is not { } renewBefore || renewBefore >= lifetime)
            throw new InputException(
                $"--renew-before \"{options.RenewBefore}\" is not a time such as 30d, 4w or 12h, or not below "
                    + $"{lifetime.Days} days."
            );
        if (options.Output is "" || options.From is "" || options.VaultPasswordFile is "")
            throw new InputException("--output, --from or --vault-password-file is empty.");
        bool[] modes =
        [
            options.NewCluster,
            options.Check,
            options.Rotate is not null,
            options.DropPrevious is not null,
        ];
        if (modes.Count(isSet => isSet) > 1)
            throw new InputException("Use only one of --new-cluster, --check, --rotate and --drop-previous.");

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

        if (options.NewCluster && topology.IsImported)
            throw new InputException(
                "The inventory has `imported: true`, so its cluster already runs. Take over its secrets with "
                    + "--from DIRECTORY. If it has never had any, remove that line first."
            );
        if (topology.RequiredSecrets.IsEmpty && (options.Rotate ?? options.DropPrevious) is null)
        {
            context.Note("This inventory needs no secrets. The presets gossip, tls and acl would need some.");
            return ExitCode.Ok;
        }

        var run = new SecretsRun(options, renewBefore, topology, context);
        run.Try(options.Check ? run.Check : run.Update);
        if (run.Problems.Count > 0)
        {
            PrintProblems(run, context);
            return ExitCode.GateFails;
        }

        PrintChanges(run, context);
        PrintNextSteps(run, topology, context);
        return ExitCode.Ok;
    }

    private static void PrintProblems(SecretsRun run, CliContext context)
    {
        var problems = run.Problems.Distinct().ToList();
        foreach (var line in problems.Take(MaxProblems).SelectMany(p => $"consulgen: {p}".Split('\n')))
            context.Error.WriteLine(line);
        if (problems.Count > MaxProblems)
            context.Error.WriteLine($"consulgen: And {problems.Count - MaxProblems} more.");
        context.Note(
            run.Options.Check ? $"To update the secrets, run: {Command(run.Options)}" : "Nothing was changed."
        );
    }

    private static void PrintChanges(SecretsRun run, CliContext context)
    {
        foreach (var group in run.Changes.GroupBy(c => c with { Name = "" }, c => c.Name))
        {
            var (cluster, action, kind, _, reason) = group.Key;
            var what =
                group.First() == "" ? kind
                : group.Count() <= MaxNames ? $"{kind} of {string.Join(", ", group)}"
                : Quantity.Format(group.Count(), kind);
            context.Out.WriteLine(
                $"{action,-10}  {what}{(cluster == "" ? "" : $" in {cluster}")}{(reason is null ? "" : $": {reason}")}"
            );
        }

        context.Out.Flush();
        var expiry = run.Clusters.SelectMany(c => c.Store.Entries.Values).Min(e => e.Expires);
        context.Note(
            $"{run.Options.Output}: {(run.Changes.Count > 0 ? "updated" : "nothing to do")}."
                + (expiry is null ? "" : $" The first certificate expires on {expiry:yyyy-MM-dd}.")
        );
    }

    private static void PrintNextSteps(SecretsRun run, Topology topology, CliContext context)
    {
        var options = run.Options;
        var forgotten = run.Clusters.SelectMany(c => c.Dropped).Count(reference => !IsKeptInCluster(reference));
        if (run.Changes.Count > forgotten)
        {
            string[] deploy =
            [
                .. DeployCommand.Create(topology.Name, options.Output),
                .. options.NewCluster ? ["-e", "consulgen_new_cluster=true"] : Array.Empty<string>(),
                .. VaultOption(options),
            ];
            context.Note("Next, build the bundle and deploy it:");
            context.Note("  " + Shell.Line("consulgen", "build", options.Inventory));
            context.Note("  " + Shell.Line(deploy));
        }

        foreach (var cluster in run.Clusters)
        {
            var entries = cluster.Store.Entries;
            var rotated = cluster.Rotatable.Where(s => entries.GetValueOrDefault(s.Reference)?.Previous is not null);
            foreach (var (reference, name) in rotated.Take(MaxProblems))
            {
                var isHalfway = reference == SecretFiles.Ca && entries.ContainsKey(SecretFiles.NextCaKey);
                context.Note(
                    isHalfway
                        ? "When every host trusts both CAs, let the new one issue the certificates:"
                        : Effect(reference)
                );
                context.Note(
                    $"  {Command(options, isHalfway ? "--rotate" : "--drop-previous", cluster.Qualify(name))}"
                );
            }
        }
    }

    /// <summary>Whether the cluster accepts a secret's previous value until it is dropped and deployed.</summary>
    private static bool IsKeptInCluster(string reference) =>
        SecretStore.FileOf(reference) is SecretFiles.Ca or SecretFiles.Tokens or SecretFiles.ManagementToken;

    /// <summary>What the previous value of a rotated secret still does.</summary>
    private static string Effect(string reference) =>
        SecretStore.FileOf(reference) switch
        {
            SecretFiles.Ca =>
                "Hosts still trust the old CA. When all have new certificates, run this and deploy again:",
            SecretFiles.GossipKey => "Hosts that are down need the old gossip key. When all have the new one, run:",
            SecretFiles.Tokens or SecretFiles.ManagementToken =>
                "The old token still works. When everything uses the new one, run this and deploy again to delete it:",
            SecretFiles.Values => "When every host has the new value, run:",
            _ =>
                "The old certificate stays valid, unless you rotate the CA too. After the deployment, run:",
        };

    private static string Command(SecretsOptions options, params string[] more) =>
        Shell.Line(["consulgen", "secrets", options.Inventory, "-o", options.Output, .. VaultOption(options), .. more]);

    private static string[] VaultOption(SecretsOptions options) =>
        options.VaultPasswordFile is { } file ? ["--vault-password-file", file] : [];
}
