namespace ConsulGen.Plan;

/// <summary>The deployment asks each server whether it is healthy before it changes the next one.</summary>
internal sealed class ServerWithoutApi : RiskRule
{
    public override bool CanBeAccepted => false;

    public override void Check(TopologyChange change, Report report)
    {
        if (change.Hosts.All(h => h.Update < HostUpdate.Files))
            return;
        foreach (var datacenter in change.Datacenters)
        {
            var servers = datacenter
                .Agents.Where(a => a.New is { IsServer: true, IsManaged: true } s && HttpApi.FromAgent(s) is null)
                .ToList();
            if (servers is [var first, ..])
                report(
                    Severity.Error,
                    first.SpanOf("ports.http"),
                    $"The HTTP API of {AgentCount.Describe(servers, "server")} in {datacenter.Name} is closed. The "
                        + "deployment can't check the cluster's health without it, so it refuses to run.",
                    "Open `ports.http` or `ports.https`. It is enough to listen on 127.0.0.1.",
                    servers.Select(a => a.Name)
                );
        }
    }
}
