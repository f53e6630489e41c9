using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class DatacentersChanged : RiskRule
{
    public override ImmutableArray<string> JudgedKeys => ["federation"];

    /// <summary>Judges only a new peering, because the inventory doesn't show all that uses a removed one.</summary>
    public override bool Judges(Difference difference, TopologyChange change) => difference.Old is null;

    public override void Check(TopologyChange change, Report report)
    {
        if (!change.Datacenters.Any(d => d.StaysLive))
            return;
        foreach (var datacenter in change.Datacenters)
        {
            var hasServers = datacenter.New is { Servers.IsEmpty: false };
            var users = hasServers ? "" : DescribeUsers(change.New, datacenter.Name);
            // Datacenters that aren't federated notice each other only as peers.
            var federation = (hasServers ? change.New : change.Old).Federation.Kind;
            if (federation == Federation.None && users.Length == 0)
                continue;
            // If the servers move into another datacenter, that is datacenter-renamed.
            if (datacenter.Agents.Any(RenamedDatacenters.IsMovedServer))
                continue;
            if (datacenter is { IsLive: true, New: null or { Servers.IsEmpty: true } })
                report(
                    Severity.Warning,
                    (datacenter.New ?? datacenter.Old)?.Span ?? default,
                    $"{datacenter.Name} will be removed with its data. Requests to it will fail.{users}",
                    "Check that no application still uses it, such as in a DNS name.",
                    datacenter.RemovedServers.Select(a => a.Name),
                    datacenter: datacenter.Name
                );
            else if (datacenter is { IsLive: false, New.Servers: { IsEmpty: false } servers })
            {
                var isPeer = federation == Federation.Peering;
                var connection = isPeer
                    ? $"servers and those of its peers must reach each other on the port `{PeeringSide.Port}`"
                    : DescribeWanTraffic(servers);
                report(
                    Severity.Info,
                    datacenter.New.Span,
                    $"{datacenter.Name} will be added. Its {connection}.",
                    "First allow this traffic in both directions. Afterwards, check "
                        + (isPeer ? "`consulgen status`." : "`consul members -wan` in each datacenter."),
                    servers.Select(s => s.Name),
                    datacenter: datacenter.Name
                );
            }
        }
    }

    private static string DescribeWanTraffic(IEnumerable<Agent> servers) =>
        servers.All(s => s.Mesh.FederatesThroughGateways)
            ? "mesh gateways must reach the gateways of the other datacenters at their WAN addresses"
            : "servers and the servers of the other datacenters must reach each other on the ports `server` and "
                + "`serf_wan`";

    /// <summary>
    /// Writes a sentence about what still refers to a datacenter, or to a peer with its name. Can be empty.
    /// </summary>
    private static string DescribeUsers(Topology topology, string name)
    {
        NameKind[] kinds = [NameKind.Datacenter, NameKind.Peer];
        var references = kinds.SelectMany(kind => NameReference.Find(topology, kind));
        var owners = references.Where(r => r.Name.Text == name).Select(r => $"{r.Owner}").Distinct().ToList();
        return owners.Count == 0 ? "" : $" It is still used by {HostNames.Short(owners)}.";
    }
}
