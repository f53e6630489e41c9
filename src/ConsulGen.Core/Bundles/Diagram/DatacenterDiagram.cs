using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The inside of a datacenter in the diagram: a box for each role, and the arrows between them.</summary>
internal sealed class DatacenterDiagram(MermaidFlowchart chart, Datacenter datacenter)
{
    /// <summary>The largest number of hosts or groups that a box names.</summary>
    private const int MaxNodes = 12;

    /// <summary>The largest number of zones that a node names.</summary>
    private const int MaxZones = 4;

    private readonly string _serversId = MermaidFlowchart.CreateId("servers", datacenter.Name);
    private readonly string _clientsId = MermaidFlowchart.CreateId("clients", datacenter.Name);
    private readonly string _balancersId = MermaidFlowchart.CreateId("balancers", datacenter.Name);

    public void Draw()
    {
        AddServers();
        if (!datacenter.Clients.IsEmpty)
            AddClients();
        if (!datacenter.LoadBalancers.IsEmpty)
            AddLoadBalancers();
    }

    private void AddServers()
    {
        if (datacenter.Servers.IsEmpty)
            chart.AddNode(_serversId, "servers", "not in this inventory");
        else
            AddBox(_serversId, "servers", [.. datacenter.Servers.Select(DescribeServer)]);
    }

    private void AddClients()
    {
        if (datacenter.Clients.All(client => client.Group is null))
        {
            chart.AddNode(_clientsId, ["clients", .. ListDetails(datacenter.Clients)]);
        }
        else
        {
            var groups = datacenter.Clients.GroupBy(c => c.Group).OrderBy(g => g.Key ?? "", NaturalOrder.Instance);
            AddBox(_clientsId, "clients", [.. groups.Select(group => DescribeGroup(group.Key, [.. group]))]);
        }

        var ports = PortLabels.Describe(datacenter.Servers, Connections.ToServers);
        chart.AddEdge(_clientsId, MermaidFlowchart.Arrow, _serversId, ports);
    }

    private void AddLoadBalancers()
    {
        AddBox(_balancersId, "load balancers", [.. datacenter.LoadBalancers.Select(DescribeHost)]);
        AddForwardedPorts(Role.Server, _serversId);
        AddForwardedPorts(Role.Client, _clientsId);
    }

    private void AddForwardedPorts(Role role, string backendsId)
    {
        var ports = datacenter
            .LoadBalancers.SelectMany(balancer => balancer.Routes)
            .Where(listener => listener.Role == role)
            .GroupBy(listener => listener.Name.Name)
            .SelectMany(port => PortLabels.Describe([.. port.SelectMany(listener => listener.Backends)], port.Key))
            .ToList();
        if (ports.Count > 0)
            chart.AddEdge(_balancersId, MermaidFlowchart.Arrow, backendsId, ports);
    }

    private void AddBox(string id, string title, List<Node> nodes)
    {
        chart.BeginSubgraph(id, title);
        foreach (var node in nodes.Take(MaxNodes))
            chart.AddNode(node.Id, node.Label);
        if (nodes.Count > MaxNodes)
            chart.AddNode(id + ".more", "and more");
        chart.EndSubgraph();
    }

    private Node DescribeServer(Agent server)
    {
        var node = DescribeHost(server);
        if (!Voters.MayVote(server))
            node.Label.Add("read replica");
        return node;
    }

    private Node DescribeHost(Host host) =>
        new(MermaidFlowchart.CreateId("host", datacenter.Name, host.Name), [Show(host.Name), .. ListDetails([host])]);

    private Node DescribeGroup(string? name, IReadOnlyList<Host> clients)
    {
        var details = ListDetails(clients);
        if (name is null)
            return new(MermaidFlowchart.CreateId("ungrouped", datacenter.Name), ["without a group", .. details]);
        return new(MermaidFlowchart.CreateId("group", datacenter.Name, name), ["group " + Show(name), .. details]);
    }

    /// <summary>Returns the lines below the name of a host or group.</summary>
    private static List<string> ListDetails(IReadOnlyList<Host> hosts)
    {
        var lines = new List<string>();
        if (hosts[0].DescribePool() is { } pool)
            lines.Add(pool);

        var zones = hosts.Select(GetZone).Where(z => z.Length > 0).Distinct().Order(NaturalOrder.Instance).ToList();
        if (zones.Count > MaxZones)
            lines.Add("many zones");
        else if (zones.Count > 1)
            lines.Add("zones " + string.Join(", ", zones.Select(Show)));
        else if (zones.Count == 1)
            lines.Add("zone " + Show(zones[0]));

        if (hosts.All(host => !host.IsManaged))
            lines.Add("managed by others");
        return lines;
    }

    private static string GetZone(Host host) => host.Sources.Zone?.Text ?? "";

    private static string Show(string name) => MermaidFlowchart.Escape(name.Truncate());

    /// <summary>A host or a group of clients. The lines of its label are escaped.</summary>
    private sealed record Node(string Id, List<string> Label);
}
