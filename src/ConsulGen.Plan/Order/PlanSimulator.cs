using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A moment of a deployment at which an agent can't reach others.</summary>
/// <param name="Agent">The agent whose start shows it.</param>
internal readonly record struct Disconnection(Agent Agent, string Message);

/// <summary>
/// Runs a plan's stages on a model of the cluster. After each host, it knows which agents run with which settings, and
/// which of them can communicate. It checks the order, while risks check the change.
/// </summary>
internal sealed class PlanSimulator
{
    /// <summary>The gossip pool of all servers that are joined over the WAN. No datacenter has this name.</summary>
    private const string WanPool = "the WAN";

    private readonly HashSet<Agent> _running = new(ReferenceEqualityComparer.Instance);

    /// <summary>The agent that has each address or name.</summary>
    private readonly Dictionary<(string, string), Agent> _holders = [];

    /// <summary>The number of running agents of each kind, by datacenter or <see cref="WanPool"/>.</summary>
    private readonly Dictionary<string, Dictionary<SecuritySettings, int>> _kinds = [];

    /// <summary>Kinds that can't communicate. If they couldn't before the change, the plan isn't the cause.</summary>
    private readonly HashSet<(SecuritySettings, SecuritySettings)> _disconnected = [];

    private readonly JoinTargets _targets;
    private readonly List<Disconnection> _found = [];

    private PlanSimulator(TopologyChange change)
    {
        var known = new Dictionary<string, List<Agent>>(StringComparer.OrdinalIgnoreCase);
        var running = change.Datacenters.Select(d => d.Old).OfType<Datacenter>().ToList();
        foreach (var (address, agents) in running.Concat(change.New.Datacenters).SelectMany(d => d.Addresses))
            known[address] = known.TryGetValue(address, out var more) ? [.. more, .. agents] : agents;
        _targets = new JoinTargets(known, "serf_lan");
        foreach (var agent in running.SelectMany(d => d.Agents))
            Run(agent);

        // Problems that the cluster already has aren't caused by the plan.
        _found.Clear();
    }

    /// <returns>In the order of the stages. Empty if every agent stays connected.</returns>
    public static List<Disconnection> FindDisconnections(TopologyChange change, ImmutableArray<Stage> stages)
    {
        var simulator = new PlanSimulator(change);
        var changes = change.Agents.ToLookup(a => a.Agent.BundlePath);
        // The owners of unmanaged servers change them first.
        var unmanagedServers = change.Agents.Where(a => !a.IsSame && a.New is { IsManaged: false, IsServer: true });
        foreach (var server in unmanagedServers)
            simulator.Start(server, isFirst: true);
        foreach (var stage in stages)
        {
            var agents = stage.Hosts.OfType<Agent>().ToList();
            if (stage.Action == StageAction.Remove)
            {
                agents.ForEach(simulator.Stop);
                continue;
            }

            var starting = agents.ConvertAll(agent => changes[agent.BundlePath].First(a => a.New is not null));
            // All replaced clients leave before the first one starts again.
            if (stage.Action == StageAction.Replace && agents is [{ IsServer: false }, ..])
                starting.ForEach(client => simulator.Stop(client.Old!));
            starting.ForEach(agent => simulator.Start(agent, isFirst: stage.Action == StageAction.Bootstrap));
        }

        // The new machines of a pool start while its old ones still run.
        var pools = change.Agents.Where(a => a is { IsSame: false, New.Pool: not null });
        foreach (var pool in pools.OrderByDescending(a => a.Agent.IsServer))
        {
            simulator.Run(pool.Agent);
            if (pool.Old is { } old)
                simulator.Stop(old);
        }

        return simulator._found;
    }

    /// <param name="isFirst">Whether the agent needs nobody to join.</param>
    private void Start(AgentChange change, bool isFirst)
    {
        var next = change.Agent;
        var hasStarted = _running.Contains(next); // A server starts twice in a promotion, and for its proxies.
        if (change.Old is { } old)
            Stop(old);
        Stop(next);

        // Only an agent that is new or has left needs its join list. Any other agent also has its gossip snapshot.
        var isEmpty = !hasStarted && change.Update is HostUpdate.Add or HostUpdate.Replace;
        var mustJoin = isEmpty || (change.Update == HostUpdate.Restart && change.Old!.Stop.Leaves);
        if (mustJoin && !isFirst && _kinds.GetValueOrDefault(next.Datacenter) is { Count: > 0 })
        {
            if (isEmpty && next.IsServer && BootstrapExpect.SelfElectionKey(next) is { } key)
                _found.Add(new(next, $"{next.Name} would start a second cluster, because `{key}` makes it the leader"));
            else if (_targets.Find(next) is [_, ..] targets && !targets.Exists(t => _holders.ContainsKey(Endpoint(t))))
                _found.Add(new(next, $"{next.Name} would only join agents that don't run yet"));
        }

        Run(next);
    }

    private void Stop(Agent agent)
    {
        if (!_running.Remove(agent))
            return;
        foreach (var held in ListUniqueIds(agent).Where(h => ReferenceEquals(_holders.GetValueOrDefault(h), agent)))
            _holders.Remove(held);
        var kind = SecuritySettings.FromAgent(agent);
        foreach (var kinds in ListGossipPools(agent).Select(pool => _kinds[pool]))
        {
            kinds[kind]--;
            if (kinds[kind] == 0)
                kinds.Remove(kind);
        }
    }

    private void Run(Agent agent)
    {
        _running.Add(agent);
        foreach (var held in ListUniqueIds(agent))
        {
            if (_holders.TryAdd(held, agent))
                continue;
            var what = held == Endpoint(agent) ? "address" : "name";
            _found.Add(new(agent, $"{agent.Name} would start while {_holders[held].Name} still has the same {what}"));
        }

        var kind = SecuritySettings.FromAgent(agent);
        foreach (var pool in ListGossipPools(agent))
        {
            var kinds = _kinds.GetOrAdd(pool, _ => []);
            kinds[kind] = kinds.GetValueOrDefault(kind) + 1;
            foreach (var other in kinds.Keys)
                CheckConnection(agent, kind, other);
        }
    }

    private void CheckConnection(Agent agent, SecuritySettings kind, SecuritySettings other)
    {
        if (kind == other || _disconnected.Contains((kind, other)))
            return;
        if ((kind.CutOffFrom(other) ?? other.CutOffFrom(kind)) is not { } problem)
            return;
        _disconnected.UnionWith([(kind, other), (other, kind)]);
        _found.Add(new(agent, $"When {agent.Name} has its new settings, {problem}"));
    }

    /// <summary>What no two agents can have at the same time: an address with its port, and a name.</summary>
    private static IEnumerable<(string, string)> ListUniqueIds(Agent agent) =>
        agent.Pool is null ? [Endpoint(agent), (agent.Datacenter, agent.NodeName.ToLowerInvariant())] : [];

    private static (string, string) Endpoint(Agent agent) =>
        (agent.NetworkAddress.ToString(), agent.Ports.SerfLan.ToString());

    private static IEnumerable<string> ListGossipPools(Agent agent) =>
        agent.IsServer && WanJoins.IsJoined(agent) ? [agent.Datacenter, WanPool] : [agent.Datacenter];

    /// <summary>The properties of an agent that matter for communication.</summary>
    /// <param name="Denies">Whether it is a server that refuses requests without a token.</param>
    private readonly record struct SecuritySettings(
        bool IsServer,
        RpcTls Calls,
        bool TrustsMesh,
        GossipPhase Gossip,
        bool Denies,
        bool HasToken
    )
    {
        public static SecuritySettings FromAgent(Agent agent) =>
            new(
                agent.IsServer,
                RpcTls.FromAgent(agent),
                agent.Automatic.TrustsMesh,
                agent.Gossip,
                agent.IsServer && agent.Acl.DeniesByDefault,
                agent.Acl.HasToken || agent.Acl.PersistsTokens
            );

        /// <summary>Why it can't communicate with another agent. Null if it can.</summary>
        public string? CutOffFrom(SecuritySettings other)
        {
            if (!Gossip.IsCompatibleWith(other.Gossip))
                return "agents can't decrypt each other's gossip";
            if (!other.IsServer)
                return null;
            if (Calls.FailureTo(other.Calls) is RpcFailure.ClientCertificateMissing)
                return "servers reject agents without a certificate";
            if (Calls.FailureTo(other.Calls) is RpcFailure.ServerCertificateMissing)
                return "servers have no certificate";
            if (Calls.UsesAutoEncrypt && other.Calls.RequiresClientCertificate && !other.TrustsMesh)
                return "servers reject auto_encrypt certificates";
            if (other.Denies && !HasToken)
                return "servers reject agents without an ACL token";
            return null;
        }
    }
}
