using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The agents of a datacenter that lose one protection, and the new ones that lack it.</summary>
internal sealed class ProtectionGaps(DatacenterChange change, HostPairs pairs, Protection protection)
{
    private readonly PlainPeers _plainPeers = new(change, pairs, protection.Keys);
    private readonly Dictionary<IEnumerable<Host>, ProtectionRange> _groups = new(ReferenceEqualityComparer.Instance);

    private ProtectionRange Servers => field ??= new(protection, change.Old!.Servers);

    private ProtectionRange Clients => field ??= new(protection, change.Old!.Clients);

    /// <summary>A running host of its group excuses a new agent only for what that inherits.</summary>
    public bool Includes(Agent agent)
    {
        var pair = pairs.Find(agent);
        if (pair.Old is not Agent predecessor)
            return agent.IsManaged && IncludesFirstOfItsKind(agent);
        if (protection.IsLost(predecessor, agent))
            return true;
        // The hosts of a range share their lines.
        var model = pairs.FindSuccessor(predecessor) as Agent ?? predecessor;
        if (pair.IsSuccession || model.Span == agent.Span || !agent.IsManaged)
            return false;
        var variables = protection.ListVariables(agent).Except(protection.ListVariables(model));
        return (_plainPeers.Find(agent) is { } plain && protection.IsLost(plain, agent))
            || (protection.ListSettings(agent).Any(IsOwnValue) && IsBehindAny(agent))
            || IsBehindByVariable(agent, [.. variables], FindGroup);
    }

    /// <summary>
    /// If the agent has a line that no running one has, one running agent with the protection is enough to report it.
    /// If it inherits all, each of its peers must have the protection.
    /// </summary>
    private bool IncludesFirstOfItsKind(Agent agent)
    {
        var plain = _plainPeers.Find(agent);
        if (plain is not null && protection.IsLost(plain, agent))
            return true;
        if (protection.ListSettings(agent).SelectMany(ListOpenLines).Any(line => IsOwn(line.Span)))
            return IsBehindAny(agent);
        return IsBehindByVariable(agent, [.. protection.ListVariables(agent).Where(IsOwn)], FindPeers)
            || FindPeers(agent).AllHaveMore(agent);

        bool IsOwn(SourceSpan line) => IsNew(line) && !pairs.IsInheritedBy(agent, line);

        // The plain peer has shown that the agent's own part of a mapping is harmless.
        IEnumerable<Value> ListOpenLines(Value setting) =>
            plain is not null && setting is MapValue ? setting.Leaves().Where(_plainPeers.IsShared) : [setting];
    }

    /// <summary>
    /// A written variable counts like a line. Ansible's export repeats the variables of a group for each host, so an
    /// exported one is compared only with the host's group. That is unknown for a client outside of <c>groups</c>.
    /// </summary>
    /// <param name="variables">Those that decide about the protection, and that the agent doesn't inherit.</param>
    private bool IsBehindByVariable(Agent agent, List<SourceSpan> variables, Func<Agent, ProtectionRange> findGroup)
    {
        if (variables.Count == 0)
            return false;
        if (!variables.TrueForAll(IsExported))
            return IsBehindAny(agent);
        return (agent.IsServer || agent.Group is not null) && findGroup(agent).AnyHasMore(agent);

        bool IsExported(SourceSpan variable) =>
            agent.Sources.Entry?.ListedVariables is not null
            && Path.GetExtension(variable.Source?.Location) is not (".yml" or ".yaml");
    }

    private bool IsBehindAny(Agent agent) => Servers.AnyHasMore(agent) || FindPeers(agent).AnyHasMore(agent);

    /// <summary>A host's own mapping, such as <c>tls</c>, doesn't count, because it can be about other keys.</summary>
    private bool IsOwnValue(Value setting) =>
        setting is { Origin.Level.Kind: LevelKind.Host } and not MapValue && IsNew(setting.Span);

    private bool IsNew(SourceSpan line) => line.Exists && !pairs.IsInherited(line);

    private ProtectionRange FindPeers(Agent agent) => agent.IsServer || change.Old!.Clients.IsEmpty ? Servers : Clients;

    private ProtectionRange FindGroup(Agent agent) =>
        _groups.GetOrAdd(pairs.ListOldGroup(agent), hosts => new(protection, hosts.OfType<Agent>()));
}
