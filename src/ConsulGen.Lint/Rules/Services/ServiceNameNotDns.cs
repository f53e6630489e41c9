using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ServiceNameNotDns : LintRule
{
    private const string Help = "Choose a name with up to 63 letters, digits and hyphens.";

    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
            {
                CheckName(defined.Agent, service, report);
                CheckPorts(defined.Agent, service, report);
            }
    }

    private static void CheckName(Agent agent, MapValue service, Report report)
    {
        if (service["name"] is not ScalarValue { Text.Length: > 0 } name || KeyPlaceholder.IsIn(name.Text))
            return;
        if (DnsLabel.DescribeProblem(name.Text, $"the service `{name.Text.Truncate()}`") is not { } problem)
            return;
        // A name without a position comes from the service's key in `services`.
        report(
            name.Span.Exists ? name.Span : agent.SpanOfKey(agent.DeclaredServices, name.Text),
            problem,
            Help,
            condition: "service"
        );
    }

    private static void CheckPorts(Agent agent, MapValue service, Report report)
    {
        foreach (var port in service["ports"].ListItems<MapValue>())
        {
            if (port["name"].AsLiteral() is not { } name)
                continue;
            if (DnsLabel.DescribeProblem(name.Text, $"the port `{name.Text.Truncate()}`") is { } problem)
                report(agent.SpanOf(name), problem, Help, condition: "port");
        }
    }
}
