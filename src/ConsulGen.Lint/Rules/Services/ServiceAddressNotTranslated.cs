using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// The agent copies a service's address into <c>wan_ipv4</c> or <c>wan_ipv6</c>, which wins over <c>wan</c> and over
/// the node's address (agent/translate_addr.go). Run with Consul 1.7.3 and 1.22.7.
/// </remarks>
internal sealed class ServiceAddressNotTranslated : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var translating = topology
            .DistinctConfigs.Where(agent => agent.Config.Flag("translate_wan_addrs") is true)
            .Select(agent => agent.Datacenter)
            .ToHashSet();
        var translated = topology.Datacenters.Where(datacenter => translating.Any(other => other != datacenter.Name));
        foreach (var defined in translated.SelectMany(datacenter => AgentDefinitions.FromAgent(datacenter.Agents)))
            foreach (var service in defined.Services)
                Check(defined.Agent, service, report);
    }

    private static void Check(Agent agent, MapValue service, Report report)
    {
        if (service["address"] is not ScalarValue address || !Address.IsIP(address.Text))
            return;
        // Proxies read the tagged address `wan` of a mesh gateway themselves.
        if (!agent.Version.Has(Feature.TaggedAddressesChecked) || service.Text("kind") == "mesh-gateway")
            return;
        var tagged = service.Map("tagged_addresses");
        var key = Address.IsIPv4(address.Text) ? "wan_ipv4" : "wan_ipv6";
        var isOnHost = address.Text == agent.Address || address.Text == agent.AdvertisedAddress;
        var wanAddress = tagged.Map("wan").Text("address") ?? (isOnHost ? AdvertisedAddress.FindWan(agent) : null);
        if (wanAddress is null || wanAddress == address.Text || tagged[key] is not null)
            return;
        report(
            agent.SpanOf(address),
            $"Other datacenters get the LAN address of this service despite `translate_wan_addrs`, because it has "
                + $"its own `address`, and no `tagged_addresses.{key}`.",
            $"Set `tagged_addresses.{key}` to its WAN address and port. The tagged address `wan` isn't enough."
        );
    }
}
