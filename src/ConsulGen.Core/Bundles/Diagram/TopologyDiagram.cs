using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The README's diagram: the datacenters, and the connections between them and from Prometheus.</summary>
/// <remarks>It has no numbered IDs and no counts of clients, so that Git can merge the changes of branches.</remarks>
internal static class TopologyDiagram
{
    /// <summary>If there are more datacenters, the diagram doesn't show their hosts.</summary>
    private const int MaxDetailedDatacenters = 6;

    private const string PrometheusId = "prometheus";

    /// <summary>Returns a Mermaid flowchart that ends with a line break, and contains no backtick.</summary>
    public static string Draw(Topology topology)
    {
        var chart = new MermaidFlowchart();
        AddDatacenters(chart, topology);
        AddPeerings(chart, topology);
        AddWanPools(chart, topology);
        if (topology.Monitoring is { } monitoring)
            AddPrometheus(chart, topology, monitoring);
        return chart.ToString();
    }

    private static void AddDatacenters(MermaidFlowchart chart, Topology topology)
    {
        var primary = topology.Datacenters.Length > 1 ? PrimaryDatacenter.NameIn(topology) : null;
        foreach (var datacenter in topology.Datacenters)
        {
            var title = "datacenter " + MermaidFlowchart.Escape(datacenter.Name);
            if (PrimaryDatacenter.IsPrimary(datacenter.Name, primary))
                title += " (primary)";
            if (topology.Datacenters.Length > MaxDetailedDatacenters)
            {
                chart.AddNode(GetId(datacenter), title);
                continue;
            }

            chart.BeginSubgraph(GetId(datacenter), title);
            new DatacenterDiagram(chart, datacenter).Draw();
            chart.EndSubgraph();
        }
    }

    private static void AddPeerings(MermaidFlowchart chart, Topology topology)
    {
        var sides = PeeringSide.Find(topology).ToList();
        if (sides.Count == 0)
            return;
        var peers = sides.Select(side => side.Local).DistinctBy(datacenter => datacenter.Name).ToList();
        var acceptors = sides.Where(side => !side.Dials).SelectMany(side => side.Local.Servers).ToList();
        ConnectAll(chart, "peering", peers, ["cluster peering", .. PortLabels.Describe(acceptors, PeeringSide.Port)]);
    }

    private static void AddWanPools(MermaidFlowchart chart, Topology topology)
    {
        foreach (var pool in WanPool.Find(topology))
        {
            var servers = pool.Members.SelectMany(datacenter => datacenter.Servers).ToList();
            List<string> label = ["WAN federation"];
            if (servers.Exists(server => server.Mesh.FederatesThroughGateways))
                label.Add("through mesh gateways");
            else
                label.AddRange(PortLabels.Describe(servers, Connections.AcrossDatacenters));
            if (!pool.IsCertain)
                label.Add("join targets are resolved at run time");
            ConnectAll(chart, MermaidFlowchart.CreateId("wan", pool.Members[0].Name), pool.Members, label);
        }
    }

    /// <summary>Connects datacenters through one node, because an arrow for each pair would hide them.</summary>
    private static void ConnectAll(
        MermaidFlowchart chart,
        string id,
        IEnumerable<Datacenter> datacenters,
        List<string> label
    )
    {
        chart.AddNode(id, label);
        foreach (var datacenter in datacenters)
            chart.AddEdge(GetId(datacenter), MermaidFlowchart.TwoWayArrow, id);
    }

    private static void AddPrometheus(MermaidFlowchart chart, Topology topology, Monitoring monitoring)
    {
        chart.AddNode(PrometheusId, "Prometheus");
        foreach (var datacenter in topology.Datacenters)
        {
            var targets = new List<string>();
            if (Connections.Find(datacenter, monitoring, ConnectionPurpose.Scrape).Any())
                targets.Add(monitoring.ScrapedAgents == ScrapedAgents.Servers ? "servers" : "agents");
            if (!monitoring.Jobs.IsEmpty && ServiceDiscovery.FindEndpoints(datacenter, monitoring) is not [])
                targets.Add("services");
            if (targets.Count > 0)
                chart.AddEdge(PrometheusId, MermaidFlowchart.DottedArrow, GetId(datacenter), targets);
        }
    }

    private static string GetId(Datacenter datacenter) => MermaidFlowchart.CreateId("dc", datacenter.Name);
}
