using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Names hosts in the README. Clients appear as their groups, so that one more changes no line.</summary>
internal static class HostSelection
{
    private const int MaxGroups = 8;

    /// <summary>Returns a text such as <c>server[1:3], group web</c>. It is empty without hosts.</summary>
    /// <param name="hosts">Hosts of the topology.</param>
    public static string Describe(IEnumerable<Host> hosts, Topology topology)
    {
        var hasDatacenters = topology.Datacenters.Length > 1;
        var others = hosts.Where(host => host.Role != Role.Client).ToList();
        // Datacenters can have hosts with the same names.
        var named = others
            .GroupBy(host => host.Datacenter)
            .Select(of => HostNames.Short(of.Select(host => host.Name)) + (hasDatacenters ? $" of {of.Key}" : ""));
        if (hasDatacenters && others.Count == topology.Agents.Count(a => a.IsServer) && others.TrueForAll(IsServer))
            named = others.Count > 0 ? ["all servers"] : [];
        var groups = DescribeClients([.. hosts.Where(host => host.Role == Role.Client).Cast<Agent>()], topology);
        return string.Join(", ", named.Concat(groups));

        static bool IsServer(Host host) => host.Role == Role.Server;
    }

    private static List<string> DescribeClients(List<Agent> clients, Topology topology)
    {
        if (clients.Count == 0)
            return [];
        var all = topology.Agents.Where(agent => !agent.IsServer).ToLookup(agent => agent.Group);
        if (clients.Count == all.Sum(group => group.Count()))
            return ["all clients"];

        var texts = new List<string>();
        foreach (var group in clients.GroupBy(client => client.Group).OrderBy(g => g.Key ?? "", NaturalOrder.Instance))
        {
            if (group.Key is null)
                texts.Add("some clients");
            else if (group.Count() == all[group.Key].Count())
                texts.Add($"group {group.Key}");
            else
                texts.Add($"part of group {group.Key}");
        }

        return texts.Count <= MaxGroups ? texts : [.. texts.Take(MaxGroups), "other groups"];
    }
}
