namespace ConsulGen.Plan;

/// <summary>Commands for a host. They run as root.</summary>
/// <param name="hasAcls">Whether <c>consul</c> commands need a token.</param>
internal sealed class HostCommands(bool hasAcls)
{
    public static InstallFiles Install { get; } = new();

    public static InstallFiles InstallAndRestart { get; } = new(AfterInstall.Restart);

    public static InstallFiles InstallOnly { get; } = new(AfterInstall.LeaveRunning);

    private static readonly InstallFiles InstallOld = new(FromOldBundle: true);

    private static readonly InstallFiles OnlyInstallOld = new(AfterInstall.LeaveRunning, FromOldBundle: true);

    public static HostCommands In(DatacenterChange datacenter) => new(datacenter.HasTokens);

    /// <param name="agent">The agent in one of the two topologies.</param>
    public static HostCommands For(Agent agent, TopologyChange change) =>
        new(change.Datacenter(agent.Datacenter) is { HasTokens: true });

    /// <summary>A command of Consul that asks this agent; without an API, what to do instead.</summary>
    public StepAction Consul(Agent agent, string arguments) => Consul(agent, arguments.Split(' '));

    /// <inheritdoc cref="Consul(Agent, string)"/>
    public StepAction Consul(Agent agent, IReadOnlyList<string> words) =>
        ConsulCommand.Create(agent, words) is { } command
            ? new RunCommand(command) { NeedsToken = hasAcls }
            : new Instruction(
                $"{agent.Name} has no HTTP API: set its ports.http or ports.https in the inventory during this "
                    + $"change, then run consul "
                    + Shell.Line(words)
            );

    /// <summary>
    /// A request to the agent's API for which there is no <c>consul</c> command. Null without an API.
    /// </summary>
    /// <param name="path">Such as <c>/v1/status/leader</c>.</param>
    /// <param name="options">More options of curl, as words of a shell.</param>
    public StepAction? Curl(Agent agent, string path, string options = "")
    {
        if (HttpApi.FromAgent(agent) is not { } api)
            return null;
        var command = Shell.Line(["curl", "-s", .. api.Curl(path)]) + (options.Length > 0 ? " " + options : "");
        return new RunCommand(hasAcls ? command + " -H @- <<< \"X-Consul-Token: $CONSUL_HTTP_TOKEN\"" : command)
        {
            NeedsToken = hasAcls,
        };
    }

    public static ImmutableArray<StepAction> GetConsul(Agent agent) =>
        [new InstallConsul(agent.Version.ToString(), Shell.Word($"{agent.Install.Binary}-{agent.Version}"))];

    public static StopAgent Stop(Agent agent) => new(ServiceManager.Stop(agent));

    /// <summary>
    /// Stops the agent, also for the next boot. supervisord starts every program that it has a file of.
    /// </summary>
    public static ImmutableArray<StepAction> Disable(Agent agent) =>
        agent.Install.Supervisor
            ?
            [
                Rename(agent.SupervisorFile, BackupPath(agent.SupervisorFile)),
                new StopAgent($"supervisorctl update {Unit(agent)}"),
            ]
            : [new StopAgent($"systemctl disable --now {Unit(agent)}")];

    /// <summary>Undoes <see cref="Disable"/>.</summary>
    public static ImmutableArray<StepAction> Enable(Agent agent) =>
        agent.Install.Supervisor
            ?
            [
                Rename(BackupPath(agent.SupervisorFile), agent.SupervisorFile),
                new StartAgent($"supervisorctl update {Unit(agent)}"),
            ]
            : [new StartAgent($"systemctl enable --now {Unit(agent)}")];

    public ImmutableArray<StepAction> Leave(Agent agent) => [LeaveOnly(agent), .. Disable(agent)];

    private LeaveCluster LeaveOnly(Agent agent)
    {
        var leave = Consul(agent, "leave");
        return new LeaveCluster(leave.Text) { NeedsToken = leave.NeedsToken };
    }

    /// <summary>
    /// The units beside an agent that leaves its host for good. install.sh stops them only if the agent stays.
    /// </summary>
    public static ImmutableArray<StepAction> DisableHelpers(Agent agent, TemporaryRules joining) =>
        [
            .. HelpersOf(agent).Select(u => new RunCommand("systemctl disable --now " + Shell.Word(u))),
            .. FirewallStage.RemoveTemporaryRules(agent, joining),
        ];

    /// <summary>Undoes <see cref="DisableHelpers"/>.</summary>
    public static ImmutableArray<StepAction> EnableHelpers(Agent agent, TemporaryRules joining) =>
        [
            .. HelpersOf(agent).Select(u => new RunCommand("systemctl enable --now " + Shell.Word(u))),
            .. joining.For(agent),
        ];

    private static IEnumerable<string> HelpersOf(Agent agent)
    {
        if (new FirewallUnit(agent).Service is { } firewall)
            yield return firewall;
        if (agent is { ActiveBackup: not null, Install.Supervisor: false })
            yield return agent.Install.Unit + "-backup.timer";
        if (agent.Resolver == HostTools.Resolved)
            yield return HostTools.ResolvedService(agent);
    }

    /// <summary>
    /// Moves the agent's identity and state to another directory, so that the step can be rolled back.
    /// </summary>
    /// <param name="part">A subdirectory. Null for everything.</param>
    public static IEnumerable<StepAction> SetAside(Agent agent, string? part = null)
    {
        if (agent.DataDirectory is not { } data)
            yield break;
        var directory = part is null ? data : $"{data}/{part}";
        yield return Rename(directory, BackupPath(directory));
    }

    /// <summary>
    /// Undoes <see cref="SetAside"/>. It also keeps the data that is there now, because that can be the only copy.
    /// </summary>
    public static IEnumerable<StepAction> RestoreData(Agent agent, string? part = null, bool isReplaced = true)
    {
        if (agent.DataDirectory is not { } data)
            yield break;
        var directory = part is null ? data : $"{data}/{part}";
        // A client creates no directory in the place of Raft's.
        if (isReplaced)
            yield return Rename(directory, directory + ".after");
        yield return Rename(BackupPath(directory), directory);
    }

    private static string BackupPath(string path) => path + ".before";

    private static RunCommand Rename(string from, string to) => new($"mv -T -- {Shell.Word(from)} {Shell.Word(to)}");

    /// <summary>Restarts an agent with the new inventory's settings.</summary>
    public ImmutableArray<StepAction> Restart(AgentChange change)
    {
        var (old, next) = OldAndNew(change);
        if (!NeedsStop(change))
            return [.. ChangesBinary(change) ? GetConsul(next) : [], InstallAndRestart];
        return [.. Prepare(change), .. End(change, old), .. MigrateData(change), .. Move(change), Install];
    }

    /// <summary>Gives a stopped agent's data to its new directory and user.</summary>
    public static IEnumerable<StepAction> MigrateData(AgentChange change)
    {
        var (old, next) = OldAndNew(change);
        var data = CopyData(old, next);
        if (ChangesUser(change))
            return ChangeOwner(old, next, BeforeMove(change, InstallOnly), data);
        // Without an earlier installation, the new directory doesn't exist yet.
        return data is null ? []
            : RemovesUnitFile(change) ? [BeforeMove(change, InstallOnly), data]
            : [data];
    }

    /// <summary>
    /// Undoes <see cref="MigrateData"/>. The old directory lacks everything that the agent has stored since.
    /// </summary>
    public static IEnumerable<StepAction> UndoMigrateData(AgentChange change)
    {
        var (old, next) = OldAndNew(change);
        var data = CopyData(next, old);
        // The files of two Raft logs must not mix.
        var aside = data is not null && old.IsServer ? SetAside(old, "raft") : [];
        if (ChangesUser(change) && (data is not null || SharedDirectories(next, old).Count > 0))
            return [.. aside, .. ChangeOwner(next, old, InstallOldOnly(change), data)];
        return data is null ? [] : [.. aside, data];
    }

    /// <returns>Null if both have the same data directory.</returns>
    private static string? CopyData(Agent source, Agent target)
    {
        if (source.DataDirectory is not { } from || target.DataDirectory is not { } to || from == to)
            return null;
        // cp refuses to copy a directory into itself.
        return to.StartsWith(from + "/", StringComparison.Ordinal)
            ? $"tar -cC {Shell.Word(from)} --exclude {Shell.Word("." + to[from.Length..])} . | tar -xC {Shell.Word(to)}"
            : $"cp -a -- {Shell.Word(from + "/.")} {Shell.Word(to + "/")}";
    }

    /// <summary>Everything that can be done while the agent still runs with its old settings.</summary>
    public static ImmutableArray<StepAction> Prepare(AgentChange change) =>
        // Replacing the binary leaves the running agent alone, and the new one validates the new files.
        [
            .. ChangesBinary(change) ? GetConsul(change.Agent) : [],
            .. ChangesUser(change)
                ? ImmutableArray<StepAction>.Empty
                : [BeforeMove(change, RemovesUnitFile(change) ? new(AfterInstall.OnlyCheck) : InstallOnly)],
        ];

    /// <summary>install.sh refuses the files of an address that the machine doesn't have.</summary>
    private static InstallFiles BeforeMove(AgentChange change, InstallFiles install) =>
        ChangesAddress(change) ? new(install.Then, install.FromOldBundle, Force: true) : install;

    /// <summary>Whether it installs the new files, and leaves the agent alone.</summary>
    public static bool IsInstallOnly(StepAction action) =>
        action is InstallFiles { Then: AfterInstall.LeaveRunning, FromOldBundle: false };

    /// <summary>
    /// Whether the new files remove the unit or program file of the agent. Its old service manager must stop it before.
    /// </summary>
    private static bool RemovesUnitFile(AgentChange change) =>
        change.Key("consul.service_manager") is not null && change.Key("consul.unit") is null;

    /// <summary>Where the machine has to be before the agent starts again; empty if it stays.</summary>
    public static ImmutableArray<StepAction> Move(AgentChange change) =>
        ChangesAddress(change) ? [MoveTo(change.Agent, change.MovesToOtherMachine)] : [];

    /// <param name="isOtherMachine">False if only the address of its machine changes.</param>
    public static Instruction MoveTo(Host host, bool isOtherMachine) =>
        new(
            (isOtherMachine, host) switch
            {
                (false, _) =>
                    $"give the machine the address {host.Address}. SSH disconnects, so log in at that address",
                (_, Agent { DataDirectory: { } data }) =>
                    $"move the directory {Shell.Word(data)} to the machine {host.Address}, and continue there",
                _ => $"continue on the machine {host.Address}",
            }
        );

    public static ImmutableArray<StepAction> UndoPrepare(AgentChange change) =>
        RemovesUnitFile(change) || ChangesUser(change) ? [] : [InstallOldOnly(change)];

    /// <summary>Installs the old files, although the machine may still have its new address.</summary>
    public static InstallFiles InstallOldOnly(AgentChange change) => BeforeMove(change, OnlyInstallOld);

    /// <summary>
    /// Older releases may not be able to read the data of newer ones, nor the community edition that of Enterprise. So
    /// such a server starts without data after a rollback.
    /// </summary>
    public static bool LosesDataInRollBack(AgentChange change) =>
        change is { Old: { } old, New: { IsServer: true } next }
        && (old.Version < next.Version || (next.Version.IsEnterprise && !old.Version.IsEnterprise));

    /// <summary>Restores the agent's old settings.</summary>
    public ImmutableArray<StepAction> UndoRestart(AgentChange change)
    {
        var (_, next) = OldAndNew(change);
        if (LosesDataInRollBack(change))
            return [.. Leave(next), .. SetAside(next), .. UndoMove(change), InstallOld];
        if (!NeedsStop(change))
            return [new InstallFiles(AfterInstall.Restart, FromOldBundle: true)];
        return
        [
            .. UndoPrepare(change),
            .. End(change, next),
            .. UndoMigrateData(change),
            .. UndoMove(change),
            InstallOld,
        ];
    }

    /// <summary>
    /// Stops an agent. One that is renamed leaves first: the catalog keeps the old name for the node's ID.
    /// </summary>
    private ImmutableArray<StepAction> End(AgentChange change, Agent agent) =>
        [
            .. ChangesName(change) ? [LeaveOnly(agent)] : ImmutableArray<StepAction>.Empty,
            .. ChangesManager(change) || change.MovesToOtherMachine ? Disable(agent) : [Stop(agent)],
        ];

    public static ImmutableArray<StepAction> UndoMove(AgentChange change) =>
        ChangesAddress(change) && change.Old is { } old ? [MoveTo(old, change.MovesToOtherMachine)] : [];

    /// <summary>An agent that had another role or datacenter here gets it back.</summary>
    /// <param name="former">Whose data was set aside; null where none was.</param>
    /// <param name="part">As for <see cref="SetAside"/>.</param>
    public ImmutableArray<StepAction> UndoAdd(
        AgentChange change,
        TemporaryRules joining,
        Agent? former = null,
        string? part = null
    ) =>
        [
            .. Leave(change.Agent),
            .. former is null ? [] : RestoreData(former, part, isReplaced: part is null),
            .. change.Old is null ? ImmutableArray<StepAction>.Empty : UndoInstall,
            .. joining.For(change.Old),
        ];

    public static ImmutableArray<StepAction> UndoInstall { get; } = [InstallOld];

    public static ImmutableArray<StepAction> UndoCopy { get; } = [OnlyInstallOld];

    /// <summary>The agent's data belongs to the user that it ran as: a new one can't even read its node ID.</summary>
    /// <param name="install">Of the bundle that the agent goes to.</param>
    /// <param name="data">Copies the data from another directory; null if it stays.</param>
    private static IEnumerable<StepAction> ChangeOwner(Agent from, Agent to, InstallFiles install, string? data)
    {
        yield return install;
        if (data is not null)
            yield return data;
        var directories = SharedDirectories(from, to);
        if (data is not null && to.DataDirectory is { } directory && !directories.Contains(directory))
            directories.Add(directory);
        if (directories.Count > 0)
            yield return $"chown -R -- {Shell.Word($"{to.Install.User}:{to.Install.Group}")} {Shell.Line(directories)}";
    }

    private static List<string> SharedDirectories(Agent from, Agent to) =>
        [.. OwnDirectories(from).Intersect(OwnDirectories(to), StringComparer.Ordinal)];

    private static IEnumerable<string> OwnDirectories(Agent agent) =>
        WritableDirectory
            .UsedBy(agent)
            .Select(f => StandardDirectories.Current(f.Path))
            .Where(f => StandardDirectories.OwnerOf(f) == DirectoryOwner.Program)
            .Distinct(StringComparer.Ordinal);

    private static bool NeedsStop(AgentChange change) =>
        ChangesManager(change)
        || ChangesUser(change)
        || ChangesAddress(change)
        || ChangesName(change)
        || change.MovesData;

    private static bool ChangesName(AgentChange change) => change.Key("node_name") is not null;

    private static bool ChangesUser(AgentChange change) =>
        change.Key("consul.user") is not null || change.Key("consul.group") is not null;

    public static bool ChangesAddress(AgentChange change) =>
        change is { Old: { } old, New: { } next } && old.Address != next.Address && Address.IsIP(next.Address);

    private static bool ChangesBinary(AgentChange change) =>
        change.Key("consul.version") is { New: not null } || change.Key("consul.binary") is not null;

    private static bool ChangesManager(AgentChange change) =>
        change.Key("consul.unit") is not null || change.Key("consul.service_manager") is not null;

    private static (Agent Old, Agent New) OldAndNew(AgentChange change) =>
        change is { Old: { } old, New: { } next }
            ? (old, next)
            : throw new InvalidOperationException("only an agent in both inventories can restart");

    private static string Unit(Agent agent) => Shell.Word(agent.Install.Unit);
}
