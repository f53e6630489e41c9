using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ServerNotInWan : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var servers = topology.Datacenters.SelectMany(d => d.Servers).ToList();
        if (!servers.Exists(server => server.Ports.SerfWan.IsOpen && WanJoins.IsJoined(server)))
            return;
        var reportOnce = OncePerPosition(report);
        foreach (var server in servers.Where(s => s.Ports.SerfWan.IsOff))
            reportOnce(
                server.Ports.SpanOf("serf_wan").SpanOr(server),
                $"{server.Name} can't forward requests to other datacenters, because its `ports.serf_wan` is "
                    + $"disabled.",
                "Set `ports.serf_wan` to the same port as on the other servers."
            );
    }
}
