using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A risk that compares the old and the new answer of each look-up, and names those who ask.</summary>
internal abstract class LookupRisk : RiskRule
{
    public sealed override bool InterruptsServices => true;

    /// <summary>Only look-ups with this impact are passed to <see cref="FindLoss"/>.</summary>
    protected abstract LookupImpact JudgedImpact { get; }

    public sealed override void Check(TopologyChange change, Report report)
    {
        foreach (var changes in GroupByLoss(change))
        {
            var loss = changes.Key;
            var lookups = changes.Select(lookup => lookup.New).ToList();

            // Each target is named once, by its DNS name if a look-up uses that.
            var dnsFirst = lookups.OrderBy(lookup => !lookup.UsesDns);
            var targets = dnsFirst.DistinctBy(lookup => lookup.Target.FullName);
            var names = Sentences.List(targets.Select(lookup => lookup.Describe(change.New)));
            var subject = targets.Count() > 1 ? $"each of {names}" : names;
            var reason = loss.Reason is null ? "" : $"{CountLost(changes)}, because {loss.Reason}";
            var pronoun = targets.Count() > 1 ? "them" : "it";
            var datacenters = Sentences.List(lookups.Select(lookup => lookup.Target.Datacenter.Truncate()));
            var place = change.Datacenters.Length > 1 ? $" in {datacenters}" : "";
            report(
                lookups.Max(lookup => ChooseSeverity(lookup, change)),
                lookups[0].Span,
                $"{subject.Capitalize()}{place} {loss.Consequence}{reason}.{DescribeUsers(lookups, pronoun)}",
                loss.Help,
                lookups.SelectMany(lookup => lookup.Hosts.Select(host => host.Name).DefaultIfEmpty(lookup.Datacenter)),
                users: lookups.Select(lookup => lookup.User),
                headline: WriteHeadline(lookups, change),
                objects: changes.DistinctBy(CreateSimilarityKey).SelectMany(ListObjects)
            );
        }
    }

    /// <summary>Sentences such as " The key `shop/database` names it.", each after a space. Can be empty.</summary>
    public static string DescribeUsers(IEnumerable<Lookup> lookups, string pronoun = "it")
    {
        var text = new StringBuilder();

        // Skip queries and subsets, because the message already names them as the target.
        var others = lookups.Where(lookup => lookup.Kind is not (LookupKind.Query or LookupKind.Subset));
        foreach (var alike in others.GroupBy(ChooseVerb))
        {
            var users = NameUsers(alike);
            var verb = users.Count == 1 ? alike.Key + "s" : alike.Key;
            text.Append(CultureInfo.InvariantCulture, $" {Sentences.List(users).Capitalize()} {verb} {pronoun}.");
        }

        return text.ToString();
    }

    /// <param name="lookup">It has an old look-up.</param>
    /// <returns>Null if its user loses nothing that this rule reports.</returns>
    protected abstract Loss? FindLoss(LookupChange lookup, TopologyChange change);

    protected virtual Severity ChooseSeverity(Lookup lookup, TopologyChange change) => Severity.Warning;

    /// <summary>See <see cref="Risk.Headline"/>.</summary>
    protected virtual string? WriteHeadline(List<Lookup> lookups, TopologyChange change) => null;

    /// <summary>Names each user once, such as "the app `shop` on web[1:3]".</summary>
    protected static List<string> NameUsers(IEnumerable<Lookup> lookups)
    {
        var names = new List<string>();
        // Users that are only known by their hosts share one name for each kind.
        foreach (var user in lookups.GroupBy(lookup => RemoveHostNames(lookup.User)))
        {
            var hosts = user.SelectMany(lookup => lookup.Hosts, (_, host) => host.Name).Distinct();
            var place = HostNames.Short(hosts, maxNames: 3);
            if (user.Key.IsNamedAfterHosts)
                names.Add($"{user.Key with { Name = place }}");
            else
                names.Add(place == "" ? $"{user.Key}" : $"{user.Key} on {place}");
        }

        return names;
    }

    /// <summary>The services that a look-up has found, its tags, and the apps that may no longer register.</summary>
    private static IEnumerable<NamedObject> ListObjects(LookupChange lookup)
    {
        var target = lookup.New.Target;
        var tags = target.Tags.Items.Concat(target.Selector?.Tags.Items ?? []);
        var found = lookup.Old!.Answer.Instances;
        // A query's tags aren't in its name.
        if (target.Kind == TargetKind.Query || target.Subset != "")
            tags = found.SelectMany(instance => instance.Tags);
        var unregistered = lookup.New.Answer.Outcome == Outcome.Unregistered ? found : [];
        return
        [
            .. found.Select(instance => new NamedObject(ObjectKind.Service, instance.Name)).Distinct(),
            .. tags.Distinct().Select(tag => new NamedObject(ObjectKind.Tag, tag)),
            .. unregistered.Select(i => i.App?.Name).OfType<string>().Select(a => new NamedObject(ObjectKind.App, a)),
        ];
    }

    private static ConsulUser RemoveHostNames(ConsulUser user) =>
        user.IsNamedAfterHosts ? new ConsulUser(user.Kind, "") : user;

    /// <summary>Finds the look-ups that lose something, and groups them by what they lose.</summary>
    private ILookup<Loss, LookupChange> GroupByLoss(TopologyChange change)
    {
        var judged = change.Pairs.Lookups.Where(lookup => lookup.Impact == JudgedImpact);
        var losses = new List<(Loss Loss, LookupChange Lookup)>();

        // Look-ups with the same question and answers have the same loss, so it is computed once for each group.
        foreach (var similar in judged.GroupBy(CreateSimilarityKey))
            if (FindLoss(similar.First(), change) is { } loss)
                losses.AddRange(similar.Select(lookup => (loss, lookup)));

        return losses.ToLookup(item => item.Loss, item => item.Lookup);
    }

    /// <summary>Returns equal keys for look-ups that ask the same, and get the same old and new answer.</summary>
    private static object CreateSimilarityKey(LookupChange lookup)
    {
        var question = (lookup.New.Kind, lookup.New.Target, lookup.New.Port, lookup.New.Share, lookup.OldLoad);
        var answers = (lookup.Old!.Answer, lookup.New.Answer);
        return (question, answers, lookup.LostWay, lookup.LostRight);
    }

    /// <summary>Such as " (2 -> 0 instances)". Empty unless all look-ups had the same number.</summary>
    private static string CountLost(IEnumerable<LookupChange> lookups)
    {
        var answers = lookups.Select(lookup => lookup.Old!.Answer);
        var counts = answers.Select(answer => answer.Outcome == Outcome.Found ? answer.Instances.Count : 0);
        var distinct = counts.Distinct().ToList();
        return distinct is [> 0] ? $" ({distinct[0]} -> 0 instances)" : "";
    }

    private static string ChooseVerb(Lookup lookup) =>
        lookup.Kind switch
        {
            LookupKind.KeyValue => "name",
            LookupKind.Upstream => "call",
            _ => "use",
        };

    /// <param name="Consequence">Continues "`db.service.consul`".</param>
    /// <param name="Reason">Why nothing is found, to follow "because". Null if something is.</param>
    protected sealed record Loss(string Consequence, string Help, string? Reason = null);
}
