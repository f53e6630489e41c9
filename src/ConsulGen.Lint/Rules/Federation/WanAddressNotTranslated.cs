namespace ConsulGen.Lint;

/// <remarks>
/// agent/translate_addr.go: the agent that answers a query translates the addresses of other datacenters.
/// </remarks>
internal sealed class WanAddressNotTranslated()
    : LintRule(
        "wan-address-not-translated",
        Severity.Warning,
        "A datacenter gets the local addresses of another datacenter"
    )
{
    public override void Check(Topology topology, Report report)
    {
        CheckSingleDatacenter(topology, report);
        foreach (var pool in WanPool.Find(topology))
        {
            var translating = pool.Members.Where(d => d.Agents.Any(Translates)).ToList();
            foreach (var datacenter in pool.Members.Where(d => translating.Exists(t => t != d)))
                CheckServices(datacenter, report);
            if (pool.Members.Length < 2 || pool.Members.FirstOrDefault(ExpectsTranslation) is not { } remote)
                continue;
            foreach (var datacenter in pool.Members.Where(d => d != remote && !d.Agents.Any(Translates)))
                report(
                    datacenter.Span,
                    $"Lookups in {datacenter.Name} return LAN addresses for services in {remote.Name}, which callers "
                        + $"usually can't reach. Agents in {datacenter.Name} need `translate_wan_addrs` to return the "
                        + $"WAN addresses.",
                    "Set `agent.translate_wan_addrs: true` at the top of the inventory."
                );
            foreach (var datacenter in translating.Where(d => d != remote && !d.Clients.Any(Translates)))
                if (datacenter.Clients is [var client, ..])
                    report(
                        client.PlaceOf(datacenter.Servers.First(Translates).Config["translate_wan_addrs"]),
                        $"Lookups on clients in {datacenter.Name} return LAN addresses for services in {remote.Name}. "
                            + $"The agent that gets the query translates addresses, and only servers have this key.",
                        "Set `agent.translate_wan_addrs: true` at the top of the inventory."
                    );
        }
    }

    /// <remarks>github.com/hashicorp/consul issues 2103 and 5225.</remarks>
    private static void CheckSingleDatacenter(Topology topology, Report report)
    {
        if (
            topology.Datacenters is [{ Servers.IsEmpty: false } only]
            && only.Servers.All(s => s.IsManaged && !WanJoins.IsJoined(s))
            // Datacenters of other inventories can join a primary one that has no join list.
            && only.Servers.All(s => s.Acl.NamedPrimary is null)
            && only.Agents.FirstOrDefault(Translates) is { } agent
            && only.Agents.Any(HasWanAddress)
        )
            report(
                agent.PlaceOf(agent.Config["translate_wan_addrs"]),
                $"Lookups return LAN addresses, even to callers outside {only.Name}. `translate_wan_addrs` applies "
                    + $"only to services of other datacenters, and this inventory has none.",
                "To return a public address, set it as `address` of the service, and remove `translate_wan_addrs`. If "
                    + "other datacenters join this one, set `primary_datacenter` instead."
            );
    }

    /// <remarks>github.com/hashicorp/consul issues 1862 and 2390; github.com/hashicorp/nomad issue 3629.</remarks>
    private static void CheckServices(Datacenter datacenter, Report report)
    {
        var services = datacenter
            .Agents.SelectMany(a => a.Services.Select(s => (Agent: a, s.Definition)))
            .Where(s => !DefinitionKeys.IsInMesh(s.Definition))
            .ToList();
        if (services.Find(s => KeepsAddress(s.Agent, s.Definition)) is ({ } agent, { } service))
            report(
                agent.PlaceOf(service["address"]),
                $"Other datacenters get the LAN address of {DefinitionKeys.Describe(service)}. Consul doesn't use "
                    + $"{(service["tagged_addresses"] is null ? "the agent's WAN address" : "`tagged_addresses.wan`")} "
                    + $"for a service that has its own `address`.",
                agent.Version.Has(Feature.AddressesByIpVersion)
                    ? "Remove `address`. Or set both `wan` and `wan_ipv4` in `tagged_addresses`."
                    : "Remove `address`. The default is the address of the agent."
            );
        else if (
            services is [var (first, _), ..]
            && datacenter.Servers.Any(HasWanAddress)
            && services.TrueForAll(s =>
                s.Agent.Config["advertise_addr_wan"] is null
                && s.Definition["address"] is null
                && s.Definition["tagged_addresses"] is null
            )
        )
            report(
                first.Span,
                $"Other datacenters get LAN addresses for all services in {datacenter.Name}, because only its servers "
                    + $"have a WAN address.",
                "Set `wan_address` on each host whose services other datacenters use."
            );
    }

    private static bool KeepsAddress(Agent agent, MapValue service) =>
        service.Text("address") is { } address
        && Address.IsPrivate(address)
        && service.Map("tagged_addresses") is var tagged
        && (
            tagged["wan"] is null
                ? tagged["wan_ipv4"] is null && address == agent.AdvertisedAddress && HasWanAddress(agent)
                : tagged["wan_ipv4"] is null && agent.Version.Has(Feature.AddressesByIpVersion)
        );

    /// <summary>
    /// Servers and gateways need WAN addresses even if local addresses are reachable, for example through a VPN. Other
    /// clients have them only for translation (github.com/hashicorp/consul issue 1386).
    /// </summary>
    private static bool ExpectsTranslation(Datacenter datacenter) =>
        datacenter.Agents.Any(Translates)
            ? datacenter.Agents.Any(HasWanAddress)
            : datacenter.Agents.Any(a =>
                !a.IsServer && HasWanAddress(a) && a.Services.Any(s => !DefinitionKeys.IsInMesh(s.Definition))
            );

    private static bool Translates(Agent agent) => agent.Config.Flag("translate_wan_addrs") is true;

    private static bool HasWanAddress(Agent agent) =>
        AdvertisedAddress.FindWanIn(agent.Config) is { } address && address != agent.AdvertisedAddress;
}
