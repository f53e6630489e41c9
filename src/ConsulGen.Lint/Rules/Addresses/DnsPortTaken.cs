using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DnsPortTaken : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // dns-forward-unusable reports a host whose resolver the inventory names.
        foreach (var agent in topology.DistinctAgents.Where(agent => agent is { IsManaged: true, DnsForward: null }))
            if (agent.Ports.Dns.Number == DnsService.StandardPort && FindTaken(agent) is { } address)
                report(
                    agent.SpanOf(agent.Config.At("ports", "dns")),
                    Address.IsAny(address)
                        ? "The agent takes port 53 on all addresses. It doesn't start on a host with a local resolver, "
                            + "such as systemd-resolved on 127.0.0.53."
                        : $"The agent takes port 53 on {address}. It doesn't start on a host with systemd-resolved, "
                            + "which listens there.",
                    "Set `addresses.dns: \"127.0.0.1 ${address}\"`, or keep port 8600 and use `dns_forward`.",
                    fileHelp: "Set `addresses.dns` to 127.0.0.1 and the host's address, or keep port 8600."
                );
    }

    private static string? FindTaken(Agent agent) =>
        Listening.KnownBindsOf(agent, "dns").FirstOrDefault(a => Address.IsAny(a) || a is "127.0.0.53" or "127.0.0.54");
}
