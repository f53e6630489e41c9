using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Run with Consul 1.22.7.</remarks>
internal sealed class BridgeInTemplate : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        foreach (var (key, value) in Listening.SettingsOf(agent))
        {
            // These keys are harmless. With an empty address for gossip, the agent exits, and then tries again.
            if (key is "bind_addr" or "serf_lan" or "serf_wan")
                continue;
            if (ContainerBridge.FindInTemplate(value.Text) is not { } bridge || StartsAfter(bridge, agent))
                continue;
            report(
                agent.SpanOf(value),
                $"If the agent starts before `{bridge}` exists, it never listens there, because it evaluates the "
                    + $"template in `{key}` only once.",
                ContainerBridge.UseFixedAddress
            );
        }
    }

    /// <summary>
    /// Whether the unit starts after the bridge exists. That works only for Docker, which creates its bridges when it
    /// starts. Other runtimes wait for their first container.
    /// </summary>
    private static bool StartsAfter(string bridge, Agent agent)
    {
        var units = (agent.Systemd.Map("Unit")["After"]?.Texts() ?? []).SelectMany(line => line.Split(' '));
        return bridge.StartsWith("docker", StringComparison.Ordinal) && units.Contains("docker.service");
    }
}
