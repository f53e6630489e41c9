using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The agents of a datacenter that lose one protection, and the new ones that lack it.</summary>
/// <param name="keys">The keys that decide about it.</param>
/// <param name="hasMore">Whether the first agent has it, and the second one doesn't.</param>
internal sealed class ProtectionGaps(
    DatacenterChange change,
    HostPairs pairs,
    string[] keys,
    Func<Agent, Agent, bool> hasMore
)
{
    private readonly PlainPeers _plainPeers = new(change, keys, hasMore);

    /// <summary>A running host of its group excuses a new agent only for what that inherits.</summary>
    public bool Includes(Agent agent)
    {
        var pair = pairs.Find(agent);
        if (pair.Old is not Agent predecessor)
            return agent.IsManaged && IncludesFirstOfItsKind(agent);
        if (hasMore(predecessor, agent))
            return true;
        // The hosts of a range share their lines.
        if (pair.IsSuccession || pairs.FindSuccessor(predecessor)?.Span == agent.Span || !agent.IsManaged)
            return false;
        return (_plainPeers.Find(agent) is { } plain && hasMore(plain, agent))
            || (ListSettings(agent).Any(setting => IsOwnValue(setting, agent)) && AnyHasMore(agent));
    }

    /// <summary>
    /// If the agent has a line that no running one has, one running agent with the protection is enough to report it.
    /// If it inherits all, each of its peers must have the protection.
    /// </summary>
    private bool IncludesFirstOfItsKind(Agent agent)
    {
        var plain = _plainPeers.Find(agent);
        if (plain is not null && hasMore(plain, agent))
            return true;
        if (ListSettings(agent).Any(setting => IsOwnValue(setting, agent) || ListOpenLines(setting).Any(IsNew)))
            return AnyHasMore(agent);
        return ListPeers(agent) is { IsEmpty: false } peers && peers.All(peer => hasMore(peer, agent));

        // The plain peer has shown that the agent's own part of a mapping is harmless.
        IEnumerable<Value> ListOpenLines(Value setting) =>
            plain is not null && setting is MapValue ? setting.Leaves().Where(_plainPeers.IsShared) : [setting];
    }

    /// <summary>A host's own mapping, such as <c>tls</c>, doesn't count, because it can be about other keys.</summary>
    private bool IsOwnValue(Value setting, Agent agent)
    {
        var isOwnVariable = setting.Span.Via?.Host is not null && !PlainPeers.HasExportedVariables(agent);
        var isOwnLine = setting.Origin.Level?.Kind == LevelKind.Host && IsNew(setting);
        return setting is not MapValue && (isOwnVariable || isOwnLine);
    }

    private bool IsNew(Value line) => line.Span.Exists && !pairs.IsInherited(line.Span);

    private bool AnyHasMore(Agent agent) =>
        change.Old!.Servers.Concat(ListPeers(agent)).Any(peer => hasMore(peer, agent));

    private ImmutableArray<Agent> ListPeers(Agent agent) =>
        agent.IsServer || change.Old!.Clients.IsEmpty ? change.Old!.Servers : change.Old.Clients;

    private IEnumerable<Value> ListSettings(Agent agent)
    {
        return keys.Select(Find).OfType<Value>();

        Value? Find(string key) =>
            new KeyPath(key).Names switch
            {
                ["consul", .. var path] => agent.Install.Source.At(path),
                ["services"] => agent.DeclaredServices,
                var path => agent.Config.At(path) ?? agent.Settings.At(path),
            };
    }
}
