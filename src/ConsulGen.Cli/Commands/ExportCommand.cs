using System.Collections.Concurrent;
using CommandLine;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli.Commands;

[Example("consulgen export prod.yml -o export")]
[Example("consulgen export prod.yml server1 -o export")]
[CommandGroup("Check and build")]
[Verb("export", HelpText = "Add the secrets and install.sh to each host's files, and write a playbook for them.")]
internal sealed class ExportOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Value(1, MetaName = "HOST", HelpText = "Names such as web1 or dc1/web1. Default: all hosts.")]
    public IEnumerable<string> Hosts { get; set; } = [];

    [Option('o', "output", Required = true, MetaValue = "DIR", HelpText = "Write each host to DIR/HOST.")]
    public string Output { get; set; } = "";

    [Option("bundles", Default = DefaultOutput, MetaValue = "DIR", HelpText = "Refuse if DIR/NAME is out of date.")]
    public string Bundles { get; set; } = DefaultOutput;

    [Option("new-cluster", HelpText = "Give the servers the management token, for their first start with ACLs.")]
    public bool NewCluster { get; set; }

    [Option("secrets", MetaValue = "DIR", HelpText = SecretsHelp)]
    public string? Secrets { get; set; }

    [Option("vault-password-file", MetaValue = "FILE", HelpText = "For Ansible Vault. Default: Ansible's own setting.")]
    public string? VaultPasswordFile { get; set; }

    [Option("allow-downgrade", HelpText = DowngradeHelp)]
    public bool AllowDowngrade { get; set; }
}

internal static class ExportCommand
{
    public static int Run(ExportOptions options, CliContext context)
    {
        var compilation = InventoryCompiler.Compile(InventoryInput.Read(options.Inventory, context));
        if (compilation is not CompiledInventory { Topology: var topology, HasErrors: false } inventory)
        {
            new TextFormat(context.UseColor(ColorMode.Auto)).Write([compilation], context.Out);
            context.Note("The inventory has errors. Nothing was written.");
            return compilation is UnreadableInput ? ExitCode.Usage : ExitCode.GateFails;
        }

        VersionPin.Check(LocalPath.Join(options.Bundles, topology.Name), options.AllowDowngrade);
        var export = new HostExport(topology, InstallScript.File);
        var hosts = SelectHosts(topology, options);
        // Without --new-cluster, no server keeps the management token. So also export the servers whose last export has
        // the token, even if the user hasn't named them.
        var servers = options.NewCluster
            ? []
            : topology
                .DeployedHosts.Where(HasManagementToken)
                .ExceptBy(hosts.Select(host => host.BundlePath), host => host.BundlePath)
                .ToList();
        hosts.AddRange(servers);
        var arguments = new SecretsArguments(topology, options.Inventory, options.Secrets, options.VaultPasswordFile);
        arguments.RequireOwn(context);
        var hashes = new ConcurrentBag<string>();
        var isCompared = CompareWithBundle(inventory, arguments, options, context, one => hashes.Add(one.Content.Hash));
        var stored = arguments.Open(arguments.FindVault(context));
        var directory = new ExportDirectory(options.Output, topology.Name);
        var exporter = new SecretsExporter(topology, export, stored, directory.FindSecret, context.Progress);
        var result = exporter.Export(hosts, options.NewCluster, context.Clock.GetUtcNow());
        if (result.Problems.Count > 0)
            throw DescribeProblems(result, arguments, context);

        var others = topology
            .DeployedHosts.Select(export.DirectoryOf)
            .Except(hosts.Select(export.DirectoryOf))
            .ToHashSet();
        var present = topology.DeployedHosts.Where(host => !BelongsToOtherHost(export.DirectoryOf(host)) || Has(host));
        var outdated = present.Where(IsOutdated).ToHashSet<Host>(ReferenceEqualityComparer.Instance);
        var origin = DescribeOrigin(arguments, options, hashes);
        var playbook = ExportPlaybook.ListFiles([.. present], export, origin, outdated.Contains);
        var dropped = new DroppedHosts(directory, topology);
        var (written, deleted) = directory.Write([.. result.Files, .. playbook, .. dropped.Files], BelongsToOtherHost);
        if (servers.Count > 0)
        {
            var names = HostNames.Short(servers.Select(server => server.Name));
            context.Note($"Also exported {names}, whose last export had the management token.");
        }

        if (result.Status.FirstExpiry <= context.Clock.GetUtcNow().UtcDateTime + SecretsRequest.DefaultRenewBefore)
            context.Error.WriteLine(
                $"warning: {result.Status.FirstToExpire} expires on {result.Status.FirstExpiry:yyyy-MM-dd}. Renew it "
                    + $"with `{arguments.FormatCommand("secrets")}`, and export again."
            );
        if (result.Status.Rotations.Any(rotation => rotation.Reference == SecretReference.GossipKey))
            context.Note(
                "The gossip key is new, and running agents need it before these files. To install it, run: "
                    + FormatApply(arguments, options)
            );
        if (!isCompared)
            context.Note(
                $"{options.Bundles} has no bundle of {topology.Name}, so nobody may have reviewed these files. If the "
                    + "bundle is elsewhere, add --bundles DIR."
            );
        if (hosts.Where(export.NeedsInstallScript).Select(host => host.Name).ToList() is [_, ..] unfinished)
            context.Note(
                $"The rootfs of {HostNames.Short(unfinished)} lacks secrets.json, which needs a secret that only the "
                    + "host has. Use install.sh there."
            );
        foreach (var line in dropped.Describe(options.Output))
            context.Error.WriteLine(line);
        context.Note(
            $"{options.Output}: {Quantity.Format(hosts.Count, "host")}, {Quantity.Format(written, "file")} written, "
                + $"{deleted} deleted."
        );
        // The playbook refuses the older files of the other hosts.
        string[] limit = outdated.Count > 0
            ? ["--limit", ExportPlaybook.FormatLimit([.. present], host => !others.Contains(export.DirectoryOf(host)))]
            : [];
        foreach (var line in DescribeNextSteps(arguments, options, limit))
            context.Note(line);
        return ExitCode.Ok;

        bool BelongsToOtherHost(string path) => others.Contains(path.Split('/')[0]);

        bool IsOutdated(Host host) =>
            BelongsToOtherHost(export.DirectoryOf(host)) && !export.ListPublicFiles(host).All(file =>
                directory.HasWritten($"{export.DirectoryOf(host)}/{file.Path}", file.Content)
            );

        bool Has(Host host) => Directory.Exists(Path.Join(options.Output, export.DirectoryOf(host)));

        bool HasManagementToken(Host host) =>
            host is Agent { IsServer: true }
            && File.Exists(Path.Join(options.Output, export.DirectoryOf(host), SecretFiles.ManagementToken));
    }

    /// <summary>Makes sure that the hosts get the files that were reviewed. Returns false without a bundle.</summary>
    /// <param name="onFile">Gets each file that the bundle must have, on several threads.</param>
    /// <exception cref="DeployException">The bundle is out of date.</exception>
    private static bool CompareWithBundle(
        CompiledInventory inventory,
        SecretsArguments secrets,
        ExportOptions options,
        CliContext context,
        Action<BundleFile> onFile
    )
    {
        var bundle = BundleLocation.Build(inventory, options.Inventory, options.Bundles)!;
        if (!Path.Exists(LocalPath.Join(options.Bundles, secrets.Topology.Name)))
        {
            bundle.Render(onFile);
            return false;
        }

        secrets.RequireOwnBundle(options.Bundles, context);
        var check = new GeneratedFilesCheck(secrets, options.Bundles, options.AllowDowngrade, context);
        return check.FindOutdatedBundle(bundle, onFile) is { } outdated
            ? throw new DeployException($"{outdated.Message} Nothing was written.", outdated.Help)
            : true;
    }

    private static ExportOrigin DescribeOrigin(
        SecretsArguments secrets,
        ExportOptions options,
        IEnumerable<string> hashes
    )
    {
        var bundle = LocalPath.GetFullPath(LocalPath.Join(options.Bundles, secrets.Topology.Name));
        string[] bundles = options.Bundles == CommandOptions.DefaultOutput ? [] : ["--bundles", options.Bundles];
        return new ExportOrigin(
            // The first path survives a move of the repository, and the second one a move of the export.
            [LocalPath.GetRelativePath(options.Output, bundle), bundle],
            hashes,
            secrets.FormatCommand("export", ["-o", options.Output, .. bundles]),
            HostExport.NeedsApply(secrets.Topology) ? FormatApply(secrets, options) : null
        );
    }

    private static string FormatApply(SecretsArguments secrets, ExportOptions options) =>
        secrets.FormatCommand("apply", options.Bundles == CommandOptions.DefaultOutput ? [] : ["-o", options.Bundles]);

    /// <summary>Leads to the way that the bundle's README shows.</summary>
    private static string[] DescribeNextSteps(SecretsArguments secrets, ExportOptions options, string[] limit)
    {
        var playbook = LocalPath.Join(options.Output, ExportPlaybook.FileName);
        var hosts = LocalPath.Join(options.Output, ExportPlaybook.InventoryName);
        // Only the team's own inventory has its users, ports and bastions.
        var own = secrets.Topology.Deploy.Ansible;
        var login = own is null ? ["-i", hosts, "-u", "root"] : AnsibleSources.ListArguments(own);
        var install = Shell.Line(["ansible-playbook", .. login, .. limit, playbook]);
        if (secrets.Topology.Deploy.HasExternalHosts)
            return [$"Next, install them: {install}"];
        var next = $"Only your own tools need these files. To deploy, run: {FormatApply(secrets, options)}";
        return own is null ? [next] : [next, $"To use the playbook instead, run: {install}"];
    }

    /// <exception cref="InputException">A name is unknown, or its host has no directory in the bundle.</exception>
    private static List<Host> SelectHosts(Topology topology, ExportOptions options)
    {
        if (!options.Hosts.Any())
            return topology.DeployedHosts.ToList() is [_, ..] all
                ? all
                : throw new InputException($"{topology.Name} has only pools or unmanaged hosts, which have no export.");
        var known = (
            from host in topology.Hosts
            from name in new[] { host.Name, $"{host.Datacenter}/{host.Name}", $"{host.Name}.{host.Datacenter}" }
            select (name, host)
        ).ToLookup(pair => pair.name, pair => pair.host);
        return [.. options.Hosts.Select(Find).DistinctBy(host => host.BundlePath)];

        Host Find(string name) =>
            known[name].ToList() switch
            {
                [{ IsDeployed: true } host] => host,
                [{ IsManaged: false }] => throw new InputException($"{name} has `managed: false`, so it has no files."),
                [var pool] => throw new InputException($"{name} is a pool. Build its image from {pool.BundlePath}."),
                [] => throw new InputException(
                    $"{topology.Name} has no host \"{name}\". "
                        + (Suggestion.Ask(name, topology.DeployedHosts.Select(h => h.Name)) is { } ask ? ask + " " : "")
                        + $"To list the hosts, run: {Shell.Line("consulgen", "inspect", options.Inventory)}"
                ),
                var several => throw new InputException(
                    $"Several hosts have the name \"{name}\". Choose one: "
                        + HostNames.Short(several.Select(h => $"{h.Datacenter}/{h.Name}"))
                ),
            };
    }

    private static DeployException DescribeProblems(SecretsExport result, SecretsArguments secrets, CliContext context)
    {
        var lines = SecretsReport.DescribeProblems(result.Problems).ToList();
        if (SecretsReport.SuggestUpdate(result.Problems, secrets, context) is { } advice)
            lines.Add(advice);
        return new DeployException(lines[0], string.Join('\n', [.. lines[1..], "Nothing was written."]));
    }
}
