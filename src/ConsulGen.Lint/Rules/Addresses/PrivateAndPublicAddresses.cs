namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issues 767 and 3906.</remarks>
internal sealed class PrivateAndPublicAddresses()
    : LintRule(
        "private-and-public-addresses",
        Severity.Info,
        "Some agents advertise private addresses, and others public ones"
    )
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            if (
                datacenter.Agents.FirstOrDefault(a => Address.IsPublic(a.AdvertisedAddress)) is { } outside
                && datacenter.Agents.FirstOrDefault(a => Address.IsPrivate(a.AdvertisedAddress)) is { } inside
            )
                report(
                    inside.Span,
                    $"{inside.Name} advertises the private address {inside.AdvertisedAddress}, and {outside.Name} the "
                        + $"public address {outside.AdvertisedAddress}. Unless they can reach each other at these "
                        + $"addresses, they keep marking each other as failed.",
                    "Use addresses of one network. Behind NAT, keep the private address in `bind_addr`, and set "
                        + "`advertise_addr` to the public one. For other datacenters, use `wan_address`."
                );
    }
}
