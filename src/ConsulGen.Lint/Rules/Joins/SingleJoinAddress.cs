using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SingleJoinAddress : DatacenterRule
{
    protected override void Check(Datacenter datacenter, Report report)
    {
        if (datacenter.Servers.Length < 3)
            return;
        // Clients of a group share their list.
        foreach (var client in datacenter.Clients.DistinctBy(c => c.RetryJoin))
        {
            if (client.RetryJoin is not { Span.Exists: true, Items: [var onlyItem] })
                continue;
            if (client.Config["start_join"] is not null)
                continue;
            if (JoinEntry.Parse(onlyItem) is not { } entry || !NamesOneServer(entry, client, datacenter))
                continue;
            report(
                onlyItem.Span.SpanOr(client),
                $"`retry_join` of {client.Name} contains only {entry.Host}, one of {datacenter.Servers.Length} "
                    + $"servers. While this server is down, a starting client can't join.",
                "Remove `retry_join`. ConsulGen then sets it to the addresses of all servers.",
                fileHelp: FileHelps.JoinServers
            );
        }
    }

    private static bool NamesOneServer(JoinEntry entry, Agent client, Datacenter datacenter)
    {
        // A name, cloud discovery or a virtual IP can lead to several servers.
        if (entry.IsLoopback || !Address.IsIP(entry.Host))
            return false;
        if (!datacenter.Addresses.TryGetValue(entry.Host, out var targets))
            return false;
        // retry-join-port reports wrong ports.
        var port = entry.Port ?? client.Ports.SerfLan.Number;
        return targets.Exists(target => target.IsServer && target.Ports.SerfLan.Number == port);
    }
}
