using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A risk that compares the old and the new answer of each look-up, and names those who ask.</summary>
internal abstract class LookupRisk : RiskRule
{
    public sealed override bool InterruptsServices => true;

    public sealed override void Check(TopologyChange change, Report report)
    {
        var losses =
            from lookup in change.Lookups
            where lookup.Old is not null
            // Look-ups with the same answers have the same loss, which is computed once.
            let question = (lookup.New.Kind, lookup.New.Target, lookup.New.Port, lookup.New.Share, lookup.OldLoad)
            group lookup by (question, lookup.Old!.Answer, lookup.New.Answer) into same
            let loss = FindLoss(same.First(), change)
            where loss is not null
            from lookup in same
            group lookup.New by (Subject: lookup.New.Target.Describe(change.New), Loss: loss);
        foreach (var lookups in losses)
        {
            var (subject, loss) = lookups.Key;
            var datacenters = Sentences.List(lookups.Select(lookup => lookup.Target.Datacenter.Truncate()));
            var place = change.Datacenters.Length > 1 ? $" in {datacenters}" : "";
            report(
                lookups.Max(ChooseSeverity),
                lookups.First().Span,
                $"{subject.Capitalize()}{place} {loss.Effect}.{DescribeUsers(lookups)}",
                loss.Help,
                lookups.SelectMany(lookup => lookup.Hosts.Select(host => host.Name).DefaultIfEmpty(lookup.Datacenter)),
                users: lookups.Select(lookup => lookup.User)
            );
        }
    }

    /// <summary>Sentences such as " The key `shop/database` names it.", each after a space. Can be empty.</summary>
    public static string DescribeUsers(IEnumerable<Lookup> lookups)
    {
        var text = new StringBuilder();
        // The target already names a query or a subset.
        var others = lookups.Where(lookup => lookup.Kind is not (LookupKind.Query or LookupKind.Subset));
        foreach (var users in others.GroupBy(ChooseVerb, lookup => lookup.User))
        {
            var verb = users.Distinct().Count() == 1 ? users.Key + "s" : users.Key;
            text.Append(CultureInfo.InvariantCulture, $" {Sentences.List(users).Capitalize()} {verb} it.");
        }

        return text.ToString();
    }

    /// <param name="lookup">It has an old look-up.</param>
    /// <returns>Null if its user loses nothing that this rule reports.</returns>
    protected abstract Loss? FindLoss(LookupChange lookup, TopologyChange change);

    protected virtual Severity ChooseSeverity(Lookup lookup) => Severity.Warning;

    private static string ChooseVerb(Lookup lookup) =>
        lookup.Kind switch
        {
            LookupKind.KeyValue => "name",
            LookupKind.Upstream => "call",
            _ => "use",
        };

    /// <param name="Effect">Continues "`db.service.consul`".</param>
    protected sealed record Loss(string Effect, string Help);
}
