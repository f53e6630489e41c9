using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Consul.Datacenters;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Linting.Rules.Federation;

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
        foreach (var pool in WanPool.Find(topology))
        {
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
        }
    }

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
