using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class NoJoinAddress : DatacenterRule
{
    private const string Help = "Remove `retry_join`. ConsulGen then sets it to the addresses of the servers.";

    protected override void Check(Datacenter datacenter, Report report)
    {
        var agents = datacenter.Agents;
        // Other rules report empty lists, and agents that can't find a pool of servers.
        if (agents.All(LanJoins.HasOnlyEmptyList) || datacenter.ServerPool is not null)
            return;
        // The author has removed the derived list with a value such as `retry_join: null`.
        var removed = agents.Select(agent => agent.DeclaredConfig["retry_join"]).FirstOrDefault(v => v is not null);
        if (removed is null)
            return;
        if (agents.Length < 2 || datacenter.Servers.IsEmpty || !agents.All(LacksJoinList))
            CheckClients(datacenter, report);
        else
            report(
                agents[0].SpanOf(removed),
                $"No agent of {datacenter.Name} has an address to join. They form a cluster only with `consul join`.",
                Help,
                fileHelp: FileHelps.JoinServers,
                condition: "datacenter"
            );
    }

    /// <summary>Others can join a server without a list, but nobody joins a client that has restarted.</summary>
    private static void CheckClients(Datacenter datacenter, Report report)
    {
        var alone = datacenter.Clients.Where(client => LacksJoinList(client) && !LanJoins.HasOnlyEmptyList(client));
        foreach (var clients in alone.GroupBy(client => client.SpanOf(client.DeclaredConfig["retry_join"])))
            report.ForHosts(
                clients,
                _ => clients.Key,
                hosts => $"There is no address to join for {hosts.Names}. A client "
                    + $"without one stays alone after its next start.",
                Help,
                fileHelp: FileHelps.JoinServers,
                condition: "clients"
            );
    }

    private static bool LacksJoinList(Agent agent) => agent.IsManaged && !LanJoins.HasJoinList(agent);
}
