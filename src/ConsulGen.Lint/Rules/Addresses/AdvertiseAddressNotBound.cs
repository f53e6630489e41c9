using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AdvertiseAddressNotBound : LintRule
{
    private static readonly ImmutableArray<string> LanPorts = ["serf_lan", "server"];

    private static readonly ImmutableArray<string> WanPorts = ["serf_wan", "server"];

    private const string LanHelp =
        "Set `bind_addr` to the advertised address. Remove the addresses in `agent.serf_lan` and "
        + "`agent.serf_wan`, because they override `bind_addr`.";

    private const string WanHelp =
        "Set `bind_addr: 0.0.0.0`, and set `advertise_addr` to the address for agents in the same datacenter.";

    public override void Check(Topology topology, Report report)
    {
        var reportOnce = OncePerPosition(report);
        foreach (var agent in topology.Agents)
        {
            CheckLoopback(agent, reportOnce);
            var usesOneAddress = agent.Config["serf_lan"] is null && agent.Config["serf_wan"] is null;
            if (usesOneAddress)
                continue;
            CheckPorts(agent, agent.AdvertisedAddress, LanPorts, LanHelp, reportOnce);
            if (agent.IsServer && WanJoins.IsJoined(agent))
                CheckPorts(agent, AdvertisedAddress.WanSettingOf(agent)?.Text ?? "", WanPorts, WanHelp, reportOnce);
        }
    }

    private static void CheckLoopback(Agent agent, Report report)
    {
        if (agent.BindAddress is not { } bind || !Address.IsLoopback(bind))
            return;
        // Clients listen only for gossip, and `serf_lan` overrides its address.
        var usesBindAddress = agent.IsServer || agent.Config["serf_lan"] is null;
        if (!usesBindAddress || AdvertisedAddress.FindIn(agent.Config) is null)
            return;
        report(
            agent.SpanOf(agent.Config["bind_addr"]),
            $"{agent.Name} advertises {agent.AdvertisedAddress}, but listens only on {bind}. Other agents "
                + $"can't reach it.",
            "Remove `bind_addr`. ConsulGen then sets it to the host's address.",
            fileHelp: "Set `bind_addr` to the advertised address.",
            condition: "bind-address"
        );
    }

    private static void CheckPorts(
        Agent agent,
        string advertised,
        ImmutableArray<string> ports,
        string help,
        Report report
    )
    {
        // Report only if one of the ports listens on the advertised address. Otherwise, that address can lead to the
        // host through NAT.
        if (!ports.Any(port => ListensAt(agent, port, advertised)))
            return;
        foreach (var port in ports.Where(p => agent.Ports[p].IsOpen))
        {
            if (Listening.BindsOf(agent, port) is not [var bind])
                continue;
            if (!Address.IsIP(bind) || Address.IsAny(bind) || bind == advertised)
                continue;
            report(
                Listening.SpanOf(agent, port).SpanOr(agent),
                $"{agent.Name} advertises {advertised}, but its `{port}` port listens on {bind}. Other agents "
                    + $"can't reach it.",
                help,
                condition: "port-address"
            );
        }
    }

    private static bool ListensAt(Agent agent, string port, string address) =>
        Listening.BindsOf(agent, port) is { } binds && binds.Contains(address);
}
