using CommandLine;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen init cluster --preset ha-lb")]
[Example("consulgen init staging.yml --from hosts.ini")]
[CommandGroup("Start")]
[Verb("init", HelpText = "Create a commented inventory, by default with TLS and ACLs.")]
internal sealed class InitOptions : CommandOptions
{
    [Value(0, MetaName = "PATH", Default = ".", HelpText = "A .yml file, or a directory. Default: inventory.yml.")]
    public string Path { get; set; } = ".";

    [PresetChoices]
    [Option(
        "preset",
        MetaValue = "NAME",
        HelpText = "single, ha (3 servers, the default), ha-lb, production, multi-dc, one-host or supervisor."
    )]
    public string? Preset { get; set; }

    [Option("from", MetaValue = "PATH", HelpText = "Take the hosts from this Ansible inventory. You can repeat it.")]
    public IEnumerable<string> From { get; set; } = [];

    [Option("servers", MetaValue = "GROUP", HelpText = "With --from: the group of the servers. Default: by its name.")]
    public string? Servers { get; set; }
}

internal sealed class PresetChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => InitCommand.Presets;
}

internal static class InitCommand
{
    private const string Prefix = "presets/";

    /// <summary>
    /// Placeholder for the Consul release in a preset. It has the usual length, so that comments line up.
    /// </summary>
    private const string VersionMark = "@@@@@";

    /// <summary>The names of the embedded presets.</summary>
    public static IEnumerable<string> Presets => Resources.List(Prefix, ".yml", typeof(InitCommand).Assembly);

    public static int Run(InitOptions options, CliContext context)
    {
        CheckOptions(options);
        var path = ChoosePath(options.Path);
        LinkPolicy.Check(InventoryInput.DirectoryOf(path));
        if (Path.Exists(path))
            throw new InputException($"{path} already exists. Name another file, such as: consulgen init staging.yml");
        if (!NamePatterns.IsNode(Path.GetFileNameWithoutExtension(path)))
            throw new InputException($"The cluster can't be named after {path}. {NamePatterns.NodeHelp}");
        return options.From.Any()
            ? CreateFromAnsible(path, new([.. options.From]), options.Servers, context)
            : CreateFromPreset(path, options.Preset ?? "ha", context);
    }

    private static void CheckOptions(InitOptions options)
    {
        if (options.Preset is { } name && !Presets.Contains(name))
            throw new InputException($"Unknown preset \"{name}\". {Suggestion.DescribeChoices(name, [.. Presets])}");
        if (options.From.Any() && options.Preset is not null)
            throw new InputException("Use only one of --from and --preset.");
        if (!options.From.Any() && options.Servers is not null)
            throw new InputException("--servers names a group of an Ansible inventory. Name that with --from.");
    }

    private static string ChoosePath(string path)
    {
        if (Path.GetExtension(path) is ".yml" or ".yaml" && !Directory.Exists(path))
            return path;
        return path == "." ? InventoryInput.DefaultPath : LocalPath.Join(path, InventoryInput.DefaultPath);
    }

    private static int CreateFromPreset(string path, string preset, CliContext context)
    {
        var inventory = Fill($"{Prefix}{preset}.yml", path, ConsulVersion.Recommended);
        Write([new SourceText(path, inventory)]);
        NoteCreated(path, version: null, context);
        NoteNextSteps("Put your hosts into it. Then generate their files, and check the result:", path, context);
        return ExitCode.Ok;
    }

    private static int CreateFromAnsible(string path, AnsibleInput ansible, string? servers, CliContext context)
    {
        var directory = InventoryInput.DirectoryOf(path);
        var exportName = Path.GetFileNameWithoutExtension(path) + ".hosts.json";
        foreach (var source in ansible.Sources)
            CheckAnsibleInventory(source, directory, context);
        ansible = ansible with { PlaybookDirectory = ChoosePlaybookDirectory(ansible, directory, context) };
        var export = AnsibleExport.Run(ansible, vaultPasswordFile: null, context);
        var relative = new AnsibleInput([.. ansible.Sources.Select(FromInventory)])
        {
            PlaybookDirectory = ansible.PlaybookDirectory is { } playbooks ? FromInventory(playbooks) : null,
        };
        var starter = CreateStarter(export, servers);
        var text = Fill("from-ansible.yml", path, starter.Version ?? ConsulVersion.Recommended)
            + starter.WriteHosts(relative, exportName);
        var input = InventoryFiles.FromText(path, text);
        var inventory = InventoryCompiler.Compile(input, new CompileOptions { ExportHosts = _ => export });

        Write([.. (inventory as CompiledInventory)?.HostExports ?? [], .. inventory.Sources]);
        foreach (var note in starter.Notes)
            context.Note(note);
        NoteCreated(path, starter.Version, context);
        if (inventory.HasErrors)
        {
            var written = InventoryCompiler.Compile(InventoryInput.Read(path, context));
            new TextFormat(context.UseColor(ColorMode.Auto)).Write([written], context.Out);
            context.Out.Flush();
            throw new DeployException($"{path} has errors. Fix them there, or in the Ansible inventory.");
        }

        NoteNextSteps("Check the roles above. Then generate the files, and check the result:", path, context);
        return ExitCode.Ok;

        string FromInventory(string other) => LocalPath.GetRelativePath(directory, other);
    }

    /// <returns>The only directory with variables beside playbooks. Null if there are none, or several.</returns>
    private static string? ChoosePlaybookDirectory(AnsibleInput ansible, string directory, CliContext context)
    {
        var found = AnsiblePlaybookVariables.FindDirectories(ansible, directory);
        const string Key = $"deploy.{AnsibleInput.PlaybookKey}";
        if (found is [var only])
        {
            context.Note($"The group_vars and host_vars in {only}/ count too. To ignore them, set {Key} to false.");
            return only;
        }

        if (found.Count > 1)
            context.Error.WriteLine(
                $"warning: {Sentences.List(found.Select(path => path + "/"))} have group_vars or host_vars, which "
                    + $"weren't read. Name the one that counts in {Key}, and run `consulgen prepare`."
            );
        return null;
    }

    /// <param name="directory">That of the new inventory.</param>
    private static void CheckAnsibleInventory(string from, string directory, CliContext context)
    {
        if (!Path.Exists(from))
            throw new InputException($"There is no file {from}.");
        if (!Directory.Exists(from))
            return;
        if (LinkPolicy.IsBelow(LinkPolicy.NameOf(directory), LinkPolicy.NameOf(from)))
            throw new InputException($"Ansible would read the new files in {from}. Put the inventory elsewhere.");
        foreach (var file in Directory.GetFiles(from).Select(LocalPath.WithSlashes).Order(StringComparer.Ordinal))
        {
            if (Path.GetExtension(file) == ".ini")
                context.Error.WriteLine($"warning: ansible-core 2.14 skips {file}. Rename it without .ini.");
            else if (Path.GetExtension(file) is ".old" or ".backup" or ".example" or ".sample")
                context.Error.WriteLine($"warning: Ansible also reads the hosts of {file}.");
        }
    }

    private static AnsibleStarter CreateStarter(string export, string? servers)
    {
        try
        {
            return new AnsibleStarter(export, servers);
        }
        catch (StarterException e)
        {
            throw new InputException($"{e.Message} Nothing was written.");
        }
    }

    /// <summary>Returns the text of an embedded starter, with what differs between inventories.</summary>
    private static string Fill(string resource, string path, ConsulVersion version)
    {
        var starter = Resources.Text(resource, typeof(InitCommand).Assembly);
        var text = starter.Replace(VersionMark, version.ToString(), StringComparison.Ordinal);
        // Each other file is named after itself, so that no two share their secrets.
        if (Path.GetFileNameWithoutExtension(path) == Path.GetFileNameWithoutExtension(InventoryInput.DefaultPath))
            text = text.Replace("consulgen: 1\n", "consulgen: 1\nname: consul\n", StringComparison.Ordinal);
        return $"{EditorSchema.Modeline}\n{InventoryId.AddTo(text, InventoryId.Create())}";
    }

    /// <summary>Writes new files, and the schema beside them. It replaces none of these files.</summary>
    private static void Write(List<SourceText> files)
    {
        if (files.Find(file => Path.Exists(file.Path)) is { } existing)
            throw new InputException($"{existing.Path} already exists. Nothing was written.");
        var schema = EditorSchema.ListOutdated(files).Where(path => !File.Exists(path));
        var texts = files.Select(file => (file.Path, file.Text));
        FileContent.CreateAll([.. texts, .. schema.Select(path => (path, InventorySchema.FileText))]);
        EditorSchema.Update(files);
    }

    /// <param name="version">The team's own. Null for the recommended one.</param>
    private static void NoteCreated(string path, ConsulVersion? version, CliContext context) =>
        context.Note(
            version is null
                ? $"Created {path} with Consul {ConsulVersion.Recommended}, the maintained release. "
                    + ConsulVersion.Tested
                : $"Created {path} with Consul {version}, as in your consul_version."
        );

    private static void NoteNextSteps(string advice, string path, CliContext context)
    {
        context.Note(advice);
        context.Note("  " + Shell.Line("consulgen", "build", path));
        context.Note("  " + Shell.Line("consulgen", "check", path));
    }
}
