using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><c>reapServices</c> in agent/agent.go; github.com/hashicorp/consul issue 2338. Tried with 1.21.4.</remarks>
internal sealed class ServiceDeregistered : LintRule
{
    private const string Key = "deregister_critical_service_after";

    public override void Check(Topology topology, Report report)
    {
        var external = topology.ExternalServices.Select(s => s.Service.Definition).ToHashSet();
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                foreach (var check in AgentDefinitions.ChecksOf(service))
                    if (GoDuration.Seconds(check.Text(Key)) > 0)
                        report(
                            defined.Agent.SpanOf(check[Key]),
                            $"If this check fails for long enough, the agent removes the service. It stays missing "
                                + $"after it recovers, until you "
                                + $"{(external.Contains(service) ? "deploy again" : "reload the agent")}.",
                            $"Remove `{Key}`. It is for programs that register themselves at each start."
                        );
    }
}
