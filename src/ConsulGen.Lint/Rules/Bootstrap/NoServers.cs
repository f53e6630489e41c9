namespace ConsulGen.Lint;

internal sealed class NoServers() : LintRule("no-servers", Severity.Error, "A datacenter has clients but no servers")
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            if (!datacenter.Servers.IsEmpty || datacenter.Clients.All(LanJoins.HasJoinList))
                continue;
            report(
                datacenter.Span,
                $"{datacenter.Name} has clients but no servers, so the clients can't answer any request.",
                "Add servers, or set `retry_join` to the addresses of servers outside this inventory."
            );
        }
    }
}
