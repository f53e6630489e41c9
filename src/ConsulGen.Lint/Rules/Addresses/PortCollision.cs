using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PortCollision : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        var mesh = ServiceMesh.ForTopology(topology);
        var singleHosts = topology.Hosts.Where(h => MayCollide(h, mesh)).Select(topology.MachineOf);
        foreach (var machine in singleHosts.Where(m => m.Hosts.Length == 1).Concat(topology.SharedMachines))
        {
            var hosts = machine
                .Hosts.OrderBy(h => h.Span, SourceOrder.Instance)
                .ThenBy(h => h.Name, NaturalOrder.Instance)
                .ToList();
            var claims = hosts.SelectMany(h => PortBinding.Find(h).Concat(PortBinding.FindForProxies(h, mesh)));
            CheckMachine([.. claims, .. PortBinding.FindForSites(hosts)], report);
            CheckSidecars(
                hosts.OfType<Agent>().Where(a => a.Services.Any(s => PortRange.IsChosenByConsul(s.Definition))),
                report
            );
        }

        foreach (var client in topology.Agents)
            if (!client.IsServer)
                CheckUnusedServerPorts(client, report);
        foreach (var agent in topology.DistinctAgents)
            CheckServices(agent, mesh, report);
    }

    /// <summary>
    /// Whether a host that is alone on its machine needs a check. Most agents don't, because their ports differ and
    /// they have no proxies and no site.
    /// </summary>
    private static bool MayCollide(Host host, ServiceMesh mesh)
    {
        if (host.Address.Length == 0)
            return false;
        return host is not Agent { Site: null } agent || !agent.Ports.AreDistinct || mesh.ProxiesOf(agent).Any();
    }

    private static bool UsesLocalPort(MapValue service, int port) =>
        service.Text("kind") is null && service["address"] is null && service.Number("port") == port;

    /// <summary>A proxy can't use the port of a service, unless the service is on another machine.</summary>
    private static void CheckServices(Agent agent, ServiceMesh mesh, Report report)
    {
        foreach (var (_, name, port, binds, span) in PortBinding.FindForProxies(agent, mesh))
        {
            var listensLocally = binds.Any(bind => Address.IsAny(bind) || bind == "127.0.0.1");
            if (!listensLocally)
                continue;
            if (agent.Services.FirstOrDefault(s => UsesLocalPort(s.Definition, port)) is not { } service)
                continue;
            report(
                span,
                $"Port {port} is used twice on the same host, by {name} and by the service {service.Id}. Only "
                    + $"one of them can start.",
                "Change one of the two ports.",
                condition: "service"
            );
        }
    }

    /// <summary>
    /// Clients don't open the ports of servers. But Consul compares these ports with the client's own ones, on the
    /// advertised addresses and without gRPC (agent/config/builder.go, tried with 1.1.0 to 1.10.11).
    /// </summary>
    private static void CheckUnusedServerPorts(Agent client, Report report)
    {
        var declared = client.Config.Map("ports");
        foreach (var server in PortName.All)
        {
            if (!server.ServerOnly)
                continue;
            var port = declared.Number(server.Name) ?? server.Default;
            if (client.Ports.Has(port))
                CheckUnusedServerPorts(client, server.Name, port, report);
        }
    }

    private static void CheckUnusedServerPorts(Agent client, string name, int port, Report report)
    {
        // An empty text stands for an address that Consul finds on the host, and that is unknown here.
        var lan = AdvertisedAddress.SettingOf(client)?.Text ?? "";
        var address = name == "serf_wan" ? AdvertisedAddress.WanSettingOf(client)?.Text ?? "" : lan;
        var opened = PortBinding.Find(client).Where(c => c.Name is "dns" or "http" or "https" or "serf_lan");
        if (opened.FirstOrDefault(c => c.Port == port && UsesAddress(c)) is not { } claim)
            return;
        report(
            claim.Span,
            $"Consul refuses to start, because `ports.{claim.Name}` and `ports.{name}` both use port {port}. "
                + $"Clients don't open the `{name}` port, but Consul still checks it for conflicts.",
            $"Change `ports.{claim.Name}`, or set `ports.{name}: -1` on the client.",
            condition: "same-agent"
        );

        bool UsesAddress(PortBinding binding) =>
            binding.Name == "serf_lan" ? lan == address : binding.Binds.Contains(address);
    }

    private static void CheckMachine(List<PortBinding> claims, Report report)
    {
        var taken = new Dictionary<(int Port, string Bind), PortBinding>();
        var collisions = new List<(PortBinding Later, PortBinding Earlier)>();
        foreach (var claim in claims)
        {
            var rivals = claim.ConflictingKeys.Select(key => taken.GetValueOrDefault(key));
            // A claim that collides takes no port, because later claims would only repeat the finding.
            if (rivals.FirstOrDefault(rival => rival is not null) is { } earlier)
                collisions.Add((claim, earlier));
            else
                foreach (var key in claim.Keys)
                    taken.TryAdd(key, claim);
        }

        foreach (var pair in collisions.GroupBy(c => (Later: c.Later.Host, Earlier: c.Earlier.Host)))
        {
            var list = pair.ToList();
            var (later, earlier) = list[0];
            if (ReferenceEquals(later.Host, earlier.Host))
                foreach (var (a, b) in list)
                    ReportWithin(a, b, report);
            else if (!later.Host.IsDuplicateOf(earlier.Host))
                ReportBetween(list, report);
        }
    }

    /// <summary>
    /// Reports agents on one machine whose sidecars can get the same port. Each agent chooses free ports for its own
    /// sidecars, and doesn't know the sidecars of other agents.
    /// </summary>
    private static void CheckSidecars(IEnumerable<Agent> agents, Report report)
    {
        // Agents with the same gossip port are already reported.
        var ranges = agents
            .DistinctBy(a => a.Ports.SerfLan.Number)
            .Where(a => PortRange.Sidecars.CountFor(a) > 0)
            .Select(a => (Agent: a, Range: UsedSidecarPorts(a)))
            .OrderBy(a => a.Range.First)
            .ToList();
        // Compare each range with the earlier range that ends last. `highest` is the index of that range.
        var highest = 0;
        for (var i = 1; i < ranges.Count; i++)
        {
            if (ranges[i - 1].Range.Last > ranges[highest].Range.Last)
                highest = i - 1;
            var (earlier, before) = ranges[highest];
            var (later, range) = ranges[i];
            if (range.First <= before.Last)
                report(
                    later.SpanOf(later.Config.Map("ports")[PortRange.Sidecars.FirstKey]),
                    $"{later.DescribeWith(earlier)} are on the same machine, and their port ranges for sidecars "
                        + $"overlap at port {Math.Max(range.First, before.First)}. If two sidecars get the same port, "
                        + $"only one can start.",
                    "Give each host its own range with `ports.sidecar_min_port` and `ports.sidecar_max_port`.",
                    condition: "sidecar-ranges"
                );
        }
    }

    private static (int First, int Last) UsedSidecarPorts(Agent agent)
    {
        var (first, last) = PortRange.Sidecars.Find(agent);
        return (first, Math.Min(last, first + agent.Services.Count(s => PortRange.IsChosenByConsul(s.Definition)) - 1));
    }

    private static void ReportWithin(PortBinding later, PortBinding earlier, Report report)
    {
        // Prefer the port that the inventory sets, not a default.
        if (later.Span == later.Host.Span)
            (later, earlier) = (earlier, later);
        var place = earlier.Span == earlier.Host.Span ? "" : DescribePlace(earlier, later.Span);
        report(
            later.Span,
            $"Port {later.Port} is used twice on the same host, by {Describe(later)} and by "
                + $"{Describe(earlier)}{place}. Only one of them can start.",
            later.Span == earlier.Span
                ? "Both get the port from this setting. Give each of them a port of its own instead."
                : "Change one of the two ports.",
            condition: "same-host"
        );
    }

    private static string Describe(PortBinding binding) =>
        PortName.Find(binding.Name) is null ? binding.Name : $"`ports.{binding.Name}`";

    private static void ReportBetween(List<(PortBinding Later, PortBinding Earlier)> collisions, Report report)
    {
        var (later, earlier) = collisions[0];
        var haveSameAddress = later.Host.Address == earlier.Host.Address;
        // One finding for two agents on one machine without an offset.
        var span = collisions.Count == 1 ? later.Span : later.Host.Span;
        var ports = string.Join(
            ", ",
            collisions.Select(c => string.Create(CultureInfo.InvariantCulture, $"{c.Later.Port} ({c.Later.Name})"))
        );
        report(
            span,
            $"{later.Host.DescribeWith(earlier.Host)}{DescribePlace(earlier, span, collisions.Count > 1)} both use "
                + $"port{(collisions.Count == 1 ? "" : "s")} {ports} on "
                + $"{(haveSameAddress ? later.Host.Address : "the same machine")}. Only one of them can start.",
            haveSameAddress
                ? "Give one of them another address. Or set `port_offset: 10000` on one of them, which adds 10000 to "
                    + "its ports."
                : "Set `client_addr: \"${address}\"`, so that each host listens only on its own address. Or set "
                    + "`port_offset: 10000` on one of them, which adds 10000 to its ports.",
            fileHelp: "Give one of them another address, or other ports.",
            condition: "same-machine"
        );
    }

    /// <summary>Returns " (see POSITION)", or nothing if the finding is already at that position.</summary>
    private static string DescribePlace(PortBinding claim, SourceSpan from, bool host = false)
    {
        var span = host ? claim.Host.Span : claim.Span;
        return span == from ? "" : $" (see {span.Describe(from)})";
    }
}
