using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>A row in the README's table of hosts. The clients of a group share one.</summary>
/// <param name="Directory">In the bundle. Null for hosts that something else manages.</param>
internal sealed record MemberRow(
    string Names,
    string? Directory,
    string Role,
    string Addresses,
    string Datacenter,
    string Zone
) : ITemplateModel
{
    /// <summary>The largest number of zones or networks in a row.</summary>
    private const int MaxNames = 4;

    public static IEnumerable<MemberRow> ForDatacenter(Datacenter datacenter)
    {
        foreach (var server in datacenter.Servers)
            yield return FromHost(server, "server");
        var groups = datacenter
            .Clients.OrderBy(client => client.Group ?? "", NaturalOrder.Instance)
            .ThenBy(client => !client.IsManaged)
            .GroupBy(client => (client.Group, client.IsManaged));
        foreach (var group in groups)
            yield return FromGroup([.. group], datacenter);
        foreach (var balancer in datacenter.LoadBalancers)
            yield return FromHost(balancer, "load balancer");
    }

    private static MemberRow FromHost(Host host, string role) =>
        new(
            host.Name,
            host.IsManaged ? host.BundlePath : null,
            (host.DescribePool() ?? role) + (host.IsManaged ? "" : ", managed by others"),
            host.Pool is null ? host.Address : HostNames.Short(host.Pool.Networks, MaxNames),
            host.Datacenter,
            (host as Agent)?.Zone ?? ""
        );

    /// <summary>Leaves out names, addresses and their number, which each new client would change.</summary>
    private static MemberRow FromGroup(List<Agent> clients, Datacenter datacenter)
    {
        var first = clients[0];
        var row = FromHost(first, "client");
        if (first.Pool is not null)
            return row;
        var zones = clients.Select(c => c.Zone).OfType<string>().Distinct().Order(NaturalOrder.Instance).ToList();
        var networks = HostNames.Short(datacenter.Networks, MaxNames);
        return row with
        {
            Names = first.Group is null ? "clients" : $"group {first.Group}",
            Directory = first.IsManaged ? $"hosts/{datacenter.Name}" : null,
            Addresses = networks.Length > 0 ? networks : "in the inventory",
            Zone = zones.Count <= MaxNames ? string.Join(", ", zones) : "many",
        };
    }
}
