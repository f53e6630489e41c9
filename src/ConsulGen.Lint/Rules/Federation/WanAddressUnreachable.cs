namespace ConsulGen.Lint;

/// <remarks>
/// Consul's documentation "Federate multiple datacenters"; github.com/hashicorp/consul issues 1914 and 7619.
/// </remarks>
internal sealed class WanAddressUnreachable()
    : LintRule("wan-address-unreachable", Severity.Warning, "Other datacenters can't reach a server at its WAN address")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in WanPool.Find(topology).SelectMany(p => p.Members))
        {
            var servers = datacenter
                .Servers.Where(s => s.Ports["serf_wan"] > 0 && !s.Mesh.FederatesThroughGateways)
                .ToList();
            CheckPrivate(servers, report);
            CheckUnbound(servers, report);
        }
    }

    private static void CheckPrivate(List<Agent> servers, Report report)
    {
        var hidden = servers.FindAll(s => Address.IsPrivate(AdvertisedAddress.FindWan(s)));
        if (hidden is [var first, ..] && servers.Find(s => Address.IsPublic(AdvertisedAddress.FindWan(s))) is { } other)
            report(
                first.Span,
                $"{other.Name} has a public WAN address, but {HostList.Summarize(hidden)} "
                    + $"{(hidden.Count == 1 ? "has a private one" : "have private ones")}. Other datacenters must "
                    + $"reach all servers of {first.Datacenter}.",
                "Set `wan_address` on each server."
            );
    }

    /// <summary>A public address usually leads to the server through NAT. A private one rarely does.</summary>
    private static void CheckUnbound(List<Agent> servers, Report report)
    {
        foreach (var server in servers)
            if (
                server.Config["serf_wan"] is null
                && AdvertisedAddress.FindWanIn(server.Config) is { } address
                && Address.IsPrivate(address)
                && address != server.AdvertisedAddress
                && Listening.BindsOf(server, "server") is [var bind]
                && Address.IsIP(bind)
                && !Address.IsAny(bind)
                && bind != address
            )
            {
                report(
                    PlaceOf(server),
                    $"{server.Name} advertises {address} to other datacenters, but listens only on {bind}. Without NAT "
                        + $"between these addresses, other datacenters can't reach it.",
                    "Set `bind_addr: 0.0.0.0` and `advertise_addr: \"${address}\"` on the servers."
                );
                return;
            }
    }

    private static SourceSpan PlaceOf(Agent server) => server.PlaceOf(server.Config["advertise_addr_wan"]);
}
