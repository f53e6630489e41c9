using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A time during a deployment in which a look-up finds nothing.</summary>
/// <param name="Lookup">With the target that it has at that time.</param>
/// <param name="Leaving">The instances of the old inventory that fit that target.</param>
/// <param name="Arriving">The instances of the new inventory that fit it.</param>
internal sealed record Interruption(Lookup Lookup, List<ServiceInstance> Leaving, List<ServiceInstance> Arriving)
{
    /// <summary>Whether it starts because the user asks for something else, and not because instances leave.</summary>
    public bool AsksTooEarly { get; init; }

    /// <summary>Whether the user's own host switches to the new target, and not an object in Consul.</summary>
    public bool HostSwitches { get; init; }

    /// <summary>Whether an arriving instance is one that answers the user today, with other tags or metadata.</summary>
    public bool RelabelsInstances { get; init; }
}

/// <summary>
/// Asks the look-ups that have an answer before and after a change at each moment of its deployment. Hosts and objects
/// change at different moments, so a user can meet new objects with old instances, or the reverse.
/// </summary>
internal sealed class LookupSimulator
{
    private readonly TopologyChange _change;
    private readonly Timeline _timeline;
    private readonly Dictionary<Topology, List<Phase>> _phases = [];

    private LookupSimulator(TopologyChange change, ImmutableArray<Stage> stages)
    {
        _change = change;
        _timeline = new Timeline(change, stages);
    }

    /// <summary>It leaves out the gap that an instance has while its own agent restarts.</summary>
    public static IEnumerable<Interruption> FindInterruptions(TopologyChange change, ImmutableArray<Stage> stages)
    {
        var lookups = ListAnswered(change).ToList();
        return lookups.Count == 0 ? [] : lookups.SelectMany(new LookupSimulator(change, stages).Simulate);
    }

    /// <summary>
    /// The look-ups that find instances before and after the change. A scrape job doesn't count, because Prometheus
    /// loses nothing but a sample.
    /// </summary>
    public static IEnumerable<LookupChange> ListAnswered(TopologyChange change) =>
        from lookup in change.Pairs.Lookups
        where lookup is { Impact: LookupImpact.Answered, New.Kind: not LookupKind.ScrapeJob }
        where lookup.New.Answer.Instances.Count > 0
        select lookup;

    /// <summary>The instances of an answer, and those to which it can fail over.</summary>
    public static List<ServiceInstance> ListInstances(LookupResult answer) =>
        [.. answer.Failovers.Prepend(answer).Where(one => one.Outcome == Outcome.Found).SelectMany(a => a.Instances)];

    private IEnumerable<Interruption> Simulate(LookupChange lookup)
    {
        var (old, next) = (lookup.Old!, lookup.New);
        var keepsQuestion = next.Call is null ? old.Target == next.Target : old.Call == next.Call;
        // An entry of `uses` only describes a program, so nothing shows when that asks for another name.
        if (!keepsQuestion && next.Kind is not (LookupKind.Upstream or LookupKind.KeyValue or LookupKind.Watch))
            yield break;

        var phases = _phases.GetOrAdd(_change.OldOf(next.Datacenter), ListPhases);
        // Other rules report a route that leads nowhere at the start or at the end.
        HashSet<LookupTarget> empty =
        [
            .. ListEmptyTargets(phases[0].OldHosts, old),
            .. ListEmptyTargets(phases[^1].NewHosts, next),
        ];
        foreach (var question in keepsQuestion ? [next] : new[] { old, next })
            foreach (var phase in phases)
                foreach (var target in phase.NewHosts.Route(question).Except(empty))
                    if (FindInterruption(lookup, question, target, phase, keepsQuestion) is { } interruption)
                        yield return interruption;
    }

    private Interruption? FindInterruption(
        LookupChange lookup,
        Lookup question,
        LookupTarget target,
        Phase phase,
        bool keepsQuestion
    )
    {
        var before = phase.OldHosts.Resolve(target, question.Datacenter);
        var after = phase.NewHosts.Resolve(target, question.Datacenter);
        if (before.Outcome == Outcome.Unknown || after.Outcome == Outcome.Unknown)
            return null;
        var leaving = ListInstances(before);
        var arriving = ListInstances(after);
        if (leaving.Count + arriving.Count == 0 || SharesHost(leaving, arriving))
            return null;

        var lastOld = leaving.Select(_timeline.FindLastMoment).DefaultIfEmpty(Period.Always.First - 1).Max();
        var firstNew = arriving.Select(FindFirstMoment).DefaultIfEmpty(Period.Always.Last + 1).Min();
        var gap = new Period(lastOld + 1, firstNew - 1);
        var ofUser = keepsQuestion ? Period.Always : FindPeriod(question, isOld: question == lookup.Old);
        var asks = ofUser.Intersect(phase.Period);
        if (gap.Intersect(asks).IsEmpty)
            return null;
        return new Interruption(question with { Target = target }, leaving, arriving)
        {
            AsksTooEarly = asks.First > gap.First,
            HostSwitches = question.Hosts.Count > 0 && ofUser.First > phase.Period.First,
            RelabelsInstances = SharesHost(ListInstances(lookup.Old!.Answer), arriving),
        };
    }

    /// <summary>When a user who gets another target asks for its old or its new one.</summary>
    private Period FindPeriod(Lookup question, bool isOld)
    {
        if (question.Hosts.Count == 0)
            return isOld ? Period.Until(_timeline.Writes.Last) : Period.From(_timeline.Writes.First);
        return isOld
            ? question.Hosts.Select(_timeline.MayBeOld).MaxBy(period => period.Last)
            : question.Hosts.Select(_timeline.MayBeNew).MinBy(period => period.First);
    }

    private int FindFirstMoment(ServiceInstance next)
    {
        var hasRun = _change.Pairs.FindPredecessor(next) is { } old && IdentifyHost(old) == IdentifyHost(next);
        return _timeline.FindFirstMoment(next, isNew: !hasRun);
    }

    /// <summary>Whether a host has one of the old instances and one of the new ones, and so always has one.</summary>
    private bool SharesHost(List<ServiceInstance> old, List<ServiceInstance> next)
    {
        var hosts = old.Select(IdentifyHost).ToHashSet();
        return next.Exists(instance => hosts.Contains(IdentifyHost(instance)));
    }

    /// <summary>An external service counts as its own host, because it changes apart from its agent.</summary>
    private (string Host, string? ExternalId) IdentifyHost(ServiceInstance instance)
    {
        var agent = _timeline.FindChange(instance.Agent)?.Agent ?? instance.Agent;
        return (agent.BundlePath, instance.IsExternal ? instance.Id : null);
    }

    private static IEnumerable<LookupTarget> ListEmptyTargets(LookupResolver resolver, Lookup lookup) =>
        resolver.Route(lookup).Where(target => resolver.Resolve(target, lookup.Datacenter).IsMissingFromInventory);

    /// <summary>Consul has the old objects first. New ones replace them, and the remaining old ones go last.</summary>
    private List<Phase> ListPhases(Topology old)
    {
        var next = _change.Result;
        var writes = _timeline.Writes;
        var pruning = _timeline.Pruning;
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
