namespace ConsulGen.Plan;

/// <summary>
/// Commands for a server after a step: most show whether the datacenter is healthy, and one removes old names. They run
/// on a server that is up, and every Consul release in the datacenter knows them.
/// </summary>
internal sealed class HealthCommands
{
    /// <summary>
    /// Seconds. Autopilot checks the servers every 2 s (<c>ServerHealthInterval</c>), and reports the last result until
    /// then.
    /// </summary>
    private const int AutopilotDelay = 5;

    /// <summary>Seconds until servers know an agent's new checks, which it reports at once.</summary>
    private const int ChecksDelay = 5;

    private readonly Agent _agent;
    private readonly ConsulVersion _oldest;
    private readonly HostCommands _commands;

    private HealthCommands(Agent agent, ConsulVersion oldest, bool hasAutopilot, HostCommands commands) =>
        (_agent, _oldest, HasAutopilot, _commands) = (agent, oldest, hasAutopilot, commands);

    private const string Health = "/v1/health/";

    private const string CriticalChecks = Health + "state/critical";

    /// <summary>The prefix of a service check's ID, unless its definition sets one.</summary>
    private const string OfService = "service:";

    public string Name => _agent.Name;

    public string Datacenter => _agent.Datacenter;

    public StepAction ListPeers => Consul("operator raft list-peers");

    public StepAction Members => Consul("members");

    /// <summary>
    /// False while a server has a Raft protocol before 3: autopilot's health is an error then, in every release that
    /// allows it.
    /// </summary>
    public bool HasAutopilot { get; }

    /// <summary><c>operator autopilot state</c> came with 1.9.0. Every release has the API that it calls.</summary>
    public StepAction Autopilot =>
        HasStateCommand
            ? Consul("operator autopilot state")
            : _commands.Curl(_agent, "/v1/operator/autopilot/health") ?? Consul("operator autopilot state");

    /// <summary>Null before 1.15.0, which brought it.</summary>
    public StepAction? TransferLeader =>
        _oldest.Has(Feature.TransferLeaderCommand) ? Consul("operator raft transfer-leader") : null;

    public bool CanListPrimaryKeys => _oldest.Has(Feature.ListPrimaryKeysOption);

    public bool LeaveTransfersLeadership => _oldest.Has(Feature.LeaveTransfersLeadership);

    private bool HasStateCommand => _oldest.Has(Feature.AutopilotStateCommand);

    public StepAction Consul(string arguments, string operands = "")
    {
        var command = _commands.Consul(_agent, arguments);
        return operands.Length == 0 ? command : command with { Text = $"{command.Text} {operands}" };
    }

    /// <summary>For commands that send no request to the agent.</summary>
    public string Program => Shell.Word(_agent.Install.Command);

    /// <param name="expected">What the list of Raft's peers shows.</param>
    public WaitCondition Peers(string expected, int voters, params ReadOnlySpan<ExpectedLine> lines) =>
        WaitCondition.Create(
            Name,
            ListPeers,
            expected,
            [new ExpectedLine(" (leader|follower) +true", voters), .. lines]
        );

    /// <summary>Autopilot reports that all is well after a change. Empty if autopilot doesn't answer.</summary>
    public ImmutableArray<WaitCondition> HealthyAgain(RaftCluster cluster) =>
        Healthy(cluster) is { } healthy ? [healthy with { Delay = AutopilotDelay }] : [];

    /// <returns>Null if autopilot doesn't answer.</returns>
    public WaitCondition? Healthy(RaftCluster cluster)
    {
        if (!HasAutopilot)
            return null;
        var tolerance = Math.Max(cluster.Tolerance, 0).ToString(CultureInfo.InvariantCulture);
        return HasStateCommand
            ? WaitCondition.Create(
                Name,
                Autopilot,
                $"Healthy: true, Failure Tolerance: {tolerance}",
                new ExpectedLine("^Healthy: +true"),
                new ExpectedLine($"^Failure Tolerance: +{tolerance}$")
            )
            : WaitCondition.Create(
                Name,
                Autopilot,
                $"Healthy: true, FailureTolerance: {tolerance}",
                new ExpectedLine($"^.\"Healthy\":true,\"FailureTolerance\":{tolerance},")
            ) with
            {
                Summary = (Autopilot.Pipe("cut -d, -f1,2"), $"Healthy: true, FailureTolerance: {tolerance}"),
            };
    }

    /// <summary>All these nodes have a status in gossip, such as <c>alive</c>.</summary>
    /// <param name="version">Their release, in the column <c>Build</c>. Null for any.</param>
    public IEnumerable<WaitCondition> HaveStatus(
        IEnumerable<Agent> agents,
        string status,
        ConsulVersion? version = null
    ) => InEachPartition(agents, (partition, some) => HaveStatus(partition, some, status, version?.ToString()));

    private WaitCondition HaveStatus(string? partition, List<Agent> agents, string status, string? build) =>
        WaitCondition.Create(
            Name,
            partition is null ? Members : _commands.Consul(_agent, ["members", "-partition=" + partition]),
            $"{ShortNames(agents)}: {status}{(build is null ? "" : $", build {build}")}",
            new ExpectedLine(
                $"^({Names(agents)}) +[^ ]+ +{status} "
                    + (build is null ? "" : $"+[^ ]+ +{ExpectedLine.Escape(build.Split('+', '-')[0])}[^0-9]"),
                agents.Count
            )
        );

    /// <summary>
    /// Gossip remembers the old name of a server for days, and can take it for the server that comes back with another
    /// one. The command can run again, which does no harm.
    /// </summary>
    public ImmutableArray<WaitCondition> PruneOldName(string node) =>
        _oldest.Has(Feature.AutopilotMatchesServersByNodeId)
            ?
            [
                WaitCondition.Create(
                    Name,
                    Consul("force-leave -prune", Shell.Word(node)),
                    "fails with \"No node found\" once the old name is gone",
                    new ExpectedLine("No node found")
                ) with
                {
                    Instruction = "remove the old name. Repeat the command until it answers \"No node found\"",
                },
            ]
            : [];

    /// <summary>
    /// Servers of these datacenters are alive in the WAN, where each is called <c>NODE.DATACENTER</c>.
    /// </summary>
    public WaitCondition SeesDatacenters(ImmutableArray<string> datacenters) =>
        WaitCondition.Create(
            Name,
            Consul("members -wan"),
            $"servers of {string.Join(", ", datacenters)} are alive",
            [.. datacenters.Select(d => new ExpectedLine($"^[^ ]+[.]{ExpectedLine.Escape(d)} +[^ ]+ +alive "))]
        );

    /// <param name="address">With the port.</param>
    public WaitCondition SeesAtWanAddress(Agent server, string address) =>
        WaitCondition.Create(
            Name,
            Consul("members -wan"),
            $"{server.NodeName}.{server.Datacenter}: alive at {address}",
            new ExpectedLine($" {ExpectedLine.Escape(address)} +alive ")
        );

    /// <summary>These checks have run on the agents, and are not critical.</summary>
    public IEnumerable<WaitCondition> NoneCritical(IEnumerable<Agent> agents, IReadOnlyCollection<string> checks) =>
        InEachPartition(agents, (partition, some) =>
            Checks(
                partition,
                some,
                CriticalChecks,
                "no new check of {0} is critical",
                new CheckCount(
                    CriticalChecks,
                    $",\"CheckID\":\"({string.Join('|', checks.Select(ExpectedLine.Escape))})\"",
                    "0 (no new check is critical)"
                ),
                new ExpectedLine(
                    $"\"Node\":\"({Names(some)})\","
                        + $"\"CheckID\":\"({string.Join('|', checks.Select(ExpectedLine.Escape))})\"",
                    0
                )
            )
        );

    /// <summary>
    /// The agents' services answer again. Most clients leave when they stop: until servers know them and their services
    /// again, nobody finds these, and no check is critical. Later a check starts critical. One pattern counts all
    /// agents, because a search for each of thousands in a large cluster's checks takes too long.
    /// </summary>
    public IEnumerable<WaitCondition> ServicesRestored(IEnumerable<Agent> agents) =>
        InEachPartition(agents, ServicesRestored);

    private WaitCondition ServicesRestored(string? partition, List<Agent> agents)
    {
        var check = $"\"Node\":\"({Names(agents)})\",\"CheckID\":\"";
        var services = agents.Sum(a =>
            a.Services.Where(s => Tenancy.IsDefault(s.Definition))
                .SelectMany(s => ServiceCheck.FromService(s.Definition))
                .Select(c => c.Id)
                .Distinct(StringComparer.Ordinal)
                .Count(i => i.StartsWith(OfService, StringComparison.Ordinal))
        );
        // Each agent also has the check serfHealth.
        var all = agents.Sum(a => AgentDefinitions.FromAgent(a).Checks.Length + 1);
        return Checks(
            partition,
            agents,
            agents.Count == 1 ? $"{Health}node/{agents[0].NodeName}" : $"{Health}state/any",
            "the services of {0} are back, and checks that passed before pass again",
            new CheckCount(
                Health + "state/passing",
                "",
                string.Create(CultureInfo.InvariantCulture, $"at least {all} ({ShortNames(agents)} ")
                    + $"{(agents.Count == 1 ? "has" : "have")} {Quantity.Format(all, "check")})"
            ),
            [
                new ExpectedLine($"{check}serfHealth\",\"Name\":\"[^\"]*\",\"Status\":\"passing\"", agents.Count)
                {
                    OrMore = true,
                },
                .. services == 0
                    ? ImmutableArray<ExpectedLine>.Empty
                    : [new ExpectedLine(check + OfService, services) { OrMore = true }],
                new ExpectedLine($"{check}[^\"]*\",\"Name\":\"[^\"]*\",\"Status\":\"critical\"", 0)
                {
                    AcceptsPreviousCount = true,
                },
            ]
        );
    }

    /// <summary>It has services that <see cref="ServicesRestored(IEnumerable{Agent})"/> sees.</summary>
    public static bool HasChecks(Agent agent) =>
        agent.Services.Any(s => !AgentDefinitions.ChecksOf(s.Definition).IsEmpty);

    private static string Names(IEnumerable<Agent> agents) =>
        string.Join('|', agents.Select(a => ExpectedLine.Escape(a.NodeName)));

    private static string ShortNames(IEnumerable<Agent> agents) => HostNames.Short(agents.Select(a => a.NodeName));

    /// <summary>Like <see cref="Names"/>, but shorter: <c>web(1|2)</c>.</summary>
    private static string NamePattern(List<Agent> agents)
    {
        if (agents is [var only])
            return ExpectedLine.Escape(only.NodeName);
        var stem = agents[0].NodeName.TrimEnd("0123456789".ToCharArray());
        if (!agents.TrueForAll(a => a.NodeName != stem && a.NodeName.StartsWith(stem, StringComparison.Ordinal)))
            stem = "";
        var ends = agents.Select(a => ExpectedLine.Escape(a.NodeName[stem.Length..]));
        return $"{ExpectedLine.Escape(stem)}({string.Join('|', ends)})";
    }

    /// <summary>Gossip and the catalog tell of one partition at a time.</summary>
    private static IEnumerable<WaitCondition> InEachPartition(
        IEnumerable<Agent> agents,
        Func<string?, List<Agent>, WaitCondition> gate
    ) => agents.GroupBy(Tenancy.PartitionOf).Select(g => gate(g.Key, [.. g]));

    private WaitCondition Checks(
        string? partition,
        List<Agent> agents,
        string path,
        string expected,
        CheckCount count,
        params ReadOnlySpan<ExpectedLine> lines
    )
    {
        var query = partition is null ? "" : "?partition=" + Uri.EscapeDataString(partition);
        var filter = $"grep -oE {Shell.Quote($"\"Node\":\"{NamePattern(agents)}\"{count.Pattern}")} | wc -l";
        var nodes =
            agents.Count == 1
                ? agents[0].NodeName
                : string.Create(CultureInfo.InvariantCulture, $"the {agents.Count} hosts");
        return _commands.Curl(_agent, path + query) is { } command
            && _commands.Curl(_agent, count.Path + query) is { } counted
            ? WaitCondition.Create(
                Name,
                command,
                string.Format(CultureInfo.InvariantCulture, expected, nodes),
                lines
            ) with
            {
                Delay = ChecksDelay,
                Summary = (counted.Pipe(filter), count.Expected),
            }
            : new WaitCondition($"the checks of {nodes} pass");
    }

    /// <summary>The number of some agents' checks in a list, which is easier to read than the list.</summary>
    /// <param name="Pattern">What follows the node's name in a check that counts.</param>
    private sealed record CheckCount(string Path, string Pattern, string Expected);

    /// <param name="before">As it is before the change; else as it will be.</param>
    /// <returns>Null for a datacenter without servers.</returns>
    public static HealthCommands? ForDatacenter(DatacenterChange datacenter, bool before)
    {
        var kept = datacenter.KeptServers.OrderByDescending(s => s.Agent.IsManaged).FirstOrDefault();
        var (old, next) = (
            kept?.Old ?? datacenter.Old?.Servers.FirstOrDefault(),
            kept?.New ?? datacenter.New?.Servers.FirstOrDefault()
        );
        return (before ? old ?? next : next ?? old) is { } agent ? ForDatacenter(datacenter, agent) : null;
    }

    /// <summary>
    /// A server that is up while another one moves, as it is at that moment; the mover where it is alone.
    /// </summary>
    /// <param name="moved">Those whose turn is over.</param>
    public static HealthCommands? ForServerMove(
        DatacenterChange datacenter,
        ServerMove move,
        IReadOnlySet<AgentChange> moved
    )
    {
        var mover = move.Change;
        var others = datacenter
            .KeptServers.Concat(datacenter.AddedServers.Where(moved.Contains))
            .Concat(datacenter.RemovedServers.Where(r => !moved.Contains(r)))
            .Where(o => !ReferenceEquals(o, mover))
            .OrderByDescending(s => s.Agent.IsManaged)
            .ToList();
        // The leader lets the others go first: whether a server was there before this one is not known, only how it is
        // asked either way.
        var other = (move.IsInPlace ? others.Find(o => KeepsApiAccess(datacenter, o)) : null)
            ?? (move.Kind is ServerMoveKind.Restart or ServerMoveKind.Return ? null : others.FirstOrDefault());
        return other is not null && (moved.Contains(other) ? other.New : other.Old) is { } up
            ? ForDatacenter(datacenter, up)
            : ForDatacenter(datacenter, datacenter.NewServer(mover) ?? mover.Agent);
    }

    private static bool KeepsApiAccess(DatacenterChange datacenter, AgentChange server)
    {
        if (server is not { Old: { } old, New: { } next })
            return true;
        var commands = HostCommands.In(datacenter);
        return commands.Consul(old, "info") == commands.Consul(next, "info")
            && commands.Curl(old, CriticalChecks) == commands.Curl(next, CriticalChecks);
    }

    private static HealthCommands ForDatacenter(DatacenterChange datacenter, Agent agent)
    {
        var servers = (datacenter.Old?.Servers ?? []).Concat(datacenter.New?.Servers ?? []).ToList();
        return new HealthCommands(
            agent,
            servers.Min(s => s.Version),
            servers.TrueForAll(s => s.RaftProtocol >= RaftProtocol.WithIds),
            HostCommands.In(datacenter)
        );
    }
}
