namespace ConsulGen.Plan;

/// <summary>
/// Puts the steps of a change into a safe order: the primary datacenter first and removed ones last. In each
/// datacenter, servers come first, one at a time, then clients, then load balancers. Takes linear time.
/// </summary>
internal sealed class StageBuilder
{
    private readonly TopologyChange _change;
    private readonly ImmutableArray<FileChange> _files;
    private readonly HashSet<string> _served = new(StringComparer.Ordinal);
    private readonly List<DatacenterChange> _touched = [];
    private readonly List<Stage> _last = [];

    private StageBuilder(TopologyChange change, ImmutableArray<FileChange> files) =>
        (_change, _files) = (change, files);

    /// <param name="files">Changed files that belong to no host.</param>
    public static ImmutableArray<Stage> Build(TopologyChange change, ImmutableArray<FileChange> files)
    {
        var builder = new StageBuilder(change, files);
        var stages = builder.Ordered().SelectMany(d => builder.Stages(d)).ToList();
        var api = ClusterApiStage.Create(change).ToList();
        // Clients whose external services another agent takes over leave last.
        var isApiFirst = builder._last.Count > 0;
        ImmutableArray<Stage> all =
        [
            .. NodeIdSteps.Create(change),
            .. PreparationStage.Create(builder._touched),
            .. SecretsStage.Build(change, files),
            .. KeyringStage.InstallNewKey(change),
            .. FirewallStage.AllowNewHosts(change),
            .. stages,
            .. KeyringStage.ReplaceStoredKeys(change),
            .. PersistedTokenSteps.Create(change),
            .. isApiFirst ? api.Select(s => s with { IsOrdered = true }).Concat(builder._last) : [],
            .. FirewallStage.ApplyFinalRules(change),
            .. KeyringStage.RemoveOldKey(change),
            .. isApiFirst ? [] : api,
            .. LoadBalancerStage.Prometheus(change, files),
            .. FederationStage.Check(change),
        ];
        all =
        [
            .. all.Select(stage =>
                stage with
                {
                    Steps =
                    [
                        .. stage.Steps.Select(s =>
                            s with
                            {
                                Datacenter = stage.Datacenter.Length > 0 ? stage.Datacenter : s.Datacenter,
                                IsInPlaybook = s.IsInPlaybook || IsInstallation(s),
                            }
                        ),
                    ],
                }
            ),
        ];
        return StepNotes.Add(MergeNeighbors(new UnmanagedHostSteps(change).Describe(all)));
    }

    /// <summary>
    /// Steps that follow each other and do the same in one datacenter become one, such as new files for servers and
    /// clients.
    /// </summary>
    private static ImmutableArray<Stage> MergeNeighbors(ImmutableArray<Stage> stages)
    {
        var merged = ImmutableArray.CreateBuilder<Stage>(stages.Length);
        foreach (var stage in stages)
        {
            var steps = stage.Steps.ToBuilder();
            if (merged.Count > 0 && merged[^1].Steps is [.., var last] && CanMerge(last, steps[0]))
            {
                var earlier = merged[^1];
                merged[^1] = earlier with
                {
                    Steps = earlier.Steps.SetItem(
                        earlier.Steps.Length - 1,
                        last with
                        {
                            Hosts = [.. last.Hosts, .. steps[0].Hosts],
                            GroupNote = last.GroupNote == steps[0].GroupNote ? last.GroupNote : null,
                        }
                    ),
                };
                steps.RemoveAt(0);
            }

            if (steps.Count > 0)
                merged.Add(stage with { Steps = steps.ToImmutable() });
        }

        return merged.ToImmutable();
    }

    private static bool CanMerge(Step a, Step b) =>
        a.Title == b.Title
        && a.Datacenter == b.Datacenter
        && a.WaitFor.IsEmpty
        && b.WaitFor.IsEmpty
        && a.Quorum is null
        && b.Quorum is null
        && a.Notes.SequenceEqual(b.Notes)
        && a.Actions.SequenceEqual(b.Actions)
        && a.RollBack.SequenceEqual(b.RollBack)
        && a.Hosts.Length > 0
        && b.Hosts.Length > 0;

    private static bool IsInstallation(Step step) =>
        !step.Actions.IsEmpty && step.Actions.All(a => a is InstallFiles or InstallConsul or ReloadAgent);

    /// <summary>
    /// The primary datacenter is first, because the others copy from it. In an upgrade to 1.6, it is last (Consul's
    /// "Upgrade federated environments").
    /// </summary>
    private IEnumerable<DatacenterChange> Ordered()
    {
        var primary = PrimaryDatacenter.NameIn(_change.New);
        var isLast = PrimaryDatacenter.IsUpgradedLast(
            _change.Agents.Select(a => a.VersionChange()).OfType<(ConsulVersion, ConsulVersion)>()
        );
        return _change
            .Datacenters.OrderBy(d =>
                d.New is null ? 2
                : PrimaryDatacenter.IsPrimary(d.Name, primary) == isLast ? 1
                : 0
            )
            .ThenBy(d => d.Name, StringComparer.Ordinal);
    }

    private List<Stage> Stages(DatacenterChange datacenter)
    {
        var clients = new ClientStage(_change, datacenter);
        var stages = clients.Remove(givesAddressAway: true).ToList();
        // If a whole datacenter is removed, its clients leave first, while it still has servers.
        if (datacenter.New is null)
            stages.AddRange([.. clients.Remove(givesAddressAway: false), .. Servers(datacenter)]);
        else if (AutoEncryptRemoval.Find(datacenter) is { ClientsCanGoFirst: true })
            stages.AddRange([
                .. clients.UpdateKeptClients(),
                .. clients.Remove(givesAddressAway: false),
                .. Servers(datacenter),
                .. clients.Add(takesOverAddress: false),
                .. clients.Add(takesOverAddress: true),
            ]);
        else
        {
            stages.AddRange([
                .. Servers(datacenter),
                .. SecretsStage.AfterServers(datacenter, _files, _change.Paths),
                .. clients.Add(takesOverAddress: false),
                .. clients.UpdateKeptClients(),
                .. clients.Add(takesOverAddress: true),
            ]);
            (ClusterApiStage.TakesOverServices(datacenter) ? _last : stages).AddRange(
                clients.Remove(givesAddressAway: false)
            );
        }

        stages.AddRange(FederationStage.StartGateways(datacenter));
        stages.AddRange(LoadBalancerStage.Balancers(_change, datacenter.Name));
        return stages;
    }

    private List<Stage> Servers(DatacenterChange datacenter)
    {
        var stages = new List<Stage>();
        if (!_served.Add(datacenter.Name))
            return stages;
        // A server that moves here leaves its old datacenter first.
        foreach (
            var name in datacenter
                .Agents.Where(a => a.Old is { IsServer: true })
                .Select(a => a.Old?.Datacenter ?? "")
                .Distinct(StringComparer.Ordinal)
        )
            if (_change.Datacenter(name) is { } former)
                stages.AddRange(Servers(former));
        if (HealthCommands.ForDatacenter(datacenter, before: false) is not { } health)
            return stages;
        var steps = new ServerSteps(_change, datacenter, health);
        if (datacenter.IsLive)
        {
            var moves = ServerSchedule.Create(datacenter);
            if (!moves.IsEmpty)
                _touched.Add(datacenter);
            stages.AddRange(
                Chunks(moves)
                    .Select(c =>
                        Live(datacenter, c, steps, HealthCommands.ForDatacenter(datacenter, before: true) ?? health)
                    )
            );
            stages.AddRange(FederationStage.WaitForOnlyServer(_change, datacenter, _served));
        }
        else
        {
            stages.Add(
                new Stage(
                    datacenter.Name,
                    "Start the servers of a new datacenter",
                    [.. steps.Bootstrap([.. datacenter.AddedServers], JoinedBy(datacenter))]
                )
            );
        }

        var kept = datacenter.KeptServers.ToLookup(AgentUpdates.Find);
        ImmutableArray<Step> quiet =
        [
            .. ReloadSteps.Create(kept[AgentUpdate.Copy], kept[AgentUpdate.Reload], health),
            .. steps.RemoveJoinFiles(),
        ];
        if (!quiet.IsEmpty)
            stages.Add(
                new Stage(datacenter.Name, "Update servers without a restart", quiet)
                {
                    Notes = ReloadSteps.Notes(kept[AgentUpdate.Reload]),
                }
            );
        if (AutopilotSteps.Create(datacenter, health).ToImmutableArray() is { IsEmpty: false } settings)
            stages.Add(new Stage(datacenter.Name, "Update settings that Raft stores", settings));
        return stages;
    }

    /// <summary>The running datacenters that a new one joins.</summary>
    private ImmutableArray<string> JoinedBy(DatacenterChange datacenter) =>
        Joins(datacenter)
            ?
            [
                .. _change
                    .Datacenters.Where(d =>
                        !ReferenceEquals(d, datacenter) && (d.IsLive || _served.Contains(d.Name)) && Joins(d)
                    )
                    .Select(d => d.Name),
            ]
            : [];

    private static bool Joins(DatacenterChange datacenter) =>
        datacenter.New is { } next && next.Servers.Any(WanJoins.HasJoinList);

    /// <param name="health">Commands for the state before the change.</param>
    private static Stage Live(
        DatacenterChange datacenter,
        ImmutableArray<ServerMove> moves,
        ServerSteps steps,
        HealthCommands health
    )
    {
        var isInPlace = moves[0].IsInPlace;
        var stage = new Stage(
            datacenter.Name,
            isInPlace ? "Restart servers, one at a time" : "Add and remove servers, one at a time",
            [.. moves.Select(steps.Create)]
        )
        {
            Notes = [.. DescribeRestarts(datacenter, moves)],
        };
        // The leader isn't known in advance, and the conditions for removed servers depend on their order.
        if (
            !isInPlace
            && datacenter.New is not null
            && !health.LeaveTransfersLeadership
            && moves.Any(m => m.Kind == ServerMoveKind.Leave)
        )
            return stage with { Notes = ["Writes pause for some seconds when the leader leaves."] };
        if (!isInPlace || moves.Select(m => m.Change.Name).Distinct(StringComparer.Ordinal).Take(2).Count() < 2)
            return stage;
        // A read replica is never the leader.
        if (!moves.Any(m => Voters.MayVote(m.Change.Old ?? m.Change.Agent)))
            return stage;
        if (steps.HasTemporaryJoins)
            return stage with
            {
                Notes =
                [
                    "Keep this order, so that each server finds another one. Writes pause for some seconds when the "
                        + "leader stops.",
                    .. stage.Notes,
                ],
            };
        return stage with
        {
            Steps =
            [
                .. stage.Steps.Zip(moves, (step, move) =>
                    move.Kind == ServerMoveKind.Return
                        ? step
                        : step with
                        {
                            LeaderCheck = steps.CheckLeader(move.Change, health.TransferLeader is not null),
                        }
                ),
            ],
            LeaderLast = true,
            TransferLeader = health.TransferLeader,
            Notes =
            [
                .. health.TransferLeader is null
                    ? ["Writes pause for some seconds when the leader restarts."]
                    : ImmutableArray<string>.Empty,
                .. stage.Notes,
            ],
        };
    }

    private static IEnumerable<string> DescribeRestarts(DatacenterChange datacenter, ImmutableArray<ServerMove> moves)
    {
        var restarts = moves.Where(m => m.IsInPlace).Select(m => m.Change).ToList();
        var hasOthers = datacenter.Old is { Servers.Length: > 1 };
        if (restarts.Exists(HostCommands.LosesDataInRollBack))
        {
            yield return "A rollback moves the server's data aside, because the old release may not read it. "
                + (
                    hasOthers
                        ? "The server then gets the data from the other servers. If it can't read that either, stop "
                            + "all servers, move their data aside, start them, and restore the snapshot."
                        : "Restore the snapshot afterwards."
                );
            // Tried with 1.18.2: empty servers reject the old management token.
            if (restarts.Exists(c => c.Old is { Acl: { IsOn: true, IsInPrimary: true } }))
                yield return "Empty servers know no token, so restore with the one from `consul acl bootstrap`.";
            if (restarts.Exists(c => c.Old?.Config["node_id"] is null))
                yield return "After a restore, deregister each server's node from the catalog, because it has a new "
                    + "node ID.";
        }

        if (hasOthers && restarts.Exists(ServerSteps.StartsInLegacyAclMode))
            yield return "Don't pause between the servers. Until the leader restarts, the others answer every request "
                + "with \"ACL not found\".";
        if (SecretsStage.GetsTokenApi(datacenter) && restarts.Exists(HasTokenToCreate))
            yield return "Don't pause: you can only create the new ACL tokens after the last server is upgraded. "
                + "Until then, Consul rejects them.";

        static bool HasTokenToCreate(AgentChange change) =>
            TokensToCreate.FindFirst(change.Agent, change.Agent.Acl.FirstToken) is not null;
    }

    /// <summary>Groups moves that follow each other: servers that are added and removed, or that restart.</summary>
    private static IEnumerable<ImmutableArray<ServerMove>> Chunks(ImmutableArray<ServerMove> moves)
    {
        for (var start = 0; start < moves.Length;)
        {
            var end = start;
            while (end < moves.Length && moves[end].IsInPlace == moves[start].IsInPlace)
                end++;
            yield return moves[start..end];
            start = end;
        }
    }
}
