namespace ConsulGen.Lint;

/// <remarks>Default of <c>-admin-bind</c> in command/connect/envoy/envoy.go, 1.3.0 to 1.21.</remarks>
internal sealed class EnvoyAdminPort()
    : MeshRule("envoy-admin-port", Severity.Warning, "A proxy uses the port of Envoy's admin API")
{
    private const string Port = "19000";

    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctAgents)
            foreach (var (name, port, bind) in ProxyPorts.List(agent))
                if (port.Text == Port && bind is "0.0.0.0" or "127.0.0.1")
                    report(
                        agent.PlaceOf(port),
                        $"Envoy can't open port {Port} for {name}, because Envoy's own admin API uses that port.",
                        "Use another port, or start Envoy with another `-admin-bind`."
                    );
    }
}
