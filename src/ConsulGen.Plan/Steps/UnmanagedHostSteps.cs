namespace ConsulGen.Plan;

/// <summary>
/// Steps on hosts with <c>managed: false</c>. They have no install.sh, so each step says what it would do.
/// </summary>
internal sealed class UnmanagedHostSteps(TopologyChange change)
{
    /// <summary>The number of keys that an instruction names.</summary>
    private const int MaxKeys = 3;

    private readonly Lazy<ILookup<(string Datacenter, string Name), AgentChange>> _agents = new(() =>
        change.Agents.ToLookup(a => (a.Agent.Datacenter, a.Name))
    );

    public ImmutableArray<Stage> Describe(ImmutableArray<Stage> stages)
    {
        var hosts = change
            .Agents.SelectMany(a => new Host?[] { a.Old, a.New })
            .Concat(change.LoadBalancers.SelectMany(b => new Host?[] { b.Old, b.New }))
            .OfType<Host>()
            .ToLookup(h => h.IsManaged, h => (h.Datacenter, h.Name));
        // A host that becomes managed has files, whatever it was before.
        var unmanaged = hosts[false].Except(hosts[true]).ToHashSet();
        return unmanaged.Count == 0
            ? stages
            :
            [
                .. stages.Select(w =>
                    w with
                    {
                        Steps =
                        [
                            .. w.Steps.Select(s =>
                                s.Hosts.Any(h => unmanaged.Contains((s.Datacenter, h))) ? Describe(s) : s
                            ),
                        ],
                    }
                ),
            ];
    }

    private Step Describe(Step step) =>
        step with
        {
            Notes =
            [
                step.Hosts is [var host]
                    ? $"ConsulGen doesn't manage {host}. Ask its owner to do this step."
                    : "ConsulGen doesn't manage these hosts. Ask their owners to do this step.",
                .. step.Notes,
            ],
            IsInPlaybook = false,
            Actions = [.. step.Actions.Select(a => Describe(a, step))],
            RollBack = [.. step.RollBack.Select(a => Describe(a, step))],
        };

    /// <param name="action">One of the step's actions, or of its rollback.</param>
    public StepAction Describe(StepAction action, Step step)
    {
        if (action is InstallConsul consul)
            return new Instruction($"install Consul {consul.Version}");
        if (action is not InstallFiles install)
            return action;
        var agents = step.Hosts.SelectMany(h => _agents.Value[(step.Datacenter, h)]).ToList();
        var side = install.FromOldBundle ? "old" : "new";
        if (install.Then == AfterInstall.OnlyCheck)
            return new Instruction($"validate the agent's {side} settings", install);
        if (agents.Count == 0)
            return new Instruction($"configure the host as in the {side} inventory, and apply that", install);
        var isStopped = (install.FromOldBundle ? step.RollBack : step.Actions).Any(a => a is StopAgent);
        string?[] tasks =
        [
            install is { FromOldBundle: true, Then: not AfterInstall.LeaveRunning }
            && agents[0].VersionChange() is var (old, _)
                ? $"install Consul {old} again"
                : null,
            Configure(agents, install.FromOldBundle),
            Apply(agents[0], install.Then, isStopped),
        ];
        return new Instruction(string.Join(", then ", tasks.OfType<string>()), install);
    }

    /// <returns>Null if only the release changes.</returns>
    private static string? Configure(List<AgentChange> agents, bool isRollBack)
    {
        if (agents.Exists(a => a.Old is null))
            return "configure the agent as in the new inventory";
        if (isRollBack && agents.Exists(a => a is { Old.IsManaged: false, New.IsManaged: true }))
            return "restore the files that install.sh replaced";
        var keys = agents
            .SelectMany(a => a.Keys.Select(k => k.Path))
            .Except(["consul.version", "managed", "zone"], StringComparer.Ordinal)
            .Select(k => $"`{k}`")
            .ToList();
        var names = keys.Count > MaxKeys ? "the settings" : string.Join(", ", keys);
        return keys.Count == 0 ? null : $"{(isRollBack ? "restore" : "change")} {names} (see Changes)";
    }

    private static string Apply(AgentChange agent, AfterInstall then, bool isStopped)
    {
        const string Keep = "leave the agent as it is";
        if (then == AfterInstall.LeaveRunning)
            return Keep;
        if (isStopped || agent.Old?.IsServer != agent.Agent.IsServer || agent.Old.Datacenter != agent.Agent.Datacenter)
            return "enable and start the agent";
        return AgentUpdates.Find(agent) switch
        {
            AgentUpdate.Rejoin => "enable and start the agent",
            AgentUpdate.Restart => "restart the agent",
            AgentUpdate.Reload => "reload the agent",
            _ => Keep,
        };
    }
}
