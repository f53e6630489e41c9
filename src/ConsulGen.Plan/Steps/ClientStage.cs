namespace ConsulGen.Plan;

/// <summary>The steps for a datacenter's clients.</summary>
internal sealed class ClientStage(TopologyChange change, DatacenterChange datacenter)
{
    /// <summary>The status of a running member in gossip.</summary>
    private const string Alive = "alive";

    private readonly HostCommands _commands = HostCommands.In(datacenter);
    private readonly HealthCommands? _health = HealthCommands.ForDatacenter(datacenter, before: false);
    private readonly AddressHandovers _turns = new(datacenter);
    private readonly TemporaryRules _leaving = TemporaryRules.ForLeavingHosts(change);
    private readonly TemporaryRules _joining = TemporaryRules.ForJoiningHosts(change);

    /// <param name="takesOverAddress">True for clients that take over an address, false for all others.</param>
    public IEnumerable<Stage> Add(bool takesOverAddress)
    {
        var coming = datacenter
            .Agents.Where(a =>
                IsLocalClient(a.New) && !IsLocalClient(a.Old) && _turns.CountMovesBefore(a) > 0 == takesOverAddress
            )
            .ToList();
        var steps = Steps(
            coming,
            (g, first) => g.Step(DescribeAdd(g, first)),
            Commands,
            c => _commands.UndoAdd(c, _joining, c.Old, Part(c)),
            Alive
        );
        return Stage("Add clients", steps).Select(s => s with { IsOrdered = takesOverAddress });
    }

    /// <summary>Restarts clients in batches. Changes without a restart go to all clients at once.</summary>
    public IEnumerable<Stage> UpdateKeptClients()
    {
        var staying = datacenter
            .Agents.Where(a => IsLocalClient(a.Old) && IsLocalClient(a.New))
            .ToLookup(AgentUpdates.Find);
        ImmutableArray<ImmutableArray<AgentChange>> batches =
        [
            .. staying[AgentUpdate.Restart]
                .GroupBy(_turns.CountMovesBefore)
                .OrderBy(t => t.Key)
                .SelectMany(t => RestartBatches.Create(datacenter.Old?.Clients ?? [], t, c => c.Old ?? c.Agent)),
        ];
        var restarts = batches.SelectMany(
            b =>
                Steps(
                    b,
                    (g, first) => g.Step(DescribeRestart(g, first)) with { ShowsOldNames = IsRenamed(first) },
                    c => FirewallStage.BeforeRestart(c, _commands.Restart(c), _leaving),
                    c => FirewallStage.UndoBeforeRestart(c, _commands.UndoRestart(c), _joining),
                    Alive
                )
        );
        var notes = (
            (batches.Length > 1 ? "Do one step at a time, so that services stay available." : "")
            // Tried with 1.10.11: the sessions of a node that leaves are deleted.
            + (
                staying[AgentUpdate.Restart].Any(c => c.Old?.Stop.Leaves is true)
                    ? " Programs on a client lose their Consul locks when it restarts."
                    : ""
            )
        ).TrimStart();
        var moves = new ServiceHandovers(staying[AgentUpdate.Reload]);
        var reloads = moves.Unaffected.ToLookup(c => AddedCheck.FindOnReload(c).Any() || c.MayLoseServices());
        var disruptive = RestartBatches.Create(datacenter.Old?.Clients ?? [], reloads[true], c => c.Old ?? c.Agent);
        return
        [
            .. Stage("Restart clients", restarts, notes.Length == 0 ? [] : [notes])
                .Select(w =>
                    w with
                    {
                        IsOrdered = staying[AgentUpdate.Restart].Any(c => _turns.CountMovesBefore(c) > 0),
                        IsBatched = batches.Length > 1,
                    }
                ),
            .. Stage(
                    "Update clients without a restart",
                    [
                        .. BatchDisruptiveReloads(disruptive),
                        .. ReloadSteps.Create(staying[AgentUpdate.Copy], reloads[false], _health),
                        .. ReloadSteps
                            .Create([], moves.Targets, null)
                            .Select(s =>
                                _health is null
                                    ? s
                                    : s with
                                    {
                                        WaitFor = [.. _health.ServicesRestored(moves.Targets.Select(c => c.Agent))],
                                    }
                            ),
                        .. ReloadSteps.Create([], moves.Sources, _health),
                    ],
                    ReloadSteps.Notes(staying[AgentUpdate.Reload])
                )
                .Select(w => w with { IsOrdered = moves.Sources.Length > 0, IsBatched = disruptive.Length > 1 }),
        ];
    }

    /// <summary>
    /// Reloads that make checks critical until they have run, or that can lose services. These also run in batches.
    /// </summary>
    private IEnumerable<Step> BatchDisruptiveReloads(ImmutableArray<ImmutableArray<AgentChange>> batches)
    {
        for (var i = 0; i < batches.Length; i++)
        {
            var ids = batches[i]
                .SelectMany(AddedCheck.FindOnReload)
                .Select(c => c.Check.Id)
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal);
            var gates = ids.Any() ? _health?.NoneCritical(batches[i].Select(c => c.Agent), [.. ids]) ?? [] : [];
            foreach (var step in ReloadSteps.Create([], batches[i], _health))
                yield return step with
                {
                    Title = batches.Length == 1 ? step.Title : $"Reload {Describe(step.Hosts)}",
                    Notes =
                        i == 0 && batches.Length > 1
                            ? ["This reload can hide a client's services for a moment, so do one step at a time."]
                            : [],
                    GroupNote = null,
                    WaitFor = [.. step.WaitFor, .. gates],
                };
        }
    }

    /// <param name="givesAddressAway">True for clients whose address another agent takes over, false for all
    /// others.</param>
    public IEnumerable<Stage> Remove(bool givesAddressAway)
    {
        var leaving = datacenter.Agents.Where(a =>
            IsLocalClient(a.Old) && a.New is null && _turns.HandsOverAddress(a) == givesAddressAway
        );
        return Stage(
                "Remove clients",
                Steps(
                    leaving,
                    (g, _) => g.Step($"Remove {Describe(g.Hosts)}"),
                    c => [.. _commands.Leave(c.Agent), .. HostCommands.DisableHelpers(c.Agent, _joining)],
                    c => [.. HostCommands.Enable(c.Agent), .. HostCommands.EnableHelpers(c.Agent, _joining)],
                    "left"
                )
            )
            .Select(w => w with { IsOrdered = givesAddressAway });
    }

    private static string Describe(ImmutableArray<string> hosts) => hosts is [var name] ? name : "clients";

    private static string DescribeAdd(HostGroup group, AgentChange first) =>
        first.Old switch
        {
            { } old when old.Datacenter != first.Agent.Datacenter =>
                $"Move {Describe(group.Hosts)} to {first.Agent.Datacenter}",
            { IsServer: true } when group.Hosts is [var name] => $"Start {name} as a client",
            { IsServer: true } => "Start the former servers as clients",
            _ => $"Add {Describe(group.Hosts)}",
        };

    /// <param name="first">The hosts of a group have the same commands, so they get the same release and address.
    /// </param>
    private static string DescribeRestart(HostGroup group, AgentChange first)
    {
        var hosts = Describe(group.Hosts);
        if (IsRenamed(first))
            return group.Hosts.Length > 1
                ? "Rename clients"
                : $"Rename {first.Old?.NodeName} to {first.Agent.NodeName}";
        return HostCommands.ChangesAddress(first) ? $"Move {hosts} to {first.Agent.Address}"
            : first.Key("consul.version") is { New: { } next } ? $"Restart {hosts} with Consul {next}"
            : $"Restart {hosts}";
    }

    private static bool IsRenamed(AgentChange change) => change.Key("node_name") is not null;

    private bool IsLocalClient(Agent? agent) => agent is { IsServer: false } && agent.Datacenter == datacenter.Name;

    private ImmutableArray<StepAction> Commands(AgentChange change)
    {
        var guard = _leaving.For(change.New);
        if (change is not { Old: { } old, New: { } next })
            return [.. HostCommands.GetConsul(change.Agent), HostCommands.Install, .. guard];
        var upgrade = old.Version == next.Version ? [] : HostCommands.GetConsul(next);
        // The steps for servers include its leave.
        var leave = old.IsServer ? ImmutableArray<StepAction>.Empty : _commands.Leave(old);
        return [.. leave, .. HostCommands.SetAside(old, Part(change)), .. upgrade, HostCommands.Install, .. guard];
    }

    /// <summary>
    /// The part of an agent's data that its new role can't use: Raft's, or null for everything if the datacenter
    /// changes.
    /// </summary>
    private static string? Part(AgentChange change) => change.Old?.Datacenter == change.New?.Datacenter ? "raft" : null;

    /// <param name="create">Gets a group, and the change of its first host.</param>
    private IEnumerable<Step> Steps(
        IEnumerable<AgentChange> clients,
        Func<HostGroup, AgentChange, Step> create,
        Func<AgentChange, ImmutableArray<StepAction>> commands,
        Func<AgentChange, ImmutableArray<StepAction>> undo,
        string status
    ) =>
        HostGroups
            .Create(clients, commands, undo)
            .Select(g =>
                create(g, g.First) with
                {
                    WaitFor = _health is null
                        ? []
                        :
                        [
                            .. _health.HaveStatus(g.Agents, status, g.First.VersionChange()?.New),
                            .. status == Alive && g.Agents.Any(HealthCommands.HasChecks)
                                ? _health.ServicesRestored(g.Agents)
                                : [],
                        ],
                }
            );

    private IEnumerable<Stage> Stage(string title, IEnumerable<Step> steps, params ImmutableArray<string> notes)
    {
        var all = steps.ToImmutableArray();
        return all.IsEmpty ? [] : [new Stage(datacenter.Name, title, all) { Notes = notes }];
    }
}

/// <summary>
/// Services that one client takes over from another. The new client reloads first, so that the service always exists.
/// </summary>
internal sealed class ServiceHandovers
{
    public ServiceHandovers(IEnumerable<AgentChange> reloads)
    {
        var all = reloads.ToList();
        var lost = all.SelectMany(c => ServicesOnlyOn(c.Old, c.New)).ToHashSet(StringComparer.Ordinal);
        var found = all.SelectMany(c => ServicesOnlyOn(c.New, c.Old)).ToHashSet(StringComparer.Ordinal);
        var turns = all.ToLookup(c =>
            ServicesOnlyOn(c.New, c.Old).Any(lost.Contains) ? Turn.Takes
            : ServicesOnlyOn(c.Old, c.New).Any(found.Contains) ? Turn.Gives
            : Turn.Any
        );
        (Targets, Sources, Unaffected) = ([.. turns[Turn.Takes]], [.. turns[Turn.Gives]], [.. turns[Turn.Any]]);
    }

    private enum Turn
    {
        Any,
        Takes,
        Gives,
    }

    public ImmutableArray<AgentChange> Targets { get; }

    public ImmutableArray<AgentChange> Sources { get; }

    public ImmutableArray<AgentChange> Unaffected { get; }

    /// <summary>Services that only the first agent has.</summary>
    private static IEnumerable<string> ServicesOnlyOn(Agent? agent, Agent? other) =>
        (agent?.Services ?? [])
            .Select(s => s.Name)
            .Except((other?.Services ?? []).Select(s => s.Name), StringComparer.Ordinal);
}
