using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>The result of <see cref="InventoryCompiler.Compile"/>: findings, and what the inventory means.</summary>
public sealed record Compilation
{
    private readonly InventoryFiles _input;
    private readonly Lazy<Dictionary<SourceText, HashSet<int>>> _anchoredLines;

    internal Compilation(InventoryFiles input, CompileOptions options, ImmutableArray<SourceText> bases)
    {
        _input = input;
        Options = options;
        LintSettings = new LintSettings(options.Profile);
        Sources = [.. input.Sources];
        Bases = bases;
        YamlFiles = [.. bases, .. Sources.Where(source => !bases.Any(source.IsSameFile))];
        Files = YamlFiles;
        _anchoredLines = new(() => YamlFiles.ToDictionary(file => file, YamlReader.FindAnchoredLines));
    }

    public CompileOptions Options { get; }

    /// <summary>The inventory's <c>lint</c> block, which knows the rule of each finding.</summary>
    public LintSettings LintSettings { get; internal init; }

    /// <summary>The inventory's file, or the files of its directory.</summary>
    public ImmutableArray<SourceText> Sources { get; }

    /// <summary>The files that the inventory extends.</summary>
    public ImmutableArray<SourceText> Bases { get; }

    /// <summary>The bases, the other sources, and the files that they name. Lists of hosts are masked.</summary>
    public ImmutableArray<SourceText> Files { get; internal init; }

    /// <summary>The findings of all stages, sorted by position, without duplicates.</summary>
    public ImmutableArray<Finding> Findings { get; init; } = [];

    /// <summary>The errors and warnings that the inventory ignores or lowers, with their original severity.</summary>
    public ImmutableArray<Finding> Suppressed { get; internal init; } = [];

    /// <summary>Whether it is the cluster's record of an inventory, from <see cref="CompileDeployed"/>.</summary>
    public bool IsDeployedSource { get; private init; }

    /// <summary>What the author wrote, or null if the input isn't valid YAML or is too large.</summary>
    public Inventory? Inventory { get; internal init; }

    /// <summary>The resolved hosts and datacenters, or null if there is no <see cref="Inventory"/>.</summary>
    public Topology? Topology { get; internal init; }

    /// <summary>The positions of secrets in the inventory. Reports don't show their text.</summary>
    public IReadOnlySet<SourceSpan> SecretSpans => Secrets?.Spans ?? ImmutableHashSet<SourceSpan>.Empty;

    /// <summary>
    /// Whether the input is agents' own files, which can have secrets outside <see cref="SecretSpans"/> too.
    /// </summary>
    public bool FromAgentFiles { get; internal init; }

    /// <summary>The inventory as a deployment records it, or null if there is no <see cref="Inventory"/>.</summary>
    public InventorySource? Source { get; internal init; }

    /// <summary>The new content of the files of <c>hosts_from</c>. Empty unless the hosts were exported.</summary>
    public ImmutableArray<SourceText> HostExports { get; internal init; } = [];

    /// <summary>The files of <c>hosts_from</c> that are exports of <c>deploy.ansible_inventory</c>.</summary>
    public ImmutableArray<string> AnsibleExports { get; internal init; } = [];

    public bool HasErrors => Findings.Any(f => f.Severity == Severity.Error);

    /// <summary>
    /// Whether the inventory lacks hosts or definitions, as a base can. It is false if the hosts are missing only
    /// because their export is broken.
    /// </summary>
    public bool IsIncomplete
    {
        get
        {
            if (Inventory is null || Findings.Any(f => f.Rule == HostsFrom.Rule))
                return false;
            if (Inventory.Datacenters.All(d => d.Hosts.IsEmpty))
                return true;
            return !Inventory.HasName && Findings.Any(f => LintSettings.Rules[f.Rule].ReportsUndefined);
        }
    }

    /// <summary>The bases, and then the other sources.</summary>
    public ImmutableArray<SourceText> YamlFiles { get; }

    internal SecretFinder? Secrets { get; init; }

    /// <summary>Whether a position is on a line of a YAML anchor's value. The inventory must be valid YAML.</summary>
    public bool IsInAnchor(SourceSpan span) =>
        span.Source is { } file && _anchoredLines.Value.GetValueOrDefault(file)?.Contains(span.Line) is true;

    /// <summary>Compiles the inventory again, with the default options, after changes to some of its files.</summary>
    /// <param name="edit">Gets each of <see cref="Files"/>, and returns it if it stays the same.</param>
    public Compilation Edit(Func<SourceText, SourceText> edit)
    {
        var changed = Files.Select(edit).Except(Files).ToList();
        return InventoryCompiler.Compile(_input.Replace(changed));
    }

    /// <summary>Adds findings for the agents that other clusters' inventories define too.</summary>
    /// <param name="inventories">All that are checked together. They can include this one, and its bases.</param>
    public Compilation CompareWith(IEnumerable<Compilation> inventories)
    {
        if (Topology is null || FromAgentFiles)
            return this;
        var others = inventories
            .Where(other => !other.FromAgentFiles && !Extends(other) && !other.Extends(this))
            .Select(other => other.Topology)
            .OfType<Topology>()
            .Where(other => other.Name != Topology.Name && InventoryOverlap.Concerns(Topology, other))
            .ToList();
        return others.Count == 0 ? this : InventoryCompiler.Compile(_input, Options with { OtherClusters = others });
    }

    private bool Extends(Compilation other) => Bases.Any(file => other.Sources.Any(file.IsSameFile));

    /// <summary>
    /// This inventory as the old side of a change. Errors that an earlier ConsulGen didn't have count as suppressed,
    /// because the cluster can run such an inventory.
    /// </summary>
    public Compilation AsOldVersion()
    {
        var tolerated = Findings.RemoveAll(f => f.Severity != Severity.Error || !LintSettings.Rules[f.Rule].IsNewError);
        return tolerated.IsEmpty
            ? this
            : this with { Findings = Findings.RemoveRange(tolerated), Suppressed = Suppressed.AddRange(tolerated) };
    }

    /// <summary>Replaces secrets in a text that contains values of the inventory.</summary>
    public string WithoutSecrets(string text) => Secrets?.Hide(text) ?? text;

    /// <summary>Creates the bundle, or returns null if there are errors.</summary>
    /// <param name="deploy">Null for only the generated files, without the programs that install them.</param>
    /// <param name="vendor">Adds the engine and what it reads, also without <c>deploy.vendor</c>.</param>
    /// <param name="output">The <see cref="Topology.OutputPath"/> for the README. Null for the usual one.</param>
    public Bundle? Build(IDeployEmitter? deploy = null, bool vendor = false, string? output = null) =>
        Topology is null || HasErrors ? null : BundleBuilder.Build(Topology.WithOutput(output), deploy, Source, vendor);

    /// <summary>Resolves the <c>deploy/source.json</c> of an earlier deployment. Null if it can't be read.</summary>
    /// <remarks>
    /// It is only linted if this inventory has a finding that could be new. Errors of <c>lint</c> count as suppressed,
    /// because the source lacks the comments that suppress them.
    /// </remarks>
    public Compilation? CompileDeployed(string source)
    {
        if (Source?.ParseEarlier(source) is not var (inventory, reader))
            return null;
        var input = new InventoryFiles([inventory], Topology!.Name, reader);
        var deployed = InventoryCompiler.Compile(input, new CompileOptions { Lint = false });
        if (deployed.Topology is null)
            return null;

        // Lint the deployed inventory only if there are findings to compare with its own.
        var linted = Findings.Any(IsWarning) || !Suppressed.IsEmpty ? InventoryCompiler.Compile(input) : deployed;
        var findings = deployed.Findings.RemoveAll(IsWarning).AddRange(linted.Findings.Where(IsWarning));
        var suppressed = linted.Suppressed.AddRange(linted.Findings.Where(f => f.Severity == Severity.Error));
        return deployed with { Findings = findings, Suppressed = suppressed, IsDeployedSource = true };

        static bool IsWarning(Finding finding) => finding.Severity == Severity.Warning;
    }
}
