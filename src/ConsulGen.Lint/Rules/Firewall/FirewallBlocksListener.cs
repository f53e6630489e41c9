using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class FirewallBlocksListener : LintRule
{
    private static readonly string[] ClientPorts = ["http", "https", "dns", "grpc", "grpc_tls"];

    public override void Check(Topology topology, Report report)
    {
        // One setting can open several listeners on many hosts. It is reported only if none of them has a caller, so
        // the listeners are grouped by their setting.
        var settings =
            from agent in topology.Agents
            where agent.Firewall is not null
            from port in ClientPorts
            let setting = agent.DeclaredConfig.Map("addresses")[port] ?? agent.DeclaredConfig["client_addr"]
            where agent.Ports[port].IsOpen && setting is ScalarValue
            group new BoundPort(agent, port, (ScalarValue)setting) by agent.SpanOf(setting);
        foreach (var ports in settings)
        {
            if (FindBridge(ports.First()) is { } bridge)
            {
                if (!ports.Any(port => AllowsContainers(port, bridge)))
                    report(
                        ports.Key,
                        $"Containers can't reach the agent on `{bridge.Interface}`, because the firewall "
                            + $"{ports.First().Agent.Firewall!.Blocks} them.",
                        $"Add the network of the containers to `firewall.allow.{ports.First().Name}`.",
                        condition: "containers"
                    );
            }
            else if (ports.Any(IsForOthers) && !ports.Any(port => HasCaller(port, topology)))
                report(
                    ports.Key,
                    "The agent listens on the network, but the firewall has no rule for another machine or container.",
                    $"Add the networks of the callers to `firewall.allow.{ports.First().Name}`. For local callers, "
                        + $"listen on 127.0.0.1.",
                    condition: "network"
                );
        }
    }

    private static ContainerBridge? FindBridge(BoundPort port)
    {
        var selected = ContainerBridge.FindInTemplate(port.Setting.Text);
        var addresses = Listening.KnownBindsOf(port.Agent, port.Name).Remove(port.Agent.Address);
        return ContainerBridge.Defaults.FirstOrDefault(bridge =>
            bridge.Interface == selected || addresses.Contains(bridge.Address)
        );
    }

    private static bool AllowsContainers(BoundPort port, ContainerBridge bridge) =>
        port.Agent.Firewall!.Allowed.Where(allowed => allowed.Port == port.Name)
            .Any(allowed => allowed.IsAnyone || new AddressSet(allowed.Sources).Overlaps(bridge.Networks));

    private static bool IsForOthers(BoundPort port) =>
        Listening.IsOpen(port.Agent, port.Name) || ContainerBridge.FindInTemplate(port.Setting.Text) is not null;

    /// <summary>
    /// Whether another machine calls this port. The web UI, Prometheus and the deployment of a pool count as callers
    /// even if the firewall blocks them, because other rules report that.
    /// </summary>
    private static bool HasCaller(BoundPort port, Topology topology)
    {
        var agent = port.Agent;
        var reach = topology.Effects.Reach;
        if (agent.Security.Ui is not null || reach.IsScraped(agent, port.Name))
            return true;
        if (agent is { IsServer: true, Pool: not null })
            return true;
        return reach.OpenPortsOf(agent).Any(open => open.Name == port.Name && !open.From.IsEmpty);
    }

    /// <summary>A port of an agent, with the setting that has its addresses.</summary>
    private sealed record BoundPort(Agent Agent, string Name, ScalarValue Setting);
}
