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
        var timeline = new Timeline(change, stages);
        ReportLookups(change, new LookupSimulator(change, timeline), report);
        ReportListeners(change, timeline, report);
    }

    private static void ReportLookups(TopologyChange change, LookupSimulator simulator, Report report)
    {
        var interruptions = simulator.ListDependencies().Select(simulator.FindInterruption).OfType<Interruption>();
        foreach (var alike in interruptions.GroupBy(one => (Cause: DescribeCause(one, change), Help: WriteHelp(one))))
        {
            var lookups = alike.Select(interruption => interruption.Dependency.Lookup).ToList();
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

    /// <summary>A load balancer learns the new addresses of its backends only after the agents have changed.</summary>
    private static void ReportListeners(TopologyChange change, Timeline timeline, Report report)
    {
        var gaps =
            from balancer in change.LoadBalancers
            where balancer is { Old: not null, New: not null, Update: not HostUpdate.None }
            from old in balancer.Old!.Listeners
            from next in balancer.New!.Listeners
            where old.Name == next.Name && old.Role == next.Role && !old.Backends.IsEmpty && !next.Backends.IsEmpty
            where !ListEndpoints(old).Intersect(ListEndpoints(next)).Any()
            where !old.Backends.Any(backend => timeline.Outlasts(backend, balancer.New!))
            group balancer.New! by HostNames.Short(old.Backends.Select(backend => backend.Name), maxNames: 3);
        foreach (var balancers in gaps)
            report(
                Severity.Warning,
                balancers.First().Span,
                $"Callers of {HostNames.Short(balancers.Select(balancer => balancer.Name).Distinct())} reach no "
                    + $"agent during the deployment. All backends ({balancers.Key}) leave their address or port "
                    + "before the load balancers reload.",
                $"{Split} First change or add some backends, and keep one as it is. Then deploy the rest.",
                balancers.Select(balancer => balancer.Name)
            );

        static IEnumerable<string> ListEndpoints(Listener listener) =>
            listener.Backends.Select(backend => Listening.EndpointFromOutside(backend, listener.Name.Name));
    }

    private static string DescribeCause(Interruption gap, TopologyChange change)
    {
        var dependency = gap.Dependency;
        var (lookup, _, old, next) = dependency;
        if (dependency.IsOnGateways)
        {
            if (next.Count == 0)
                return $"The gateway {Describe(old)} can stop while calls still use it.";
            return gap.TargetChangesFirst
                ? $"Calls can need the gateway {Describe(next)} before it runs."
                : $"The gateway {Describe(old)} can stop before {Describe(next)} runs.";
        }

        if (next.Count == 0)
            return $"{Describe(old)} can leave the answer before the lookup changes.";
        if (!gap.TargetChangesFirst)
            return $"{Describe(old)} can leave the answer before {DescribeArriving(dependency)} is in it.";
        var first = lookup switch
        {
            _ when dependency.HostSwitches => $"{PlanText.Describe(lookup.Hosts, change)} can get the new target",
            { Target.Kind: TargetKind.Query } => "The prepared query changes",
            { Kind: LookupKind.KeyValue } => "The key changes",
            _ => "The configuration entries change",
        };
        return $"{first} before {Describe(next)} is in the answer.";
    }

    private static string WriteHelp(Interruption gap)
    {
        var (lookup, _, old, next) = gap.Dependency;
        if (next.Count == 0)
            return $"{Split} First change the lookup, and keep {Describe(old)}. Then deploy the rest.";
        var arriving = DescribeArriving(gap.Dependency);
        if (!gap.TargetChangesFirst)
        {
            if (next[0].IsExternal && old.Exists(instance => instance.IsExternal && instance.Id == next[0].Id))
                return "Set `status: passing` on its checks, so that it answers as soon as it is registered.";
            // An app moves the tag of its leader itself.
            return !next[0].IsElected && LookupDegraded.FindLeaderTag(old.Concat(next)) is { } tag
                ? $"Stop the writes during the deployment. A split would give two instances the tag `{tag}`."
                : $"{Split} First add {arriving}, and keep {Describe(old)}. When the new instances are healthy, "
                    + "deploy the rest.";
        }

        if (gap.Dependency.IsOnGateways)
            return $"{Split} First add {arriving}. When it is healthy, deploy the rest.";
        if (gap.RelabelsInstances && lookup.Target.Subset != "")
            return $"{Split} First let the filter of the current subset select both the old and the new values. Then "
                + $"change {arriving}. Last, switch to the new subset.";
        if (gap.RelabelsInstances)
            return $"{Split} First give {arriving} the new name, tags or keys of `meta` beside the old ones. Then "
                + "deploy the rest.";
        return $"{Split} First add {arriving}, and keep the old instances. When the new ones are healthy, deploy the "
            + "rest.";
    }

    /// <summary>Tells the new instances from the old ones, if they have the same name and hosts.</summary>
    private static string DescribeArriving(Dependency dependency)
    {
        var arriving = Describe(dependency.New);
        return dependency.Old.Count > 0 && arriving == Describe(dependency.Old) ? $"the new {arriving}" : arriving;
    }

    private static string Describe(List<ServiceInstance> instances) => LookupDegraded.DescribeHosts(instances);
}
