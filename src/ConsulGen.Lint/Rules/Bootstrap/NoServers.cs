using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NoServers : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (!datacenter.Servers.IsEmpty || datacenter.Clients.All(LanJoins.HasJoinList))
            return;
        report(
            datacenter.Span,
            $"{datacenter.Name} has clients but no servers, so the clients can't answer any request.",
            "Add servers, or set `agent.retry_join` to the addresses of servers outside this inventory.",
            fileHelp: FileHelps.JoinServers
        );
    }
}
