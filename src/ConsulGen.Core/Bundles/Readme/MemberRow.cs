using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>A row in the README's table of hosts. In larger datacenters, the clients of a zone share one.</summary>
/// <param name="Directory">In the bundle. Null for hosts that something else manages.</param>
internal sealed record MemberRow(
    string Names,
    string? Directory,
    string Role,
    string Addresses,
    string Datacenter,
    string Zone
)
{
    /// <summary>If a datacenter has more clients, they share rows.</summary>
    private const int MaxRows = 10;

    /// <summary>The largest number of names and ranges in a row.</summary>
    private const int MaxRanges = 4;

    public static IEnumerable<MemberRow> ForDatacenter(Datacenter datacenter) =>
        [
            .. datacenter.Servers.Select(server => FromHosts([server], "server")),
            .. datacenter.Clients.Length <= MaxRows
                ? datacenter.Clients.Select(client => FromHosts([client], "client"))
                : datacenter
                    .Clients.GroupBy(c => (c.Zone, c.IsManaged, c.Pool?.Name))
                    .Select(zone => FromHosts([.. zone], "client")),
            .. datacenter.LoadBalancers.Select(balancer => FromHosts([balancer], "load balancer")),
        ];

    private static MemberRow FromHosts(ImmutableArray<Host> hosts, string role)
    {
        var first = hosts[0];
        var directory = hosts.Length == 1 ? first.BundlePath : "hosts/" + first.Datacenter;
        return new MemberRow(
            HostNames.Short(hosts.Select(h => h.Name), MaxRanges),
            first.IsManaged ? directory : null,
            (hosts.Length == 1 ? first.DescribePool() ?? role : Quantity.Format(hosts.Length, role, role + "s"))
                + (first.IsManaged ? "" : ", managed by others"),
            HostNames.Short(first.Pool?.Networks ?? hosts.Select(h => h.Address), MaxRanges),
            first.Datacenter,
            (first as Agent)?.Zone ?? ""
        );
    }
}

internal static class FailureTolerance
{
    /// <summary>How many servers or zones a datacenter can lose, as a sentence. Null if it has no servers.</summary>
    public static string? Describe(Datacenter datacenter)
    {
        var quorum = Voters.QuorumOf(datacenter);
        if (quorum.Voters == 0)
            return null;
        var name = datacenter.Name;
        if (quorum.Tolerance == 0)
            return $"{name} stops accepting writes if {(quorum.Voters == 1 ? "its server" : "any server")} fails.";
        var voters = Voters.Select(datacenter);
        if (datacenter.ServerPool is null && FatalGroups(v => v.Address) is { Count: > 0 } machines)
            return $"{name} stops accepting writes if the machine {string.Join(" or ", machines)} fails.";
        var servers =
            quorum.Tolerance == 1
                ? "one server fails"
                : $"{quorum.Tolerance.ToString(CultureInfo.InvariantCulture)} servers fail";
        if (voters.Any(v => v.Zone is null))
            return $"{name} keeps working if {servers}.";
        return FatalGroups(v => v.Zone ?? "") is { Count: > 0 } zones
            ? $"{name} keeps working if {servers}, but not without zone {string.Join(" or ", zones)}."
            : $"{name} keeps working if {servers}, or if one zone fails.";

        List<string> FatalGroups(Func<Agent, string> group) =>
            [
                .. voters
                    .GroupBy(group)
                    .Where(g => g.Sum(v => v.Size) >= quorum.FailuresToStop)
                    .Select(g => g.Key)
                    .Order(StringComparer.Ordinal),
            ];
    }
}
