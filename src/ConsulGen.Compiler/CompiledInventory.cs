using System.Diagnostics.CodeAnalysis;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>An inventory that could be read. Without errors, it builds a bundle.</summary>
public record CompiledInventory : ResolvedInput
{
    internal CompiledInventory(Compilation files)
        : base(files) { }

    /// <inheritdoc cref="InventoryDocument.Trees"/>
    public required IReadOnlyDictionary<SourceText, YamlMapping?> Trees { get; init; }

    /// <summary>What the author wrote.</summary>
    public required Inventory Inventory { get; init; }

    /// <summary>The inventory as a deployment records it.</summary>
    public required InventorySource Source { get; init; }

    /// <summary>The new content of the files of <c>hosts_from</c>. Empty unless the hosts were exported.</summary>
    public ImmutableArray<SourceText> HostExports { get; internal init; } = [];

    /// <summary>The files of <c>hosts_from</c> that are exports of <c>deploy.ansible_inventory</c>.</summary>
    public ImmutableArray<string> AnsibleExports { get; internal init; } = [];

    /// <summary>
    /// Whether the inventory lacks hosts or definitions, as a base can. It is false if the hosts are missing only
    /// because their export is broken.
    /// </summary>
    public bool IsIncomplete
    {
        get
        {
            if (Findings.Any(f => f.Rule == HostsFrom.Rule))
                return false;
            if (Inventory.Datacenters.All(d => d.Hosts.IsEmpty))
                return true;
            return !Inventory.HasName && Findings.Any(f => LintSettings.Rules[f.Rule].ReportsUndefined);
        }
    }

    public override Compilation CompareWith(IEnumerable<Compilation> inventories)
    {
        var others = inventories
            .OfType<CompiledInventory>()
            .Where(other => !Extends(other) && !other.Extends(this))
            .Select(other => other.Topology)
            .Where(other => other.Name != Topology.Name && InventoryOverlap.Concerns(Topology, other))
            .ToList();
        return others.Count == 0 ? this : InventoryCompiler.Compile(Input, Options with { OtherClusters = others });
    }

    /// <summary>Creates the bundle, or returns null if there are errors.</summary>
    /// <param name="deploy">Null for only the generated files, without the programs that install them.</param>
    /// <param name="vendor">Adds the engine and what it reads, also without <c>deploy.vendor</c>.</param>
    /// <param name="output">The <see cref="Topology.OutputPath"/> for the README. Null for the usual one.</param>
    public Bundle? Build(IDeployEmitter? deploy = null, bool vendor = false, string? output = null) =>
        HasErrors ? null : BundleBuilder.Build(Topology.WithOutput(output), deploy, Source, vendor, isForReview: true);

    /// <summary>Resolves the <c>deploy/source.json</c> of an earlier deployment. Null if it can't be read.</summary>
    /// <remarks>
    /// It is only linted if this inventory has a finding that could be new. Errors of <c>lint</c> count as suppressed,
    /// because the source lacks the comments that suppress them.
    /// </remarks>
    public DeployedInventory? CompileDeployed(string source)
    {
        if (Source.ParseEarlier(source) is not var (inventory, reader))
            return null;
        var input = new InventoryFiles([inventory], Topology.Name, reader);
        if (InventoryCompiler.Compile(input, new CompileOptions { Lint = false }) is not CompiledInventory deployed)
            return null;

        // Lint the deployed inventory only if there are findings to compare with its own.
        var linted = Findings.Any(IsWarning) || !Suppressed.IsEmpty ? InventoryCompiler.Compile(input) : deployed;
        var findings = deployed.Findings.RemoveAll(IsWarning).AddRange(linted.Findings.Where(IsWarning));
        var suppressed = linted.Suppressed.AddRange(linted.Findings.Where(f => f.Severity == Severity.Error));
        return new DeployedInventory(deployed) { Findings = findings, Suppressed = suppressed };

        static bool IsWarning(Finding finding) => finding.Severity == Severity.Warning;
    }

    private bool Extends(Compilation other) => Bases.Any(file => other.Sources.Any(file.IsSameFile));
}

/// <summary>The cluster's record of an inventory, from <see cref="CompiledInventory.CompileDeployed"/>.</summary>
public sealed record DeployedInventory : CompiledInventory
{
    [SetsRequiredMembers]
    internal DeployedInventory(CompiledInventory recorded)
        : base(recorded) { }
}
