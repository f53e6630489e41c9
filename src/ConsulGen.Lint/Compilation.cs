namespace ConsulGen.Lint;

/// <summary>
/// Turns the text of an inventory into findings, a topology and a bundle. All commands use it. It has no side effects.
/// Each stage continues with what the one before could read, so that one run reports all problems.
/// </summary>
public sealed record Compilation
{
    public const string UnusedFileRule = "unused-file";

    private Compilation() { }

    /// <summary>The inventory's file, or the files of its directory.</summary>
    public ImmutableArray<SourceText> Sources { get; private init; } = [];

    /// <summary>The files that it extends.</summary>
    public ImmutableArray<SourceText> Bases { get; private init; } = [];

    /// <summary>The bases, the other sources, and the files that they name. Lists of hosts are masked.</summary>
    public ImmutableArray<SourceText> Files { get; private init; } = [];

    /// <summary>Sorted by position, without duplicates.</summary>
    public ImmutableArray<Finding> Findings { get; init; } = [];

    /// <summary>Null if the input isn't valid YAML.</summary>
    public Inventory? Inventory { get; private init; }

    /// <summary>Null if the input isn't valid YAML.</summary>
    public Topology? Topology { get; private init; }

    /// <summary>The positions of secrets in the inventory. Reports don't show their text.</summary>
    public IReadOnlySet<SourceSpan> SecretSpans { get; private init; } = ImmutableHashSet<SourceSpan>.Empty;

    /// <summary>Whether its files are those of agents. These can have secrets at other positions too.</summary>
    public bool IsOfAgentFiles { get; private init; }

    /// <summary>Null if the input isn't valid YAML.</summary>
    public InventorySource? Source { get; private init; }

    /// <summary>The new content of the files of <c>hosts_from</c>. Empty unless the hosts were exported.</summary>
    public ImmutableArray<SourceText> HostExports { get; private init; } = [];

    private SecretFinder? Secrets { get; init; }

    private FileReader? Reader { get; init; }

    /// <summary>The bundle's name if the inventory has none.</summary>
    private string DefaultName { get; init; } = "";

    public bool HasErrors => Findings.Any(f => f.Severity == Severity.Error);

    /// <summary>Whether it lacks hosts or definitions, as a base can. False if an export of hosts is broken.</summary>
    public bool IsIncomplete =>
        Inventory is { } inventory
        && Findings.All(f => f.Rule != HostsFrom.Rule)
        && (
            inventory.Datacenters.All(d => d.Hosts.IsEmpty)
            || (!inventory.HasName && Findings.Any(f => f.Rule.Split('-') is ["missing", "key"] or ["undefined", ..]))
        );

    /// <summary>Loads the tables that <see cref="Run"/> would load on first use. Thread-safe.</summary>
    public static void LoadTables() =>
        _ = (LevelKey.All, new InventorySchema(), AgentKeys.Instance, RuleCatalog.All, KnownIssue.All);

    /// <param name="sources">At least one file, in the order of their names.</param>
    /// <param name="defaultName">The bundle's name if the inventory has none.</param>
    /// <param name="read">Reads the files that the inventory names. Without it, templates and policies are skipped.
    /// </param>
    /// <param name="lint">False for commands that only show the topology. Findings then include only mistakes that
    /// affect it, such as unknown keys.</param>
    /// <param name="expected">Files that get a finding if nothing names them.</param>
    /// <param name="export">Exports the hosts from Ansible again. Only <c>prepare</c> and <c>apply</c> do.</param>
    public static Compilation Run(
        IReadOnlyList<SourceText> sources,
        string defaultName,
        Profile profile = Profile.Default,
        FileReader? read = null,
        bool lint = true,
        IEnumerable<SourceText>? expected = null,
        AnsibleExporter? export = null
    )
    {
        var (findings, files) = (new FindingBag(), new ReferencedFiles(read) { Export = export });
        var document = new InventoryDocument(files, findings);
        var root = document.Read(sources);
        ImmutableArray<SourceText> yaml = [.. document.Bases, .. sources.Where(s => !document.Bases.Any(s.IsSameFile))];
        var input = new Compilation
        {
            Sources = [.. sources],
            Bases = [.. document.Bases],
            Files = yaml,
            Reader = read,
            DefaultName = defaultName,
        };
        var path = PathOf(sources, defaultName);
        if (root is null || Read(root, defaultName, path, findings, files) is not var (secrets, inventory, topology))
            return input with { Findings = FinishUnreadable(findings, profile) };
        var settings = LintSettings.Read(inventory.Lint, profile, findings);
        TodoComments.Report(yaml, findings);
        var suppressions = Suppressions.Read(yaml.SelectMany(s => YamlComments.With(s, Suppressions.Mark)), findings);
        topology = CustomFiles
            .RenderAll(topology, files, findings)
            .With(TemplateSet.Read(inventory.Templates, files, findings));
        topology = AclDefinitionReader.AddTo(topology, inventory.AclObjects, files, findings);
        ImmutableArray<SourceText> used = [.. yaml, .. document.HostLists, .. files.Content];
        foreach (var file in (expected ?? []).Where(f => !used.Any(f.IsSameFile)))
            findings.Add(
                UnusedFileRule,
                new SourceSpan(file, 1, 1, 1),
                "Nothing reads this file. Only the `.yml` and `.yaml` files of a directory are merged.",
                "Name it in `hosts_from`, or move it out of the directory."
            );
        if (lint)
            Linter.Run(topology, findings);
        NewerConsul.SoftenFindings(topology, findings);
        var all = Linter.Finish(findings, settings, suppressions);
        // These checks need all files of the bundle, so the inventory must be valid.
        if (
            !all.Any(f => f.Severity == Severity.Error)
            && (TemplateSet.Check(topology, findings) || MachineFiles.Check(topology, CustomFiles.Rule, findings))
        )
            all = Linter.Finish(findings, settings, suppressions);
        // Another inventory can use what this one doesn't need from their base.
        var shown = all.Where(f =>
                !f.Rule.StartsWith("unused-", StringComparison.Ordinal) || !input.Bases.Contains(f.Span.Source!)
            )
            .Select(f => Hide(f, secrets) with { Fix = f.Fix is { } fix && IsAllowed(fix) ? fix : null });
        return input with
        {
            Findings = [.. shown],
            Inventory = inventory,
            Topology = topology,
            Source = new InventorySource(root, files, secrets.Spans),
            HostExports = [.. document.HostExports],
            Files = [.. used.DistinctBy(file => file.Location)],
            SecretSpans = secrets.Spans,
            Secrets = secrets,
        };

        // A list of hosts is masked, and another program writes it.
        bool IsAllowed(Fix fix) => yaml.Contains(fix.Span.Source!) && !secrets.MayContainSecret(fix.Span, fix.Text);
    }

    /// <summary>Lints an inventory that was put together from agents' files, and has their positions.</summary>
    /// <param name="root">Null if no agent could be read.</param>
    /// <param name="findings">From reading the files.</param>
    /// <param name="skipped">Rules that don't apply.</param>
    public static Compilation ForAgentFiles(
        YamlMapping? root,
        IReadOnlyCollection<SourceText> files,
        FindingBag findings,
        IReadOnlySet<string> skipped,
        Profile profile
    )
    {
        var input = new Compilation { Sources = [.. files], Files = [.. files], IsOfAgentFiles = true };
        if (root is null || Read(root, "agents", ".", findings) is not var (secrets, inventory, topology))
            return input with { Findings = FinishUnreadable(findings, profile) };
        Linter.Run(topology, findings);
        NewerConsul.SoftenFindings(topology, findings);
        var comments =
            from file in files
            from line in Enumerable.Range(1, file.LineCount)
            let start = file.Line(line).IndexOf("# " + Suppressions.Mark, StringComparison.Ordinal)
            where start >= 0
            select new SourceSpan(file, line, start + 1, file.Line(line).Length - start);
        var shown = Linter
            .Finish(findings, new LintSettings(profile), Suppressions.Read(comments, findings))
            .Where(f => !skipped.Contains(f.Rule))
            .Select(f => Hide(f, secrets) with { Fix = null });
        return input with
        {
            Findings = [.. shown],
            Inventory = inventory,
            Topology = topology,
            SecretSpans = secrets.Spans,
            Secrets = secrets,
        };
    }

    /// <inheritdoc cref="Inventory.Path"/>
    private static string PathOf(IReadOnlyList<SourceText> sources, string defaultName) =>
        sources is not [var only] ? "."
        : Path.GetFileNameWithoutExtension(only.Path) == defaultName ? Path.GetFileName(only.Path)
        // Standard input has neither a name nor an extension.
        : Path.HasExtension(only.Path) ? "."
        : "inventory.yml";

    private static Finding Hide(Finding finding, SecretFinder secrets) =>
        finding with
        {
            Message = secrets.Hide(finding.Message),
            Help = finding.Help is null ? null : secrets.Hide(finding.Help),
        };

    /// <summary>Compiles the inventory again, with the default profile, after changes to some of its files.</summary>
    /// <param name="edit">Gets each of <see cref="Files"/>, and returns it if it stays the same.</param>
    public Compilation Edit(Func<SourceText, SourceText> edit)
    {
        var changed = Files.Select(edit).Except(Files).ToList();
        var read = Reader;
        return Run(
            [.. Sources.Select(Current)],
            DefaultName,
            read: read is null ? null : (path, directory) => Replace(read(path, directory))
        );

        SourceText Current(SourceText file) => changed.Find(file.IsSameFile) ?? file;

        FileResult Replace(FileResult result) => result.Text is { } file ? new(Current(file)) : result;
    }

    private static ImmutableArray<Finding> FinishUnreadable(FindingBag findings, Profile profile)
    {
        var shown = Linter.Finish(findings, new LintSettings(profile), new Suppressions());
        return shown.FirstOrDefault(f => f.Rule == Limits.Rule) is { } tooLarge ? [tooLarge] : shown;
    }

    /// <summary>Null if the inventory or its result is too large.</summary>
    private static (SecretFinder Secrets, Inventory Inventory, Topology Topology)? Read(
        YamlMapping root,
        string defaultName,
        string path,
        FindingBag findings,
        ReferencedFiles? files = null
    )
    {
        // The readers also accept invalid inventories, so all their findings are reported together.
        SchemaValidator.Validate(root, findings);
        var inventory = InventoryReader.Read(root, defaultName, findings) with { Path = path };
        UnusedSettings.Check(inventory, findings);
        if (!TopologySize.Check(inventory, findings))
            return null;
        var secrets = SecretFinder.Find(root);
        var topology = TopologyResolver.Resolve(inventory, findings, files);
        return Limits.AreExceeded(findings) ? null : (secrets, inventory, topology);
    }

    /// <summary>Replaces secrets in a text that contains values of the inventory.</summary>
    public string WithoutSecrets(string text) => Secrets?.Hide(text) ?? text;

    /// <summary>Null if there are errors.</summary>
    public Bundle? Build() => Topology is null || HasErrors ? null : BundleBuilder.Build(Topology, Source);

    /// <summary>Resolves the <c>deploy/source.json</c> of an earlier deployment. Null if it can't be read.</summary>
    /// <remarks>
    /// It is only linted if this inventory has a warning, which could be new. Errors of <c>lint</c> are left out,
    /// because the source lacks the comments that suppress them.
    /// </remarks>
    public Compilation? CompileDeployed(string source)
    {
        if (Source?.ParseEarlier(source) is not var (inventory, reader))
            return null;
        var deployed = Run([inventory], Topology!.Name, read: reader, lint: false);
        if (deployed.Topology is null)
            return null;
        var linted = Findings.Any(IsWarning) ? Run([inventory], Topology!.Name, read: reader) : deployed;
        var findings = deployed.Findings.RemoveAll(IsWarning).AddRange(linted.Findings.Where(IsWarning));
        return deployed with { Findings = findings };

        static bool IsWarning(Finding finding) => finding.Severity == Severity.Warning;
    }
}
