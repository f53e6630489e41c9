namespace ConsulGen.Plan;

internal sealed class DatacentersChanged()
    : RiskRule("datacenters-changed", Severity.Warning, "A datacenter is added or removed")
{
    public override void Check(TopologyChange change, Report report)
    {
        if (!change.Datacenters.Any(d => d.StaysLive))
            return;
        foreach (var datacenter in change.Datacenters)
        {
            // Datacenters that aren't federated don't notice each other.
            if ((datacenter.New is { Servers.IsEmpty: false } ? change.New : change.Old).AreSeparate)
                continue;
            // If the servers move into another datacenter, that is datacenter-renamed.
            if (datacenter.Agents.Any(RenamedDatacenters.IsMovedServer))
                continue;
            if (datacenter is { IsLive: true, New: null or { Servers.IsEmpty: true } })
                report(
                    Severity.Warning,
                    (datacenter.New ?? datacenter.Old)?.Span ?? default,
                    $"{datacenter.Name} will be removed with its data. Requests to it will fail.",
                    "Check that no DNS name, prepared query or failover still uses it.",
                    datacenter.RemovedServers.Select(a => a.Name)
                );
            else if (datacenter is { IsLive: false, New.Servers: { IsEmpty: false } servers })
            {
                var connection = servers.All(s => s.Mesh.FederatesThroughGateways)
                    ? "mesh gateways must reach the gateways of the other datacenters at their WAN addresses"
                    : "servers and the servers of the other datacenters must reach each other on the ports `server` "
                        + "and `serf_wan`";
                report(
                    Severity.Info,
                    datacenter.New.Span,
                    $"{datacenter.Name} will be added. Its {connection}.",
                    "First allow this traffic in both directions. Afterwards, check `consul members -wan` "
                        + "in each datacenter.",
                    servers.Select(s => s.Name)
                );
            }
        }
    }
}
