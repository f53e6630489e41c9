using ConsulGen.Core.Planning.Changes;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Planning.Steps;

/// <summary>
/// Steps on hosts with <c>managed: false</c>. They have no install.sh, so each step says what it would do.
/// </summary>
internal static class UnmanagedHostSteps
{
    public static ImmutableArray<Stage> Describe(ImmutableArray<Stage> stages, TopologyChange change)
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

    private static Step Describe(Step step) =>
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
            Actions = [.. step.Actions.Select(Describe)],
            RollBack = [.. step.RollBack.Select(Describe)],
        };

    public static StepAction Describe(StepAction action)
    {
        if (action is InstallConsul consul)
            return new Instruction($"install Consul {consul.Version}");
        if (action is not InstallFiles install)
            return action;
        var settings = install.FromOldBundle ? "old settings" : "new settings";
        return new Instruction(
            install.Then switch
            {
                AfterInstall.LeaveRunning => $"give the agent its {settings}, and don't restart it",
                AfterInstall.OnlyCheck => $"validate the agent's {settings}",
                AfterInstall.Restart => $"give the agent its {settings}, and restart it",
                _ => $"give the agent its {settings}, and start it",
            },
            install
        );
    }
}
