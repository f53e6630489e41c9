using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Run with Patroni 3.0.2. github.com/patroni/patroni issue 2670.</remarks>
internal sealed class AppStateSplit : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Datacenters without any connection are usually environments, in which the same names are intended.
        if (topology.Datacenters.Length < 2 || topology.Federation.Kind == Federation.None)
            return;
        var clusters =
            from agent in topology.Agents
            from app in agent.Apps
            where app.Preset.HasState
            let prefix = app.FindStatePrefix(agent)
            where !string.IsNullOrEmpty(prefix)
            group (agent.Datacenter, App: app) by (app.Preset, Prefix: prefix);
        foreach (var members in clusters)
        {
            var datacenters = members.Select(member => member.Datacenter).Distinct().ToList();
            if (datacenters.Count < 2)
                continue;
            var app = members.Last().App;
            var key = app.Settings["scope"] is null ? "path" : "scope";
            report(
                app.Span,
                $"{app.Name} has the same `{key}` in {Sentences.List(datacenters)}, but forms a cluster with its own "
                    + $"leader in each. Datacenters don't share the keys below {members.Key.Prefix.Truncate()}.",
                $"For one cluster, keep all members in one datacenter. For several, give each its own `{key}`, or "
                    + $"ignore this rule."
            );
        }
    }
}
