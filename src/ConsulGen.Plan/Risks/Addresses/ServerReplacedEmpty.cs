using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class ServerReplacedEmpty : DatacenterRisk
{
    public override bool EndsWithDeployment => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.FindKept(IsReplacedForAddress);
        // server-address-changed reports a change that costs the quorum.
        if (servers is not [var first, ..] || datacenter.StopsWithout(servers))
            return;
        report(
            Severity.Warning,
            first.Agent.AddressSpan.Exists ? first.Agent.AddressSpan : first.Agent.Span,
            $"A new address replaces {HostNames.Short(servers.Select(server => server.Name))} with "
                + $"{(servers.Count == 1 ? "an empty server" : "empty servers")}. The old data is moved aside.",
            "Check the address. If the server really moves, go on.",
            servers.Select(server => server.Name)
        );
    }

    private static bool IsReplacedForAddress(Agent old, Agent next)
    {
        var (before, after) = (HostIdentity.FromHost(old), HostIdentity.FromHost(next));
        return !before.IsSameHost(before with { Address = after.Address, Advertised = after.Advertised });
    }
}
