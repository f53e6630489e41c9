namespace ConsulGen.Plan;

/// <summary>What a staying agent needs, from least to most.</summary>
internal enum AgentUpdate
{
    Nothing,

    /// <summary>New files, which its next start reads.</summary>
    Copy,

    Reload,

    Restart,

    /// <summary>A server's identity changes, so it must leave and join again.</summary>
    Rejoin,
}

internal static class AgentUpdates
{
    /// <summary>
    /// The settings by which Raft and gossip identify a server. Gossip refuses a new address for a running name, and
    /// Consul refuses a new name for a running node id: issues 1580 and 6381 of hashicorp/consul.
    /// </summary>
    private static readonly ImmutableHashSet<string> Identity = ImmutableHashSet.Create(
        StringComparer.Ordinal,
        "node_id",
        "node_name",
        "ports.serf_lan",
        "ports.server",
        "raft_logstore.backend"
    );

    /// <summary>The settings by which servers of other datacenters identify a server.</summary>
    private static readonly ImmutableHashSet<string> WanIdentity = ImmutableHashSet.Create(
        StringComparer.Ordinal,
        "advertise_addr_wan",
        "ports.serf_wan"
    );

    private static bool Changes(AgentChange change, ImmutableHashSet<string> keys) =>
        change.Keys.Any(k => keys.Contains(k.Path) && k.Class > ChangeClass.NoEffect);

    private static bool HasMoved(AgentChange change) =>
        change is { Old: { } old, New: { } next } && old.AdvertisedAddress != next.AdvertisedAddress;

    public static AgentUpdate Find(AgentChange change)
    {
        // These settings are in no file of the host. A host that becomes managed restarts.
        if (change.Keys.All(k => k is { Path: "zone" or "managed" or "consul.version", Class: ChangeClass.NoEffect }))
            return AgentUpdate.Nothing;
        if (change.Class <= ChangeClass.Reload)
            return change.Class == ChangeClass.Reload ? AgentUpdate.Reload : AgentUpdate.Copy;
        return
            change.Agent.IsServer
            && (
                HasMoved(change)
                || Changes(change, Identity)
                || (
                    Changes(change, WanIdentity)
                    && change is { Old: { } old, New: { } next }
                    && (WanJoins.IsJoined(old) || WanJoins.IsJoined(next))
                )
            )
            ? AgentUpdate.Rejoin
            : AgentUpdate.Restart;
    }
}

/// <summary>Changes that a running agent needs no restart for.</summary>
internal static class ReloadSteps
{
    public static ImmutableArray<string> Notes(IEnumerable<AgentChange> reloads)
    {
        var agents = reloads.ToList();
        var notes = ImmutableArray.CreateBuilder<string>();
        if (agents.Exists(c => c.MayLoseServices()))
            notes.Add(
                "If an agent rejects its new TLS files, its services are missing until you reload it with valid ones."
            );
        // github.com/hashicorp/consul issues 571 and 4609.
        if (agents.Exists(c => c.New?.WatchesSetting is not null))
            notes.Add("Each reload runs the handlers of all watches, even if nothing has changed for them.");
        return notes.ToImmutable();
    }

    /// <param name="health">Null if no server can answer.</param>
    public static IEnumerable<Step> Create(
        IEnumerable<AgentChange> copies,
        IEnumerable<AgentChange> reloads,
        HealthCommands? health
    )
    {
        foreach (var group in HostGroups.Create(copies, Copy, UndoCopy))
            yield return group.Step("Update the files");
        foreach (var some in reloads.GroupBy(c => c.MayLoseServices()))
            foreach (var group in HostGroups.Create(some, _ => [HostCommands.Install], _ => HostCommands.UndoInstall))
            {
                var isSeen = some.Key && health is not null && group.Agents.Any(HealthCommands.HasChecks);
                yield return group.Step("Reload Consul") with
                {
                    GroupNote = some.Key ? null : "A reload doesn't stop Consul, so you can do all hosts at once.",
                    WaitFor = isSeen ? [.. health!.ServicesRestored(group.Agents)] : [],
                };
            }
    }

    /// <summary>
    /// Without <c>--no-start</c>, install.sh also restarts the units beside the agent, such as the timer of backups.
    /// </summary>
    private static ImmutableArray<StepAction> Copy(AgentChange change) =>
        [HasHelpers(change) ? HostCommands.Install : HostCommands.InstallOnly];

    private static ImmutableArray<StepAction> UndoCopy(AgentChange change) =>
        HasHelpers(change) ? HostCommands.UndoInstall : HostCommands.UndoCopy;

    private static bool HasHelpers(AgentChange change) =>
        change.Key("backup") is not null || change.Key("dns_forward") is not null;
}
