using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>
/// A result of <see cref="InventoryCompiler"/>. Each kind has the files that were read, and their findings.
/// </summary>
public closed record Compilation
{
    private readonly Lazy<Dictionary<SourceText, HashSet<int>>> _anchoredLines;

    private protected Compilation(InventoryFiles input, CompileOptions options, ImmutableArray<SourceText> bases)
    {
        Input = input;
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

    /// <summary>The positions of secrets in the inventory. Reports don't show their text.</summary>
    public IReadOnlySet<SourceSpan> SecretSpans => Secrets?.Spans ?? ImmutableHashSet<SourceSpan>.Empty;

    public bool HasErrors => Findings.Any(f => f.Severity == Severity.Error);

    /// <summary>The bases, and then the other sources.</summary>
    public ImmutableArray<SourceText> YamlFiles { get; }

    internal SecretFinder? Secrets { get; init; }

    private protected InventoryFiles Input { get; }

    /// <summary>Whether a position is on a line of a YAML anchor's value. The inventory must be valid YAML.</summary>
    public bool IsInAnchor(SourceSpan span) =>
        span.Source is { } file && _anchoredLines.Value.GetValueOrDefault(file)?.Contains(span.Line) is true;

    /// <summary>Compiles the inventory again, with the default options, after changes to some of its files.</summary>
    /// <param name="edit">Gets each of <see cref="Files"/>, and returns it if it stays the same.</param>
    public Compilation Edit(Func<SourceText, SourceText> edit)
    {
        var changed = Files.Select(edit).Except(Files).ToList();
        return InventoryCompiler.Compile(Input.Replace(changed));
    }

    /// <summary>Adds findings for the agents that other clusters' inventories define too.</summary>
    /// <param name="inventories">All that are checked together. They can include this one, and its bases.</param>
    public virtual Compilation CompareWith(IEnumerable<Compilation> inventories) => this;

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
}

/// <summary>An input that isn't valid YAML, HCL or JSON, or that is too large. It has only findings.</summary>
public sealed record UnreadableInput : Compilation
{
    internal UnreadableInput(InventoryFiles input, CompileOptions options, ImmutableArray<SourceText> bases)
        : base(input, options, bases) { }
}

/// <summary>An input whose hosts are known, although it can have errors.</summary>
public closed record ResolvedInput : Compilation
{
    private protected ResolvedInput(Compilation files)
        : base(files) { }

    /// <summary>The resolved hosts and datacenters.</summary>
    public required Topology Topology { get; init; }
}

/// <summary>Agents' own files. They can have secrets outside <see cref="Compilation.SecretSpans"/> too.</summary>
public sealed record CompiledAgentFiles : ResolvedInput
{
    internal CompiledAgentFiles(Compilation files)
        : base(files) { }
}
