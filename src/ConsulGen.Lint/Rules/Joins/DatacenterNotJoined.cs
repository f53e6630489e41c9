using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class DatacenterNotJoined : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // server-not-in-wan reports datacenters without a WAN port.
        var datacenters = topology.Datacenters.Where(d => d.Servers.Any(s => s.Ports.SerfWan.IsOpen)).ToList();
        if (datacenters.Count < 2 || JoinedDatacenters.Find(datacenters) is not { } groups)
            return;
        var first = groups.Largest;
        foreach (var datacenter in datacenters.Where(d => !groups.AreJoined(d, first)))
            report(
                FindSpan(datacenter),
                $"Datacenters {datacenter.Name} and {first.Name} can't find each other's services, because neither "
                    + $"lists a server of the other in `retry_join_wan`.",
                $"Remove your `retry_join_wan`, so that ConsulGen generates the complete list. Or add a server of "
                    + $"{first.Name} to `retry_join_wan` in {datacenter.Name}.",
                fileHelp: "Add servers of the other datacenters to `retry_join_wan`."
            );
    }

    private static SourceSpan FindSpan(Datacenter datacenter)
    {
        var lists = datacenter.Servers.Select(server => server.RetryJoinWan);
        var writtenList = lists.FirstOrDefault(list => list is { Span.Exists: true });
        return writtenList?.Span ?? datacenter.ServersSpan;
    }
}
