using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports look-ups that still have an answer, but a worse one.</summary>
internal sealed class LookupDegraded : LookupRisk
{
    private static readonly StringComparer IgnoreCase = StringComparer.OrdinalIgnoreCase;

    /// <summary>The tags with which databases mark the one instance that takes writes.</summary>
    private static readonly string[] LeaderTags = ["leader", "master", "primary"];

    public override ImmutableArray<string> JudgedKeys =>
        [
            "agent.node_meta",
            "config_entries.service-resolver.default_subset",
            "config_entries.service-resolver.failover",
            "config_entries.service-resolver.subsets",
            "config_entries.service-splitter.splits",
            "prepared_queries.failover",
            "prepared_queries.node_meta",
            "prepared_queries.service",
            "prepared_queries.service_meta",
            "prepared_queries.tags",
            "prometheus.jobs.services",
            "prometheus.jobs.tags",
            "services.meta",
            "services.tags",
        ];

    protected override LookupImpact JudgedImpact => LookupImpact.Answered;

    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.KeyPath.Names switch
        {
            ["services", "tags"] => !difference.AddedTexts.Concat(difference.RemovedTexts).Any(ConfiguresProxy),
            ["prepared_queries", ..] =>
                difference.NewOwner is { HasPlaceholders: false } query && IsDeclared(query.Text("service"), change),
            ["config_entries", _, var field] => IsRoutingJudged(field, difference, change),
            ["agent", "node_meta", ..] or ["services", "meta", ..] => true,
            ["prometheus", ..] => !MayLoseUndeclaredTargets(difference, change),
            _ => false,
        };

    protected override Loss? FindLoss(LookupChange lookup, TopologyChange change)
    {
        var old = lookup.Old!.Answer;
        var next = lookup.New.Answer;
        if (lookup.New.Target.Selector is { } selector)
            return FindLostServices(lookup, selector, change);
        return FindFailover(old, next)
            ?? FindOtherSelection(lookup, change)
            ?? FindSecondLeader(old, next)
            ?? FindOverload(lookup, change)
            ?? FindClosedPort(lookup);
    }

    /// <summary>Traefik and Fabio take their routes from such tags.</summary>
    public static bool ConfiguresProxy(string tag) =>
        tag.StartsWith("traefik.", StringComparison.Ordinal) || tag.StartsWith("urlprefix-", StringComparison.Ordinal);

    private static bool IsDeclared(string? service, TopologyChange change) =>
        change.New.Effects.Catalog.Declares(service ?? "");

    /// <summary>
    /// Whether the routing keeps all calls within one declared service. The inventory doesn't show whether another
    /// service can take the calls.
    /// </summary>
    private static bool IsRoutingJudged(string field, Difference difference, TopologyChange change)
    {
        var entry = new EntryFields((difference.NewOwner ?? difference.OldOwner)!);
        var name = entry.Text("name");
        if (!IsDeclared(name, change))
            return false;
        var items = entry.In(field).Map.Entries.Select(e => new EntryFields(e.Value as MapValue ?? MapValue.Empty));
        return field switch
        {
            "default_subset" => difference.New is not null,
            "failover" => difference.Old is null && items.All(f => f.Items("targets").Append(f).All(KeepsService)),
            "subsets" => items.All(subset => ServiceFilter.Parse(subset.Text("filter")) is not null),
            _ => difference.Old.ListItems<MapValue>().Concat(difference.New.ListItems<MapValue>()).All(IsPlainSplit),
        };

        bool KeepsService(EntryFields target) => !target.Has("service") || target.Text("service") == name;

        bool IsPlainSplit(MapValue split) =>
            KeepsService(new EntryFields(split)) && split.Entries.All(value => value.Value is ScalarValue);
    }

    /// <summary>Whether a scrape job selects less than before, and can have targets that the inventory lacks.</summary>
    private static bool MayLoseUndeclaredTargets(Difference difference, TopologyChange change)
    {
        if (difference is not { OldOwner: { } oldJob, NewOwner: { } newJob })
            return false;
        var old = ServiceSelector.FromJob(oldJob);
        return !ServiceSelector.FromJob(newJob).Covers(old)
            && change.Old.Datacenters.Any(d => change.Old.Effects.Catalog.MayHaveUndeclaredMatch(d.Name, old));
    }

    private static Loss? FindLostServices(LookupChange lookup, ServiceSelector selector, TopologyChange change)
    {
        var remaining = lookup.New.Answer.Instances.ToLookup(instance => instance.Name, InstanceKey.From);
        var lost = new List<string>();
        var isDroppedByJob = false;
        var losesName = false;
        foreach (var service in lookup.Old!.Answer.Instances.GroupBy(instance => instance.Name))
        {
            var successors = service.Select(change.Pairs.FindSuccessor).OfType<ServiceInstance>();
            var untagged = successors.Select(InstanceKey.From).Except(remaining[service.Key]).Select(key => key.Host);
            var isGone = successors.All(instance => change.New.Effects.Rights.DeniesRegistration(instance));
            // Other rules report a service that is removed or may no longer register, but not that a job names it.
            if (isGone && !selector.Names(service.Key))
                continue;
            var selected = successors.Where(instance => selector.Selects(instance) is true);
            isDroppedByJob |= selected.Select(InstanceKey.From).Except(remaining[service.Key]).Any();
            losesName |= !remaining.Contains(service.Key) && !successors.Any(next => selector.Accepts(next.Name));
            if (!remaining.Contains(service.Key))
                lost.Add($"`{service.Key.Truncate()}`");
            else if (untagged.Any())
                lost.Add($"`{service.Key.Truncate()}` on {HostNames.Short(untagged)}");
        }

        var help = "Keep the tag on each service that stays. A list of tags replaces an inherited one.";
        if (losesName)
            help = "List each service in the job's `services`, under the name that it has after this change.";
        if (isDroppedByJob)
            help = "Check the `keep` and `drop` rules of the job, and the values that they read.";
        return lost.Count == 0 ? null : new Loss($"no longer finds {Sentences.List(lost)}", help);
    }

    private static Loss? FindFailover(LookupResult old, LookupResult next)
    {
        if (next.HasFailedOver && !old.HasFailedOver)
            return new Loss(
                $"loses its own instances, and fails over to {DescribeHosts(next.Instances)}",
                "Check that these instances can take the requests. Or keep a local one."
            );
        var losesKnownTarget = Loses(other => !other.IsMissingFromInventory);
        var losesAnyTarget = Loses(other => !other.IsEmpty);
        if (!next.HasFailedOver && !old.HasFailedOver && (losesKnownTarget || losesAnyTarget))
            return new Loss("can no longer fail over", "Keep `failover`, and an instance in one of its targets.");
        return null;

        bool Loses(Func<LookupResult, bool> counts) => CanFailOver(old, counts) && !CanFailOver(next, counts);

        // Ignore a target with the same instances: a list that all datacenters inherit can name the datacenter itself.
        static bool CanFailOver(LookupResult answer, Func<LookupResult, bool> counts) =>
            answer.Failovers.Any(other => counts(other) && !other.Instances.SequenceEqual(answer.Instances));
    }

    /// <summary>Finds instances that enter or leave the answer, although they stay as they are.</summary>
    private static Loss? FindOtherSelection(LookupChange lookup, TopologyChange change)
    {
        const string Help = "Check that its users expect these instances. Or keep its tags, its filter and its rights.";
        var old = lookup.Old!.Answer;
        var next = lookup.New.Answer;
        var asksForOther = lookup.Old.Target != lookup.New.Target && lookup.New.Kind != LookupKind.Query;
        if (asksForOther || old.HasFailedOver || next.HasFailedOver)
            return null;
        // If all old instances are removed, other ones are meant to answer. But a replica can't replace a leader.
        var losesAll = old.Instances.All(instance => change.Pairs.FindSuccessor(instance) is null);
        if (losesAll && FindLeaderTag(old.Instances) is null)
            return null;
        if (FindUnchanged(next, old, change.Pairs.FindPredecessor) is [_, ..] entered)
            return new Loss($"will return {DescribeHosts(entered)}, which it didn't select before", Help);
        if (FindUnchanged(old, next, change.Pairs.FindSuccessor) is [_, ..] left)
            return new Loss($"no longer selects {DescribeHosts(left)}", Help);
        return null;
    }

    /// <summary>The instances of one answer that the other lacks, although the other's catalog has them.</summary>
    /// <param name="findTwin">Finds the same instance in the other inventory.</param>
    private static List<ServiceInstance> FindUnchanged(
        LookupResult answer,
        LookupResult other,
        Func<ServiceInstance, ServiceInstance?> findTwin
    )
    {
        var selected = other.Instances.Select(InstanceKey.From).ToHashSet();
        return
        [
            .. from instance in answer.Instances
            let twin = findTwin(instance)
            where twin is not null && !selected.Contains(InstanceKey.From(twin))
            where LookupChange.DescribeLabels(twin) == LookupChange.DescribeLabels(instance)
            select instance,
        ];
    }

    private static Loss? FindSecondLeader(LookupResult old, LookupResult next)
    {
        if (old.Instances.Count != 1 || next.Instances.Count < 2)
            return null;
        if (FindLeaderTag(old.Instances.Concat(next.Instances)) is not { } tag)
            return null;
        return new Loss(
            $"finds more than one `{tag}`: {DescribeHosts(next.Instances)}",
            "Give this tag to only one instance, unless all of them can take writes."
        );
    }

    /// <summary>
    /// Finds instances that get more than twice as many calls as before. It skips a canary that gets up to half of the
    /// calls, which is an ordinary step of a rollout.
    /// </summary>
    private static Loss? FindOverload(LookupChange lookup, TopologyChange change)
    {
        const double RoundingError = 1e-9;
        var next = lookup.New;
        var isDoubled = LookupChange.ComputeLoad(next) > (2 * lookup.OldLoad) + RoundingError;
        if (lookup.OldLoad == 0 || !isDoubled || next.Answer.Instances.Any(instance => instance.Agent.Pool is not null))
            return null;
        const string Help = "Check that these instances can handle the requests.";
        var instances = Quantity.Format(next.Answer.Instances.Count, "instance");
        // service-capacity-lost reports the whole service, with its users.
        if (ServiceCapacityLost.LosesMost(change, next.Answer.Instances[0]))
            return null;
        if (lookup.Old!.Target == next.Target && lookup.Old.Share == next.Share)
            return new Loss($"loses most of its instances ({lookup.Old.Answer.Instances.Count} -> {instances})", Help);
        if (next.Kind is not (LookupKind.Upstream or LookupKind.Subset))
            return null;
        var percent = (int)Math.Round(next.Share * 100);
        return percent > 50 ? new Loss($"gets {percent}% of the calls with {instances}", Help) : null;
    }

    /// <summary>Finds a key whose value has a service's name with a port that some instances no longer have.</summary>
    private static Loss? FindClosedPort(LookupChange lookup)
    {
        if (lookup.New.Kind != LookupKind.KeyValue || lookup.New.Port is not { } port)
            return null;
        var portWasRight = lookup.Old!.Answer.Instances.All(instance => instance.Port == lookup.Old.Port);
        var portIsWrong = lookup.New.Answer.Instances.Any(instance => instance.Port is { } own && own != port);
        if (!portWasRight || !portIsWrong)
            return null;
        return new($"has instances that don't listen on port {port}", "Use the service's port in the key's value.");
    }

    public static bool IsLeaderTag(string tag) => LeaderTags.Contains(tag, IgnoreCase);

    /// <summary>The tag of a database's leader, if all these instances have one.</summary>
    public static string? FindLeaderTag(IEnumerable<ServiceInstance> instances) =>
        Array.Find(LeaderTags, tag => instances.All(instance => instance.HasTag(tag, IgnoreCase) is true));

    /// <summary>Such as "`db` on db1, db2".</summary>
    public static string DescribeHosts(IReadOnlyList<ServiceInstance> instances) =>
        $"`{(instances[0].SidecarFor ?? instances[0].Name).Truncate()}` on "
        + HostNames.Short(instances.Select(instance => instance.Agent.Name).Distinct(), maxNames: 3);
}
