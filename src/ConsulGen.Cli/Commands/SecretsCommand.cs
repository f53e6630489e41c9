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

    [Option("rotate", MetaValue = "NAME", HelpText = "Replace gossip.key, ca, a token, a host's key, or all.")]
    public string? Rotate { get; set; }

    [Option("activate", MetaValue = "NAME", HelpText = "Let the new CA issue the certificates. NAME is ca or all.")]
    public string? Activate { get; set; }

    [Option("cancel", MetaValue = "NAME", HelpText = "Remove a new CA that isn't active yet. NAME is ca.")]
    public string? Cancel { get; set; }

    [Option("drop-previous", MetaValue = "NAME", HelpText = "Forget a value from before --rotate, all, or unused.")]
    public string? DropPrevious { get; set; }

    [Option("vault-password-file", MetaValue = "FILE", HelpText = VaultHelp)]
    public string? VaultPasswordFile { get; set; }

    [Option("renew-before", MetaValue = "TIME", HelpText = "Renew certificates that expire this soon. Default: 70d.")]
    public string? RenewBefore { get; set; }

    [Option("allow-downgrade", HelpText = DowngradeHelp)]
    public bool AllowDowngrade { get; set; }

    /// <summary>The value of whichever option takes a step of a rotation.</summary>
    public string? StepNames => Rotate ?? Activate ?? Cancel ?? DropPrevious;

    public RotationStep? Step =>
        this switch
        {
            { Rotate: not null } => RotationStep.Rotate,
            { Activate: not null } => RotationStep.Activate,
            { Cancel: not null } => RotationStep.Cancel,
            { DropPrevious: not null } => RotationStep.DropPrevious,
            _ => null,
        };
}

internal static class SecretsCommand
{
    public static int Run(SecretsOptions options, CliContext context)
    {
        var renewBefore = ParseRenewBefore(options);
        CheckOptions(options);
        var compilation = InventoryCompiler.Compile(InventoryInput.Read(options.Inventory, context));
        if (compilation is not CompiledInventory { Topology: var topology, HasErrors: false })
        {
            context.Error.WriteLine(
                "consulgen: The inventory has errors. To see them, run: "
                    + Shell.Line("consulgen", "lint", options.Inventory)
            );
            return compilation is UnreadableInput ? ExitCode.Usage : ExitCode.GateFails;
        }

        // Here, --output names the secrets directory, so the bundle can only be found in its default place.
        VersionPin.Check(LocalPath.Join(CommandOptions.DefaultOutput, topology.Name), options.AllowDowngrade);
        // A stranger's pull request can set `deploy.secrets`, so --check accepts only a path in the repository.
        if (options is { Check: true, Output: null } && UserPath.Resolve(topology.Deploy.Secrets) is { } path)
            CheckInsideRepository(path, options.Inventory);
        if (topology.RequiredSecrets.IsEmpty && (options.StepNames ?? options.Show) is null)
        {
            context.Note("This inventory needs no secrets. The keys gossip, tls and acl would need some.");
            return ExitCode.Ok;
        }

        var arguments = new SecretsArguments(topology, options.Inventory, options.Output, options.VaultPasswordFile);
        arguments.RequireOwn(context);
        if (options.From is { } from && !Directory.Exists(from))
            return Fail([new SecretsProblem($"{from} is not a directory.")], context);
        if (options.Show is { } name)
            return Show(arguments, name, context);
        if (options.Check)
            return Check(arguments, renewBefore, options, context);

        var request = arguments.CreateRequest(context) with
        {
            NewCluster = options.NewCluster,
            RefusesExisting = options.NewCluster,
            From = options.From is null ? null : new LocalDirectory(options.From),
            Step = options.Step,
            Names = [.. options.StepNames?.Split(',') ?? []],
            RenewBefore = renewBefore,
        };
        return Update(arguments, request, context);
    }

    private static int Update(SecretsArguments arguments, SecretsRequest request, CliContext context)
    {
        using var transaction = new SecretsTransaction(arguments, context);
        var update = transaction.Prepare(request);
        var problems = transaction.Save(update);
        if (problems.Count > 0)
            return Fail(problems, context);

        SecretsReport.PrintChanges(update.Changes, context);
        foreach (var kept in update.Kept)
            context.Out.WriteLine($"not replaced: {kept}");
        context.Out.Flush();
        PrintSummary(arguments, update.Status, isUpdated: update.Changes.Count > 0, context);
        if (update.Changes.Count > 0)
        {
            var directory = arguments.Directory;
            var again = request.NewCluster ? "" : " again";
            context.Note(transaction.IsEncrypted ? $"Commit {directory}." : $"Back up {directory}{again}.");
            PrintDeploymentSteps(arguments, request, update, context);
        }

        SecretsReport.NoteUnused(update.Status, arguments, context);
        PrintRotationSteps(arguments, update.Status, context);
        return ExitCode.Ok;
    }

    private static int Show(SecretsArguments arguments, string name, CliContext context)
    {
        var stored = arguments.Open(arguments.FindVault(context));
        var command = arguments.FormatCommand("secrets");
        var (value, problems) = SecretsReader.Read(arguments.Topology, stored, name, command);
        SecretsReport.ThrowIfUsageError(problems);
        if (problems.Count > 0)
            return Fail(problems, context);
        context.Out.Write(value + "\n");
        return ExitCode.Ok;
    }

    private static int Check(
        SecretsArguments arguments,
        TimeSpan renewBefore,
        SecretsOptions options,
        CliContext context
    )
    {
        if (new SecretLeaks(context).FindLeak(arguments, CommandOptions.DefaultOutput) is var (message, advice))
            return Fail([new SecretsProblem(message)], context, advice);

        // Without a password file, FindVault would use the one of ansible.cfg. A stranger's can name a program to run.
        var stored = arguments.Open(arguments.VaultPasswordFile is null ? null : arguments.FindVault(context));
        var now = context.Clock.GetUtcNow();
        var (status, problems) = SecretsChecker.Check(arguments.Topology, stored, now, renewBefore, context.Progress);
        var isEarly = renewBefore > SecretsRequest.DefaultRenewBefore;
        string[] repeated = isEarly ? ["--renew-before", options.RenewBefore!] : [];
        if (problems.Count > 0)
            return Fail(problems, context, SecretsReport.SuggestUpdate(problems, arguments, context, repeated));
        PrintSummary(arguments, status, isUpdated: false, context);
        PrintRotationSteps(arguments, status, context);
        return ExitCode.Ok;
    }

    private static TimeSpan ParseRenewBefore(SecretsOptions options)
    {
        if (options.RenewBefore is null)
            return options.Check ? SecretsRequest.OverdueBefore : SecretsRequest.DefaultRenewBefore;
        var lifetime = SecretsRequest.CertificateLifetime;
        if (Duration.Parse(options.RenewBefore) is not { } renewBefore || renewBefore >= lifetime)
            throw new InputException(
                $"--renew-before \"{options.RenewBefore}\" is not a time such as 30d, 4w or 12h, or not below "
                    + $"{lifetime.Days} days."
            );
        return renewBefore;
    }

    private static void CheckOptions(SecretsOptions options)
    {
        bool[] modes =
        [
            options.NewCluster,
            options.Check,
            options.Show is not null,
            options.Rotate is not null,
            options.Activate is not null,
            options.Cancel is not null,
            options.DropPrevious is not null,
        ];
        if (modes.Count(isSet => isSet) > 1)
            throw new InputException(
                "Use only one of --new-cluster, --check, --show, --rotate, --activate, --cancel and --drop-previous."
            );
        var takesNewValues = options is { Check: false, Show: null, Step: null or RotationStep.Rotate };
        if (options.From is not null && !takesNewValues)
            throw new InputException("--from has no effect here. Use it alone, or with --new-cluster or --rotate.");
        if (options is { RenewBefore: not null, Show: not null })
            throw new InputException("--renew-before has no effect with --show.");

        // A bundle's README shows this command with NAME.yml, so a user who pastes it can name the wrong file.
        if (options.Inventory != "-" && !Path.Exists(options.Inventory) && File.Exists(InventoryInput.DefaultPath))
            throw new InputException(
                $"There is no file {options.Inventory}. Did you mean {InventoryInput.DefaultPath}?"
            );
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

    private static int Fail(IEnumerable<SecretsProblem> problems, CliContext context, string? advice = null)
    {
        foreach (var line in SecretsReport.DescribeProblems(problems))
            context.Error.WriteLine(line.StartsWith(' ') ? line : $"consulgen: {line}");
        context.Note(advice ?? "Nothing was changed.");
        return ExitCode.GateFails;
    }

    private static void PrintSummary(
        SecretsArguments arguments,
        SecretsStatus status,
        bool isUpdated,
        CliContext context
    )
    {
        var expiry = status.FirstExpiry is { } date ? $" The first certificate expires on {date:yyyy-MM-dd}." : "";
        context.Note($"{arguments.Directory}: {(isUpdated ? "updated" : "nothing to do")}.{expiry}");
    }

    private static void PrintDeploymentSteps(
        SecretsArguments arguments,
        SecretsRequest request,
        SecretsUpdate update,
        CliContext context
    )
    {
        var section = request.NewCluster ? "Deploy" : "Change";
        if (update.NeedsDeployment && arguments.Topology.Deploy.HasExternalHosts)
            context.Note($"Next, deploy them with the commands under \"{section}\" in the bundle's README.");
        else if (update.NeedsDeployment)
            context.Note($"Next, deploy them: {arguments.FormatCommand("apply")}");
        if (arguments.Topology.Pools.FirstOrDefault() is { } pool)
        {
            var show = arguments.FormatCommand("secrets", "--show", pool.BundlePath);
            context.Note($"Each pool needs its secrets in your store: {show}");
        }
    }

    private static void PrintRotationSteps(SecretsArguments arguments, SecretsStatus status, CliContext context)
    {
        if (status is { RotatesAll: true, Rotations.Count: > 0 })
        {
            var nextStep = status.Rotations.Min(rotation => rotation.NextStep).ToOption();
            context.Note("The old secrets still work. When every host and app has this step, run and deploy the next:");
            context.Note("  " + arguments.FormatCommand("secrets", nextStep, SecretsRequest.All));
            return;
        }

        var clusters = status.Rotations.GroupBy(rotation => rotation.Cluster);
        foreach (var rotation in clusters.SelectMany(rotations => rotations.Take(SecretsReport.MaxProblems)))
        {
            var option = rotation.NextStep.ToOption();
            context.Note(DescribeNextStep(rotation));
            context.Note("  " + arguments.FormatCommand("secrets", option, rotation.Cluster.PathOf(rotation.Name)));
        }
    }

    private static string DescribeNextStep(UnfinishedRotation rotation) =>
        rotation.Reference.GroupOrFile switch
        {
            SecretFiles.Ca when rotation.NextStep == RotationStep.Activate =>
                "When every host trusts both CAs, let the new one issue the certificates:",
            SecretFiles.Ca =>
                "Hosts still trust the old CA. When all have new certificates, run this and deploy again:",
            SecretFiles.GossipKey => "Hosts that are down need the old gossip key. When all have the new one, run:",
            SecretFiles.Tokens or SecretFiles.ManagementToken =>
                "The old token still works. When everything uses the new one, run this and deploy again to delete it:",
            SecretFiles.StateKey => "The next deployment signs its state with the new key. After that, run:",
            SecretFiles.Values => "When every host has the new value, run:",
            _ => $"The old certificate of {rotation.Name} stays valid, unless you rotate the CA too. After the "
                + "deployment, run:",
        };
}
