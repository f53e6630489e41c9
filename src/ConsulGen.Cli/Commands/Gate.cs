using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

/// <summary>Does the work of <c>lint</c>, <c>build --check</c> and <c>plan</c> on the same compilations.</summary>
/// <param name="git">Null without <c>--base</c>.</param>
internal sealed class Gate(CheckOptions options, GitRevision? git, CliContext context)
{
    private readonly Baseline? _baseline = options.Baseline is { } path ? Baseline.Read(path) : null;

    /// <param name="patterns">Paths, which can have <c>*</c> and <c>?</c>.</param>
    /// <exception cref="InputException">Git can't answer, or a file can't be read.</exception>
    public List<InventoryResult> Run(List<string> patterns)
    {
        var changes = git is null
            ? ReadWorkTree(patterns)
            : InventoryChange.FromGit(git, patterns, options.Output, context);
        var current = changes.Where(c => c.New is not null).Select(c => new LoadedInventory(c.InventoryPath, c.New!));
        if (!options.NoBundle)
            InventoryLoader.RequireDistinctNames(current.DistinctBy(loaded => LinkPolicy.NameOf(loaded.Path)));

        var skipped = git is null ? [] : new SkippedClusters(git, changes, options.Output).Find(patterns);
        var results = changes.Where(change => !SkippedClusters.IsAmong(change, skipped)).Select(Check).ToList();
        foreach (var (name, problem) in skipped)
            results.Add(new InventoryResult(LocalPath.Join(options.Output, name), null) { Problem = problem });
        if (results.Count == 0)
            throw new InputException($"There is no inventory in {string.Join(", ", patterns)}.");
        return results;
    }

    /// <summary>Compares one inventory with its generated files and, with <c>--base</c>, its old version.</summary>
    public InventoryResult Check(InventoryChange change)
    {
        change = change with { New = ApplyBaseline(change.New) };
        var path = change.InventoryPath;
        if (change.New is { Topology: null })
            return new InventoryResult(path, change.New);
        if (change.Old is { Topology: null } or { HasErrors: true, Topology.Datacenters.IsEmpty: true })
            return new InventoryResult(path, change.New) { Problem = DescribeUnreadableBase(change.Old) };

        // The new bundle is rendered once, and compared with both the work tree and the old commit.
        var committed = git is null ? null : new CommittedFiles(git, options.Output).FindBundle(change);
        var changedPaths = new ConcurrentQueue<string>();
        var problem = FindOutdated(change, file =>
        {
            if (committed?.Contains(file) is false)
                changedPaths.Enqueue(file.Path);
        });
        var plan = options.Base is null
            ? null
            : PlanCommand.CreatePlan(change, git, options, committed, options.NoBundle ? null : changedPaths);
        return new InventoryResult(path, change.New)
        {
            Problem = problem,
            Plan = plan,
            BaseFindings = change.Old?.Findings ?? [],
        };
    }

    public int ChooseExitCode(GateResult result)
    {
        if (result.Inventories.Any(inventory => inventory.IsUnreadable))
            return ExitCode.Usage;
        var findings = result.Inventories.SelectMany(inventory => inventory.CountedFindings);
        if (result.Verdict == Verdict.Blocked || findings.Any(finding => finding.Severity >= options.FailOn))
            return ExitCode.GateFails;
        if (result.Inventories.Any(inventory => inventory.Problem?.Severity >= options.FailOn))
            return ExitCode.GateFails;
        var plans = result.Inventories.Select(inventory => inventory.Plan).OfType<ChangePlan>();
        return PlanCommand.ChooseExitCode([.. plans], options);
    }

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
        var inventories = new InventoryLoader(paths, options.Profile, context) { Output = options.Output }.LoadAll();
        var all = inventories.ConvertAll(loaded => loaded.Inventory);
        return inventories.ConvertAll(file => new InventoryChange(file.Path, null, file.Inventory.CompareWith(all)));
    }

    /// <summary>Errors stay, because an inventory with an error can't be built or deployed.</summary>
    private Compilation? ApplyBaseline(Compilation? inventory)
    {
        if (inventory is null || _baseline is null)
            return inventory;
        var shown = _baseline.Apply([inventory]).Compilations[0].Findings.ToHashSet();
        var findings = inventory.Findings.Where(f => f.Severity == Severity.Error || shown.Contains(f));
        return inventory with { Findings = [.. findings] };
    }

    private GateProblem? FindOutdated(InventoryChange change, Action<BundleFile> onFile)
    {
        if (change.New is not { Topology: { } topology, HasErrors: false } inventory)
            return null;
        var secrets = new SecretsArguments(topology, change.InventoryPath);
        var check = new GeneratedFilesCheck(secrets, options.Output, options.AllowDowngrade, context);
        var bundle = options.NoBundle ? null : BundleLocation.Build(inventory, change.InventoryPath, options.Output);
        var problem = check.FindOutdated(bundle, onFile);
        if (problem?.Rule != GateRule.BundleOutdated || Directory.Exists(options.Output))
            return problem;
        return problem with
        {
            Message = $"There is no `{options.Output}`. If you don't commit bundles, use `--no-bundle`.",
            Details = [],
        };
    }
}
