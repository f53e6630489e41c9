using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AdvertiseAddressNotBound : LintRule
{
    private static readonly ImmutableArray<string> Lan = ["serf_lan", "server"];

    private static readonly ImmutableArray<string> Wan = ["serf_wan", "server"];

    public override void Check(Topology topology, Report report)
    {
        var reported = new HashSet<SourceSpan>();
        foreach (var agent in topology.Agents)
        {
            if (
                agent.BindAddress is { } local
                && Address.IsLoopback(local)
                // Clients listen only for gossip, and `serf_lan` overrides its address.
                && (agent.IsServer || agent.Config["serf_lan"] is null)
                && AdvertisedAddress.FindIn(agent.Config) is not null
                && reported.Add(agent.SpanOf(agent.Config["bind_addr"]))
            )
                report(
                    agent.SpanOf(agent.Config["bind_addr"]),
                    $"{agent.Name} advertises {agent.AdvertisedAddress}, but listens only on {local}. Other agents "
                        + $"can't reach it.",
                    "Remove `bind_addr`. ConsulGen then sets it to the host's address."
                );
            // Otherwise, the agent uses only one address.
            if (agent.Config["serf_lan"] is null && agent.Config["serf_wan"] is null)
                continue;
            CheckAddress(
                agent,
                agent.AdvertisedAddress,
                Lan,
                "Set `bind_addr` to the advertised address. Remove the addresses in `agent.serf_lan` and "
                    + "`agent.serf_wan`, because they override `bind_addr`."
            );
            if (agent.IsServer && WanJoins.IsJoined(agent))
                CheckAddress(
                    agent,
                    AdvertisedAddress.WanSettingOf(agent)?.Text ?? "",
                    Wan,
                    "Set `bind_addr: 0.0.0.0`, and set `advertise_addr` to the address for agents in the same "
                        + "datacenter."
                );
        }

        void CheckAddress(Agent agent, string advertised, ImmutableArray<string> ports, string help)
        {
            // An address that the host doesn't listen on can still lead to it through NAT.
            if (!ports.Any(p => IsAt(agent, p, advertised)))
                return;
            foreach (var port in ports.Where(p => agent.Ports[p].IsOpen))
            {
                if (Listening.BindsOf(agent, port) is not [var bind])
                    continue;
                if (!Address.IsIP(bind) || Address.IsAny(bind) || bind == advertised)
                    continue;
                var place = Listening.SpanOf(agent, port).SpanOr(agent);
                if (reported.Add(place))
                    report(
                        place,
                        $"{agent.Name} advertises {advertised}, but its `{port}` port listens on {bind}. Other agents "
                            + $"can't reach it.",
                        help
                    );
            }
        }
    }

    private static bool IsAt(Agent agent, string port, string address) =>
        Listening.BindsOf(agent, port) is { } binds && binds.Contains(address);
}
