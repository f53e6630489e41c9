using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Runs all rules, and combines their findings with those of earlier stages.</summary>
public static class Linter
{
    /// <summary>
    /// The largest number of findings by one rule at one position, because a range can have thousands of hosts.
    /// </summary>
    private const int MaxPerSpan = 3;

    public const string UnusedSuppression = "unused-suppression";

    /// <summary>The rules after whose findings there is no value to check.</summary>
    private static readonly ImmutableArray<string> UnusableValueRules =
        ["wrong-type", "undefined-placeholder", "invalid-placeholder"];

    /// <summary>
    /// Runs the rules in parallel, and adds their findings in a fixed order. <see cref="Finish"/> sets the severities.
    /// </summary>
    /// <param name="names">The rules to run. Null for all.</param>
    public static void Run(Topology topology, FindingBag findings, IReadOnlySet<string>? names = null)
    {
        topology = topology.AsRegistered();
        var rules = RuleCatalog.Rules.RemoveAll(rule => names?.Contains(rule.Name) is false);
        var found = rules.Select(_ => findings.CreateSibling()).ToArray();
        var indexes = Enumerable.Range(0, rules.Length);
        var keyRuleIndexes = indexes.Where(i => rules[i] is AgentKeyRule).ToList();
        var declaredRuleIndexes = indexes.Where(i => rules[i] is DeclaredKeyRule).ToList();
        // The rules for single keys share two walks over the keys. These take longest, so they start first.
        List<Action> work = [];
        if (keyRuleIndexes.Count > 0)
            work.Add(CheckKeys);
        if (declaredRuleIndexes.Count > 0)
            work.Add(CheckDeclaredKeys);
        foreach (var i in indexes.Except(keyRuleIndexes).Except(declaredRuleIndexes))
            work.Add(() => rules[i].Check(topology, ReportOf(i)));
        ParallelWork.For(work.Count, i => work[i](), portion: 1);
        foreach (var bag in found)
            findings.Add(bag);

        LintRule.Report ReportOf(int i) =>
            (span, message, help, fix, mayBeNew, isAlwaysOn, objects, cause, fileHelp, condition, hosts) =>
            {
                var finding = new Finding(rules[i].Name, Severity.Error, span, message, help)
                {
                    Fix = fix,
                    FileHelp = fileHelp,
                    IsAlwaysOn = isAlwaysOn,
                    Subject = objects is null ? Subject.None : new Subject { Objects = [.. objects] },
                    Condition = condition,
                    Cause = cause,
                };
                found[i].Add(mayBeNew ? NewerConsul.CreateWarning(span) : hosts?.AddTo(finding) ?? finding);
            };

        void CheckDeclaredKeys() =>
            DeclaredKeyRule.CheckAll(
                topology,
                declaredRuleIndexes.ConvertAll(i => ((DeclaredKeyRule)rules[i], ReportOf(i)))
            );

        void CheckKeys()
        {
            var checks = keyRuleIndexes
                .Select(i => new { Rule = (AgentKeyRule)rules[i], Report = ReportOf(i) })
                .ToArray();
            AgentKeyWalk.WalkEffective(topology, (agent, in visit) =>
            {
                foreach (var check in checks)
                    check.Rule.Check(agent, visit, check.Report);
            });
        }
    }

    /// <summary>The visible findings with their severities, sorted, without duplicates.</summary>
    /// <param name="isComplete">Whether all rules have run. Only then does it report unused suppressions.</param>
    /// <param name="select">Drops or combines some of them. The limit for a report counts only what it returns.</param>
    public static ImmutableArray<Finding> Finish(
        FindingBag findings,
        LintSettings settings,
        Suppressions suppressions,
        bool isComplete,
        Func<ImmutableArray<Finding>, ImmutableArray<Finding>>? select = null
    )
    {
        // A missing value, or one of the wrong type, also fails the checks of its content, but is only one mistake.
        var unusable = findings.Findings.Where(f => UnusableValueRules.Contains(f.Rule)).Select(ValueOf).ToHashSet();
        var shown = findings
            .Findings.Select(finding => finding.KeepFacts(fact => !suppressions.Hides(finding.Rule, fact)))
            .OfType<Finding>()
            .Where(IsShown)
            .Where(f => UnusableValueRules.Contains(f.Rule) || !unusable.Contains(ValueOf(f)))
            .Select(f => f with { Severity = settings.SeverityOf(settings.Rules[f.Rule]) ?? f.Severity })
            .ToList();
        if (isComplete)
            shown.AddRange(FindUnusedSuppressions(settings, suppressions));
        var limited = Merge(shown).GroupBy(f => (f.Rule, f.Span)).SelectMany(LimitPerPosition);
        ImmutableArray<Finding> sorted =
        [
            .. limited
                .OrderBy(f => settings.Rules[f.Rule].IsAboutReleaseAge)
                .ThenBy(f => f, Comparer<Finding>.Create(Compare)),
        ];
        sorted = select?.Invoke(sorted) ?? sorted;
        var fits = sorted.Length <= Limits.Findings && findings.FirstOmitted is null;
        return fits ? sorted : Limit(sorted, findings.FirstOmitted);

        bool IsShown(Finding finding) =>
            !settings.Ignores(finding.Rule)
            && (finding.IsAlwaysOn || settings.SeverityOf(settings.Rules[finding.Rule]) is not null);

        // A placeholder can have another value on each host.
        static (SourceSpan, SourceSpan) ValueOf(Finding finding) => (finding.Span, finding.Span.Via?.Span ?? default);
    }

    private static IEnumerable<Finding> FindUnusedSuppressions(LintSettings settings, Suppressions suppressions)
    {
        var severity = settings.SeverityOf(settings.Rules[UnusedSuppression]) ?? Severity.Warning;
        var unusedEntries = settings.Unused.Where(entry => entry.Rule != UnusedSuppression);
        foreach (var (span, rule) in suppressions.Unused.Concat(unusedEntries))
            if (!settings.Rules[rule].ComparesInventories && !settings.Ignores(UnusedSuppression))
                yield return new Finding(
                    UnusedSuppression,
                    settings.Rules[rule].IsAboutReleaseAge ? Severity.Info : severity,
                    span,
                    $"You ignore the rule `{rule}` here, but it has nothing to report. This could hide a future "
                        + "mistake.",
                    "Remove this entry from `lint.ignore`, or this `# consulgen:ignore` comment."
                );
    }

    /// <summary>The errors and warnings that the inventory hides or lowers, with their profile's severity.</summary>
    public static ImmutableArray<Finding> FindSuppressed(
        FindingBag findings,
        LintSettings settings,
        Suppressions suppressions
    )
    {
        var suppressed = new List<Finding>();
        foreach (var finding in findings.Findings)
        {
            var rule = settings.Rules[finding.Rule];
            var profile = finding.IsAlwaysOn ? Profile.Production : settings.Profile;
            if (ProfileCatalog.SeverityOf(rule, profile) is not { } original || original < Severity.Warning)
                continue;
            var isLowered = settings.Ignores(rule.Name) || settings.SeverityOf(rule) < original;
            if (finding.KeepFacts(fact => suppressions.Hides(rule.Name, fact) || isLowered) is { } hidden)
                suppressed.Add(hidden with { Severity = original });
        }

        return [.. Merge(suppressed)];
    }

    private static bool ReportsList(string rule) => RuleCatalog.All.GetValueOrDefault(rule) is { ReportsList: true };

    /// <summary>
    /// Orders findings. If a rule reports a list at one position, its findings count as equal, and keep their order.
    /// </summary>
    private static int Compare(Finding a, Finding b) =>
        a.Span == b.Span && a.Rule == b.Rule && ReportsList(a.Rule) ? 0 : Finding.Compare(a, b);

    /// <summary>
    /// Limits the number of findings. The dropped ones can be errors, so this is reported as an error.
    /// </summary>
    private static ImmutableArray<Finding> Limit(ImmutableArray<Finding> findings, Finding? leftOut)
    {
        ImmutableArray<Finding> shown = [.. findings.Take(Limits.Findings)];
        var span = findings.Length > shown.Length ? findings[shown.Length].Span : leftOut?.Span ?? SourceSpan.None;
        return shown.Add(
            new Finding(
                Limits.Rule,
                Severity.Error,
                span,
                $"The inventory has more than {Limits.Count(Limits.Findings)} findings. The rest is not shown.",
                "Fix the findings above, and run the command again."
            )
        );
    }

    /// <summary>
    /// Merges what hosts that share a line repeat. If they have their own values for a placeholder there, each is a
    /// fact. Findings without a cause can be about different things, such as two missing keys, so of those it drops
    /// only verbatim repeats.
    /// </summary>
    private static IEnumerable<Finding> Merge(IEnumerable<Finding> findings) =>
        from finding in findings
        group finding by (finding.Identity, Sentence: finding.Cause is null ? finding.Message : null) into same
        select same.All(f => f.Span.Via?.Host is null || f.Summarize is not null)
            ? Combine([.. same])
            : Finding.Combine(same, f => new Fact(f.Span, f.Span.Via?.Host), Combine);

    /// <summary>
    /// The first finding stands for all. It keeps the fix only if all have the same. If the value is that of a
    /// placeholder, the help says where it comes from.
    /// </summary>
    private static Finding Combine(List<Finding> equal)
    {
        var first = equal[0];
        if (ValueSource.Describe(equal.ConvertAll(finding => finding.Span)) is { } source)
            first = first with { Help = $"{first.Help} {source}".TrimStart() };
        return equal.TrueForAll(f => f.Fix == first.Fix) ? first : first with { Fix = null };
    }

    private static IEnumerable<Finding> LimitPerPosition(IGrouping<(string Rule, SourceSpan Span), Finding> place)
    {
        var findings = place.ToList();
        if (findings.Count <= MaxPerSpan || ReportsList(place.Key.Rule))
            return findings;
        var last = findings[MaxPerSpan - 1];
        var omitted = findings.Count - MaxPerSpan;
        var more = $"{last.Message} {Quantity.Format(omitted, "more finding")} like this "
            + $"{(omitted == 1 ? "is" : "are")} not shown.";
        return [.. findings.Take(MaxPerSpan - 1), last with { Message = more }];
    }
}
