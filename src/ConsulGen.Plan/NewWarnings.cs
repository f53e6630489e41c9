using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Finds the warnings of <c>lint</c> that a change introduces.</summary>
internal static class NewWarnings
{
    /// <param name="risks">A known bug that one of them reports isn't repeated.</param>
    public static ImmutableArray<Finding> Find(
        CompiledInventory? old,
        CompiledInventory next,
        FindingPairs findings,
        List<Risk> risks,
        TopologyChange change
    )
    {
        var warnings = next.Findings.Where(f => f.Severity == Severity.Warning).ToList();
        // The risks say more about a look-up that had an answer, and about any other line that they block.
        var answers = change.Pairs.BrokenLookups.Select(lookup => lookup.New.Answer).ToHashSet();
        var broken = change.Pairs.Lookups.Where(l => answers.Contains(l.New.Answer)).Select(l => l.New.Span);
        var blocked = risks.Where(risk => risk.Severity == Severity.Error).Select(risk => risk.Span);
        var reported = broken.Concat(blocked).ToHashSet();
        warnings.RemoveAll(warning => reported.Contains(warning.Span) && !IsKnownBug(warning));
        warnings.RemoveAll(warning => risks.Exists(risk => Repeats(warning, risk)));
        // The plan lists these as not checked.
        warnings.RemoveAll(warning => warning.Rule == NewerConsul.Rule);
        var spread = ListSpreadLines(change);
        var added = ImmutableArray.CreateBuilder<Finding>();
        foreach (var warning in warnings)
        {
            if (IsKnownBug(warning))
                added.AddRange(ListNewBugs(warning, old?.Topology, next.Topology, risks));
            else if (spread.Contains(warning.Span))
                added.Add(warning);
            else if (findings.FindNew(warning) is { } unseen)
                added.Add(unseen);
        }

        return added.ToImmutable();

        bool IsKnownBug(Finding warning) => next.LintSettings.Rules[warning.Rule] is KnownBadRelease;
    }

    /// <summary>Whether a warning is about the setting whose effect a risk reports.</summary>
    private static bool Repeats(Finding warning, Risk risk) =>
        (warning.Rule, risk.Rule) switch
        {
            ("firewall-blocks-listener", "caller-locked-out") => warning.Span == risk.Span,
            ("acl-rule-narrows", "rights-lost")
            or ("policy-writes-state", "rights-widened")
            or ("registration-denied", "lookup-broken" or "registration-right-lost")
            or ("upstream-denied", "mesh-traffic-denied") =>
                !warning.Subject.Objects.IsEmpty && warning.Subject.Objects.All(risk.Objects.Contains),
            _ => false,
        };

    /// <summary>The lines that reach a group for the first time. An old warning about one is new for it.</summary>
    private static HashSet<SourceSpan> ListSpreadLines(TopologyChange change)
    {
        var lookups = change.Pairs.Lookups.Where(lookup => lookup.Impact == LookupImpact.NewAndEmpty);
        var settings = change.Differences.Where(d => d is { Old: null, New: not null, NewHost: not null });
        return [.. lookups.Select(lookup => lookup.New.Span), .. settings.Select(setting => setting.Span)];
    }

    /// <summary>The warning stands for all bugs of a version. Without an old cluster, all of them are new.</summary>
    private static IEnumerable<Finding> ListNewBugs(Finding warning, Topology? old, Topology next, List<Risk> risks)
    {
        if (old is null)
            return [warning];
        var earlier = KnownIssueMatch.Find(old).Select(match => match.Issue).ToHashSet();
        var added = KnownIssueMatch.Find(next).Where(m => m.Span == warning.Span && !earlier.Contains(m.Issue));
        // The first vulnerability stands for all of them, as in lint. Enabling ACLs would otherwise list many.
        return from match in added.DistinctBy(m => m.Issue.NeedsAttacker ? null : m.Issue)
               where !risks.Exists(risk => risk.Issue == match.Issue)
               select warning with
               {
                   Message = $"This change exposes you to a bug of Consul {match.Agent.Version}: "
                       + $"{match.Issue.Consequence} Where it occurs: {match.Issue.Condition}.",
                   Help = match.Issue.Fix(match.Agent, match.Datacenter, next),
               };
    }
}
