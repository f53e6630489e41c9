using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <remarks>github.com/hashicorp/consul issue 10056. Run with Consul 1.22.7.</remarks>
internal sealed class RegistrationsLost : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var leaving = change
            .Agents.Where(agent => agent is { Update: HostUpdate.Replace or HostUpdate.Remove, Old.Pool: null })
            .ToLookup(agent => agent.Old!.MachineId, agent => agent.Old!);
        var affected =
            from agent in change.Agents
            where agent.Update is HostUpdate.Replace or HostUpdate.Add
            from old in leaving[agent.Agent.MachineId]
            from app in agent.Agent.Apps
            where ListServices(app).Any() && old.Apps.Any(earlier => IsSameApplication(earlier, app))
            group new { App = app, agent.Agent } by app.Name;
        foreach (var hosts in affected)
        {
            var user = new ConsulUser(UserKind.App, hosts.Key);
            var services = hosts.SelectMany(host => ListServices(host.App), (_, name) => $"`{name.Truncate()}`");
            var agents = hosts.Select(host => host.Agent).DistinctBy(agent => agent.BundlePath).ToList();
            report(
                Severity.Warning,
                agents[0].Span,
                $"{user.ToString().Capitalize()} loses its registration of {Sentences.List(services)} on "
                    + $"{PlanText.Describe(agents, change)}, because a new agent starts there without the old data.",
                "Change a few hosts at a time, with `--accept in-use`. Then restart the application there, so that it "
                    + "registers again.",
                agents.Select(agent => agent.Name),
                users: [user]
            );
        }
    }

    private static bool IsSameApplication(App old, App next) =>
        old.Name == next.Name || ListServices(old).Intersect(ListServices(next)).Any();

    private static IEnumerable<string> ListServices(App app) =>
        app.Settings.Map("registers").Entries.Select(entry => entry.Key);
}
