using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The running agent decides how it stops, and a running app keeps its address.</summary>
internal sealed class AppInterrupted : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var affected =
            from agent in change.Agents
            where agent is { Old: not null, New: not null, Update: >= HostUpdate.Restart }
            from app in agent.Agent.Apps
            where app.Preset != AppPreset.Envoy
            from problem in FindProblems(agent, app, change.OldOf(agent.Old!.Datacenter).Effects.Rights)
            group (agent.Name, app.Span) by (app.Name, problem);
        foreach (var hosts in affected)
        {
            var (app, (effect, help)) = hosts.Key;
            var names = hosts.Select(h => h.Name);
            var message = $"{app} on {HostNames.Short(names)} {effect}.";
            report(Severity.Warning, hosts.First().Span, message, help, names, users: [new(UserKind.App, app)]);
        }
    }

    private static IEnumerable<(string Effect, string Help)> FindProblems(AgentChange change, App app, Rights rights)
    {
        var old = change.Old!;
        var leaves = old.Config.Flag("leave_on_terminate") ?? !old.IsServer;
        if (app.Preset.HoldsLock && (leaves || change.Update == HostUpdate.Replace))
            yield return (
                "will lose its lock if it runs, because the old agent leaves the cluster when it stops",
                "Deploy this when a failover is acceptable. After a deployment with `leave_on_terminate: false`, which "
                    + "the preset sets, restarts keep the lock."
            );
        else if (leaves && rights.FindForApp(old, app)?.Rights.FindRule(new("session", old.NodeName)) == Access.Write)
            yield return (
                "will lose its sessions, with their locks and keys, because the old agent leaves the cluster "
                    + "when it stops",
                "Set `leave_on_terminate: false` for these agents, so that later restarts keep the sessions. Deploy "
                    + "that when the app can lose them once."
            );
        var before = HttpApi.FromAgent(old)?.Address;
        var after = HttpApi.FromAgent(change.Agent)?.Address;
        if (before != after && before is not null && old.Apps.Any(a => a.Name == app.Name))
            yield return (
                "can't reach Consul until it reads its new files, because the address of the agent's API changes",
                "Deploy one host at a time with `--limit`, and restart the app there before you go on."
            );
    }
}
