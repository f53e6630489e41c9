using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// A diagram of a topology with boxes, nodes and arrows. Similar hosts share a node, so that its size is limited. Texts
/// aren't escaped yet.
/// </summary>
/// <param name="Flows">Between datacenters, and from Prometheus.</param>
public sealed record TopologyDiagram(
    string Name,
    ImmutableArray<DatacenterBox> Datacenters,
    DiagramNode? Prometheus,
    ImmutableArray<Flow> Flows
)
{
    public static TopologyDiagram FromTopology(Topology topology) => DiagramBuilder.Build(topology);

    public IEnumerable<DiagramNode> Nodes
    {
        get
        {
            var inside = Datacenters.SelectMany(d => d.Nodes);
            return Prometheus is null ? inside : inside.Append(Prometheus);
        }
    }
}

/// <param name="Zones">In natural order. Hosts without a zone are in the last one.</param>
/// <param name="Flows">Between its nodes.</param>
public sealed record DatacenterBox(
    string Id,
    string Name,
    ImmutableArray<ZoneBox> Zones,
    ImmutableArray<DiagramNode> LoadBalancers,
    ImmutableArray<Flow> Flows
)
{
    /// <summary>The caption, with the datacenter's role, such as primary.</summary>
    public required string Title { get; init; }

    /// <summary>What all agents, or all hosts of a role, have in common. Their nodes don't repeat it.</summary>
    public required ImmutableArray<string> Notes { get; init; }

    public IEnumerable<DiagramNode> Nodes => Zones.SelectMany(z => z.Servers.Concat(z.Clients)).Concat(LoadBalancers);
}

/// <param name="Name">Null for hosts without a zone, which have no box.</param>
public sealed record ZoneBox(string? Name, ImmutableArray<DiagramNode> Servers, ImmutableArray<DiagramNode> Clients);

public enum NodeKind
{
    Server,
    Client,
    LoadBalancer,
    Prometheus,

    /// <summary>Hosts that aren't in the inventory.</summary>
    Elsewhere,
}

/// <summary>A host or several similar ones.</summary>
public sealed record DiagramNode(string Id, NodeKind Kind, string Title, ImmutableArray<string> Lines);

public enum FlowKind
{
    /// <summary>Between the servers of a datacenter.</summary>
    Raft,

    /// <summary>From clients to servers.</summary>
    Client,

    /// <summary>From load balancers to their backends.</summary>
    Balanced,

    /// <summary>Between datacenters.</summary>
    Wan,

    /// <summary>From Prometheus to a datacenter.</summary>
    Scrape,
}

/// <summary>A connection, shown as an arrow.</summary>
/// <param name="From">Nodes or, for the WAN, datacenters. If <see cref="IsMesh"/>, all of them connect to each
/// other.</param>
/// <param name="To">Nodes or, for Prometheus, a datacenter. Empty for a mesh.</param>
/// <param name="Label">At least one line.</param>
public sealed record Flow(
    FlowKind Kind,
    ImmutableArray<string> From,
    ImmutableArray<string> To,
    ImmutableArray<string> Label
)
{
    /// <summary>Whether all ends connect to each other.</summary>
    public bool IsMesh => To.IsEmpty;

    /// <summary>Whether it has only two ends, so that a single arrow is enough.</summary>
    public bool IsSingle => IsMesh ? From.Length == 2 : From.Length == 1 && To.Length == 1;
}

/// <summary>Creates the whole diagram: datacenters, their connections, and Prometheus.</summary>
internal static class DiagramBuilder
{
    private const int MaxJobs = 6;

    public static TopologyDiagram Build(Topology topology)
    {
        var ids = new DiagramIds();
        var primary = topology.Datacenters.Length > 1 ? PrimaryDatacenter.NameIn(topology) : null;
        ImmutableArray<DatacenterBox> boxes =
        [.. topology.Datacenters.Select(d => DatacenterDiagram.Draw(d, topology.Alike, primary, ids.Next('d')))];
        var boxOf = boxes.ToDictionary(b => b.Name, b => b.Id);
        var flows = Wan(topology, boxOf).ToList();
        DiagramNode? prometheus = null;
        if (topology.Monitoring is { } monitoring)
        {
            prometheus = new DiagramNode(ids.Next('n'), NodeKind.Prometheus, "Prometheus", []);
            foreach (var datacenter in topology.Datacenters)
                if (Scraped(datacenter, monitoring) is { IsEmpty: false } label)
                    flows.Add(new Flow(FlowKind.Scrape, [prometheus.Id], [boxOf[datacenter.Name]], label));
        }

        return new TopologyDiagram(topology.Name, boxes, prometheus, [.. flows]);
    }

    private static IEnumerable<Flow> Wan(Topology topology, Dictionary<string, string> boxOf)
    {
        if (PeeringSide.Find(topology).ToList() is [_, ..] peerings)
        {
            var acceptors = peerings.Where(p => !p.Dials).SelectMany(p => p.Local.Servers);
            ImmutableArray<string> peers = [.. peerings.Select(p => boxOf[p.Local.Name]).Distinct()];
            var port = PortLabels.Describe(acceptors, PeeringSide.Port);
            yield return new Flow(FlowKind.Wan, peers, [], ["peering " + port]);
        }

        foreach (var (members, isCertain) in WanPool.Find(topology))
        {
            var servers = members.SelectMany(d => d.Servers).ToList();
            var label = servers.Exists(s => s.Mesh.FederatesThroughGateways)
                ? "wan, through mesh gateways"
                : "wan " + PortLabels.All(servers, Connections.AcrossDatacenters);
            yield return new Flow(
                FlowKind.Wan,
                [.. members.Select(d => boxOf[d.Name])],
                [],
                isCertain ? [label] : [label, "join targets are resolved at run time"]
            );
        }
    }

    /// <summary>
    /// The ports that Prometheus uses in a datacenter: of agents, of the service discovery, and of services.
    /// </summary>
    private static ImmutableArray<string> Scraped(Datacenter datacenter, Monitoring monitoring)
    {
        var lines = new List<string>();
        if (monitoring.ScrapeAgents)
            lines.Add(
                PortLabels.Join(
                    Connections
                        .Find(datacenter, monitoring, ConnectionPurpose.Scrape)
                        .GroupBy(c => c.Port, c => c.Agent)
                        .Select(g => PortLabels.Describe(g, g.Key))
                )
                    is { Length: > 0 } agents
                    ? "agents " + agents
                    : ""
            );
        if (!monitoring.Jobs.IsEmpty && ServiceDiscovery.FindEndpoints(datacenter, monitoring) is [var first, ..] asked)
            lines.Add(
                $"{(first.Host is LoadBalancer ? "load balancers" : "servers")} "
                    + PortLabels.Join(
                        asked.GroupBy(d => d.Scheme).Select(g => PortLabels.Describe(g.Key, g.Select(d => d.Port)))
                    )
            );
        var jobs = monitoring.Jobs.Select(j => Services(datacenter, j)).Where(j => j.Length > 0).ToList();
        lines.AddRange(jobs.Take(MaxJobs));
        if (jobs.Count > MaxJobs)
            lines.Add("and " + Quantity.Format(jobs.Count - MaxJobs, "more job"));
        return [.. lines.Where(l => l.Length > 0)];
    }

    /// <summary>The ports of the services that a job finds. Empty if there are none.</summary>
    private static string Services(Datacenter datacenter, ScrapeJob job)
    {
        // Hosts of a group share lists.
        var known = new Dictionary<ListValue, bool>(ReferenceEqualityComparer.Instance);
        var ports = new HashSet<int>();
        foreach (var service in datacenter.Agents.SelectMany(a => a.Services))
        {
            if (service.Definition["tags"] is not ListValue tags)
                continue;
            if (!known.TryGetValue(tags, out var has))
                known[tags] = has = tags.Items.Any(t => t is ScalarValue tag && tag.Text == job.Tag);
            if (has && service.Definition.Number("port") is { } port)
                ports.Add(port);
        }

        return PortLabels.Describe("services " + job.Name, ports);
    }
}

/// <summary>Ids for nodes and datacenters, by which arrows name their ends.</summary>
internal sealed class DiagramIds(string prefix = "")
{
    private readonly Dictionary<char, int> _last = [];

    public string Next(char letter)
    {
        var number = _last[letter] = _last.GetValueOrDefault(letter) + 1;
        return $"{prefix}{letter}{number}";
    }
}
