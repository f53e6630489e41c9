using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports an app that would look for its data in another place.</summary>
internal sealed class AppStateMoved : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var moves =
            from pair in change.Pairs.Apps
            where pair.Old?.App.Preset == pair.New?.App.Preset
            let app = pair.New!.App
            from state in app.Preset.Owned
            let old = state.Locate(pair.Old!.App)
            where old != state.Locate(app) && !StartsOtherCluster(pair)
            group pair.New! by (app.Name, state, old, state.Locate(app));
        foreach (var instances in moves)
        {
            var (app, state, old, next) = instances.Key;
            var names = instances.Select(instance => instance.Agent.Name);
            var message = $"{app} on {HostNames.Short(names)} moves from {old} to {next}. {state.Loss}";
            var help = $"Keep the old value. Or accept this risk, and move it: {state.Move}";
            report(Severity.Error, instances.First().App.Span, message, help, names, users: [new(UserKind.App, app)]);
        }
    }

    /// <summary>An added app that shares neither keys nor a service with the running ones splits nothing.</summary>
    private static bool StartsOtherCluster(Pair<AppInstance> pair) =>
        pair.Relation == Relation.Addition && !pair.New!.SharesStateWith(pair.Old!);
}
