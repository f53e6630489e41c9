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
            var wanServers = datacenter.Servers.Where(s => WanJoins.HasJoinList(s) && s.Ports.SerfWan.IsOpen);
            CheckShared(wanServers, "advertise_addr_wan", "serf_wan", report);

            // Each datacenter has its own index, because datacenters can use the same private addresses.
            var owners = new Dictionary<string, Agent>(datacenter.Agents.Length);
            foreach (var agent in datacenter.Agents)
                if (agent.Address.Length > 0 && agent.Pool is null)
                    owners.TryAdd(agent.Address, agent);
            foreach (var agent in datacenter.Agents)
            {
                CheckOwner(agent, "advertise_addr", agent.Config["advertise_addr"], owners, report);
                foreach (var (key, setting) in Listening.SettingsOf(agent))
                    CheckOwner(agent, key, setting, owners, report);
            }
        }
    }

    private static void CheckOwner(
        Agent agent,
        string key,
        Value? value,
        Dictionary<string, Agent> owners,
        Report report
    )
    {
        // The host's own address needs no check. This includes all derived addresses.
        if (value is not ScalarValue setting || setting.Text == agent.Address)
            return;
        var addresses = setting.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Address.Canonical);
        foreach (var address in addresses)
        {
            if (!owners.TryGetValue(address, out var owner) || owner.MachineId == agent.MachineId)
                continue;
            var consequence = key == "advertise_addr"
                ? $"Other agents contact {owner.Name} instead of {agent.Name}."
                : "Consul can't listen on it, and refuses to start.";
            report(
                agent.SpanOf(value),
                $"`{key}` is {address} on {agent.Name}, but this address belongs to {owner.Name}. {consequence}",
                $"Write `\"${{address}}\"`, which ConsulGen replaces with each host's own address. Or remove `{key}`.",
                fileHelp: FileHelps.UseOwnAddress,
                condition: "owned"
            );
        }
    }

    /// <summary>
    /// Reports hosts that advertise the same address and port, as hosts behind one NAT gateway or load balancer often
    /// do.
    /// </summary>
    private static void CheckShared(IEnumerable<Agent> agents, string key, string port, Report report)
    {
        var agentsByEndpoint = agents
            .Where(a => a.Config.Text(key) is { } address && address != a.Address && Address.IsIP(address))
            .GroupBy(a => (Address: Address.Canonical(a.Config.Text(key)!), Port: a.Ports[port].Number));
        foreach (var advertisers in agentsByEndpoint)
        {
            var endpoint = advertisers.Key;
            if (Address.IsAny(endpoint.Address) || Address.IsLoopback(endpoint.Address))
                continue;
            var machines = advertisers.DistinctBy(a => a.MachineId).ToList();
            if (machines.Count < 2 || agents.Any(a => a.Address == endpoint.Address))
                continue;
            report.ForHosts(
                machines,
                agent => agent.SpanOf(agent.Config[key]),
                hosts => $"{hosts.With("advertises", "advertise")} the same address, "
                    + $"{Address.WithPort(endpoint.Address, endpoint.Port)}. Other agents reach only one "
                    + $"of them, and mark the rest as failed.",
                port == "serf_wan"
                    ? "Give each server its own address. If you have only one, use `federation: mesh_gateways`."
                    : "Give each host its own address.",
                fileHelp: "Give each host its own address.",
                condition: "shared"
            );
        }
    }
}
