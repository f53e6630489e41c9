using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>If the service's own agent is too old, <c>agent-key-version</c> reports that.</summary>
internal sealed class NamedPortsUnsupported : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var oldAgents = topology.Agents.Where(IsTooOld).ToLookup(agent => agent.Datacenter);
        if (oldAgents.Count == 0)
            return;
        foreach (var defined in topology.Definitions.Where(defined => !IsTooOld(defined.Agent)))
            foreach (var service in defined.Services)
            {
                if (service["ports"] is not ListValue { Items.IsEmpty: false } ports)
                    continue;
                var datacenters = ListAskingDatacenters(defined.Agent, service, topology);
                report.ForHosts(
                    datacenters.SelectMany(name => oldAgents[name]),
                    _ => defined.Agent.SpanOf(ports),
                    hosts => $"Look-ups on {hosts} return the port 0 for this service, because "
                        + $"`ports` requires Consul {Feature.NamedPorts.Since.General}.",
                    "Use `port` until you have upgraded these agents."
                );
            }
    }

    private static bool IsTooOld(Agent agent) => agent.HasKnownVersion && !agent.Version.Has(Feature.NamedPorts);

    private static IEnumerable<string> ListAskingDatacenters(Agent agent, MapValue service, Topology topology)
    {
        var lookups = topology.Effects.Lookups.Where(lookup => lookup.Answer.Instances.Any(IsInstance));
        return lookups.Select(lookup => lookup.Datacenter).Prepend(agent.Datacenter).Distinct();

        bool IsInstance(ServiceInstance instance) =>
            instance.Name == service.Text("name") && instance.Agent.Datacenter == agent.Datacenter;
    }
}
