using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>
/// The checks of an inventory that read its topology or its rendered files. Unlike the readers' checks, they run only
/// for the rules that a command asks for. It keeps all findings as they were reported, and never changes.
/// </summary>
/// <param name="Root">The merged YAML.</param>
/// <param name="Found">The findings so far, before any is suppressed or merged.</param>
internal sealed record InventoryChecks(
    YamlMapping Root,
    ReferencedFiles Files,
    Suppressions Suppressions,
    FindingBag Found
)
{
    /// <summary>What the inventory reads from files that the team protects.</summary>
    public ImmutableArray<ProtectedValue> Protected { get; init; } = [];

    /// <inheritdoc cref="InventoryDocument.HostListNames"/>
    public IReadOnlyDictionary<SourceText, SourceSpan> HostLists { get; init; } =
        ImmutableDictionary<SourceText, SourceSpan>.Empty;

    /// <summary>The rules that have been asked for.</summary>
    private ImmutableHashSet<string> Rules { get; init; } = [];

    /// <summary>The checks of files that haven't reported yet. Null if there are none.</summary>
    public FilePass? Pass { get; private init; }

    /// <summary>Whether each rule has reported all that it finds.</summary>
    public bool IsComplete => Pass is null && Rules.Contains(Linter.UnusedSuppression);

    /// <summary>Runs those of the rules that haven't run, and prepares their checks of files.</summary>
    public InventoryChecks Start(CompiledInventory inventory, IEnumerable<string> rules)
    {
        var wanted = rules.Where(rule => !Rules.Contains(rule)).ToHashSet();
        var topology = inventory.Topology;
        var searching = Task.Run(() =>
            wanted.Contains(SecretInBundle.Rule) ? WrittenSecret.Find(Root, Files, HostLists) : []
        );
        var findings = Found.Copy();
        if (wanted.Contains(UnusedSettings.Rule))
        {
            UnusedSettingCheck.Run(inventory.Inventory, topology, findings);
            MisspelledNames.Report(topology, inventory.Trees.Values, findings);
        }

        Linter.Run(topology, findings, wanted);
        var custom = inventory.LintSettings.CustomRules.RemoveAll(rule => !wanted.Contains(rule.Name));
        CustomLinter.Run(custom, topology, inventory.Secrets!, findings);

        var fileChecks = ImmutableArray.CreateBuilder<IFileCheck>();
        if (wanted.Contains(TemplateSet.Rule))
            fileChecks.Add(new TemplateCheck(topology.Templates));
        if (wanted.Contains(PathCheck.Rule))
            fileChecks.Add(new PathCheck(topology));
        if (SecretInBundle.CreateSearch(topology, searching.GetAwaiter().GetResult(), findings) is { } search)
            fileChecks.Add(search);
        var values = Protected.RemoveAll(value => !wanted.Contains(value.Rule));
        var git = inventory.Options.Lint ? inventory.Options.SecretOrigins : null;
        var origins = new ProtectedValueCheck(topology, values, git);
        findings.RemoveAll(finding => finding.Rule == SecretInBundle.Rule && origins.DecidesAbout(finding.Span));
        origins.ReportLists(findings);
        if (origins.NeedsFiles)
            fileChecks.Add(origins);
        var canRender = findings.Findings.All(finding => inventory.LintSettings.Rules[finding.Rule].AllowsRendering);
        return this with
        {
            Found = findings,
            Rules = Rules.Union(wanted),
            Pass = canRender && fileChecks.Count > 0 ? new FilePass(topology, fileChecks.ToImmutable()) : null,
        };
    }

    /// <summary>Adds the findings of <see cref="Pass"/>.</summary>
    public InventoryChecks Finish() => Pass is null ? this : Add(Pass.Finish) with { Pass = null };

    public InventoryChecks Add(Action<FindingBag> check)
    {
        var findings = Found.Copy();
        check(findings);
        return this with { Found = findings };
    }
}
