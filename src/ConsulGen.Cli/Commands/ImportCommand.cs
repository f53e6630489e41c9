using CommandLine;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen import --api --kv app/ -o prod.yml")]
[Example("consulgen import --hosts hosts.ini -o prod.yml")]
[Example("consulgen import consul.d -o imported.yml")]
[CommandGroup("Start")]
[Verb("import", HelpText = "Create an inventory from a running cluster, or from the files of agents.")]
internal sealed class ImportOptions : CommandOptions, IStartsAnsible
{
    [Value(0, MetaName = "PATH", HelpText = "Files of agents, or directories with them.")]
    public IEnumerable<string> Paths { get; set; } = [];

    [Option("api", HelpText = "Read the members and objects at CONSUL_HTTP_ADDR. The hosts stay unmanaged.")]
    public bool Api { get; set; }

    [Option("hosts", MetaValue = "INVENTORY", HelpText = "Read the agents, secrets and objects with Ansible.")]
    public string? Hosts { get; set; }

    [Option("kv", MetaValue = "PREFIX", HelpText = "Also import the keys below this prefix. You can repeat it.")]
    public IEnumerable<string> Kv { get; set; } = [];

    [Option("names-only", HelpText = "With --kv, read no values, and list the keys in a comment.")]
    public bool NamesOnly { get; set; }

    [Option(
        'o',
        "output",
        MetaValue = "FILE",
        HelpText = "Write the inventory to this file instead of standard output."
    )]
    public string? Output { get; set; }

    [Option("force", HelpText = "Overwrite FILE if it exists.")]
    public bool Force { get; set; }

    [Option("verify", HelpText = "Compare the files with FILE, or with the imported inventory if FILE doesn't exist.")]
    public bool Verify { get; set; }

    public ImmutableArray<string> Rest { get; set; } = [];

    /// <summary>For the run of the engine that reads the cluster's objects.</summary>
    internal sealed class Reading : LauncherOptions;
}

internal static class ImportCommand
{
    /// <returns>1 if something can't be read, or if <c>--verify</c> finds a difference or is incomplete.</returns>
    public static int Run(ImportOptions options, CliContext context)
    {
        bool[] sources = [options.Api, options.Hosts is not null, options.Paths.Any()];
        if (sources.Count(isSet => isSet) != 1)
            throw new InputException("Use either --api or --hosts for a running cluster, or name a PATH with files.");
        if ((options.Api && options.Verify) || (options.Paths.Any() && options.Kv.Any()))
            throw new InputException("--verify needs --hosts or a PATH, and --kv needs --api or --hosts.");
        if (options.NamesOnly && !options.Kv.Any())
            throw new InputException("--names-only needs --kv.");
        if (options.Paths.Any())
            return Import(options, ImportInput.From(options.Paths), collected: null, context);
        // --hosts always needs an output file, because the directory of the secrets is named after that file.
        options.Output ??= options.Api ? null : InventoryInput.DefaultPath;
        if (options is { Force: false, Verify: false } && Path.Exists(options.Output))
            throw new InputException($"{options.Output} already exists. Use --force to overwrite it.");
        var cluster = new ClusterImport(options, context);
        return options.Api
            ? cluster.ImportFromApi()
            : cluster.Collect((input, directory) => Import(options, input, directory, context));
    }

    /// <param name="collected">The directory of <c>--hosts</c>.</param>
    private static int Import(ImportOptions options, ImportInput input, string? collected, CliContext context)
    {
        var import = ImportResult.FromFiles(input.Files, unread: input.Unread.Values);
        if (import.Hosts == 0)
        {
            WriteNotes(import, input, context);
            if (!import.Notes.Any(n => n.Finding.Rule == ImportRules.DevAgent))
                context.Error.WriteLine(
                    $"consulgen: Found no agent to import in {options.Hosts ?? string.Join(", ", options.Paths)}"
                );
            return ExitCode.Usage;
        }

        var cluster = new ClusterImport(options, context);
        if (options.Verify && !options.Force && options.Output is { } edited && File.Exists(edited))
            return Verify(edited);
        var isComplete = input.Unread.Count == 0 && import.Notes.All(n => n.Finding.Severity != Severity.Error);
        var isTakeover = collected is not null;
        // Only a file gets a random ID, so that the same input always gives the same standard output.
        if (!isTakeover && options.Output is { } path)
            Write(options, InventoryId.AddTo(import.Inventory, InventoryId.Choose(path)), context);
        else if (!isTakeover)
            Write(options, import.Inventory, context);
        if (!options.Quiet)
        {
            WriteNotes(import, input, context);
            context.Error.WriteLine($"Imported {Quantity.Format(import.Hosts, "host")}. {Summary(import.Count)}");
            if (options is { Output: { } file, Hosts: null })
                NoteSecretsStep(import, options, file, context);
        }

        var code = isTakeover ? cluster.ImportFromHosts(import, collected!) : ExitCode.Ok;
        if (options.Verify)
            return Math.Max(code, Verify(options.Output));
        return isComplete ? code : ExitCode.GateFails;

        int Verify(string? inventory)
        {
            var files = inventory is null
                ? InventoryFiles.FromText("imported.yml", import.Inventory) with { DefaultName = "imported" }
                : InventoryInput.Read(inventory, context);
            var answers = collected is null ? [] : cluster.AskAgents(import, collected);
            return Compare(import, input, InventoryCompiler.Compile(files), answers, context);
        }
    }

    private static void NoteSecretsStep(ImportResult import, ImportOptions options, string file, CliContext context)
    {
        var from = options.Paths.ToList() is [var only] && Directory.Exists(only) ? only : "DIRECTORY";
        var secrets = "secrets/" + Path.GetFileNameWithoutExtension(file);
        var command = Shell.Line("consulgen", "secrets", file, "-o", secrets, "--from", from);
        var token = import.LacksManagementToken ? "set CONSUL_HTTP_TOKEN to a management token, and " : "";
        NoteNextStep($"{token}take over the cluster's secrets: {command}", import.Inventory, file, context);
    }

    /// <summary>Prints the next step. The inventory's to-dos come before it, because they block it.</summary>
    public static void NoteNextStep(string step, string inventory, string file, CliContext context)
    {
        var todos = inventory.Split('\n').SelectMany(line => line.Split(TodoComments.Mark).Skip(1)).ToList();
        if (todos.Count > 0)
            context.Note($"Next, resolve these to-dos in {file}, and delete their comments:");
        foreach (var todo in todos)
            context.Note("  -" + todo);
        context.Note($"{(todos.Count > 0 ? "After that" : "Next")}, {step}");
    }

    private static string Summary(ImportCount count) =>
        count.Settings == 0
            ? "The files contain no settings of agents."
            : $"{Quantity.Format(count.Settings, "setting")} in {Quantity.Format(count.Files, "file")}: "
                + $"{count.Settings - count.ToCheck} imported, {count.ToCheck} to check.";

    private static int Compare(
        ImportResult import,
        ImportInput input,
        Compilation compilation,
        Dictionary<ImportedHost, Observation<JsonNode>> answers,
        CliContext context
    )
    {
        var canBuild = compilation.Findings.All(f =>
            f.Rule == TodoComments.Rule || compilation.LintSettings.Rules[f.Rule].IsConfigurable
        );
        if (compilation is not CompiledInventory { Topology: var topology } || !canBuild)
        {
            new TextFormat(color: false).Write([compilation], context.Out);
            return ExitCode.Usage;
        }

        var text = new ValueText(compilation);
        var verification = ImportVerification.Run(import, topology, answers);
        var differences = verification.Differences;
        List<string> gaps = [.. input.Unread.Values, .. verification.Gaps];
        var todos = compilation.Findings.Count(f => f.Rule == TodoComments.Rule);
        if (todos > 0)
            gaps.Insert(0, $"The inventory has {Quantity.Format(todos, "open to-do")}.");
        if (!verification.Expected.IsEmpty)
            context.Note("ConsulGen starts and stops agents in its own way:");
        foreach (var change in verification.Expected)
            context.Note("  " + SafeText.Sanitize(change));
        if (!verification.Unasked.IsEmpty)
            context.Note("These agents can't be asked. Their files, which are older than their start, count instead:");
        foreach (var reason in verification.Unasked)
            context.Note("  " + SafeText.Sanitize(reason));
        if (gaps.Count == 0 && !differences.Any())
            context.Note("The inventory has the same settings as the agents.");
        if (gaps.Count > 0)
            context.Error.WriteLine("consulgen: The comparison is incomplete.");
        foreach (var gap in gaps)
            context.Error.WriteLine("  " + SafeText.Sanitize(gap));
        foreach (var difference in differences)
        {
            var hosts = $"{HostNames.Short(difference.Hosts)} in {difference.Datacenter}";
            var source = difference.IsRunning ? "running agent" : "files";
            context.Out.WriteLine(
                text.Format(
                    difference.Key.Length > 0
                        ? $"{hosts}: {difference.Key} is {Format(difference.Before, text)} in the {source}, but "
                            + $"{Format(difference.After, text)} in the inventory"
                        : $"{hosts}: only {(difference.After is null ? "the files have" : "the inventory has")} this "
                            + $"{difference.After ?? difference.Before}"
                )
            );
        }

        return differences.IsEmpty && gaps.Count == 0 ? ExitCode.Ok : ExitCode.GateFails;
    }

    private static string Format(Value? value, ValueText text) => value is null ? "not set" : text.Format(value);

    private static void WriteNotes(ImportResult import, ImportInput input, CliContext context)
    {
        if (input.Ignored.Count > 0)
            context.Note($"Not imported, because Consul reads only .hcl and .json: {HostNames.Short(input.Ignored)}");
        foreach (var note in import.Notes)
        {
            // The line itself isn't printed, because it can contain a secret.
            context.Error.WriteLine(
                SafeText.Sanitize(
                    $"{note.Position}{FindingText.Describe(note.Finding.Severity)} {note.Finding.Rule}: "
                        + note.Finding.Message
                )
            );
            if (note.Finding.Severity > Severity.Info && !note.OtherFiles.IsEmpty)
                context.Error.WriteLine("  also in: " + SafeText.Sanitize(string.Join(", ", note.OtherFiles)));
            if (note.Finding.Help is { } help)
                context.Error.WriteLine("  help: " + SafeText.Sanitize(help));
        }
    }

    public static void Write(ImportOptions options, string text, CliContext context)
    {
        if (options.Output is { } file)
            Write(file, text, options.Force);
        else if (!options.Verify)
            context.Out.Write(text);
        context.Out.Flush();
    }

    public static void Write(string path, string text, bool force)
    {
        if (force && File.Exists(path))
        {
            LinkPolicy.CheckToWrite(path);
            FileContent.Replace(path, text);
            return;
        }

        LinkPolicy.Check(Path.GetDirectoryName(path) is { Length: > 0 } directory ? directory : ".");
        if (Path.Exists(path))
            throw new InputException(
                $"{path} already exists. Use --force to overwrite it, or --verify to compare it with the files."
            );
        FileContent.CreateAll((path, text));
    }
}
