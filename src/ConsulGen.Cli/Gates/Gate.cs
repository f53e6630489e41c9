using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Does the work of <c>lint</c>, <c>build --check</c> and <c>plan</c> on the same compilations.</summary>
internal sealed class Gate
{
    private readonly GateSettings _settings;
    private readonly CliContext _context;
    private readonly Baseline? _baseline;
    private readonly ChangeReview _review;

    /// <summary>Null without <c>--base</c>.</summary>
    private readonly GitRevision? _git;

    public Gate(GateSettings settings, CliContext context)
    {
        _settings = settings;
        _context = context;
        _baseline = settings.Baseline is { } path ? Baseline.Read(path) : null;
        _git = settings.Base is { } revision ? new GitRevision(context.Git, revision, settings.Profile) : null;
        _review = new ChangeReview(settings, _git);
    }

    /// <param name="patterns">Paths, which can have <c>*</c> and <c>?</c>. Empty for all inventories.</param>
    /// <exception cref="InputException">Git can't answer, or a file can't be read.</exception>
    public GateResult Run(List<string> patterns)
    {
        if (patterns.Count > 0)
            return Summarize(CheckAll(patterns));
        var bundled = new BundledInventories(_settings.Output, _git);
        var results = CheckAll(DefaultInventories.ListPatterns(_settings, _git, bundled, _context));
        return Summarize([.. results, .. bundled.ListSkipped(results)]);

        GateResult Summarize(List<InventoryResult> all) =>
            new(all, _settings.ComparesBundles)
            {
                OnlyCountsWarnings = _settings is { Base: null, FailOn: > Severity.Warning },
            };
    }

    public int ChooseExitCode(GateResult result)
    {
        if (result.Inventories.Any(inventory => inventory.IsUnreadable))
            return ExitCode.Usage;
        var findings = result.Inventories.SelectMany(inventory => inventory.CountedFindings);
        if (result.Verdict == Verdict.Blocked || findings.Any(finding => finding.Severity >= _settings.FailOn))
            return ExitCode.GateFails;
        if (result.Inventories.Any(inventory => inventory.Problem?.Severity >= _settings.FailOn))
            return ExitCode.GateFails;
        var plans = result.Inventories.Select(inventory => inventory.Plan).OfType<ChangePlan>();
        return _review.ChooseExitCode([.. plans]);
    }

    private List<InventoryResult> CheckAll(List<string> patterns)
    {
        var changes = _git is null
            ? ReadWorkTree(patterns)
            : InventoryChange.FromGit(_git, patterns, _settings.Output, _context, defersFileChecks: true);
        var current = changes.Where(c => c.New is not null).Select(c => new LoadedInventory(c.InventoryPath, c.New!));
        if (_settings.ComparesBundles)
            InventoryLoader.RequireDistinctNames(current.DistinctBy(loaded => LinkPolicy.NameOf(loaded.Path)));

        var skipped = _git is null ? [] : new SkippedClusters(_git, changes, _settings.Output).Find(patterns);
        var results = changes.Where(change => !SkippedClusters.IsAmong(change, skipped)).Select(Check).ToList();
        foreach (var (name, problem) in skipped)
            results.Add(new InventoryResult(LocalPath.Join(_settings.Output, name), null) { Problem = problem });
        if (results.Count == 0)
            throw new InputException($"There is no inventory in {string.Join(", ", patterns)}.");
        return results;
    }

    /// <summary>Compares one inventory with its generated files and, with <c>--base</c>, its old version.</summary>
    public InventoryResult Check(InventoryChange change)
    {
        var path = change.InventoryPath;
        if (change.New is UnreadableInput)
            return new InventoryResult(path, Finish(change.New));
        if (change.Old is UnreadableInput or CompiledInventory { HasErrors: true, Topology.Datacenters.IsEmpty: true })
            return new InventoryResult(path, Finish(change.New)) { Problem = DescribeUnreadableBase(change.Old) };

        // The new bundle is rendered once: for its checks, the work tree and the old commit.
        var committed = _review.FindBundle(change);
        var changedPaths = new ConcurrentQueue<string>();
        var problem = FindOutdated(change, file =>
        {
            if (committed?.Contains(file) is false)
                changedPaths.Enqueue(file.Path);
        });
        change = change with { New = Finish(change.New) };
        if (change.New is { HasErrors: true })
            problem = null;
        var plan = _git is null && change.Old is null
            ? null
            : _review.CreatePlan(change, committed, _settings.ComparesBundles ? changedPaths : null);
        return new InventoryResult(path, change.New)
        {
            // The command that exports the hosts also builds the bundle.
            Problem = problem is null || problem.Rule == GateRule.BundleOutdated
                ? _review.FindStaleExport(change)?.ToProblem() ?? problem ?? FindOldExport(change)
                : problem,
            Plan = plan,
        };
    }

    /// <summary>Only a warning, because many edits in Ansible change no host, and no change is being judged.</summary>
    private GateProblem? FindOldExport(InventoryChange change) =>
        _git is null
        && change.New is CompiledInventory { HasErrors: false } inventory
        && StaleExport.FindAlone(inventory, change.InventoryPath, _settings.Output, _context) is { } stale
            ? stale.ToProblem() with { Severity = Severity.Warning }
            : null;

    private static GateProblem DescribeUnreadableBase(Compilation old) =>
        new(
            GateRule.BaseUnreadable,
            "There is no plan, because the base revision has no readable inventory to compare with.",
            "Run `consulgen check` with the last deployed commit as `--base`, and review that plan."
        )
        {
            Details = [.. old.Findings.Select(f => $"{f.Span.Path}:{f.Span.Line}:{f.Span.Column}: {f.Message}")],
        };

    private List<InventoryChange> ReadWorkTree(List<string> patterns)
    {
        var paths = patterns.SelectMany(pattern => PathPattern.Expand(pattern)).ToList();
        var loader = new InventoryLoader(paths, _settings.Profile, _context)
        {
            Output = _settings.Output,
            DefersFileChecks = true,
        };
        var inventories = loader.LoadAll();
        var all = inventories.ConvertAll(loaded => loaded.Inventory);
        return inventories.ConvertAll(file => new InventoryChange(file.Path, null, file.Inventory.CompareWith(all)));
    }

    /// <summary>
    /// Finishes the checks, and applies the baseline. Errors stay, because such an inventory can't be built.
    /// </summary>
    private Compilation? Finish(Compilation? inventory)
    {
        inventory = inventory?.FinishChecks();
        if (inventory is null || _baseline is null)
            return inventory;
        var errors = inventory.Findings.Where(finding => finding.Severity == Severity.Error).ToList();
        var others = inventory with { Findings = inventory.Findings.RemoveRange(errors) };
        var shown = errors.Concat(_baseline.Apply([others]).Compilations[0].Findings);
        return inventory with { Findings = [.. shown.Order(Comparer<Finding>.Create(Finding.Compare))] };
    }

    private GateProblem? FindOutdated(InventoryChange change, Action<BundleFile> onFile)
    {
        if (change.New is not CompiledInventory { Topology: var topology, HasErrors: false } inventory)
            return null;
        var secrets = new SecretsArguments(topology, change.InventoryPath);
        var check = new GeneratedFilesCheck(secrets, _settings.Output, _settings.AllowsDowngrade, _context);
        var bundle = _settings.ComparesBundles
            ? BundleLocation.Build(inventory, change.InventoryPath, _settings.Output)
            : null;
        var problem = check.FindOutdated(bundle, onFile);
        if (problem?.Rule != GateRule.BundleOutdated || Directory.Exists(_settings.Output))
            return problem;
        return problem with
        {
            Message = $"There is no `{_settings.Output}`. If you don't commit bundles, use `--no-bundle`.",
            Details = [],
        };
    }
}
