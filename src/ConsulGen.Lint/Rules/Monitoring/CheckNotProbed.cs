using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class CheckNotProbed : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Monitoring?.Source["blackbox"] is not { } blackbox)
            return;
        var probes = Probe.List(topology);
        if (probes.Count == 0)
            report(
                blackbox.Span,
                "The blackbox exporter probes nothing, because no service has an HTTP or TCP check that another "
                    + "machine can reach.",
                "Use `${address}` in place of a loopback address in the checks, or remove `blackbox`.",
                condition: "no-probe"
            );
        foreach (var probe in probes.Where(probe => probe.Obstacle is not null).DistinctBy(probe => probe.Span))
            report(
                probe.Span,
                $"The blackbox exporter doesn't probe this check of `{probe.Service.Truncate()}`, because "
                    + $"{probe.Obstacle}.",
                "To get an alert for this service, scrape it with one of `jobs`, or add a plain check of a fixed "
                    + "address.",
                condition: "obstacle"
            );
    }
}
