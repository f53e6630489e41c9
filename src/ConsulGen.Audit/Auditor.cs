using ConsulGen.Core.Consul;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Audit;

/// <summary>Runs all checks on an observed cluster. It depends on nothing else, not even on the clock.</summary>
public static class Auditor
{
    /// <summary>Loads the tables that <see cref="Run"/> would load on first use. Thread-safe.</summary>
    public static void LoadTables()
    {
        _ = LevelKey.All;
        _ = AgentKeys.Instance;
        _ = CheckCatalog.All;
        _ = KnownIssue.All;
    }

    /// <summary>
    /// Runs all checks on what was read from a cluster. A check whose data is missing counts as not checked.
    /// </summary>
    /// <param name="ignored">
    /// Names of checks, and <c>CHECK:OBJECT</c> for single objects. In a federation, an object is
    /// <c>DATACENTER/NAME</c>.
    /// </param>
    /// <param name="target">The version to upgrade to, or null.</param>
    public static AuditReport Run(ObservedCluster cluster, IReadOnlySet<string> ignored, ConsulVersion? target = null)
    {
        var model = new ClusterModel(cluster);
        var steps = target is { } version ? UpgradeStep.Find(model, version) : [];
        var findings = new List<AuditFinding>();
        var gaps = new List<SkippedCheck>();
        var applied = new List<string>();
        foreach (var check in CheckCatalog.All.Concat(steps))
            foreach (var datacenter in cluster.Datacenters)
            {
                var run = new CheckRun(check, datacenter, model);
                check.Check(datacenter, run);
                if (run.Applies)
                    applied.Add(check.Name);
                var step = (check as UpgradeStep)?.Hop.To;
                findings.AddRange(run.Findings.Select(finding => Qualify(finding, datacenter) with { Step = step }));
                foreach (var gap in run.Problems)
                    gaps.Add(new SkippedCheck(check.Name, gap.Problem, Locate(gap.Agent, datacenter)));
            }

        var objects = findings.SelectMany(f => f.Objects.Select(name => (Finding: f, Name: name))).ToList();
        var shown = objects.FindAll(found => !IsIgnored(found.Finding.Check, found.Name));
        var hidden = objects.FindAll(found => IsIgnored(found.Finding.Check, found.Name));
        var shownGaps = gaps.Where(g => !ignored.Contains(g.Check));
        return new AuditReport(cluster, Combine(shown), Combine(hidden), Combine(shownGaps))
        {
            Passed = [.. applied.Except(findings.Select(f => f.Check)).Except(gaps.Select(g => g.Check))],
            IgnoredChecks =
            [
                .. hidden.Select(f => f.Finding.Check).Union(gaps.Select(g => g.Check).Where(ignored.Contains)),
            ],
            Steps = [.. steps.Select(s => s.Hop.To)],
        };

        // An object's name can end with a description in parentheses, which `ignored` doesn't contain.
        bool IsIgnored(string check, string name) =>
            ignored.Contains(check) || ignored.Contains($"{check}:{name.Split(" (")[0]}");

        // In a federation, the names of objects get their datacenter as a prefix.
        AuditFinding Qualify(AuditFinding finding, ObservedDatacenter datacenter) =>
            finding.Kind == AuditFinding.Datacenters
                ? finding
                : finding with { Objects = [.. finding.Objects.Select(name => Locate(name, datacenter)!)] };

        string? Locate(string? name, ObservedDatacenter datacenter)
        {
            if (cluster.Datacenters.Count == 1)
                return name;
            if (name is null)
                return datacenter.Name;
            return $"{datacenter.Name}/{name}";
        }
    }

    /// <summary>
    /// Merges findings that differ only in their objects. The worst come first, and within a severity, they keep the
    /// order of the catalog.
    /// </summary>
    private static ImmutableArray<AuditFinding> Combine(IEnumerable<(AuditFinding Finding, string Name)> objects) =>
        [
            .. objects
                .GroupBy(o => o.Finding with { Objects = [] }, o => o.Name)
                .Select(cause => cause.Key with { Objects = [.. cause.Distinct()] })
                .OrderByDescending(f => f.Severity),
        ];

    private static ImmutableArray<NotChecked> Combine(IEnumerable<SkippedCheck> gaps) =>
        [
            .. gaps.GroupBy(g => g.Problem)
                .Select(skipped => new NotChecked(
                    skipped.Key,
                    [.. skipped.Select(g => g.Check).Distinct()],
                    [.. skipped.Select(g => g.Place).OfType<string>().Distinct()]
                )),
        ];

    private sealed record SkippedCheck(string Check, string Problem, string? Place);
}

/// <summary>One cause, with all objects that it affects. Names from the cluster aren't sanitized.</summary>
/// <param name="Kind">What the objects are, such as "servers".</param>
public sealed record AuditFinding(
    string Check,
    Severity Severity,
    string Message,
    string Help,
    string Kind,
    ImmutableArray<string> Objects
)
{
    public const string Datacenters = "datacenters";

    /// <summary>The step of the upgrade at which it matters. Null for a problem of today.</summary>
    public ConsulVersion? Step { get; init; }
}

/// <summary>Checks that lack data for the same reason.</summary>
/// <param name="Places">The agents or datacenters that it is about. Empty for the whole cluster.</param>
public sealed record NotChecked(string Reason, ImmutableArray<string> Checks, ImmutableArray<string> Places);

/// <summary>The result of an audit: findings, and the checks that passed, were ignored or couldn't run.</summary>
/// <param name="Findings">The worst first.</param>
public sealed record AuditReport(
    ObservedCluster Cluster,
    ImmutableArray<AuditFinding> Findings,
    ImmutableArray<AuditFinding> Ignored,
    ImmutableArray<NotChecked> NotChecked
)
{
    /// <summary>Checks that saw all their data, and found nothing. Those that don't apply aren't listed.</summary>
    public ImmutableArray<string> Passed { get; init; } = [];

    /// <summary>Checks whose findings or missing data are ignored.</summary>
    public ImmutableArray<string> IgnoredChecks { get; init; } = [];

    /// <summary>The versions that an upgrade goes through. Empty without a target.</summary>
    public ImmutableArray<ConsulVersion> Steps { get; init; } = [];
}
