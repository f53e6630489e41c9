namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Agents, lifecycle" and "reconnect_timeout" (72 hours); github.com/hashicorp/consul issue
/// 544.
/// </summary>
internal sealed class ClientsRemoved() : RiskRule("clients-removed", Severity.Warning, "The change removes clients")
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (datacenter.New is null)
                continue;
            var clients = datacenter.Clients.Where(c => c.New is null).ToList();
            if (clients is not [var first, ..])
                continue;
            var services = clients.Sum(c => c.Old?.Services.Length ?? 0);
            report(
                Severity.Warning,
                first.Agent.Span,
                $"{AgentCount.Describe(clients, "clients")} in {datacenter.Name} will be removed. If a client stops "
                    + $"without `consul leave`, Consul lists it as failed for 72 "
                    + $"hours{(services > 0 ? ", and its services as critical" : "")}.",
                "Stop the services and run `consul leave` before you remove a host. If it is already gone, run `consul "
                    + $"force-leave {first.Old?.NodeName}` on another agent.",
                clients.Select(c => c.Name)
            );
        }
    }
}
