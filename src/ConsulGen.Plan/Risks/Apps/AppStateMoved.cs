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

        ReportOtherDatacenters(change, report);
    }

    /// <summary>
    /// Reports members that move to another datacenter, because each datacenter has its own keys. A member of Patroni
    /// 3.0.2 became a second primary there (github.com/patroni/patroni issue 2670).
    /// </summary>
    private static void ReportOtherDatacenters(TopologyChange change, Report report)
    {
        var withKeys = change.Pairs.Apps.Where(p => !p.IsSuccession && (p.New ?? p.Old)!.App.Preset.HasState).ToList();
        var removed = withKeys.Where(pair => pair.New is null).Select(pair => pair.Old!).ToLookup(LocateKeys);
        var moves =
            from pair in withKeys
            where pair.New is not null && LocateKeys(pair.New).Prefix != ""
            let next = pair.New!
            from old in removed[LocateKeys(next)].Where(old => IsMove(old, next, pair.Relation)).Take(1)
            group next by (next.App.Name, LocateKeys(next).Prefix, From: old.Agent.Datacenter, next.Agent.Datacenter);
        foreach (var members in moves)
        {
            var (app, prefix, old, next) = members.Key;
            var names = members.Select(member => member.Agent.Name);
            report(
                Severity.Error,
                members.First().App.Span,
                $"{app} on {HostNames.Short(names)} moves from the keys below {prefix} in {old} to those in {next}. "
                    + "Each datacenter has its own keys, so it no longer finds its cluster's data.",
                $"Keep all members in {old}. Or accept this risk, stop all members, and move their keys with them.",
                names,
                users: [new(UserKind.App, app)]
            );
        }

        static (AppPreset, string Prefix) LocateKeys(AppInstance member) =>
            (member.App.Preset, member.App.FindStatePrefix(member.Agent) ?? "");

        // A new machine that joins a cluster which already runs in its datacenter takes nothing along.
        static bool IsMove(AppInstance old, AppInstance next, Relation relation)
        {
            var isSameMachine = old.Agent.Address == next.Agent.Address || old.Agent.Name == next.Agent.Name;
            return old.Agent.Datacenter != next.Agent.Datacenter && (relation == Relation.None || isSameMachine);
        }
    }

    /// <summary>An added app that shares neither keys nor a service with the running ones splits nothing.</summary>
    private static bool StartsOtherCluster(Pair<AppInstance> pair) =>
        pair.Relation == Relation.Addition && !pair.New!.SharesStateWith(pair.Old!);
}
