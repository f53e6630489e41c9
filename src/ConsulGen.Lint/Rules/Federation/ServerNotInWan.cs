using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ServerNotInWan : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (!topology.Datacenters.SelectMany(d => d.Servers).Any(s => s.Ports.SerfWan.IsOpen && WanJoins.IsJoined(s)))
            return;
        var reported = new HashSet<SourceSpan>();
        foreach (var server in topology.Datacenters.SelectMany(d => d.Servers).Where(s => s.Ports.SerfWan.IsOff))
        {
            var place = server.Ports.SpanOf("serf_wan").SpanOr(server);
            if (reported.Add(place))
                report(
                    place,
                    $"{server.Name} can't forward requests to other datacenters, because its `ports.serf_wan` is "
                        + $"disabled.",
                    "Set `ports.serf_wan` to the same port as on the other servers."
                );
        }
    }
}
