namespace ConsulGen.Plan;

/// <summary>A step after which an agent can't reach others.</summary>
/// <param name="Host">The agent whose start shows it.</param>
internal readonly record struct Disconnection(string Host, string Message);

/// <summary>
/// Runs a plan's steps on a model of the cluster. After each action, it knows which agents run with which settings, and
/// which of them can communicate. It checks the steps, while risks check the change.
/// </summary>
internal sealed class PlanSimulator
{
    private readonly Dictionary<AgentChange, Agent> _running = new(ReferenceEqualityComparer.Instance);

    /// <summary>
    /// Agents that find others without their join list: by a <see cref="JoinFile"/>, or by their gossip snapshot if
    /// they didn't leave.
    /// </summary>
    private readonly HashSet<AgentChange> _findsOthers = new(ReferenceEqualityComparer.Instance);
    private readonly ILookup<string, AgentChange> _named;

    /// <summary>The agent that has each address or name.</summary>
    private readonly Dictionary<(string, string), AgentChange> _holders = [];

    /// <summary>
    /// The number of running agents of each kind, by datacenter. The entry with an empty name counts all servers that
    /// are joined over the WAN.
    /// </summary>
    private readonly Dictionary<string, Dictionary<SecuritySettings, int>> _kinds = new(StringComparer.Ordinal);

    /// <summary>Kinds that can't communicate. If they couldn't before the change, the plan isn't the cause.</summary>
    private readonly HashSet<(SecuritySettings, SecuritySettings)> _disconnected = [];

    private readonly JoinTargets _targets;
    private readonly List<Disconnection> _faults = [];

    private PlanSimulator(TopologyChange change)
    {
        _named = change
            .Agents.SelectMany(a =>
                new[] { a.New?.Name, a.Old?.Name }
                    .OfType<string>()
                    .Distinct(StringComparer.Ordinal)
                    .Select(n => (Name: n, Agent: a))
            )
            .ToLookup(a => a.Name, a => a.Agent, StringComparer.Ordinal);
        var known = new Dictionary<string, List<Agent>>(StringComparer.OrdinalIgnoreCase);
        foreach (
            var (address, agents) in change
                .Datacenters.SelectMany(d => new[] { d.Old, d.New })
                .OfType<Datacenter>()
                .SelectMany(d => d.Addresses)
        )
            known[address] = known.TryGetValue(address, out var more) ? [.. more, .. agents] : agents;
        _targets = new JoinTargets(known, "serf_lan");
        foreach (var agent in change.Agents)
            if (agent.Old is { } old)
                Run(agent, old);
        _faults.Clear();
    }

    /// <returns>
    /// In the order of the steps. Empty if every agent stays connected and ends with its new settings.
    /// </returns>
    public static ImmutableArray<Disconnection> FindDisconnections(TopologyChange change, ImmutableArray<Stage> stages)
    {
        var play = new PlanSimulator(change);
        foreach (var stage in stages)
            foreach (var step in stage.Steps)
            {
                var before = play._faults.Count;
                // Thousands of hosts can have hundreds of firewall rules.
                var actions = step.Actions.RemoveAll(a => a is RunCommand or AllowNetwork or LoadFirewall);
                foreach (var host in step.Hosts)
                    foreach (var action in actions)
                        if (play.Find(host, step.Datacenter) is { } agent)
                            play.Do(agent, action);
                for (var i = before; i < play._faults.Count; i++)
                    play._faults[i] = play._faults[i] with
                    {
                        Message = $"At the step \"{step.Title}\", {play._faults[i].Message}.",
                    };
            }

        foreach (var agent in change.Agents)
            if (
                !agent.IsSame
                && AgentUpdates.Find(agent) != AgentUpdate.Nothing
                && !ReferenceEquals(play._running.GetValueOrDefault(agent), agent.New)
            )
                play.Note(
                    agent,
                    $"{agent.Name} {(agent.New is null ? "still runs" : "doesn't have its new settings")} after the "
                        + "last step"
                );
        return [.. play._faults];
    }

    /// <summary>The agent with this name, now or after the change. Names can be reused.</summary>
    private AgentChange? Find(string host, string datacenter)
    {
        AgentChange? next = null,
            other = null;
        foreach (var agent in _named[host])
        {
            if (agent.Old?.Datacenter != datacenter && agent.New?.Datacenter != datacenter)
                continue;
            if (_running.GetValueOrDefault(agent)?.Name == host)
                return agent;
            if (agent.New?.Name == host)
                next ??= agent;
            else
                other ??= agent;
        }

        return next ?? other;
    }

    private void Do(AgentChange agent, StepAction action)
    {
        var now = _running.GetValueOrDefault(agent);
        switch (action)
        {
            case Instruction { Equivalent: { } equivalent }:
                Do(agent, equivalent);
                break;
            case InstallFiles { Then: AfterInstall.Start or AfterInstall.Restart } when agent.New is { } next:
                Start(agent, next);
                break;
            // The running agent doesn't use the new files.
            case InstallFiles { Then: AfterInstall.LeaveRunning }
                when now is not null && agent is { Class: ChangeClass.NoEffect, New: { } next }:
                Start(agent, next);
                break;
            case ReloadAgent when now is not null && agent.New is { } next:
                Start(agent, next);
                break;
            case WriteJoinFile:
                _findsOthers.Add(agent);
                break;
            case LeaveCluster when now is not null:
                MarkStopped(agent, now);
                _findsOthers.Remove(agent);
                break;
            case StopAgent when now is not null:
                MarkStopped(agent, now);
                break;
        }
    }

    private void Start(AgentChange agent, Agent next)
    {
        var isRestart = agent.Old is null || agent.Class > ChangeClass.Reload;
        if (_running.TryGetValue(agent, out var now))
            MarkStopped(agent, now);
        if (
            isRestart
            && !_findsOthers.Contains(agent)
            && _kinds.TryGetValue(next.Datacenter, out var there)
            && there.Count > 0
            && LanJoins.HasJoinList(next)
            && _targets.Find(next) is { Count: > 0 } targets
            && !targets.Exists(t => _holders.ContainsKey(Endpoint(t)))
        )
            Note(agent, $"{next.Name} only joins agents that don't run");
        Run(agent, next);
    }

    private void MarkStopped(AgentChange agent, Agent now)
    {
        _running.Remove(agent);
        if (now.Stop.Leaves)
            _findsOthers.Remove(agent);
        else
            _findsOthers.Add(agent);
        foreach (var held in Held(now))
            if (_holders.TryGetValue(held, out var holder) && ReferenceEquals(holder, agent))
                _holders.Remove(held);
        foreach (var pool in Pools(now))
        {
            var kinds = _kinds[pool];
            var kind = SecuritySettings.FromAgent(now);
            if (--kinds[kind] == 0)
                kinds.Remove(kind);
        }
    }

    private void Run(AgentChange agent, Agent next)
    {
        _running[agent] = next;
        foreach (var held in Held(next))
            if (!_holders.TryAdd(held, agent))
                Note(
                    agent,
                    $"{next.Name} starts while {_holders[held].Name} still has the same "
                        + (held == Endpoint(next) ? "address" : "name")
                );
        foreach (var pool in Pools(next))
        {
            var kinds = _kinds.TryGetValue(pool, out var known) ? known : _kinds[pool] = [];
            var kind = SecuritySettings.FromAgent(next);
            if (!kinds.TryAdd(kind, 1))
            {
                kinds[kind]++;
                continue;
            }

            foreach (var other in kinds.Keys)
                if (
                    (kind.CutOffFrom(other) ?? other.CutOffFrom(kind)) is { } problem
                    && _disconnected.Add((kind, other))
                    && _disconnected.Add((other, kind))
                )
                    Note(agent, $"{problem}, because {next.Name} has its new settings");
        }
    }

    private void Note(AgentChange agent, string message) => _faults.Add(new Disconnection(agent.Name, message));

    private static IEnumerable<(string, string)> Held(Agent agent) =>
        [Endpoint(agent), (agent.Datacenter, agent.NodeName.ToLowerInvariant())];

    private static (string, string) Endpoint(Agent agent) =>
        (agent.NetworkAddress.ToString(), agent.Ports.SerfLan.ToString());

    private static IEnumerable<string> Pools(Agent agent) =>
        agent.IsServer && WanJoins.IsJoined(agent) ? [agent.Datacenter, ""] : [agent.Datacenter];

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
        public string? CutOffFrom(SecuritySettings other) =>
            !Gossip.IsCompatibleWith(other.Gossip) ? "agents can't decrypt each other's gossip"
            : !other.IsServer ? null
            : Calls.FailureTo(other.Calls) is RpcFailure.ClientCertificateMissing
                ? "servers reject agents without a certificate"
            : Calls.FailureTo(other.Calls) is RpcFailure.ServerCertificateMissing ? "servers have no certificate"
            : Calls.UsesAutoEncrypt && other.Calls.RequiresClientCertificate && !other.TrustsMesh
                ? "servers reject auto_encrypt certificates"
            : other.Denies && !HasToken ? "servers reject agents without an ACL token"
            : null;
    }
}

/// <summary>
/// Finds servers that would start a cluster of their own, because their join list names no running server, or because
/// they elect themselves.
/// </summary>
internal static class JoinSimulator
{
    /// <summary>More servers would only make the line longer.</summary>
    private const int Enough = 3;

    /// <summary>
    /// The servers in the order of their moves, each with some servers that run at that moment. Skips join lists that
    /// can't be resolved.
    /// </summary>
    /// <param name="inRollBack">Finds those that return to their old settings after they left.</param>
    public static IEnumerable<(AgentChange Server, ImmutableArray<Agent> Present)> FindAlone(
        DatacenterChange datacenter,
        bool inRollBack = false
    )
    {
        if (datacenter is not { IsLive: true, Old: { } old, New: { Servers.IsEmpty: false } next })
            yield break;
        var known = new Dictionary<string, List<Agent>>(next.Addresses, StringComparer.OrdinalIgnoreCase);
        foreach (var (address, agents) in old.Addresses)
            known[address] = known.TryGetValue(address, out var more) ? [.. more, .. agents] : agents;
        var targets = new JoinTargets(known, "serf_lan");
        var clients = old.Clients.Select(Endpoint).ToHashSet();
        var servers = old.Servers.ToList();
        foreach (var move in ServerSchedule.Create(datacenter))
        {
            if (move.Kind != ServerMoveKind.Return && datacenter.OldServer(move.Change) is { } was)
            {
                servers.Remove(was);
                var hasLeft = move.Kind is ServerMoveKind.Depart or ServerMoveKind.Leave;
                if (inRollBack && hasLeft && servers.Count > 0 && !Reaches(was))
                    yield return (move.Change, [.. servers.Take(Enough)]);
            }

            if (
                move.Kind is ServerMoveKind.Leave or ServerMoveKind.Depart
                || datacenter.NewServer(move.Change) is not { } joiner
            )
                continue;
            // A restarted server finds the others by its gossip snapshot. If no voter is left, the first server starts
            // a new cluster.
            if (
                !inRollBack
                && move.Kind != ServerMoveKind.Restart
                && move.Quorum.Before.Voters > 0
                && servers.Count > 0
                && (BootstrapExpect.SelfElectionKey(joiner) is not null || !Reaches(joiner))
            )
                yield return (move.Change, [.. servers.Take(Enough)]);
            servers.Add(joiner);
        }

        bool Reaches(Agent joiner) =>
            LanJoins.HasJoinList(joiner)
            && (
                targets.Find(joiner) is not { } meant
                || meant.Exists(t => clients.Contains(Endpoint(t)) || servers.Exists(s => Endpoint(s) == Endpoint(t)))
            );
    }

    private static (string, int) Endpoint(Agent agent) => (agent.AdvertisedAddress, agent.Ports.SerfLan.Number);
}
