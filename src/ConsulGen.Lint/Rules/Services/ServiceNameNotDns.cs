using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ServiceNameNotDns : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                if (
                    service["name"] is ScalarValue { Text: { Length: > 0 } name } value
                    && !KeyPlaceholder.IsIn(name)
                    && DnsLabel.DescribeProblem(name, $"the service `{name.Truncate()}`") is { } problem
                )
                    report(
                        (
                            value.Span.Exists
                                ? value.Span
                                : defined.Agent.DeclaredServices.Find(name)?.KeySpan ?? SourceSpan.None
                        ).SpanOr(defined.Agent),
                        problem,
                        "Choose a name with up to 63 letters, digits and hyphens."
                    );
        CheckPorts(topology, report);
    }

    private static void CheckPorts(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                foreach (var port in service["ports"].ListItems<MapValue>())
                    if (
                        port["name"] is ScalarValue { HasPlaceholders: false, Text: { Length: > 0 } name } value
                        && DnsLabel.DescribeProblem(name, $"the port `{name.Truncate()}`") is { } problem
                    )
                        report(
                            value.Span.SpanOr(defined.Agent),
                            problem,
                            "Choose a name with up to 63 letters, digits and hyphens."
                        );
    }
}
