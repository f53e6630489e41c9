using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul's documentation "Create network segments" and "Admin partitions" (Enterprise).</remarks>
internal sealed class SegmentNotJoined : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var client in topology.DistinctConfigs.Where(a => !a.IsServer && a.Version.IsEnterprise))
        {
            if (client.Config.Text("segment") is not { Length: > 0 } name)
                continue;
            var server = topology.Datacenters.First(d => d.Name == client.Datacenter).Servers.FirstOrDefault();
            if (server is null || !server.IsManaged)
                continue;
            if (FindProblem(client, name, server) is { } obstacle)
                report(
                    client.SpanOf(client.Config["segment"]),
                    $"Clients can't join the segment `{name.Truncate()}`, because {obstacle.Problem}.",
                    obstacle.Help
                );
        }
    }

    private static (string Problem, string Help)? FindProblem(Agent client, string name, Agent server)
    {
        if (client.Config.Text("partition") is not (null or "" or "default"))
            return ("they also have a `partition`", "Remove one of the two keys.");
        var segments = server.Config["segments"].ListItems<MapValue>();
        if (segments.FirstOrDefault(s => s.Text("name") == name) is not { } segment)
            return ("the servers don't define it", "Add its name and port to `segments` on the servers.");
        if (segment.Number("port") is not { } port || !JoinsOnlyOtherPorts(client, port))
            return null;
        return (
            $"they don't join its port {port}",
            $"Set `retry_join` on these clients to the servers with this port, such as "
                + $"`{Address.WithPort(server.Address, port)}`."
        );
    }

    private static bool JoinsOnlyOtherPorts(Agent client, int port)
    {
        if (client.RetryJoin is not { Items.IsEmpty: false } list)
            return false;
        var ownPort = client.Ports.SerfLan.Number;
        return list.Items.All(item => JoinEntry.Parse(item) is { } entry && (entry.Port ?? ownPort) != port);
    }
}
