using CommandLine;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli.Commands;

[Example("consulgen lint prod.yml")]
[Example("consulgen lint prod.yml --profile production --fail-on warning")]
[Example("consulgen lint consul.d")]
[CommandGroup("Check and build")]
[Verb("lint", HelpText = "Find mistakes in an inventory, or in agents' own files.")]
internal sealed class LintOptions : CommonOptions
{
    [Value(
        0,
        MetaName = "INVENTORY",
        HelpText = "Files, directories, or - for standard input. Default: inventory.yml."
    )]
    public IEnumerable<string> Inventories { get; set; } = [];

    [FindingsFormatChoices]
    [Option("format", Default = "text", HelpText = "text, json, sarif, github, gitlab or junit.")]
    public string Format { get; set; } = "text";

    [Option("fix", HelpText = "Fix what has only one solution, and report the rest.")]
    public bool Fix { get; set; }

    [Option("consul-version", MetaValue = "VERSION", HelpText = "The release that reads the agents' own files.")]
    public string? ConsulVersion { get; set; }

    [Option("baseline", MetaValue = "FILE", HelpText = "Hide findings that are in this file.")]
    public string? Baseline { get; set; }

    [Option("write-baseline", HelpText = "Write all findings to the baseline file.")]
    public bool WriteBaseline { get; set; }
}

internal sealed class FindingsFormatChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names => FindingsFormats.Names;
}

internal static class LintCommand
{
    public static int Run(LintOptions options, CliContext context)
    {
        if (!options.Inventories.Any())
            options.Inventories = [DiskSpelling.Correct(CommandOptions.DefaultInventory)];
        var format = FindingsFormats.Find(options.Format, context.UseColor(options.Color));
        if (format is null)
            return context.RefuseFormat(options.Format, FindingsFormats.Names);
        if (options.WriteBaseline && options.Baseline is null)
            throw new InputException("--write-baseline needs --baseline FILE.");

        if (options.Fix && options.Inventories.Contains("-"))
            throw new InputException("--fix can't change standard input. Name a file.");

        context = context with { CustomFile = options.Baseline };

        // Fix all inventories first, because they can share files.
        var isComplete = !options.Fix || ForEach(options, context, inventory => InventoryFixer.Run(inventory, context));
        var inventories = new List<Compilation>();
        if (isComplete)
            isComplete = ForEach(options, context, inventories.Add);
        var compilations = FindingReport.RemoveRepeated(inventories.Select(i => i.CompareWith(inventories)));

        // A baseline can't hide that an inventory can't be read.
        if (!isComplete || options.Baseline is null || compilations.Any(c => c is UnreadableInput))
        {
            var code = FindingReport.Write(compilations, format, options, context);
            if (isComplete)
                ReportSuccess(compilations, context);
            return isComplete ? code : ExitCode.Usage;
        }
        if (!options.WriteBaseline)
            return ReportNewFindings(compilations, options, options.Baseline, format, context);
        Baseline.Write(options.Baseline, compilations);
        var count = compilations.Sum(c => c.Findings.Length);
        context.Note($"Wrote {Quantity.Format(count, "finding")} to {options.Baseline}.");
        return ExitCode.Ok;
    }

    /// <summary>
    /// Runs the action for each inventory. False if an inventory can't be read. The others are still checked.
    /// </summary>
    private static bool ForEach(LintOptions options, CliContext context, Action<Compilation> action)
    {
        var isComplete = true;
        var loader = new InventoryLoader(options.Inventories, options.Profile, context)
        {
            Output = CommandOptions.DefaultOutput,
        };
        var done = new HashSet<string>(StringComparer.Ordinal);
        foreach (var path in options.Inventories)
        {
            try
            {
                if (AgentFilesInput.Matches(path, context))
                {
                    action(LintAgentFiles(path, options, context));
                    continue;
                }

                if (options.ConsulVersion is not null)
                    throw new InputException($"--consul-version is for agents' files. In {path}, set consul.version.");
                foreach (var found in loader.Load(path))
                    if (done.Add(LinkPolicy.NameOf(found.Path)))
                        action(found.Inventory);
            }
            catch (InputException e)
            {
                context.Error.WriteLine("consulgen: " + e.Message);
                isComplete = false;
            }
        }

        return isComplete;
    }

    /// <exception cref="InputException">A file can't be read, or the directory has no agent.</exception>
    private static Compilation LintAgentFiles(string path, LintOptions options, CliContext context)
    {
        var release = ConsulVersion.Parse(options.ConsulVersion ?? "");
        if (release is null && options.ConsulVersion is not null)
            throw new InputException($"--consul-version needs three numbers, such as {ConsulVersion.Recommended}.");
        var input = ImportInput.From([path]);
        if (input.Unread.Count > 0)
            throw new InputException(string.Join(' ', input.Unread.Values.Take(10)));
        var import = ImportResult.FromFiles(input.Files, release);
        foreach (var note in SkippedInput.Find(import))
            context.Note($"{note.Position}Not checked. {note.Finding.Message}");
        if (input.Ignored.Count > 0)
            context.Note($"Not checked, because Consul reads only .hcl and .json: {HostNames.Short(input.Ignored)}");
        var compilation = AgentLinter.Run(import, options.Profile)
            ?? throw new InputException(
                File.Exists(path)
                    ? $"{path} doesn't configure an agent by itself. Name its directory."
                    : $"{path} has no inventory in *.yml or *.yaml files, and no files of agents."
            );
        if (options.Fix)
            throw new InputException($"--fix changes only inventories, and {path} has agents' files.");
        foreach (var note in import.Notes.Where(n => n.Finding is { Rule: ImportRules.Todo, Span.Exists: true }))
            context.Note($"{note.Position}This check can be incomplete. {note.Finding.Message}");
        foreach (var note in import.Notes.Where(n => n.Finding.Rule == ImportRules.SeveralAgents))
            context.Note($"{note.Position}{note.Finding.Message} {note.Finding.Help}");
        if (import.Agents.Any(host => host.Consul["version"] is null))
            context.Note("The files don't show the release of Consul. To name yours, add --consul-version.");
        return BundleSuppressions.Apply(compilation, path, options.Profile, context);
    }

    private static void ReportSuccess(
        IReadOnlyList<Compilation> compilations,
        CliContext context,
        string problems = "problems"
    )
    {
        if (compilations.Any(c => c is UnreadableInput || !c.Findings.IsEmpty))
            return;
        var hosts = compilations.OfType<ResolvedInput>().SelectMany(c => c.Topology.Hosts);
        context.Note($"OK: {Topology.DescribeCount(hosts)}, no {problems}.");
    }

    private static int ReportNewFindings(
        IReadOnlyList<Compilation> compilations,
        LintOptions options,
        string path,
        IFindingsFormat format,
        CliContext context
    )
    {
        var (shown, gone) = Baseline.Read(path).Apply(compilations);
        if (gone > 0)
            context.Note(
                $"{Quantity.Format(gone, "finding")} in {path} no longer {(gone == 1 ? "exists" : "exist")}. Update it "
                    + "with --write-baseline."
            );
        var code = FindingReport.Write(shown, format, options, context);
        ReportSuccess(shown, context, "new problems");
        return code;
    }
}

/// <summary>Writes the suggested fixes into the files of an inventory, for <c>lint --fix</c>.</summary>
internal static class InventoryFixer
{
    /// <exception cref="InputException">The inventory cannot be read or written.</exception>
    public static void Run(Compilation inventory, CliContext context)
    {
        // Compile it again, because the fixes of another inventory can have changed its base.
        foreach (var (source, count) in Fixer.Run(inventory.Edit(file => file)).Where(file => file.Count > 0))
        {
            if (!File.Exists(source.Location) || !InputFile.IsFile(source.Location))
                throw new InputException($"--fix can't write to {source.Path}, because it isn't a regular file.");
            Write(source.Location, source.Text);
            context.Note($"{source.Path}: fixed {Quantity.Format(count, "problem")}");
        }
    }

    private static void Write(string path, string text)
    {
        try
        {
            FileContent.Replace(path, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"Can't write {path}: {e.Message}");
        }
    }
}
