namespace ConsulGen.Plan;

/// <summary>The steps for a datacenter's servers, with wait conditions and rollbacks.</summary>
internal sealed class ServerSteps(TopologyChange change, DatacenterChange datacenter, HealthCommands health)
{
    private static readonly ImmutableArray<string> ClusterPorts = ["server", "serf_lan", "serf_wan"];

    private readonly HashSet<AgentChange> _moved = new(ReferenceEqualityComparer.Instance);
    private readonly HostCommands _commands = HostCommands.In(datacenter);

    private readonly TemporaryRules _leaving = TemporaryRules.ForLeavingHosts(change);
    private readonly TemporaryRules _joining = TemporaryRules.ForJoiningHosts(change);

    /// <summary>
    /// Servers whose join list names no running server when they start, with the servers to join instead.
    /// </summary>
    private readonly Dictionary<AgentChange, ImmutableArray<Agent>> _joins = FindJoins(datacenter, inRollBack: false);

    /// <summary>The same for a rollback, in which the old join list counts.</summary>
    private readonly Dictionary<AgentChange, ImmutableArray<Agent>> _oldJoins = FindJoins(datacenter, inRollBack: true);

    /// <summary>Runs on a server that is up during the step.</summary>
    private HealthCommands _health = health;

    private readonly ImmutableArray<Agent> _removed = [.. datacenter.RemovedServers.Select(r => r.Old).OfType<Agent>()];

    /// <summary>Temporary join lists are only right for the order of the moves, so the leader can't wait.</summary>
    public bool HasTemporaryJoins => _joins.Count > 0;

    private static Dictionary<AgentChange, ImmutableArray<Agent>> FindJoins(
        DatacenterChange datacenter,
        bool inRollBack
    ) =>
        JoinSimulator
            .FindAlone(datacenter, inRollBack)
            .ToDictionary<(AgentChange Server, ImmutableArray<Agent> Present), AgentChange, ImmutableArray<Agent>>(
                a => a.Server,
                a => a.Present,
                ReferenceEqualityComparer.Instance
            );

    /// <summary>Must be called in the order of the moves.</summary>
    public Step Create(ServerMove move)
    {
        _health = HealthCommands.ForServerMove(datacenter, move, _moved) ?? _health;
        if (move.Kind != ServerMoveKind.Depart)
            _moved.Add(move.Change);
        var step = move.Kind switch
        {
            ServerMoveKind.Join => Join(move.Change, move.Quorum),
            ServerMoveKind.Leave => Leave(move.Change, move.Quorum),
            ServerMoveKind.Depart => LeaveBeforeRejoin(move.Change, move.Quorum),
            ServerMoveKind.Return => Return(move.Change, move.Quorum),
            _ => Restart(move.Change, move.Quorum),
        };
        // A removed datacenter needs no writes.
        if (!move.Quorum.StopsWrites || datacenter.New is null or { Servers.IsEmpty: true })
            return step;
        var before = move.Quorum.Before;
        return step with
        {
            Notes =
            [
                .. step.Notes,
                $"Writes to {datacenter.Name} fail until the server is back, because {datacenter.Name} has only "
                    + $"{Quantity.Format(before.Voters, before.Noun)}. To avoid that, add a server first and remove "
                    + "it afterwards.",
            ],
        };
    }

    /// <summary>Starts the servers of a new datacenter. They elect a leader when the last one has joined.</summary>
    /// <param name="met">The datacenters that they join.</param>
    public IEnumerable<Step> Bootstrap(ImmutableArray<AgentChange> servers, ImmutableArray<string> met)
    {
        var voters = Voters.Select(servers.Select(s => s.Agent)).Length;
        var steps = HostGroups
            .Create(servers, Commands, s => HostCommands.Disable(s.Agent))
            .Select(g => g.Step("Start Consul"))
            .ToList();
        if (!met.IsEmpty && !servers.All(s => s.Agent.Mesh.FederatesThroughGateways))
            steps[0] = steps[0] with
            {
                Title = $"Open the ports `server` and `serf_wan` to and from {string.Join(", ", met)}, then start "
                    + "Consul",
            };
        steps[^1] = steps[^1] with
        {
            WaitFor =
            [
                _health.Peers($"{CountOf(voters)}, one is the leader", voters, new ExpectedLine(" leader +true")),
                .. met.IsEmpty ? ImmutableArray<WaitCondition>.Empty : [_health.SeesDatacenters(met)],
            ],
            Quorum = new QuorumEffect(
                RaftCluster.Empty,
                RaftCluster.Empty,
                RaftCluster.WithVoters(datacenter.New?.Servers ?? [], s => s.Name)
            ),
        };
        return steps;
    }

    /// <summary>Removes files that servers needed only for their first start.</summary>
    public IEnumerable<Step> RemoveJoinFiles()
    {
        foreach (var group in HostGroups.Create(_joins.Keys, c => [JoinFile.Remove(c.Agent)], _ => []))
            yield return group.Step("Remove the temporary join list, without a restart");
    }

    /// <summary>Starts a server, which joins those that run at that moment.</summary>
    private ImmutableArray<StepAction> Start(AgentChange change) =>
        _joins.TryGetValue(change, out var present)
            ? [HostCommands.InstallOnly, JoinFile.Write(change.Agent, present), HostCommands.Install]
            : [HostCommands.Install];

    private IEnumerable<string> ExplainStart(AgentChange change) =>
        _joins.ContainsKey(change)
            ? ["No server runs yet at the addresses in its `retry_join`, so it gets a temporary join list."]
            : [];

    private IEnumerable<StepAction> UndoStart(AgentChange change) =>
        _joins.ContainsKey(change) ? [JoinFile.Remove(change.Agent)] : [];

    /// <summary>Starts a server that has left with its old files. Its old join list can name no running one.</summary>
    private ImmutableArray<StepAction> StartOld(AgentChange change) =>
        _oldJoins.TryGetValue(change, out var present) && change.Old is { } old
            ? [JoinFile.Write(old, present), .. HostCommands.UndoInstall, JoinFile.Remove(old)]
            : HostCommands.UndoInstall;

    /// <summary>Adds a server that this datacenter did not have before.</summary>
    private ImmutableArray<StepAction> Commands(AgentChange change)
    {
        var next = change.Agent;
        var commands = ImmutableArray.CreateBuilder<StepAction>();
        if (change.Old is { IsServer: false } client)
            commands.AddRange(_commands.Leave(client));
        if (FindPreviousDataOwner(change) is { } former)
            commands.AddRange(HostCommands.SetAside(former));
        if (!HasConsul(change))
            commands.AddRange(HostCommands.GetConsul(next));
        commands.AddRange(Start(change));
        commands.AddRange(_leaving.For(change.New));
        return commands.ToImmutable();
    }

    /// <summary>Whether its machine already has the release, because it or another agent runs it.</summary>
    private bool HasConsul(AgentChange change) =>
        change.Old is { } former
            ? former.Version == change.Agent.Version
            : datacenter.Agents.Any(a =>
                a.Old is { } old
                && old.MachineId == change.Agent.MachineId
                && old.Version == change.Agent.Version
                && old.Install.Binary == change.Agent.Install.Binary
            );

    private Step Join(AgentChange change, QuorumEffect quorum)
    {
        var restore = quorum.Before.Voters == 0;
        var isPromoted = change.Old is { IsServer: false } client && client.Datacenter == datacenter.Name;
        return new Step(
            isPromoted ? $"Turn client {change.Name} into a server" : $"Add {change.Name}",
            [change.Name],
            restore ? [.. Commands(change), Restore] : Commands(change)
        )
        {
            Notes =
            [
                .. change.Old is { } old && old.Name != change.Name
                    ? [$"This machine was {old.Name} until now."]
                    : ImmutableArray<string>.Empty,
                .. isPromoted && change.Agent.DataDirectory is { } data
                    ? [$"If `{data}/raft` exists, move it away first."]
                    : ImmutableArray<string>.Empty,
                .. ExplainStart(change),
                .. restore
                    ? ["It starts without data. The snapshot restores the data of the datacenter."]
                    : ImmutableArray<string>.Empty,
            ],
            WaitFor = Joined(change, quorum),
            RollBack =
            [
                .. _commands.UndoAdd(change, _joining, FindPreviousDataOwner(change)),
                .. UndoStart(change),
            ],
            Quorum = quorum,
        };
    }

    private Step Leave(AgentChange change, QuorumEffect quorum)
    {
        var old = change.Old ?? change.Agent;
        var isLast = quorum.After.Voters == 0;
        return new Step(
            isLast ? $"Stop {old.Name}, the last server"
                : change.New is { IsServer: false } ? $"Stop server {old.Name}, to turn it into a client"
                : $"Remove {old.Name}",
            [old.Name],
            [.. _commands.Leave(old), .. change.New is null ? HostCommands.DisableHelpers(old, _joining) : []]
        )
        {
            WaitFor = isLast ? [] : WaitForRemoval(old, quorum),
            RollBack =
            [
                .. EnableOld(change, old),
                .. change.New is null ? HostCommands.EnableHelpers(old, _joining) : [],
            ],
            Quorum = quorum,
        };
    }

    /// <summary>Like <see cref="StartOld"/>, but it must wait until the agent has read its files.</summary>
    private ImmutableArray<StepAction> EnableOld(AgentChange change, Agent old) =>
        _oldJoins.TryGetValue(change, out var present)
            ? [JoinFile.Write(old, present), .. HostCommands.Enable(old), "sleep 5", JoinFile.Remove(old)]
            : [.. HostCommands.Enable(old)];

    private Step LeaveBeforeRejoin(AgentChange change, QuorumEffect quorum)
    {
        var old = change.Old ?? change.Agent;
        // The new bundle has a directory only for the new name.
        return new Step(
            Renaming(change, "leave the cluster") ?? $"Stop {old.Name}, to restart it {Reason(change)}",
            [change.Name],
            [.. HostCommands.Prepare(change), .. _commands.Leave(old)]
        )
        {
            Notes = [.. OpenNewPorts(change)],
            WaitFor = [.. WaitForRemoval(old, quorum), .. IsRenamed(change) ? _health.PruneOldName(old.NodeName) : []],
            RollBack = FirewallStage.UndoBeforeRestart(change, StartOld(change), _joining, isStopped: true),
            ShowsOldNames = true,
            Quorum = quorum,
        };
    }

    /// <summary>If the inventory has the host's firewall, a command opens them.</summary>
    private static IEnumerable<string> OpenNewPorts(AgentChange change)
    {
        if (change is not { Old: { } old, New: { Firewall: null } next })
            yield break;
        var ports = ClusterPorts
            .Where(p => next.Ports[p].IsOpen && next.Ports[p] != old.Ports[p])
            .Select(p => next.Ports[p].ToString())
            .ToList();
        if (ports.Count > 0)
            yield return $"If {old.Name} has a firewall, first open {(ports.Count == 1 ? "port" : "ports")} "
                + $"{string.Join(", ", ports)} in it.";
    }

    private Step Return(AgentChange change, QuorumEffect quorum)
    {
        return new Step(
            Renaming(change, "join again") ?? $"Start {(change.Old ?? change.Agent).Name} {Reason(change)}",
            [change.Name],
            FirewallStage.BeforeRestart(
                change,
                [
                    .. SetAside(change),
                    .. GetsId(change) ? [] : HostCommands.MigrateData(change),
                    .. HostCommands.Move(change),
                    .. Start(change),
                ],
                _leaving,
                hasFiles: HostCommands.Prepare(change).Any(HostCommands.IsInstallOnly),
                isStopped: true
            )
        )
        {
            Notes = [.. ExplainStart(change)],
            ShowsOldNames = true,
            WaitFor = Joined(change, quorum),
            RollBack = FirewallStage.UndoBeforeRestart(change, UndoReturn(change), _joining),
            Quorum = quorum,
        };
    }

    private ImmutableArray<StepAction> UndoReturn(AgentChange change) =>
        [
            .. _commands.Leave(change.Agent),
            .. GetsId(change) && change.Old is { } old ? HostCommands.RestoreData(old)
            : HostCommands.LosesDataInRollBack(change) ? HostCommands.SetAside(change.Agent)
            : SetAside(change).Any() ? []
            : HostCommands.UndoMigrateData(change),
            .. UndoStart(change),
            .. HostCommands.UndoMove(change),
            .. (IsRenamed(change) ? _health.PruneOldName(change.Agent.NodeName) : []).Select(c => new Instruction(
                $"on {c.Host}, run `{c.Command}`"
            )),
            .. StartOld(change),
        ];

    private Step Restart(AgentChange change, QuorumEffect quorum)
    {
        var aside = SetAside(change).ToList();
        var commands =
            aside.Count == 0
                ? _commands.Restart(change)
                :
                [
                    .. HostCommands.Prepare(change),
                    HostCommands.Stop(change.Old ?? change.Agent),
                    .. aside,
                    .. HostCommands.Move(change),
                    HostCommands.Install,
                ];
        commands = FirewallStage.BeforeRestart(change, commands, _leaving);
        if (aside.Count > 0)
            commands = commands.Add(Restore);
        return new Step(Restarting(change), [change.Name], commands)
        {
            // If a single server moves, Raft's list shows its old address, without its name and without a leader
            // (1.8.4).
            WaitFor =
                StartsInLegacyAclMode(change) ? [.. WaitForRestartWithoutToken(change.Agent)]
                : AgentUpdates.Find(change) == AgentUpdate.Rejoin
                    ?
                    [
                        WaitCondition.Create(
                            change.Name,
                            _commands.Consul(change.Agent, "info").Pipe("grep 'leader ='"),
                            "leader = true",
                            new ExpectedLine("leader = true")
                        ),
                    ]
                :
                [
                    WaitForRestart(change.Agent),
                    .. Joined(change, quorum),
                    .. change.VersionChange() is var (_, next) ? _health.HaveStatus([change.Agent], "alive", next) : [],
                ],
            RollBack = FirewallStage.UndoBeforeRestart(
                change,
                aside.Count > 0 && change.Old is { } former
                    ?
                    [
                        HostCommands.Stop(change.Agent),
                        .. HostCommands.RestoreData(former, Part(change)),
                        .. HostCommands.UndoMove(change),
                        .. HostCommands.UndoInstall,
                    ]
                    : _commands.UndoRestart(change),
                _joining
            ),
            Quorum = quorum,
        };
    }

    /// <summary>The commands run before the server changes.</summary>
    public LeaderCheck CheckLeader(AgentChange change, bool canTransfer)
    {
        var server = change.Old ?? change.Agent;
        return new LeaderCheck(
            _commands.Consul(server, "info").Pipe("grep 'leader ='"),
            canTransfer ? _commands.Consul(server, "operator raft transfer-leader") : null
        );
    }

    private static string Restarting(AgentChange change) =>
        change.Key("consul.version") switch
        {
            { Old: { } old, New: { } next } => $"Upgrade {change.Name} from Consul {old} to {next}",
            { Old: null, New: { } next } => $"Restart {change.Name} with Consul {next}",
            _ when HostCommands.ChangesAddress(change) => $"Move {change.Name} to {change.Agent.Address}",
            _ => $"Restart {change.Name}",
        };

    private StepAction Restore => _health.Consul("snapshot restore", PreparationStage.SnapshotOf(datacenter.Name));

    /// <summary>Moves data away that the server can't use with its new settings.</summary>
    private static IEnumerable<StepAction> SetAside(AgentChange change) =>
        change.Old is { } old
        && (GetsId(change) || change.Key("raft_logstore.backend") is { Class: > ChangeClass.NoEffect })
            ? HostCommands.SetAside(old, Part(change))
            : [];

    private static string? Part(AgentChange change) => GetsId(change) ? null : "raft";

    /// <summary>Whether it gets another name and keeps its node id.</summary>
    private static bool IsRenamed(AgentChange change) =>
        change is { Old: { } old, New: { } next } && old.NodeName != next.NodeName && !GetsId(change);

    /// <summary>Whether it gets another node id.</summary>
    private static bool GetsId(AgentChange change) => change.Key("node_id") is { Class: > ChangeClass.NoEffect };

    /// <summary>
    /// The agent whose old data a new server would find: itself in another datacenter, or a removed server on its
    /// machine.
    /// </summary>
    private Agent? FindPreviousDataOwner(AgentChange change)
    {
        if (change.Old is { } old)
            return old.Datacenter == datacenter.Name ? null : old;
        var data = change.Agent.DataDirectory;
        return _removed.FirstOrDefault(o => o.MachineId == change.Agent.MachineId && o.DataDirectory == data);
    }

    /// <returns>Null if it keeps its name.</returns>
    private static string? Renaming(AgentChange change, string part) =>
        change is { Old: { } old, New: { } next } && old.NodeName != next.NodeName
            ? $"Rename {old.NodeName} to {next.NodeName}: {part}"
            : null;

    private static string Reason(AgentChange change)
    {
        if (change is not { Old: { } old, New: { } next })
            return "";
        if (GetsId(change))
            return "with another node ID";
        if (old.Address != next.Address)
            return $"at {next.Address}";
        if (change.Keys.Any(k => k.Path.StartsWith("ports.", StringComparison.Ordinal)))
            return "on other ports";
        return change.Key("raft_logstore.backend") is not null ? "with another log store" : "at another address";
    }

    /// <summary>
    /// For some seconds after a restart, the list of peers and autopilot still report the old state. The server itself
    /// shows whether it has heard from the leader (<c>last_contact = never</c> before that).
    /// </summary>
    private WaitCondition WaitForRestart(Agent server) =>
        WaitCondition.Create(
            server.Name,
            _commands.Consul(server, "info").Pipe("grep last_contact"),
            "a number, not \"never\"",
            new ExpectedLine("last_contact = [0-9]")
        );

    /// <summary>
    /// ACLs are turned on. Until the leader has them, the server uses the ACLs of releases before 1.4.0, which know no
    /// token: it answers every request with "ACL not found" (tried with 1.6.5).
    /// </summary>
    public static bool StartsInLegacyAclMode(AgentChange change) =>
        change is { Old.Acl.IsOn: false, New: { Acl.IsOn: true } next } && !next.Version.Has(Feature.LegacyAclsGone);

    /// <summary>This request needs no token.</summary>
    private IEnumerable<WaitCondition> WaitForRestartWithoutToken(Agent server) =>
        _commands.Curl(server, "/v1/status/leader") is { } command
            ? [WaitCondition.Create(server.Name, command, "the leader's address", new ExpectedLine("^\"[^\"]+\""))]
            : [];

    private ImmutableArray<WaitCondition> Joined(AgentChange change, QuorumEffect quorum)
    {
        var (mayVote, alwaysVotes) = (Voters.MayVote(change.Agent), Voters.AlwaysVotes(change.Agent));
        var (name, pattern) = Peer(change);
        return
        [
            _health.Peers(
                CountOf(quorum.After.Voters)
                    + (
                        alwaysVotes ? $", including {name}"
                        : mayVote ? $", and {name}"
                        : $", and {name} without a vote"
                    ),
                quorum.After.Voters,
                new ExpectedLine(
                    $"{pattern} +(leader|follower) +{(alwaysVotes ? "true" : mayVote ? "(true|false)" : "false")}"
                )
            ),
            .. _health.HealthyAgain(quorum.After),
        ];
    }

    /// <summary>
    /// <c>list-peers</c> shows the name of any member with the peer's address. After a rename, that can be the old name
    /// (1.8.4), so compare the address then.
    /// </summary>
    private (string Name, string Pattern) Peer(AgentChange change)
    {
        var next = change.Agent;
        var isNamesake = change.Old is { } old
            ? old.NodeName == next.NodeName
            : _removed.All(o => o.MachineId != next.MachineId);
        if (isNamesake || !Address.IsIP(next.Address))
            return (next.NodeName, Row(next));
        var address = Address.WithPort(next.Address, next.Ports.Server);
        return (address, " " + ExpectedLine.Escape(address));
    }

    /// <summary>The start of its line, up to the address.</summary>
    private static string Row(Agent server) => $"^{ExpectedLine.Escape(server.NodeName)} +[^ ]+ +[^ ]+";

    private ImmutableArray<WaitCondition> WaitForRemoval(Agent agent, QuorumEffect quorum) =>
        [
            _health.Peers(
                $"{CountOf(quorum.After.Voters)}, without {agent.NodeName}",
                quorum.After.Voters,
                new ExpectedLine(Row(agent), 0)
            ),
            .. _health.HealthyAgain(quorum.After),
        ];

    private static string CountOf(int count) => Quantity.Format(count, "voter");
}
