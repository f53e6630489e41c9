using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AddressOfAnotherHost : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            CheckShared(datacenter.Agents, "advertise_addr", "serf_lan", report);
            CheckShared(
                datacenter.Servers.Where(s => WanJoins.HasJoinList(s) && s.Ports.SerfWan.IsOpen),
                "advertise_addr_wan",
                "serf_wan",
                report
            );
            // Datacenters can use the same private addresses.
            var owners = new Dictionary<string, Agent>(datacenter.Agents.Length);
            foreach (var agent in datacenter.Agents)
                if (agent is { Address.Length: > 0, Pool: null })
                    owners.TryAdd(agent.Address, agent);
            foreach (var agent in datacenter.Agents)
            {
                CheckAddress(agent, "advertise_addr", agent.Config["advertise_addr"]);
                foreach (var (key, setting) in Listening.SettingsOf(agent))
                    CheckAddress(agent, key, setting);
            }

            void CheckAddress(Agent agent, string key, Value? value)
            {
                // Derived addresses are the host's own.
                if (value is not ScalarValue { Text: var text } || text == agent.Address)
                    return;
                foreach (var part in text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Address.Canonical))
                    if (owners.TryGetValue(part, out var owner) && owner.MachineId != agent.MachineId)
                        report(
                            agent.SpanOf(value),
                            $"`{key}` is {part} on {agent.Name}, but this address belongs to {owner.Name}. "
                                + (
                                    key == "advertise_addr"
                                        ? $"Other agents contact {owner.Name} instead of {agent.Name}."
                                        : $"Consul can't listen on it, and refuses to start."
                                ),
                            $"Write `\"${{address}}\"`, which ConsulGen replaces with each host's own address. Or "
                                + $"remove `{key}`."
                        );
            }
        }
    }

    /// <summary>Hosts behind one NAT gateway or load balancer often advertise its address.</summary>
    private static void CheckShared(IEnumerable<Agent> agents, string key, string port, Report report)
    {
        var endpoints = agents
            .Where(a => a.Config.Text(key) is { } address && address != a.Address && Address.IsIP(address))
            .GroupBy(a => (Address: Address.Canonical(a.Config.Text(key)!), Port: a.Ports[port].Number))
            .Where(e => !Address.IsAny(e.Key.Address) && !Address.IsLoopback(e.Key.Address));
        foreach (var endpoint in endpoints)
            if (
                endpoint.DistinctBy(a => a.MachineId).ToList() is [var first, _, ..] hosts
                && !agents.Any(a => a.Address == endpoint.Key.Address)
            )
                report(
                    first.SpanOf(first.Config[key]),
                    $"{HostList.Summarize(hosts)} advertise the same address, "
                        + $"{Address.WithPort(endpoint.Key.Address, endpoint.Key.Port)}. Other agents reach only one "
                        + $"of them, and mark the rest as failed.",
                    port == "serf_wan"
                        ? "Give each server its own address. If you have only one, use `federation: mesh_gateways`."
                        : "Give each host its own address."
                );
    }
}
