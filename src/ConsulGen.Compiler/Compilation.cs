using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>
/// A result of <see cref="InventoryCompiler"/>. Each kind has the files that were read, and their findings.
/// </summary>
public closed record Compilation
{
    private protected Compilation(ParsedFiles parsed)
    {
        Parsed = parsed;
        LintSettings = new LintSettings(parsed.Options.Profile);
        Files = parsed.YamlFiles;
    }

    public CompileOptions Options => Parsed.Options;

    /// <summary>The inventory's <c>lint</c> block, which knows the rule of each finding.</summary>
    public LintSettings LintSettings { get; internal init; }

    /// <inheritdoc cref="ParsedFiles.Sources"/>
    public ImmutableArray<SourceText> Sources => Parsed.Sources;

    /// <inheritdoc cref="ParsedFiles.Bases"/>
    public ImmutableArray<SourceText> Bases => Parsed.Bases;

    /// <summary>The bases, the other sources, and the files that they name. Lists of hosts are masked.</summary>
    public ImmutableArray<SourceText> Files { get; internal init; }

    /// <summary>The findings of all stages, sorted by position, without duplicates.</summary>
    public ImmutableArray<Finding> Findings { get; init; } = [];

    /// <summary>The errors and warnings that the inventory ignores or lowers, with their original severity.</summary>
    public ImmutableArray<Finding> Suppressed { get; internal init; } = [];

    /// <summary>The positions of secrets in the inventory. Reports don't show their text.</summary>
    public IReadOnlySet<SourceSpan> SecretSpans => Secrets?.Spans ?? ImmutableHashSet<SourceSpan>.Empty;

    public bool HasErrors => Findings.Any(f => f.Severity == Severity.Error);

    /// <inheritdoc cref="ParsedFiles.YamlFiles"/>
    public ImmutableArray<SourceText> YamlFiles => Parsed.YamlFiles;

    internal SecretFinder? Secrets { get; init; }

    /// <summary>The texts that it has read from files that Git ignores or encrypts.</summary>
    internal ImmutableArray<string> ProtectedTexts { get; init; } = [];

    internal ParsedFiles Parsed { get; }

    /// <inheritdoc cref="ParsedFiles.IsInAnchor"/>
    public bool IsInAnchor(SourceSpan span) => Parsed.IsInAnchor(span);

    /// <summary>Compiles the inventory again, with the default options, after changes to some of its files.</summary>
    /// <param name="edit">Gets each of <see cref="Files"/>, and returns it if it stays the same.</param>
    public Compilation Edit(Func<SourceText, SourceText> edit)
    {
        var changed = Files.Select(edit).Except(Files).ToList();
        return InventoryCompiler.Compile(Parsed.Input.Replace(changed));
    }

    /// <summary>Adds findings for the agents that other clusters' inventories define too.</summary>
    /// <param name="inventories">All that are checked together. They can include this one, and its bases.</param>
    public virtual Compilation CompareWith(IEnumerable<Compilation> inventories) => this;

    /// <summary>
    /// Adds the findings that <see cref="CompileOptions.DefersFileChecks"/> has left out. It renders only what no
    /// bundle of this inventory has rendered.
    /// </summary>
    public virtual Compilation FinishChecks() => this;

    /// <summary>
    /// This inventory as the old side of a change. A cluster can run an inventory with errors that its ConsulGen didn't
    /// have, so an error counts as suppressed if the files can be rendered despite it.
    /// </summary>
    /// <param name="next">The new side. The rules of its findings run too, so that the plan can tell new ones.</param>
    public virtual Compilation AsOldVersion(Compilation? next = null) => this;

    /// <summary>Replaces secrets in a text that contains values of the inventory.</summary>
    public string WithoutSecrets(string text) => Secrets?.Hide(text) ?? text;
}

/// <summary>An input that isn't valid YAML, HCL or JSON, or that is too large. It has only findings.</summary>
public sealed record UnreadableInput : Compilation
{
    internal UnreadableInput(ParsedFiles parsed)
        : base(parsed) { }
}

/// <summary>An input whose hosts are known, although it can have errors.</summary>
public closed record ResolvedInput : Compilation
{
    private protected ResolvedInput(ParsedFiles parsed)
        : base(parsed) { }

    /// <summary>The resolved hosts and datacenters.</summary>
    public required Topology Topology { get; init; }
}

/// <summary>Agents' own files. They can have secrets outside <see cref="Compilation.SecretSpans"/> too.</summary>
public sealed record CompiledAgentFiles : ResolvedInput
{
    internal CompiledAgentFiles(ParsedFiles parsed)
        : base(parsed) { }
}
