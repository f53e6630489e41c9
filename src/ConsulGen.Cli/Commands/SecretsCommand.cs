using CommandLine;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli.Commands;

[Example("consulgen secrets prod.yml --new-cluster")]
[Example("consulgen secrets prod.yml --rotate gossip.key")]
[Example("consulgen secrets prod.yml --show gossip.key")]
[Example("consulgen secrets prod.yml --check")]
[CommandGroup("Check and build")]
[Verb("secrets", HelpText = "Create, renew or rotate certificates, the gossip key and ACL tokens.")]
internal sealed class SecretsOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Option('o', "output", MetaValue = "DIR", HelpText = SecretsHelp)]
    public string? Output { get; set; }

    [Option("new-cluster", HelpText = "Create the CA, gossip key and management token of a cluster that never ran.")]
    public bool NewCluster { get; set; }

    [Option("from", MetaValue = "DIR", HelpText = "Take over the secrets of a running cluster from this directory.")]
    public string? From { get; set; }

    [Option("check", HelpText = "Write nothing. Exit with 1 if a secret is missing, damaged or expires soon.")]
    public bool Check { get; set; }

    [Option("show", MetaValue = "NAME", HelpText = "Print one secret, such as management.token, or those of a pool.")]
    public string? Show { get; set; }

    [Option("rotate", MetaValue = "NAME", HelpText = "Replace one secret: gossip.key, ca, a token or a host's key.")]
    public string? Rotate { get; set; }

    [Option("drop-previous", MetaValue = "NAME", HelpText = "Forget the value that this secret had before --rotate.")]
    public string? DropPrevious { get; set; }

    [Option("vault-password-file", MetaValue = "FILE", HelpText = VaultHelp)]
    public string? VaultPasswordFile { get; set; }

    [Option(
        "renew-before",
        Default = SecretsRequest.DefaultRenewal,
        MetaValue = "TIME",
        HelpText = "Renew certificates that expire within this time."
    )]
    public string RenewBefore { get; set; } = SecretsRequest.DefaultRenewal;
}

internal static class SecretsCommand
{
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
            options.Show is not null,
            options.Rotate is not null,
            options.DropPrevious is not null,
        ];
        if (modes.Count(isSet => isSet) > 1)
            throw new InputException("Use only one of --new-cluster, --check, --show, --rotate and --drop-previous.");

        // A bundle's README can't know the inventory's file, and shows this command with the bundle's name.
        if (options.Inventory != "-" && !Path.Exists(options.Inventory) && File.Exists(InventoryInput.DefaultPath))
            throw new InputException(
                $"There is no file {options.Inventory}. Did you mean {InventoryInput.DefaultPath}?"
            );

        var compilation = InventoryCompiler.Compile(InventoryInput.Read(options.Inventory, context));
        if (compilation.Topology is not { } topology || compilation.HasErrors)
        {
            context.Error.WriteLine(
                "consulgen: The inventory has errors. To see them, run: "
                    + Shell.Line("consulgen", "lint", options.Inventory)
            );
            return compilation.Topology is null ? ExitCode.Usage : ExitCode.GateFails;
        }

        // A stranger's pull request can set the path.
        if (options is { Check: true, Output: null } && UserPath.Resolve(topology.Deploy.Secrets) is { } path)
            CheckInsideRepository(path, options.Inventory);
        if (topology.RequiredSecrets.IsEmpty && (options.Rotate ?? options.DropPrevious ?? options.Show) is null)
        {
            context.Note("This inventory needs no secrets. The presets gossip, tls and acl would need some.");
            return ExitCode.Ok;
        }

        var request = new SecretsRequest(options.Inventory)
        {
            Output = options.Output,
            NewCluster = options.NewCluster,
            From = options.From,
            Check = options.Check,
            Rotate = options.Rotate,
            DropPrevious = options.DropPrevious,
            VaultPasswordFile = options.VaultPasswordFile,
            RenewBefore = renewBefore,
        };
        using var run = new SecretsRun(request, topology, context);
        if (options.Show is { } name)
            run.Try(() => context.Out.Write(run.Show(name) + "\n"));
        else if (options.Check)
            run.Try(run.Check);
        else
        {
            run.Try(() => run.Update(isRepeatable: false));
            run.Try(run.Save);
        }

        if (run.Problems.Count > 0)
        {
            PrintProblems(run, context);
            return ExitCode.GateFails;
        }

        if (options.Show is null)
        {
            PrintChanges(run, context);
            PrintNextSteps(run, context);
        }

        return ExitCode.Ok;
    }

    private static void CheckInsideRepository(string directory, string inventory)
    {
        try
        {
            LinkPolicy.CheckBelow(LinkPolicy.RepositoryOf(InventoryInput.DirectoryOf(inventory)), directory);
        }
        catch (InputException e)
        {
            throw new InputException($"--check doesn't read `deploy.secrets`. {e.Message} Name it with --output.");
        }
    }

    private static void PrintProblems(SecretsRun run, CliContext context)
    {
        foreach (var line in SecretsReport.DescribeProblems(run))
            context.Error.WriteLine(line.StartsWith(' ') ? line : $"consulgen: {line}");
        context.Note(run.Request.Check ? $"To update the secrets, run: {run.Command()}" : "Nothing was changed.");
    }

    private static void PrintChanges(SecretsRun run, CliContext context)
    {
        foreach (var (action, subject) in SecretsReport.Describe(run.Changes))
            context.Out.WriteLine($"{action,-10}  {subject}");
        context.Out.Flush();
        var expiry = run.Clusters.SelectMany(c => c.Store.Entries.Values).Min(e => e.Expires);
        context.Note(
            $"{run.DirectoryPath}: {(run.Changes.Count > 0 ? "updated" : "nothing to do")}."
                + (expiry is null ? "" : $" The first certificate expires on {expiry:yyyy-MM-dd}.")
        );
    }

    private static void PrintNextSteps(SecretsRun run, CliContext context)
    {
        var forgotten = run.Clusters.SelectMany(c => c.Dropped).Count(reference => !IsKeptInCluster(reference));
        var again = run.Request.NewCluster ? "" : " again";
        if (run.Changes.Count > 0)
            context.Note(run.IsEncrypted ? $"Commit {run.DirectoryPath}." : $"Back up {run.DirectoryPath}{again}.");
        if (run.Changes.Count > forgotten)
            context.Note($"Next, deploy them: {run.DeployCommand}");
        if (run.Changes.Count > 0 && run.Pools.FirstOrDefault() is { } pool)
            context.Note($"Each pool needs its secrets in your store: {run.Command("--show", pool.BundlePath)}");
        foreach (var cluster in run.Clusters)
        {
            var entries = cluster.Store.Entries;
            var rotated = cluster.Rotatable.Where(s => entries.GetValueOrDefault(s.Reference)?.Previous is not null);
            foreach (var (reference, name) in rotated.Take(SecretsReport.MaxProblems))
            {
                var isHalfway = reference == SecretFiles.Ca && entries.ContainsKey(SecretFiles.NextCaKey);
                context.Note(
                    isHalfway
                        ? "When every host trusts both CAs, let the new one issue the certificates:"
                        : Effect(reference)
                );
                context.Note("  " + run.Command(isHalfway ? "--rotate" : "--drop-previous", cluster.Qualify(name)));
            }
        }
    }

    /// <summary>Whether the cluster accepts a secret's previous value until it is dropped and deployed.</summary>
    private static bool IsKeptInCluster(string reference) =>
        SecretReference.GroupOf(reference) is SecretFiles.Ca or SecretFiles.Tokens or SecretFiles.ManagementToken;

    /// <summary>What the previous value of a rotated secret still does.</summary>
    private static string Effect(string reference) =>
        SecretReference.GroupOf(reference) switch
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
}
