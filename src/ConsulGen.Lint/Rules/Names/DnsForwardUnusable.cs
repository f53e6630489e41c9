using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DnsForwardUnusable : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctAgents)
        {
            if (agent.DnsForward is not { } forward)
                continue;
            if (agent.Ports.Dns.IsOff)
                report(
                    forward.Span,
                    $"{forward.Name} can't forward queries to {agent.Name}, because the agent's DNS port is off.",
                    "Set `ports.dns: 8600`, or `dns_forward: null` for this host.",
                    condition: "port-off"
                );
            else if (DnsService.FromAgent(agent) is null)
                report(
                    forward.Span,
                    $"{forward.Name} can't forward queries to {agent.Name}, because the address of the agent's DNS "
                        + $"is a template.",
                    "Add 127.0.0.1 to `client_addr`, or set `addresses.dns`.",
                    condition: "address"
                );
            else if (agent.Ports.Dns.Number == DnsService.StandardPort && Clashes(agent, forward.Resolver))
                report(
                    forward.Span,
                    $"{forward.Name} and Consul both use port 53 on {agent.Name}. Only one of them can start.",
                    $"Remove `ports.dns`. Consul then uses port 8600, and {forward.Name} forwards queries to it.",
                    condition: "port-taken"
                );
            else if (agent.Config.Text("domain") is { Length: > 0 } domain && domain.Trim('.').Length == 0)
                report(
                    agent.SpanOf(agent.Config["domain"]),
                    $"{forward.Name} and {agent.Name} forward all names to each other, because the agent's `domain` is "
                        + $"empty.",
                    "Set a domain, such as `domain: consul`.",
                    condition: "loop"
                );
            else if (forward.Resolver == DnsResolver.SystemdResolved && GuessesPrivateAddress(agent))
                report(
                    forward.Span,
                    "The agent's next start fails, because it must guess its address, and this `dns_forward` adds a "
                        + "second private one, 127.0.0.86.",
                    "Set `advertise_addr: \"${address}\"` below `agent`.",
                    condition: "guessed-address"
                );
        }
    }

    /// <remarks>Run with Consul 1.22.7. Without <c>bind_addr</c>, an agent binds to 0.0.0.0.</remarks>
    private static bool GuessesPrivateAddress(Agent agent) =>
        (agent.Config.Text("bind_addr") ?? "0.0.0.0") == "0.0.0.0"
        && string.IsNullOrEmpty(agent.Config.Text("advertise_addr"));

    /// <summary>
    /// dnsmasq listens on all addresses, unbound on loopback addresses, and systemd-resolved on 127.0.0.53.
    /// </summary>
    private static bool Clashes(Agent agent, DnsResolver resolver)
    {
        return Listening.KnownBindsOf(agent, "dns").Any(address => Address.IsAny(address) || ResolverUses(address));

        bool ResolverUses(string address) =>
            resolver == DnsResolver.Dnsmasq || (resolver == DnsResolver.Unbound && Address.IsLoopback(address));
    }
}
