using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class SingleJoinAddress : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters.Where(d => d.Servers.Length >= 3))
        {
            var addresses = datacenter.Addresses;
            var reported = new HashSet<ListValue>(ReferenceEqualityComparer.Instance);
            foreach (var client in datacenter.Clients)
                // A name, cloud discovery or a virtual IP can lead to several servers. retry-join-port reports wrong
                // ports.
                if (
                    client.RetryJoin is { Span.Exists: true, Items: [var item] } list
                    && reported.Add(list)
                    && JoinEntry.Parse(item) is { IsLoopback: false } entry
                    && Address.IsIP(entry.Host)
                    && addresses.TryGetValue(entry.Host, out var targets)
                    && targets.Exists(t =>
                        t.IsServer && t.Ports.SerfLan.Number == (entry.Port ?? client.Ports.SerfLan.Number)
                    )
                    && client.Config["start_join"] is null
                )
                    report(
                        item.Span.SpanOr(client),
                        $"`retry_join` of {client.Name} contains only {entry.Host}, one of {datacenter.Servers.Length} "
                            + $"servers. While this server is down, a starting client can't join.",
                        "Remove `retry_join`. ConsulGen then sets it to the addresses of all servers."
                    );
        }
    }
}
