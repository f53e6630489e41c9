using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Finds the warnings of <c>lint</c> that a change introduces.</summary>
internal static class NewWarnings
{
    /// <param name="risks">A known bug that one of them reports isn't repeated.</param>
    public static ImmutableArray<Finding> Find(
        Compilation? old,
        Compilation next,
        List<Risk> risks,
        TopologyChange change
    )
    {
        var warnings = next.Findings.Where(f => f.Severity == Severity.Warning).ToList();
        // The risks say more about a look-up that had an answer.
        var broken = change.Lookups.Where(lookup => lookup.LosesAnswer).Select(lookup => lookup.New.Span).ToHashSet();
        warnings.RemoveAll(f => f.Rule is "lookup-finds-nothing" or "lookup-denied" && broken.Contains(f.Span));
        var lockedOut = risks.Where(risk => risk.Rule == "caller-locked-out").Select(risk => risk.Span).ToHashSet();
        warnings.RemoveAll(f => f.Rule == "firewall-blocks-listener" && lockedOut.Contains(f.Span));
        var unseen = Subtract(warnings, old, next).ToHashSet();
        var added = ImmutableArray.CreateBuilder<Finding>();
        foreach (var warning in warnings)
        {
            if (next.LintSettings.Rules[warning.Rule] is KnownBadRelease)
                added.AddRange(ListNewBugs(warning, old?.Topology, next.Topology!, risks));
            else if (unseen.Contains(warning))
                added.Add(warning);
        }

        return added.ToImmutable();
    }

    /// <summary>Leaves out the findings that the old inventory has too, also if it suppresses them.</summary>
    public static IEnumerable<Finding> Subtract(IEnumerable<Finding> findings, Compilation? old, Compilation next)
    {
        var gist = new MessageGist(old?.Topology, next.Topology);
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
        return from match in KnownIssueMatch.Find(next).Where(m => m.Span == warning.Span).DistinctBy(m => m.Issue)
               where !earlier.Contains(match.Issue)
               where !risks.Exists(risk => risk.Issue == match.Issue)
               select warning with
               {
                   Message = match.Message,
                   Help = match.Issue.Fix(match.Agent, match.Datacenter, next),
               };
    }
}

/// <summary>Reduces a message to what stays the same if it is about other hosts, or about more of them.</summary>
internal sealed partial class MessageGist(params Topology?[] topologies)
{
    private static readonly string[] Fillers = ["and", "other", "hosts", "agents", "servers", "clients", "has", "have"];

    private HashSet<string> Skipped =>
        field ??= [
            .. Fillers,
            .. topologies.OfType<Topology>().SelectMany(t => t.Hosts).SelectMany(h => new[] { h.Name, h.Datacenter }),
        ];

    public string Extract(string message) =>
        string.Join(' ', Word().Matches(message).Select(m => m.Value).Where(word => !Skipped.Contains(word)));

    /// <summary>Numbers and versions aren't words.</summary>
    [GeneratedRegex(@"\w*[A-Za-z]([\w.-]*\w)?")]
    private static partial Regex Word();
}
