using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Says when a deployment changes each host, instance and object. The hosts of one stage can change in any order, so
/// during a stage, nobody can count on either their old or their new version.
/// </summary>
internal sealed class Timeline
{
    private readonly TopologyChange _change;
    private readonly ImmutableArray<Stage> _stages;
    private readonly Dictionary<string, Dictionary<string, int>> _batches = [];
    private readonly Dictionary<Host, int> _stageOfHost = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Host, AgentChange> _changes = new(ReferenceEqualityComparer.Instance);

    public Timeline(TopologyChange change, ImmutableArray<Stage> stages)
    {
        _change = change;
        _stages = stages;
        foreach (var (number, stage) in stages.Index())
            foreach (var host in stage.Hosts)
                _stageOfHost.TryAdd(host, number);
        foreach (var agent in change.Agents.Where(agent => agent.Update != HostUpdate.None))
        {
            if (agent.Old is not null)
                _changes[agent.Old] = agent;
            if (agent.New is not null)
                _changes[agent.New] = agent;
        }
    }

    /// <summary>The moments at which entries, keys and queries are written. Empty if none is.</summary>
    public Period Writes => During(StageAction.WriteEntries, StageAction.WriteKeys);

    /// <summary>The moment at which old objects are deleted. Empty if none is.</summary>
    public Period Pruning => During(StageAction.Prune);

    /// <summary>The change of an old or a new agent. Null if the deployment leaves it as it is.</summary>
    public AgentChange? FindChange(Host host) => _changes.GetValueOrDefault(host);

    /// <summary>When a host of the old inventory can still have its old settings.</summary>
    public Period MayBeOld(Host host) => Period.Until(FindLastMoment(host).Next);

    /// <summary>When a host of the new inventory can already have its new settings.</summary>
    public Period MayBeNew(Host host) => Period.From(FindFirstMoment(host).Previous);

    /// <summary>Whether an agent of the old inventory keeps its settings until a load balancer has changed.</summary>
    public bool Outlasts(Agent old, LoadBalancer next) =>
        FindLastMoment(old) >= Moment.After(_stageOfHost.GetValueOrDefault(next, _stages.Length));

    /// <summary>Whether the agent stops for a while. In a pool, new machines start before old ones stop.</summary>
    public bool Restarts(Agent host) => FindChange(host) is { Restarts: true, New.Pool: null };

    /// <summary>Whether there are hosts, and all of them restart at the same time.</summary>
    public bool RestartTogether(List<Agent> hosts) =>
        hosts.TrueForAll(Restarts) && hosts.Select(NameBatch).Distinct().Count() == 1;

    /// <summary>Whether a new instance is missing from answers until its checks have run.</summary>
    public static bool StartsCritical(ServiceInstance instance) =>
        instance.SidecarFor is not null
        || instance.ListChecks().Exists(check => check.Definition.Text("status") != "passing");

    /// <summary>The last moment at which an instance of the old inventory certainly answers as it did.</summary>
    public Moment FindLastMoment(ServiceInstance old)
    {
        var update = FindChange(old.Agent)?.Update;
        if (update is HostUpdate.Remove or HostUpdate.Replace)
            return FindLastMoment(old.Agent);
        // An external service is either registered again, or deleted later.
        if (old.IsExternal)
        {
            var changes = During(StageAction.RegisterServices, StageAction.Prune);
            return changes.IsEmpty ? Moment.DistantFuture : changes.Last.Previous;
        }

        // The deployment doesn't stop an app.
        return old.App is null ? FindLastMoment(old.Agent) : Moment.DistantFuture;
    }

    /// <summary>The first moment at which an instance of the new inventory certainly answers.</summary>
    /// <param name="isNew">False if the instance runs on its host already, so that its checks pass.</param>
    public Moment FindFirstMoment(ServiceInstance next, bool isNew)
    {
        // A person starts or restarts an app after the deployment. But a running Nomad can have any job already.
        if (next.App is not null)
        {
            var mayRun = Catalog.CanRunAnyService(next.Agent) && FindChange(next.Agent)?.Update != HostUpdate.Add;
            return isNew && !mayRun ? Moment.After(_stages.Length) : Moment.DistantPast;
        }

        var registration = During(StageAction.RegisterServices);
        var moment = next.IsExternal && !registration.IsEmpty ? registration.Last.Next : FindFirstMoment(next.Agent);
        if (!isNew || !StartsCritical(next))
            return moment;

        // The deployment waits for new checks only before it removes hosts.
        var removal = Math.Max(moment.Stage, 0);
        while (removal < _stages.Length && _stages[removal].Action != StageAction.Remove)
            removal++;
        return Moment.Max(moment, Moment.Before(removal));
    }

    /// <summary>Names the batch of a host. The hosts of one batch restart at the same time.</summary>
    private string NameBatch(Agent host)
    {
        if (host.IsServer || !host.IsDeployed)
            return host.BundlePath;
        var numbers = _batches.GetOrAdd(host.Datacenter, name => RestartBatches.Assign(_change.Datacenter(name)!.New!));
        return $"{host.Datacenter} {numbers[host.Name]}";
    }

    /// <summary>
    /// A person changes pools and unmanaged hosts after the deployment, and starts new machines before old ones stop.
    /// Only a removed pool goes before the deployment.
    /// </summary>
    private Moment FindLastMoment(Host old)
    {
        if (FindChange(old) is not { } agent)
            return Moment.DistantFuture;
        if (_stageOfHost.TryGetValue(old, out var stage) || _stageOfHost.TryGetValue(agent.Agent, out stage))
            return Moment.Before(stage);
        return agent is { New: null, Old.Pool: not null } ? Moment.Before(-1) : Moment.After(_stages.Length);
    }

    private Moment FindFirstMoment(Host next)
    {
        if (FindChange(next) is null)
            return Moment.DistantPast;
        return Moment.After(_stageOfHost.GetValueOrDefault(next, _stages.Length));
    }

    private Period During(params StageAction[] actions)
    {
        var numbers = _stages.Index().Where(stage => actions.Contains(stage.Item.Action)).Select(s => s.Index).ToList();
        return numbers.Count == 0 ? Period.Empty : new Period(Moment.During(numbers[0]), Moment.During(numbers[^1]));
    }
}
