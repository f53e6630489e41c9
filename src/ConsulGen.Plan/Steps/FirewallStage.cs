using System.Collections.Concurrent;

namespace ConsulGen.Plan;

/// <summary>
/// Firewall rules during a change. install.sh loads the rules of an agent that it starts, but not those of a running
/// one: they would lock out hosts that are still to leave. So running agents first let new hosts in, and load their new
/// rules at the end.
/// </summary>
internal static class FirewallStage
{
    public static IEnumerable<Stage> AllowNewHosts(TopologyChange change)
    {
        var joining = TemporaryRules.ForJoiningHosts(change);
        return Stage(
                change,
                "Let new hosts through the firewall",
                a => a.New is null || a.Key("firewall") is not null ? joining.For(a.Old) : [],
                LoadOldRules
            )
            .Select(s =>
                s with
                {
                    IsOrdered = true,
                    Notes = ["These firewall rules are temporary. A later step loads the final ones."],
                }
            );
    }

    /// <summary>install.sh disables the unit for nftables if the new files don't have it.</summary>
    private static IEnumerable<StepAction> LoadOldRules(AgentChange change) =>
        change switch
        {
            { Old: { } old, New: { } next } when UsesNftables(old) && !UsesNftables(next) =>
                Load(old, isNew: true).Union(Load(old)),
            { Old: { } old } => Load(old),
            _ => [],
        };

    /// <summary>For an agent that is removed. Its host keeps the rules, unless a unit for nftables stops.</summary>
    public static IEnumerable<StepAction> RemoveTemporaryRules(Agent old, TemporaryRules joining) =>
        joining.For(old).IsEmpty || UsesNftables(old) ? [] : Load(old);

    private static bool UsesNftables(Host host) => host.Firewall is { Tool: FirewallTool.Nftables };

    public static IEnumerable<Stage> ApplyFinalRules(TopologyChange change)
    {
        var leaving = TemporaryRules.ForLeavingHosts(change);
        var joining = TemporaryRules.ForJoiningHosts(change);
        return
        [
            .. Stage(
                change,
                "Load the new firewall rules",
                a => NeedsNewRules(a) ? Replace(a.Old, a.Agent) : [],
                a =>
                    a.Old is { } old
                        ? [HostCommands.InstallOldOnly(a), .. Replace(a.New, old), .. joining.For(old)]
                        : []
            ),
            // These hosts loaded their final rules when they started.
            .. Stage(
                change,
                "Remove the temporary firewall rules",
                a => (!IsRunningAlready(a) || HasNewPorts(a)) && !leaving.For(a.New).IsEmpty ? Load(a.Agent) : [],
                a => leaving.For(a.New)
            ),
        ];
    }

    private static bool NeedsNewRules(AgentChange change) =>
        IsRunningAlready(change) && change.Key("firewall") is not null && !HasNewPorts(change);

    private static bool IsRunningAlready(AgentChange change) =>
        change.Old is { } old && old.IsServer == change.Agent.IsServer && old.Datacenter == change.Agent.Datacenter;

    /// <summary>
    /// Loads the rules for new ports before an agent restarts on them, and keeps hosts at old addresses connected.
    /// </summary>
    /// <param name="actions">The last one starts the agent.</param>
    /// <param name="hasFiles">The new rules are in place already.</param>
    /// <param name="isStopped">An earlier step has stopped the agent.</param>
    public static ImmutableArray<StepAction> BeforeRestart(
        AgentChange change,
        ImmutableArray<StepAction> actions,
        TemporaryRules leaving,
        bool hasFiles = false,
        bool isStopped = false
    )
    {
        // install.sh loads the firewall again when it starts a stopped agent, which removes temporary rules.
        var isReloaded = isStopped || actions.Any(a => a is StopAgent);
        if (!HasNewPorts(change))
            return isReloaded && NeedsNewRules(change) ? [.. actions, .. leaving.For(change.New)] : actions;
        return
        [
            .. actions[..^1],
            .. hasFiles || actions.Any(HostCommands.IsInstallOnly)
                ? ImmutableArray<StepAction>.Empty
                : [HostCommands.InstallOnly],
            .. Replace(change.Old, change.Agent),
            .. isReloaded ? [] : leaving.For(change.New),
            actions[^1],
            .. isReloaded ? leaving.For(change.New) : [],
        ];
    }

    /// <summary>Undoes <see cref="BeforeRestart"/>, once the agent runs with its old settings.</summary>
    /// <param name="rollBack">The last one starts the agent.</param>
    /// <param name="isStopped">An earlier step has stopped the agent.</param>
    public static ImmutableArray<StepAction> UndoBeforeRestart(
        AgentChange change,
        ImmutableArray<StepAction> rollBack,
        TemporaryRules joining,
        bool isStopped = false
    ) =>
        HasNewPorts(change) && change.Old is { } old ? [.. rollBack, .. Replace(change.New, old), .. joining.For(old)]
        : NeedsNewRules(change) && (isStopped || rollBack.Any(a => a is StopAgent))
            ? [.. rollBack, .. joining.For(change.Old)]
        : rollBack;

    private static bool HasNewPorts(AgentChange change) =>
        change.Key("firewall") is not null && change.ChangesUnder("ports").Any(k => k.Class > ChangeClass.NoEffect);

    /// <summary>The table of an agent on the same machine would drop requests to a new load balancer.</summary>
    public static IEnumerable<StepAction> LoadBeside(LoadBalancer balancer, TopologyChange change) =>
        change
            .Agents.Where(a =>
                a.New?.MachineId == balancer.MachineId
                && a.Key("firewall") is not null
                && a is { Old.Firewall.Tool: FirewallTool.Nftables, New.Firewall.Tool: FirewallTool.Nftables }
            )
            .SelectMany(a => Load(a.Agent));

    private static IEnumerable<StepAction> Load(Host host, bool isNew = false) =>
        HostTools.LoadFirewall(host, isNew).Select(c => new LoadFirewall(c));

    private static IEnumerable<StepAction> Replace(Host? old, Host next) =>
        [.. Load(next, isNew: old?.Firewall?.Tool != next.Firewall?.Tool), .. RemoveRules(old, next)];

    /// <summary>ufw and firewalld keep Consul's rules when the host no longer uses them.</summary>
    public static IEnumerable<StepAction> RemoveRules(Host? old, Host next)
    {
        if (old?.Firewall is not { Tool: not FirewallTool.Nftables and var tool })
            yield break;
        var isKept = next.Firewall?.Tool == tool;
        var mark = new FirewallUnit(old).UfwMark;
        if (!isKept)
            yield return new Instruction(
                tool == FirewallTool.Ufw
                    ? $"disable ufw. If you keep it, replace the rules that have the comment `{mark}` with your own"
                    : "disable firewalld. If you keep it, open Consul's ports there with your own rules"
            );
        else if (tool == FirewallTool.Ufw && mark != new FirewallUnit(next).UfwMark)
            yield return new Instruction($"delete the rules with the comment `{mark}` from ufw");
    }

    private static IEnumerable<Stage> Stage(
        TopologyChange change,
        string title,
        Func<AgentChange, IEnumerable<StepAction>> actions,
        Func<AgentChange, IEnumerable<StepAction>> rollBack
    )
    {
        ImmutableArray<Step> steps =
        [
            .. HostGroups
                .Create(change.Agents.Where(a => actions(a).Any()), a => [.. actions(a)], a => [.. rollBack(a)])
                .Select(g => g.Step(title)),
        ];
        return steps.IsEmpty ? [] : [new Stage("", title, steps)];
    }
}

/// <summary>
/// Firewall rules for the hosts that connect to an agent in one topology, but not in the other. They last until the
/// firewall loads its files again.
/// </summary>
/// <param name="loaded">The topology whose rules the firewall has.</param>
internal sealed class TemporaryRules(Topology needed, Topology loaded)
{
    /// <summary>Thousands of agents share their callers, and the name that their firewall has for the rules.</summary>
    private readonly ConcurrentDictionary<(string, bool, FirewallTool, string), ImmutableArray<StepAction>> _rules = [];

    /// <summary>Lets new hosts through a firewall that still has its old rules.</summary>
    public static TemporaryRules ForJoiningHosts(TopologyChange change) => new(change.New, change.Old.Deployed);

    /// <summary>Lets old hosts through a firewall that already has its new rules.</summary>
    public static TemporaryRules ForLeavingHosts(TopologyChange change) => new(change.Old, change.New);

    /// <returns>Nothing for an agent without a firewall.</returns>
    public ImmutableArray<StepAction> For(Agent? agent) =>
        agent?.Firewall is not { Tool: var tool }
            ? []
            : _rules.GetOrAdd((agent.Datacenter, agent.IsServer, tool, new FirewallUnit(agent).Name), _ =>
                [.. FindBlocked(agent).Select(n => Accept(tool, new FirewallUnit(agent), n))]
            );

    /// <summary>Hundreds of new hosts often have consecutive addresses, which need only a few networks.</summary>
    private IEnumerable<string> FindBlocked(Agent agent)
    {
        return Network.Aggregate(CallersIn(needed).Except(CallersIn(loaded)).Select(c => c.Address));

        IEnumerable<(string Group, string Address)> CallersIn(Topology topology) =>
            Connections.ForTopology(topology).FindCallers(agent.Datacenter, agent.IsServer);
    }

    private static AllowNetwork Accept(FirewallTool tool, FirewallUnit host, string network)
    {
        var isIPv4 = Network.IsIPv4(network);
        return new AllowNetwork(
            tool switch
            {
                FirewallTool.Nftables =>
                    $"nft insert rule inet {host.Name} input {(isIPv4 ? "ip" : "ip6")} saddr {network} accept",
                FirewallTool.Firewalld => Shell.Line([
                    "firewall-cmd",
                    $"--add-rich-rule=rule family=\"{(isIPv4 ? "ipv4" : "ipv6")}\" source address=\"{network}\" accept",
                ]),
                _ => Shell.Line(["ufw", "allow", "from", network, "comment", host.UfwMark]),
            }
        );
    }
}
