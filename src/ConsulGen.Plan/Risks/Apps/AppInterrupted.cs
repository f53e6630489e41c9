using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports apps that lose their locks, their sessions or the API's address when their agent restarts. The old settings
/// decide, because the running agent and the running app still use them.
/// </summary>
internal sealed class AppInterrupted : RiskRule
{
    private static readonly Problem LosesLock = new(
        Severity.Warning,
        "will lose its lock if it runs, because the old agent leaves the cluster when it stops",
        "Deploy this when a failover is acceptable. After a deployment with `leave_on_terminate: false`, which the "
            + "preset sets, restarts keep the lock."
    );

    private static readonly Problem LosesSessions = new(
        Severity.Warning,
        "will lose its sessions, with their locks and keys, because the old agent leaves the cluster when it stops",
        "Deploy this when the app can lose them. Restart it afterwards, unless it takes its locks again by itself."
    );

    private static readonly Problem MayMissLockChanges = new(
        Severity.Info,
        "can keep its sessions while its agent restarts, but some libraries then stop watching their locks",
        "Restart the app with its agent, unless you have tested this. Apache Camel had two leaders afterwards."
    );

    /// <summary>The app's health check can ask the agent, so the deployment would wait for it and roll back.</summary>
    private static readonly Problem LosesAddress = new(
        Severity.Warning,
        "can't reach Consul until it reads its new files, because the address of the agent's API changes",
        "For one host at a time, stop the app, and wait until it has left DNS. Then deploy with `--limit`, and start "
            + "the app."
    );

    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var restarted = change.Agents.Where(agent => agent is { Old: not null, Update: >= HostUpdate.Restart });
        var apps = change.Pairs.Apps.ToLookup(pair => pair.New?.Agent.BundlePath);
        var affected =
            from agent in restarted
            where agent.New is not null
            from pair in apps[agent.Agent.BundlePath]
            from problem in FindProblems(agent, pair, change.OldOf(agent.Old!.Datacenter).Effects.Rights)
            group (agent.Name, pair.New!.App.Span) by (pair.New!.App.Name, problem);
        foreach (var hosts in affected)
        {
            var (app, (severity, consequence, help)) = hosts.Key;
            var names = hosts.Select(h => h.Name);
            var message = $"{app} on {HostNames.Short(names)} {consequence}.";
            report(severity, hosts.First().Span, message, help, names, users: [new(UserKind.App, app)]);
        }
    }

    /// <summary>Whether an app that the machine already has must use another address for its agent.</summary>
    public static bool LosesApiAddress(Pair<AppInstance> app)
    {
        if (app is not { Relation: Relation.Same, Old.Agent: var old, New.Agent: var next })
            return false;
        var before = HttpApi.FromAgent(old)?.Address;
        return before is not null && before != HttpApi.FromAgent(next)?.Address;
    }

    private static IEnumerable<Problem> FindProblems(AgentChange change, Pair<AppInstance> app, Rights rights)
    {
        // Check the old app if there is one, because it still has its old token. A newly declared app can run already.
        var running = app.Relation == Relation.Same ? app.Old!.App : app.New!.App;
        if (FindSessionProblem(change, running, rights) is { } problem)
            yield return problem;
        if (LosesApiAddress(app))
            yield return LosesAddress;
    }

    private static Problem? FindSessionProblem(AgentChange change, App app, Rights rights)
    {
        var old = change.Old!;
        var leaves = old.Config.Flag("leave_on_terminate") ?? !old.IsServer;
        // Only these presets were tried with an agent that restarts without leaving.
        if (app.HoldsLock(old))
            return leaves || change.Update == HostUpdate.Replace ? LosesLock : null;
        if (rights.FindForApp(old, app)?.Rights.FindRule(new("session", old.NodeName)) == Access.Write)
            return leaves ? LosesSessions : MayMissLockChanges;

        // Without ACLs, each app may write sessions. So assume that one does only if the team has turned off
        // `leave_on_terminate` for a client, and no preset needs that.
        var teamKeepsSessions = !leaves && !old.IsServer && !old.Apps.Any(other => other.Preset.HoldsLock);
        return teamKeepsSessions && !old.Acl.DeniesByDefault ? MayMissLockChanges : null;
    }

    /// <param name="Consequence">Continues "vault on app1".</param>
    private sealed record Problem(Severity Severity, string Consequence, string Help);
}
