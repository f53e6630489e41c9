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
    internal CompiledInventory(ParsedFiles parsed, InventoryChecks checks)
        : base(parsed) => Checks = checks;

    /// <inheritdoc cref="InventoryDocument.Trees"/>
    public required IReadOnlyDictionary<SourceText, YamlMapping?> Trees { get; init; }

    /// <summary>What the author wrote.</summary>
    public required Inventory Inventory { get; init; }

    /// <summary>The inventory as a deployment records it.</summary>
    public required InventorySource Source { get; init; }

    /// <summary>
    /// The new content of the files of <c>hosts_from</c>. Empty unless the hosts were exported, and if it has a secret.
    /// </summary>
    public ImmutableArray<SourceText> HostExports
    {
        get => Findings.Any(RefusesSecret) ? [] : field;
        internal init;
    } = [];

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

    internal InventoryChecks Checks { get; init; }

    private bool IsOldVersion { get; init; }

    public override Compilation CompareWith(IEnumerable<Compilation> inventories)
    {
        var clusters = inventories.OfType<CompiledInventory>().Where(other => other.Topology.Name != Topology.Name);
        var overlaps = new FindingBag();
        var unrelated = clusters.Where(other => !Extends(other) && !other.Extends(this));
        InventoryOverlap.Report(Topology, unrelated.Select(other => other.Topology), overlaps);
        InventoryOverlap.ReportInherited(Topology, clusters.Where(Extends).Select(other => other.Topology), overlaps);
        return overlaps.Findings.Count == 0 ? this : Report(Checks.Add(found => found.Add(overlaps)));
    }

    public override CompiledInventory FinishChecks() => Checks.Pass is null ? this : Report(Checks.Finish());

    public override CompiledInventory AsOldVersion(Compilation? next = null)
    {
        var findings = next?.Findings.Where(f => f.Severity != Severity.Error).Concat(next.Suppressed) ?? [];
        var guards = RuleCatalog.Rules.Where(rule => !rule.AllowsRendering).Select(rule => rule.Name);
        return (this with { IsOldVersion = true }).Lint(guards.Concat(findings.Select(finding => finding.Rule)));
    }

    /// <summary>Adds the findings of some rules to an inventory that was compiled without linting.</summary>
    public CompiledInventory Lint(IEnumerable<string> rules) => FinishChecks().StartChecks(rules).FinishChecks();

    /// <summary>Creates the bundle, or returns null if there are errors.</summary>
    /// <param name="deploy">Null for only the generated files, without the programs that install them.</param>
    /// <param name="vendor">Adds the engine and what it reads, also without <c>deploy.vendor</c>.</param>
    /// <param name="output">The <see cref="Topology.OutputPath"/> for the README. Null for the usual one.</param>
    public Bundle? Build(IDeployEmitter? deploy = null, bool vendor = false, string? output = null) =>
        HasErrors
            ? null
            : BundleBuilder.Build(Topology.WithOutput(output), deploy, Source, vendor, isForReview: true, Checks.Pass);

    /// <summary>Resolves the <c>deploy/source.json</c> of an earlier deployment. Null if it can't be read.</summary>
    public DeployedInventory? CompileDeployed(string source)
    {
        if (Source.ParseEarlier(source) is not var (inventory, reader))
            return null;
        var input = new InventoryFiles([inventory], Topology.Name, reader);
        var deployed = InventoryCompiler.Compile(input, new CompileOptions { Lint = false });
        return deployed is CompiledInventory readable ? new DeployedInventory(readable.AsOldVersion()) : null;
    }

    /// <summary>Runs the rules on the topology. Their checks of files wait for <see cref="FinishChecks"/>.</summary>
    internal CompiledInventory StartChecks(IEnumerable<string> rules)
    {
        // Only all rules together show which suppressions are unused.
        var wanted = rules.ToList();
        return Report(Checks.Start(this, wanted.Contains(Linter.UnusedSuppression) ? LintSettings.Rules.Keys : wanted));
    }

    private static bool RefusesSecret(Finding finding) =>
        finding is { Rule: EncryptedVariables.Rule or SecretInBundle.Rule, Severity: Severity.Error };

    /// <summary>Applies the inventory's severities and suppressions to what the checks have found.</summary>
    private CompiledInventory Report(InventoryChecks checks)
    {
        var shown = Linter.Finish(checks.Found, LintSettings, checks.Suppressions, checks.IsComplete);
        var suppressed = Linter.FindSuppressed(checks.Found, LintSettings, checks.Suppressions);
        return this with
        {
            Checks = checks,
            Findings = [.. FindingDisplay.Prepare(shown.Where(finding => !IsTolerated(finding)), this)],
            Suppressed = [.. FindingDisplay.Prepare(suppressed.Concat(shown.Where(IsTolerated)), this)],
        };

        bool IsTolerated(Finding finding) =>
            IsOldVersion && finding.Severity == Severity.Error && LintSettings.Rules[finding.Rule].AllowsRendering;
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
