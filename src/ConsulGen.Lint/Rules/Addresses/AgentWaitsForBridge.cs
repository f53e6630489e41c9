using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Run with Consul 1.22.7 and Nomad 1.11.3.</remarks>
internal sealed class AgentWaitsForBridge : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var listeners =
            from agent in topology.DistinctConfigs
            from setting in Listening.SettingsOf(agent)
            from bridge in ContainerBridge.Defaults
            where bridge.NeedsContainer && bridge.Address != agent.Address
            where setting.Value.Text.Split(' ').Contains(bridge.Address)
            select (agent, setting.Value, bridge);
        foreach (var (agent, value, bridge) in listeners)
            report(
                agent.SpanOf(value),
                $"After a reboot, the agent can't start until a container creates the bridge `{bridge.Interface}`, "
                    + $"which has {bridge.Address}. If that container needs the agent, neither starts.",
                ContainerBridge.UseFixedAddress
            );
    }
}
