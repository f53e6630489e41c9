using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Creates the plan of a change.</summary>
public static class Planner
{
    /// <summary>
    /// Compares two inventories, and finds the risks and the order of the change. Errors block the plan.
    /// </summary>
    /// <param name="old">Null for a first start.</param>
    /// <returns>Null if one of the inventories isn't valid YAML.</returns>
    public static ChangePlan? CreatePlan(Compilation? old, Compilation next, PlanSettings? settings = null) =>
        (old?.AsOldVersion(next), next) switch
        {
            (null, CompiledInventory first) => Plan(null, first, settings ?? new()),
            (CompiledInventory before, CompiledInventory after) => Plan(before, after, settings ?? new()),
            _ => null,
        };

    /// <summary>The plan for a deleted inventory. Null if it wasn't valid YAML.</summary>
    public static ChangePlan? CreateForDeletion(Compilation old) =>
        old is not CompiledInventory { Topology: var topology }
            ? null
            : new ChangePlan(TopologyDifference.Compare(topology, topology, withFiles: false), [])
            {
                IsDeletion = true,
                After = ["Stop its agents, and delete their files and secrets. Nothing deploys or removes them now."],
            };

    private static ChangePlan Plan(CompiledInventory? old, CompiledInventory next, PlanSettings settings)
    {
        var topology = next.Topology;
        // After such an error, the topology has substitutes for the values that couldn't be read.
        var errors = next.Findings.RemoveAll(finding => finding.Severity != Severity.Error);
        if (errors.Any(error => next.LintSettings.Rules[error.Rule] is not (LintRule or CustomRule)))
        {
            var unjudged = new TopologyChange(old?.Topology ?? topology, topology, HostChanges.None);
            return new(unjudged, []) { Errors = errors };
        }

        // 1. Pair the things of both inventories, and list their differences.
        var canBuild = old?.HasErrors is not true && !next.HasErrors && !settings.Others.Values.Any(c => c.HasErrors);
        var comparingBundle = settings.CommittedBundle is { } committed && old is not null && !next.HasErrors
            ? Task.Run(() => new BundleDifference(committed, old, next, settings.DeployEmitter, settings.ChangedPaths))
            : null;
        var change = Compare(old, topology, settings, canBuild, comparingBundle);
        var bundle = comparingBundle?.GetAwaiter().GetResult();
        var objects = change.Objects;

        // 2. Order the deployment. The order of a takeover depends on what the hosts run today.
        var stages = next.HasErrors || change.IsTakeover ? [] : Schedule.Create(change, objects);

        // 3. Judge the pairs and the order, and list what no rule has judged.
        var text = old is null ? new ValueText(next) : new ValueText(old, next);
        var replaced = new ReplacedLists(old, next, change);
        var writer = new RiskWriter(text, replaced, next.LintSettings);
        var (risks, accepted) = Judge(old, next, change, stages, settings, writer);
        List<Risk> found = [.. risks, .. accepted.Select(item => item.Risk)];
        var unexplained = new UnexplainedChanges(change, text).Find(objects, bundle, settings.DeployedBy).ToList();
        var infos = next.Findings.Where(finding => finding.Severity == Severity.Info);
        var findings = new FindingPairs(old, next, change);
        var newWarnings = NewWarnings.Find(old, next, findings, found, change);
        var notJudged = new UncheckedChanges(old, next, change, findings, replaced, text);
        ImmutableArray<UncheckedChange> notChecked = next.HasErrors
            ? []
            : [.. settings.Unread, .. unexplained, .. notJudged.Find(risks, newWarnings)];
        var plan = new ChangePlan(change, risks)
        {
            Errors = errors,
            OldErrors = [.. old?.Findings.Where(f => f.Severity == Severity.Error) ?? []],
            NewWarnings = newWarnings,
            NewInfos = [.. findings.FindNew(infos)],
            Accepted = accepted,
            Changes =
            [
                .. ChangeList.Create(change, objects, text, settings.Hosts, notChecked),
                .. bundle is null ? [] : ChangeList.ForUnimportant(bundle.Meanings, text),
            ],
            Unchecked = notChecked,
        };
        if (old is not (null or DeployedInventory) && canBuild && !plan.HasChanges)
        {
            var files = BundleDifference.CompareClusterFiles(old, next, settings.DeployEmitter);
            unexplained.AddRange(new UnexplainedChanges(change, text).ForFiles(files.FindAll(f => !f.IsForEngine)));
            plan = plan with { Unchecked = [.. unexplained], Changes = [.. ChangeList.ForVendored(files)] };
        }

        // 4. Decide. Only a plan that isn't blocked says how to deploy it.
        if (plan.Verdict == Verdict.Blocked)
            return plan;
        var tasks = ManualTasks.Find(change, found, canBuild).ToLookup(t => t.Timing, t => t.Text);
        return plan with
        {
            Stages = stages,
            ChangesGenerator = bundle is not null && bundle.OldVersion != Manifest.OwnVersion,
            Approval = new(() => ComputeApproval(old?.Source, next.Source)),
            Before = [.. tasks[Timing.Before]],
            After = [.. tasks[Timing.After]],
            Deployment =
                plan.Changes.IsEmpty && tasks.Count == 0 && unexplained.Count == 0
                    ? null
                    : Deployment.Create(change, objects, settings),
        };
    }

    private static string? ComputeApproval(InventorySource? old, InventorySource next) =>
        old is null || old == next || old.Text == next.Text ? null : next.ComputeApproval(old.Text);

    /// <param name="bundle">Runs while the hosts are compared. Null without a committed bundle.</param>
    private static TopologyChange Compare(
        CompiledInventory? old,
        Topology next,
        PlanSettings settings,
        bool canBuild,
        Task<BundleDifference>? bundle
    )
    {
        var before = old?.Topology ?? new(next.Name, []);
        var replacements = settings.Others.ToImmutableDictionary(
            other => other.Key,
            other => TopologyDifference.Compare(other.Value.Topology, next, canBuild)
        );
        var hosts = TopologyDifference.CompareHosts(before, next, canBuild).ReplaceDatacenters(replacements);
        return new TopologyChange(before, next, bundle?.GetAwaiter().GetResult().AddTo(hosts) ?? hosts)
        {
            HasFiles = canBuild,
            Replacements = replacements,
            OldName = old is { Inventory.HasName: true } || settings.IsSameFile ? old?.Topology.Name : null,
            Secrets = settings.Secrets,
            Today = settings.Today is { } today ? DateTime.Parse(today, CultureInfo.InvariantCulture) : null,
        };
    }

    private static (ImmutableArray<Risk> Remaining, ImmutableArray<AcceptedRisk> Accepted) Judge(
        CompiledInventory? old,
        CompiledInventory next,
        TopologyChange change,
        ImmutableArray<Stage> stages,
        PlanSettings settings,
        RiskWriter writer
    )
    {
        ImmutableArray<RiskAcceptance> acceptances =
        [
            .. next.Inventory.Risks,
            .. settings.AcceptedRisks.Select(risk => new RiskAcceptance(risk, [], "--accept", null)),
        ];
        var earlier = old?.Inventory.Risks ?? [];
        var found = FindRisks(settings, writer, (rule, report) => rule.Check(change, report));
        var risks = AcceptedRisks.Split(found, acceptances, earlier, settings.Today);
        // The order of a blocked change would only repeat its errors.
        if (next.HasErrors || risks.Remaining.Any(risk => risk.Severity == Severity.Error))
            return risks;

        found.AddRange(FindRisks(settings, writer, (rule, report) => rule.Check(change, stages, report)));
        // A cluster can be several changes behind, so only a review knows which change an acceptance is for.
        if (old is not (null or DeployedInventory))
            found.AddRange(new AcceptanceUnused().Find(change, [.. found]));
        return AcceptedRisks.Split(found, acceptances, earlier, settings.Today);
    }

    /// <summary>Runs the rules in parallel, and returns their risks in the order of the rules.</summary>
    private static List<Risk> FindRisks(
        PlanSettings settings,
        RiskWriter writer,
        Action<RiskRule, RiskRule.Report> check
    )
    {
        var rules = RiskCatalog.Rules.Where(rule => !settings.HarmlessRisks.Contains(rule.Name)).ToList();
        var found = rules.ConvertAll(_ => new List<Risk>());
        ParallelWork.For(rules.Count, i => check(rules[i], writer.ReportTo(found[i], rules[i])), portion: 1);
        return [.. found.SelectMany(risks => risks)];
    }

    /// <summary>
    /// Turns a rule's report into a risk. It hides secrets, suggests `+` for a replaced list, and applies
    /// <c>lint.severity</c>.
    /// </summary>
    private sealed class RiskWriter(ValueText text, ReplacedLists replaced, LintSettings lint)
    {
        public RiskRule.Report ReportTo(List<Risk> risks, RiskRule rule) =>
            (level, span, message, help, hosts, issue, users, headline, objects, datacenter) =>
            {
                ImmutableArray<NamedObject> named = [.. (objects ?? []).Distinct()];
                if (replaced.FindHelp(span, named) is { } plus)
                    help = $"{plus} Otherwise: {help}";
                if (lint.RaisedRisks.TryGetValue(rule.Name, out var raised) && raised > level)
                    level = raised;
                risks.Add(
                    new Risk(rule.Name, level, span, text.Format(message), help, [.. hosts.Distinct()])
                    {
                        Issue = issue,
                        Objects = named,
                        Datacenter = datacenter,
                        Headline = headline is null ? null : text.Format(headline),
                        Users = [.. (users ?? []).Distinct().Select(u => u with { Name = text.Format(u.Name) })],
                    }
                );
            };
    }
}

/// <summary>The options of <see cref="Planner.CreatePlan"/>.</summary>
public sealed record PlanSettings
{
    /// <summary>The new inventory, for the commands that apply it.</summary>
    public string InventoryPath { get; init; } = "INVENTORY";

    /// <summary>The directory of the bundles, for the commands that a plan prints.</summary>
    public string OutputPath { get; init; } = Core.Inventories.Inventory.UsualOutput;

    /// <summary>Whether the old inventory is an earlier revision, so that its default name is the real one.</summary>
    public bool IsSameFile { get; init; }

    /// <summary>The names of risks that are accepted for one run.</summary>
    public ImmutableArray<string> AcceptedRisks { get; init; } = [];

    /// <summary>The names of risks that the running cluster rules out.</summary>
    public ImmutableArray<string> HarmlessRisks { get; init; } = [];

    /// <summary>
    /// The hosts that <c>--limit</c> selects, such as <c>dc1/web1</c>, or null for all. The list of changes then has
    /// only these, and no removals. The risks are always those of the whole change.
    /// </summary>
    public IReadOnlySet<string>? Hosts { get; init; }

    /// <summary>What datacenters run instead of the old inventory, after runs with <c>--datacenter</c>.</summary>
    public Dictionary<string, CompiledInventory> Others { get; init; } = [];

    /// <summary>Null if the old inventory has no bundle in Git.</summary>
    public ICommittedBundle? CommittedBundle { get; init; }

    /// <summary>
    /// The files of the new bundle that <see cref="CommittedBundle"/> lacks, or has with other content. Null if nobody
    /// has compared them. They only save time.
    /// </summary>
    public IReadOnlyCollection<string>? ChangedPaths { get; init; }

    /// <summary>The emitter with which <see cref="CommittedBundle"/> would be built today.</summary>
    public IDeployEmitter? DeployEmitter { get; init; }

    /// <summary>Changes outside this inventory that affect it, such as those of an Ansible inventory.</summary>
    public ImmutableArray<UncheckedChange> Unread { get; init; } = [];

    /// <summary>The indexes of the clusters whose secrets are in Git.</summary>
    public ImmutableArray<SecretsChange> Secrets { get; init; } = [];

    /// <summary>The versions of ConsulGen that have deployed the running cluster, except for this one.</summary>
    public ImmutableArray<string> DeployedBy { get; init; } = [];

    /// <summary>Such as <c>2027-01-31</c>, to find expired acceptances and certificates. Null finds none.</summary>
    public string? Today { get; init; }
}

/// <summary>What a change of the inventory does to the running cluster, and how to apply it.</summary>
/// <param name="Risks">The most severe first.</param>
public sealed record ChangePlan(TopologyChange Change, ImmutableArray<Risk> Risks)
{
    /// <summary>Errors in the new inventory, which prevent a build.</summary>
    public ImmutableArray<Finding> Errors { get; init; } = [];

    /// <summary>Errors in the old inventory. The cluster can differ from it then.</summary>
    public ImmutableArray<Finding> OldErrors { get; init; } = [];

    /// <summary>Warnings of <c>lint</c> that the old inventory doesn't have. They don't block the plan.</summary>
    public ImmutableArray<Finding> NewWarnings { get; init; } = [];

    /// <summary>Infos of <c>lint</c> that the old inventory doesn't have. They don't affect the verdict.</summary>
    public ImmutableArray<Finding> NewInfos { get; init; } = [];

    /// <summary>Risks that the new inventory accepts. They don't block the plan.</summary>
    public ImmutableArray<AcceptedRisk> Accepted { get; init; } = [];

    public ImmutableArray<Change> Changes { get; init; } = [];

    /// <summary>The parts of the change that no rule judges. They don't block the plan.</summary>
    public ImmutableArray<UncheckedChange> Unchecked { get; init; } = [];

    /// <summary>What the deployment does, in order. Empty for a blocked plan.</summary>
    public ImmutableArray<Stage> Stages { get; init; } = [];

    /// <summary>What a person must do before the deployment, in sentences.</summary>
    public ImmutableArray<string> Before { get; init; } = [];

    /// <summary>What a person must do after the deployment, in sentences.</summary>
    public ImmutableArray<string> After { get; init; } = [];

    /// <summary>The command that applies the change, or null if the plan is blocked, or if nothing changes.</summary>
    public Deployment? Deployment { get; init; }

    /// <summary>
    /// The value for <c>consulgen_approval</c>. Null if the plan is blocked, and a null value if the playbook needs
    /// none. It serializes both inventories, and few reports show it.
    /// </summary>
    public Lazy<string?>? Approval { get; init; }

    /// <summary>The Git commit of the old inventory, which the cluster needn't run. Null for a file.</summary>
    public string? Base { get; init; }

    /// <summary>Whether the inventory was deleted.</summary>
    public bool IsDeletion { get; init; }

    /// <summary>Whether another version of ConsulGen has written the committed bundle.</summary>
    public bool ChangesGenerator { get; init; }

    /// <summary>The branch that has changed the inventory since <see cref="Base"/>, or null if none has.</summary>
    public string? NewerBranch { get; init; }

    /// <summary>Whether there is something to deploy or to review. A new warning of <c>lint</c> alone isn't.</summary>
    public bool HasChanges => !Changes.IsEmpty || !Unchecked.IsEmpty;

    public bool HasManualTasks => !Before.IsEmpty || !After.IsEmpty;

    /// <summary>
    /// The most serious thing that a reviewer must read, or null if there is none. Manual tasks and accepted risks
    /// don't count.
    /// </summary>
    public Severity? HighestSeverity
    {
        get
        {
            if (Verdict == Verdict.Blocked)
                return Severity.Error;
            if (Decision is { Verdict: >= Verdict.NotChecked, IsAccepted: false } || !Unchecked.IsEmpty)
                return Severity.Warning;
            return Risks.Where(r => RiskCatalog.All[r.Rule].ManualTask is null).Max(r => (Severity?)r.Severity);
        }
    }

    /// <summary>The verdict with its worst cause.</summary>
    public Decision Decision => Decision.FromPlan(this);

    public Verdict Verdict => Decision.Verdict;
}
