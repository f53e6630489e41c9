namespace ConsulGen.Lint;

/// <summary>
/// Turns the text of an inventory into findings, a topology and a bundle. All commands use it. It has no side effects.
/// Each stage continues with what the one before could read, so that one run reports all problems.
/// </summary>
public sealed class Compilation
{
    private Compilation(ImmutableArray<Finding> findings, Inventory? inventory, Topology? topology)
    {
        Findings = findings;
        Inventory = inventory;
        Topology = topology;
    }

    /// <summary>The inventory's files.</summary>
    public ImmutableArray<SourceText> Sources { get; private init; } = [];

    /// <summary>Sorted by position, without duplicates.</summary>
    public ImmutableArray<Finding> Findings { get; }

    /// <summary>Null if the input isn't valid YAML.</summary>
    public Inventory? Inventory { get; }

    /// <summary>Null if the input isn't valid YAML.</summary>
    public Topology? Topology { get; }

    /// <summary>The positions of secrets in the inventory. Reports don't show their text.</summary>
    public IReadOnlySet<SourceSpan> SecretSpans { get; private init; } = ImmutableHashSet<SourceSpan>.Empty;

    private SecretFinder? Secrets { get; init; }

    public bool HasErrors => Findings.Any(f => f.Severity == Severity.Error);

    /// <param name="sources">At least one file, in the order of their names.</param>
    /// <param name="defaultName">The bundle's name if the inventory has none.</param>
    /// <param name="templates">Reads the templates of custom files. Without it, these files are skipped.</param>
    /// <param name="lint">False for commands that only show the topology. Findings then include only mistakes that
    /// affect it, such as unknown keys.</param>
    public static Compilation Run(
        IReadOnlyList<SourceText> sources,
        string defaultName,
        Profile profile = Profile.Default,
        TemplateReader? templates = null,
        bool lint = true
    )
    {
        var findings = new FindingBag();
        var readable = new List<YamlMapping>();
        var remainingNodes = Limits.Nodes;
        foreach (var source in sources)
        {
            var unread = new FindingBag();
            var document = YamlReader.Read(source, unread, ref remainingNodes);
            if (OtherFileFormat.Report(source, document, findings))
                continue;
            findings.Add(unread);
            if (document is not null)
                readable.Add(document);
        }

        if (readable.Count < sources.Count || YamlMerge.Merge(readable, findings) is not { } root)
            return Unreadable(sources, findings, profile);

        if (Read(ListAdditions.Mark(root, findings), defaultName, findings) is not var (secrets, inventory, topology))
            return Unreadable(sources, findings, profile);
        var settings = LintSettings.Read(inventory.Lint, profile, findings);
        TodoComments.Report(sources, findings);
        var suppressions = Suppressions.Read(
            sources.SelectMany(s => YamlComments.With(s, Suppressions.Mark)),
            findings
        );
        topology = CustomFiles
            .RenderAll(topology, templates, findings)
            .With(TemplateSet.Read(inventory.Templates, templates, findings));
        topology = AclDefinitionReader.AddTo(topology, inventory.AclObjects, templates, findings);
        if (lint)
            Linter.Run(topology, findings);
        var all = Linter.Finish(findings, settings, suppressions);
        // These checks need all files of the bundle, so the inventory must be valid.
        if (
            !all.Any(f => f.Severity == Severity.Error)
            && (TemplateSet.Check(topology, findings) || MachineFiles.Check(topology, CustomFiles.Rule, findings))
        )
            all = Linter.Finish(findings, settings, suppressions);
        var shown = all.Select(f =>
            f with
            {
                Message = secrets.Hide(f.Message),
                Help = f.Help is null ? null : secrets.Hide(f.Help),
                Fix = f.Fix is { } fix && secrets.MayContainSecret(fix.Span, fix.Text) ? null : f.Fix,
            }
        );
        return new Compilation([.. shown], inventory, topology)
        {
            Sources = [.. sources],
            SecretSpans = secrets.Spans,
            Secrets = secrets,
        };
    }

    private static Compilation Unreadable(IReadOnlyList<SourceText> sources, FindingBag findings, Profile profile)
    {
        var shown = Linter.Finish(findings, new LintSettings(profile), new Suppressions());
        var tooLarge = shown.FirstOrDefault(f => f.Rule == Limits.Rule);
        return new Compilation(tooLarge is null ? shown : [tooLarge], null, null) { Sources = [.. sources] };
    }

    /// <summary>Null if the inventory or its result is too large. The YAML tree isn't needed afterwards.</summary>
    private static (SecretFinder Secrets, Inventory Inventory, Topology Topology)? Read(
        YamlMapping root,
        string defaultName,
        FindingBag findings
    )
    {
        // The readers also accept invalid inventories, so all their findings are reported together.
        SchemaValidator.Validate(root, findings);
        var inventory = InventoryReader.Read(root, defaultName, findings);
        UnusedSettings.Check(inventory, findings);
        if (!TopologySize.Check(inventory, findings))
            return null;
        var topology = TopologyResolver.Resolve(inventory, findings);
        return Limits.AreExceeded(findings) ? null : (SecretFinder.Find(root), inventory, topology);
    }

    /// <summary>The same compilation with other findings.</summary>
    public Compilation With(ImmutableArray<Finding> findings) =>
        new(findings, Inventory, Topology)
        {
            Sources = Sources,
            SecretSpans = SecretSpans,
            Secrets = Secrets,
        };

    /// <summary>Replaces secrets in a text that contains values of the inventory.</summary>
    public string WithoutSecrets(string text) => Secrets?.Hide(text) ?? text;

    /// <summary>Null if there are errors.</summary>
    public Bundle? Build() => Topology is null || HasErrors ? null : BundleBuilder.Build(Topology);

    /// <summary>
    /// The bundle for containers on one machine. Null if there are errors, or if no datacenter has servers.
    /// </summary>
    public Bundle? BuildForCompose() => Topology is null || HasErrors ? null : BundleBuilder.BuildForCompose(Topology);
}
