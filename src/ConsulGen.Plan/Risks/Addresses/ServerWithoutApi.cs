using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>The deployment asks each server whether it is healthy before it changes the next one.</summary>
internal sealed class ServerWithoutApi : RiskRule
{
    public override bool CanBeAccepted => false;

    public override void Check(TopologyChange change, Report report)
    {
        if (change.Hosts.All(h => h.Update < HostUpdate.Files))
            return;
        CheckDeployApi(change, report);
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
                    servers.Select(a => a.Name),
                    datacenter: datacenter.Name
                );
        }
    }

    /// <summary>Reports only a warning, because a proxy can take over the address.</summary>
    private static void CheckDeployApi(TopologyChange change, Report report)
    {
        var deploy = change.New.Deploy;
        if (!deploy.HasExternalHosts || !Uri.TryCreate(deploy.Api, UriKind.Absolute, out var api))
            return;
        if (change.Old.Agents.FirstOrDefault(Answers) is { } agent && !change.New.Agents.Any(Answers))
            report(
                Severity.Warning,
                deploy.ExternalSpan,
                $"{agent.Name} will stop answering at `deploy.api`, so `apply` and `status` can't reach the cluster.",
                "Set `deploy.api` to a load balancer, or to a server that keeps its API open to other machines.",
                [agent.Name]
            );

        bool Answers(Agent a) =>
            a.Address == api.IdnHost && a.Ports[api.Scheme].Number == api.Port && !Listening.IsLocalOnly(a, api.Scheme);
    }
}
