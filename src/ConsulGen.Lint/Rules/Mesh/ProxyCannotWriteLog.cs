using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Tried with Envoy 1.36.2 and Consul 1.22.7.</remarks>
internal sealed class ProxyCannotWriteLog : MeshRule
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var places =
            from agent in topology.DistinctAgents
            where agent.IsManaged && agent.HasEnvoy
            from proxy in ServiceMesh.ForTopology(topology).ProxiesOf(agent)
            where proxy.AccessLogs.Has("enabled") && proxy.AccessLogs.Text("type") == "file"
            select agent.SpanOf(proxy.AccessLogs["type"]);
        foreach (var place in places.Distinct())
            report(
                place,
                "Envoy rejects its listeners and doesn't start again, because its unit may not write this log file.",
                "Replace `type` and `path` with `type: stdout`. The access log then goes to the journal."
            );
    }
}
