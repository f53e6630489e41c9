using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Compares the apps of a host by their preset, because an app can get a new name at the same time.</summary>
internal sealed class AppStateMoved : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var moves =
            from agent in change.Agents
            where agent is { Old: not null, New: not null }
            from app in agent.Agent.Apps
            from state in app.Preset.Owned
            let old = FindOldPlace(agent, app, state)
            where old is not null
            group (agent.Name, app.Span) by (app.Name, state, old, state.Locate(app));
        foreach (var hosts in moves)
        {
            var (app, state, old, next) = hosts.Key;
            var names = hosts.Select(host => host.Name);
            var message = $"{app} on {HostNames.Short(names)} moves from {old} to {next}. {state.Loss}";
            var help = $"Keep the old value. Or accept this risk, and move it: {state.Move}";
            report(Severity.Error, hosts.First().Span, message, help, names, users: [new(UserKind.App, app)]);
        }
    }

    /// <returns>Null if the app's state stays where it is, or if the app is new.</returns>
    private static string? FindOldPlace(AgentChange agent, App app, OwnedState state)
    {
        var before = agent.Old!.Apps.Where(old => old.Preset == app.Preset).ToList();
        var candidates = before.FindAll(old => old.Name == app.Name);
        if (candidates.Count == 0)
            candidates = before.FindAll(old => !agent.Agent.Apps.Any(kept => kept.Name == old.Name));
        var places = candidates.ConvertAll(state.Locate);
        return places.Contains(state.Locate(app)) ? null : places.FirstOrDefault();
    }
}
