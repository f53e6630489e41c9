using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ServicePortOutOfRange : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                if (service.Number("port") is > 65535 && service["port"] is ScalarValue port)
                    report(
                        port.Span.SpanOr(defined.Agent),
                        $"The port of this service is {port.Text}, but the highest port is 65535.",
                        "Use the port that the service listens on."
                    );
    }
}
