using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Instances of which a look-up needs at least one, during a part of a deployment.</summary>
/// <param name="Lookup">With the target that it has at that time.</param>
/// <param name="Old">The instances of the old inventory that fit.</param>
/// <param name="New">The instances of the new inventory that fit.</param>
internal sealed record Dependency(Lookup Lookup, Period Period, List<ServiceInstance> Old, List<ServiceInstance> New)
{
    /// <summary>Whether the instances are gateways on the way of a call, and not its answer.</summary>
    public bool IsOnGateways { get; init; }

    /// <summary>Whether the user's own host switches to this target, and not an object in Consul.</summary>
    public bool HostSwitches { get; init; }

    /// <summary>The instances that answer the user before the deployment.</summary>
    public List<ServiceInstance> AnswerToday { get; init; } = [];
}

/// <summary>A time during a deployment in which none of the instances of a dependency answers.</summary>
/// <param name="TargetChangesFirst">Whether the user gets a new target before its instances answer.</param>
/// <param name="RelabelsInstances">Whether a new instance answers the user today, with other tags or metadata.</param>
internal sealed record Interruption(Dependency Dependency, bool TargetChangesFirst, bool RelabelsInstances);

/// <summary>
/// Asks the look-ups that have an answer before and after a change at each moment of its deployment. Hosts and objects
/// change at different moments, so a user can meet new objects with old instances, or the reverse. Not thread-safe.
/// </summary>
internal sealed class LookupSimulator(TopologyChange change, Timeline timeline)
{
    private readonly Dictionary<Topology, List<Phase>> _phases = [];

    // Many users get the same answer, so these are kept by the references of its lists.
    private readonly Dictionary<LookupResult, List<ServiceInstance>> _answers = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<(object Old, object New), List<ServiceInstance>> _staying = [];
    private readonly Dictionary<(object Old, object New, Period), List<Agent>> _outages = [];

    /// <summary>Lists what each look-up needs, and when. It skips scrape jobs, which lose only a sample.</summary>
    public IEnumerable<Dependency> ListDependencies() =>
        from lookup in change.Pairs.Lookups
        where lookup is { Impact: LookupImpact.Answered, New.Kind: not LookupKind.ScrapeJob }
        where lookup.New.Answer.Instances.Count > 0
        from dependency in ListAnswers(lookup).Concat(ListGateways(lookup))
        where dependency.Old.Count + dependency.New.Count > 0
        select dependency;

    /// <summary>Finds a time without an answer, other than during a restart. Null if there is none.</summary>
    public Interruption? FindInterruption(Dependency dependency)
    {
        if (ListStaying(dependency).Count > 0)
            return null;
        var lastOld = dependency.Old.Select(timeline.FindLastMoment).DefaultIfEmpty(Moment.DistantPast.Previous).Max();
        var firstNew = dependency.New.Select(FindFirstMoment).DefaultIfEmpty(Moment.DistantFuture.Next).Min();
        var gap = new Period(lastOld.Next, firstNew.Previous);
        if (gap.Intersect(dependency.Period).IsEmpty)
            return null;
        var answering = dependency.AnswerToday.Select(IdentifyHost).ToHashSet();
        var relabels = dependency.New.Exists(next => answering.Contains(IdentifyHost(next)));
        var asksForOthers = dependency.Old.Count == 0 || !answering.SetEquals(dependency.Old.Select(IdentifyHost));
        return new Interruption(dependency, asksForOthers && dependency.Period.First > gap.First, relabels);
    }

    /// <summary>The hosts whose restart leaves no instance that answers. Empty if there always is one.</summary>
    public List<Agent> FindRestartsThatCauseOutage(Dependency dependency) =>
        _outages.GetOrAdd((dependency.Old, dependency.New, dependency.Period), _ => FindRestarts(dependency));

    private List<Agent> FindRestarts(Dependency dependency)
    {
        if (dependency.New is [{ IsElected: true } leader])
            return [.. ListAll(leader).Select(member => member.Agent).Where(timeline.Restarts)];

        var staying = ListStaying(dependency);
        var hosts = staying.ConvertAll(instance => instance.Agent);
        if (!timeline.RestartTogether(hosts))
            return [];
        var moment = timeline.MayBeNew(hosts[0]).First;
        if (!dependency.Period.Contains(moment))
            return [];

        // Before a restart, the deployment waits for another healthy instance of the service, with any tags.
        var isAwaited = ListAll(staying[0]).Count() == dependency.New.Count;
        var arrivals = dependency.New
            .Except<ServiceInstance>(staying, ReferenceEqualityComparer.Instance)
            .Select(next => timeline.FindFirstMoment(next, isNew: IsNew(next) && !isAwaited));
        var hasOther = arrivals.Any(first => first < moment)
            || dependency.Old.Exists(old => timeline.FindLastMoment(old) > moment && Leaves(old));
        return hasOther ? [] : hosts;

        bool Leaves(ServiceInstance old) => !staying.Exists(next => IdentifyHost(next) == IdentifyHost(old));
    }

    /// <summary>The instances of an answer, and those to which it can fail over.</summary>
    private List<ServiceInstance> ListInstances(LookupResult answer) =>
        _answers.GetOrAdd(answer, _ =>
            [.. answer.Failovers.Prepend(answer).Where(a => a.Outcome == Outcome.Found).SelectMany(a => a.Instances)]
        );

    private IEnumerable<ServiceInstance> ListAll(ServiceInstance next) =>
        change.Result.Effects.Catalog.Find(next.Agent.Datacenter, next.Name);

    private IEnumerable<Dependency> ListAnswers(LookupChange lookup)
    {
        var (old, next) = (lookup.Old!, lookup.New);
        var keepsQuestion = next.Call is null ? old.Target == next.Target : old.Call == next.Call;
        // An entry of `uses` only describes a program, so nothing shows when that asks for another name.
        if (!keepsQuestion && next.Kind is not (LookupKind.Upstream or LookupKind.KeyValue or LookupKind.Watch))
            yield break;

        var phases = _phases.GetOrAdd(change.OldOf(next.Datacenter), ListPhases);
        // Other rules report a route that leads nowhere at the start or at the end.
        HashSet<LookupTarget> empty =
        [
            .. ListEmptyTargets(phases[0].OldHosts, old),
            .. ListEmptyTargets(phases[^1].NewHosts, next),
        ];
        foreach (var question in keepsQuestion ? [next] : new[] { old, next })
        {
            var ofUser = keepsQuestion ? Period.Always : FindPeriod(question, isOld: question == old);
            foreach (var phase in phases)
                foreach (var target in phase.NewHosts.Route(question).Except(empty))
                {
                    var before = phase.OldHosts.Resolve(target, question.Datacenter);
                    var after = phase.NewHosts.Resolve(target, question.Datacenter);
                    if (before.Outcome == Outcome.Unknown || after.Outcome == Outcome.Unknown)
                        continue;
                    var asked = question with { Target = target };
                    yield return new(asked, ofUser.Intersect(phase.Period), ListInstances(before), ListInstances(after))
                    {
                        HostSwitches = question.Hosts.Count > 0 && ofUser.First > phase.Period.First,
                        AnswerToday = ListInstances(old.Answer),
                    };
                }
        }
    }

    /// <summary>The gateways that a call needs. Another rule reports those that are missing at the end.</summary>
    private IEnumerable<Dependency> ListGateways(LookupChange call)
    {
        if (call is not { New.Kind: LookupKind.Upstream, Old: { Kind: LookupKind.Upstream } old })
            yield break;
        if (old.Answer.Instances.Count == 0)
            yield break;
        var running = change.OldOf(call.New.Datacenter);
        var oldHops = MeshPath.ListHops(old, running).FindAll(hop => hop.Gateways.Count > 0);
        var newHops = MeshPath.ListHops(call.New, change.Result).FindAll(hop => hop.Gateways.Count > 0);
        foreach (var hop in newHops)
        {
            if (oldHops.Find(other => IsSamePlace(other, hop)) is { } oldHop)
                yield return Create(Period.Always, oldHop.Gateways, hop.Gateways);
            else if (hop.IsMeshGateway)
                yield return Create(Period.From(FindSwitch(call.New).First), ListAt(hop, running), hop.Gateways);
        }

        foreach (var hop in oldHops.Where(one => one.IsMeshGateway && !newHops.Exists(h => IsSamePlace(h, one))))
            yield return Create(Period.Until(FindSwitch(call.New).Last), hop.Gateways, ListAt(hop, change.Result));

        Dependency Create(Period period, List<ServiceInstance> before, List<ServiceInstance> after) =>
            new(call.New, period, before, after) { IsOnGateways = true };

        static bool IsSamePlace(ProxyHop one, ProxyHop other) =>
            one.Role == other.Role && one.Datacenter == other.Datacenter;

        static List<ServiceInstance> ListAt(ProxyHop hop, Topology topology) =>
            MeshPath.ListMeshGateways(hop.Datacenter, topology);
    }

    /// <summary>When a call can get another way: as its entries are written, or as its hosts change.</summary>
    private Period FindSwitch(Lookup call)
    {
        var changing = call.Hosts.Where(host => timeline.FindChange(host) is not null);
        var moments = changing.Select(host => timeline.MayBeNew(host).First).ToList();
        if (!timeline.Writes.IsEmpty)
            moments.Add(timeline.Writes.First);
        return moments.Count == 0 ? timeline.Pruning : new Period(moments.Min(), moments.Max());
    }

    /// <summary>When a user who gets another target asks for its old or its new one.</summary>
    private Period FindPeriod(Lookup question, bool isOld)
    {
        if (question.Hosts.Count == 0)
            return isOld ? Period.Until(timeline.Writes.Last) : Period.From(timeline.Writes.First);
        return isOld
            ? question.Hosts.Select(timeline.MayBeOld).MaxBy(period => period.Last)
            : question.Hosts.Select(timeline.MayBeNew).MinBy(period => period.First);
    }

    private Moment FindFirstMoment(ServiceInstance next) => timeline.FindFirstMoment(next, IsNew(next));

    /// <summary>Whether the instance hasn't run on its host before, or its app must restart to register it.</summary>
    private bool IsNew(ServiceInstance next)
    {
        if (change.Pairs.FindPredecessor(next) is not { } old || IdentifyHost(old) != IdentifyHost(next))
            return true;
        return next.App is not null && !ValueComparison.AreEqual(old.App?.Settings, next.App.Settings);
    }

    /// <summary>The new instances that take over from an old one on their host, without a pause.</summary>
    private List<ServiceInstance> ListStaying(Dependency dependency) =>
        _staying.GetOrAdd((dependency.Old, dependency.New), _ => [.. FindStaying(dependency)]);

    private IEnumerable<ServiceInstance> FindStaying(Dependency dependency)
    {
        var oldOnes = dependency.Old.ToLookup(IdentifyHost);
        return dependency.New.Where(next => oldOnes[IdentifyHost(next)].Any(old => TakesOver(next, old)));

        // An app keeps its old instance until it restarts. An agent replaces its instances in one step.
        bool TakesOver(ServiceInstance next, ServiceInstance old) =>
            old.App is not null || (next.App is null && !(Timeline.StartsCritical(next) && IsNew(next)));
    }

    /// <summary>Names the host of an instance. An external service changes by itself, so it counts as one.</summary>
    private (string Host, string? ExternalId) IdentifyHost(ServiceInstance instance)
    {
        var agent = timeline.FindChange(instance.Agent)?.Agent ?? instance.Agent;
        return (agent.BundlePath, instance.IsExternal ? instance.Id : null);
    }

    private static IEnumerable<LookupTarget> ListEmptyTargets(LookupResolver resolver, Lookup lookup) =>
        resolver.Route(lookup).Where(target => resolver.Resolve(target, lookup.Datacenter).IsMissingFromInventory);

    /// <summary>Lists the phases: with the old objects, with old and new ones, and with only the new ones.</summary>
    private List<Phase> ListPhases(Topology old)
    {
        var next = change.Result;
        var writes = timeline.Writes;
        var pruning = timeline.Pruning;
        var phases = new List<Phase>();
        var both = Period.Always;
        if (!writes.IsEmpty)
        {
            phases.Add(Create(Period.Until(writes.Last), old));
            both = both with { First = writes.First };
        }

        if (!pruning.IsEmpty)
            both = both with { Last = pruning.Last };
        phases.Add(Create(both, next, old));
        if (!pruning.IsEmpty)
            phases.Add(Create(Period.From(pruning.First), next));
        return phases;

        Phase Create(Period period, params ImmutableArray<Topology> objects) =>
            new(period, new LookupResolver(old, objects), new LookupResolver(next, objects));
    }

    /// <summary>A time in which Consul can have one set of objects, with its answers from old and new hosts.</summary>
    private sealed record Phase(Period Period, LookupResolver OldHosts, LookupResolver NewHosts);
}
