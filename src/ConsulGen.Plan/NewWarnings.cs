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
        var unseen = Subtract(warnings, old, change).ToHashSet();
        var spread = ListSpreadLines(change);
        var added = ImmutableArray.CreateBuilder<Finding>();
        foreach (var warning in warnings)
        {
            if (IsKnownBug(warning))
                added.AddRange(ListNewBugs(warning, old?.Topology, next.Topology, risks));
            else if (unseen.Contains(warning) || spread.Contains(warning.Span))
                added.Add(warning);
        }

        return added.ToImmutable();

        bool IsKnownBug(Finding warning) => next.LintSettings.Rules[warning.Rule] is KnownBadRelease;
    }

    /// <summary>Whether a warning is about the setting whose effect a risk reports.</summary>
    private static bool Repeats(Finding warning, Risk risk) =>
        (warning.Rule, risk.Rule) switch
        {
            ("firewall-blocks-listener", "caller-locked-out") => warning.Span == risk.Span,
            ("acl-rule-narrows", "rights-lost") or ("policy-writes-state", "rights-widened") =>
                risk.Message.Contains($"\"{warning.Span.Text.Trim('"')}\"", StringComparison.Ordinal),
            ("registration-denied", "lookup-broken" or "registration-right-lost") =>
                risk.Message.Contains($"register `{warning.Span.Text.Trim('"')}`", StringComparison.Ordinal),
            ("upstream-denied", "mesh-traffic-denied") =>
                risk.Message.Contains($"access to `{warning.Span.Text}`", StringComparison.Ordinal)
                && risk.Users.Any(user => warning.Message.Contains($" {user.Name},", StringComparison.Ordinal)),
            _ => false,
        };

    /// <summary>The lines that reach a group for the first time. An old warning about one is new for it.</summary>
    private static HashSet<SourceSpan> ListSpreadLines(TopologyChange change)
    {
        var lookups = change.Pairs.Lookups.Where(lookup => lookup.Impact == LookupImpact.NewAndEmpty);
        var settings = change.Differences.Where(d => d is { Old: null, New: not null, NewHost: not null });
        return [.. lookups.Select(lookup => lookup.New.Span), .. settings.Select(setting => setting.Span)];
    }

    /// <summary>Leaves out the findings that the old inventory has too, also if it suppresses them.</summary>
    public static IEnumerable<Finding> Subtract(IEnumerable<Finding> findings, Compilation? old, TopologyChange change)
    {
        var gist = new MessageGist(change);
        var earlier = old is null ? [] : old.Findings.Concat(old.Suppressed).DistinctBy(f => (f.Span, f.Message));
        var known = earlier.CountBy(f => (f.Rule, gist.Extract(f.Message))).ToDictionary();
        foreach (var finding in findings)
        {
            var key = (finding.Rule, gist.Extract(finding.Message));
            if (known.GetValueOrDefault(key) > 0)
                known[key]--;
            else
                yield return finding;
        }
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

/// <summary>Reduces a message to what stays the same with other hosts, with more of them, or after a rename.</summary>
internal sealed partial class MessageGist(TopologyChange change)
{
    private static readonly string[] Fillers = ["and", "other", "hosts", "agents", "servers", "clients", "has", "have"];

    private HashSet<string> Skipped =>
        field ??= [
            .. Fillers,
            .. change.Old.Hosts.Concat(change.New.Hosts).SelectMany(host => new[] { host.Name, host.Datacenter }),
            .. ListRenames(change.Pairs.Instances, instance => instance.Id),
            .. ListRenames(change.Pairs.Apps, instance => instance.App.Name),
        ];

    public string Extract(string message) =>
        string.Join(' ', Word().Matches(message).Select(m => m.Value).Where(word => !Skipped.Contains(word)));

    private static IEnumerable<string> ListRenames<T>(IEnumerable<Pair<T>> pairs, Func<T, string> getName)
        where T : class =>
        from pair in pairs
        where pair.IsSuccession && getName(pair.Old) != getName(pair.New)
        from name in new[] { getName(pair.Old!), getName(pair.New!) }
        select name;

    /// <summary>Numbers and versions aren't words.</summary>
    [GeneratedRegex(@"\w*[A-Za-z]([\w.-]*\w)?")]
    private static partial Regex Word();
}
