using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports look-ups that have an answer before and after a change, but none during its deployment.</summary>
internal sealed class LookupInterrupted : RiskRule
{
    private const string Split = "Split the change, and deploy each part by itself.";

    public override bool InterruptsServices => true;

    public override bool EndsWithDeployment => true;

    public override void Check(TopologyChange change, ImmutableArray<Stage> stages, Report report)
    {
        var interruptions = LookupSimulator.FindInterruptions(change, stages);
        foreach (var alike in interruptions.GroupBy(one => (Cause: DescribeCause(one, change), Help: WriteHelp(one))))
        {
            var lookups = alike.Select(interruption => interruption.Lookup).ToList();
            var targets = lookups.OrderBy(lookup => !lookup.UsesDns).DistinctBy(lookup => lookup.Target.FullName);
            var names = Sentences.List(targets.Select(lookup => lookup.Describe(change.New)));
            var (verb, pronoun) = targets.Count() > 1 ? ("find", "them") : ("finds", "it");
            report(
                Severity.Warning,
                lookups[0].Span,
                $"{names.Capitalize()} {verb} nothing during the deployment. {alike.Key.Cause}"
                    + LookupRisk.DescribeUsers(lookups, pronoun),
                alike.Key.Help,
                lookups.SelectMany(lookup => lookup.Hosts.Select(host => host.Name).DefaultIfEmpty(lookup.Datacenter)),
                users: lookups.Select(lookup => lookup.User)
            );
        }
    }

    private static string DescribeCause(Interruption gap, TopologyChange change)
    {
        if (gap.Arriving.Count == 0)
            return $"{Describe(gap.Leaving)} can leave the answer before the look-up changes.";
        if (!gap.AsksTooEarly)
            return $"{Describe(gap.Leaving)} can leave the answer before {Describe(gap.Arriving)} is in it.";
        var first = gap.Lookup switch
        {
            _ when gap.HostSwitches => $"{PlanText.Describe(gap.Lookup.Hosts, change)} can get the new target",
            { Target.Kind: TargetKind.Query } => "The prepared query changes",
            { Kind: LookupKind.KeyValue } => "The key changes",
            _ => "The configuration entries change",
        };
        return $"{first} before {Describe(gap.Arriving)} is in the answer.";
    }

    private static string WriteHelp(Interruption gap)
    {
        if (gap.Arriving.Count == 0)
            return $"{Split} First change the look-up, and keep {Describe(gap.Leaving)}. Then deploy the rest.";
        var arriving = Describe(gap.Arriving);
        if (!gap.AsksTooEarly)
            return LookupDegraded.FindLeaderTag(gap.Leaving.Concat(gap.Arriving)) is { } tag
                ? $"Stop the writes during the deployment. A split would give two instances the tag `{tag}`."
                : $"{Split} First add {arriving}, and keep {Describe(gap.Leaving)}. When the new instances are "
                    + "healthy, deploy the rest.";
        if (gap is { RelabelsInstances: true, Lookup.Target.Subset: not "" })
            return $"{Split} First let the filter of the current subset select both the old and the new values. Then "
                + $"change {arriving}. Last, switch to the new subset.";
        if (gap.RelabelsInstances)
            return $"{Split} First give {arriving} the new name, tags or keys of `meta` beside the old ones. Then "
                + "deploy the rest.";
        return $"{Split} First add {arriving}, and keep the old instances. When the new ones are healthy, deploy the "
            + "rest.";
    }

    private static string Describe(List<ServiceInstance> instances) => LookupDegraded.DescribeHosts(instances);
}
