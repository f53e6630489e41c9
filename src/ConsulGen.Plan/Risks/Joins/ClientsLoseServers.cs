using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul uses <c>retry_join</c> only at its start. So a client stays alone if the only server comes back without
/// knowing it, because that server has left or has lost its data (run with 1.7.3 and 1.21.4).
/// </summary>
internal sealed class ClientsLoseServers : DatacenterRisk
{
    public override bool InterruptsServices => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        // A new server joins before an old one goes, and then knows the clients.
        if (!datacenter.StaysLive || datacenter.Old!.ServerCount > 1 || datacenter.AddedServers.Any())
            return;
        var server = datacenter.KeptServers.FirstOrDefault(ForgetsMembers);
        var clients = datacenter.Clients.FindKept((old, next) => !old.HasRejoinUnit);
        clients.RemoveAll(client => client.Update >= HostUpdate.Restart);
        if (server is null || clients.Count == 0)
            return;
        report(
            Severity.Warning,
            server.Agent.Span,
            $"{server.Name} is the only server of {datacenter.Name}, and comes back without knowing its clients. "
                + $"{AgentCount.Describe(clients, "client")} won't join it again before a restart.",
            "Restart those clients after the server, or first deploy `rejoin: true` to them.",
            clients.Select(client => client.Name)
        );
    }

    private static bool ForgetsMembers(AgentChange server)
    {
        if (server.Update == HostUpdate.Replace)
            return true;
        var leaves = server is { Update: HostUpdate.Restart, Old.Stop.Leaves: true };
        return leaves && server.Old!.Config.Flag("rejoin_after_leave") is not true;
    }
}
