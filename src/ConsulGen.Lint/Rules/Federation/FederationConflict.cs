using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;
using Kind = ConsulGen.Core.Inventories.Federation;

namespace ConsulGen.Lint;

internal sealed class FederationConflict : LintRule
{
    private const string Gateways = "enable_mesh_gateway_wan_federation";

    public override void Check(Topology topology, Report report)
    {
        CheckOwnEntries(topology, report);
        if (!topology.Federation.Span.Exists || topology.Datacenters.Count(d => !d.Servers.IsEmpty) < 2)
            return;
        var targets = new JoinTargets(AgentsByAddress.IndexByWanAddress(topology.Datacenters), "serf_wan");
        foreach (var agent in topology.Agents)
            if (FindConflict(topology, agent, targets) is { } conflict)
                report(
                    agent.SpanOf(conflict.Value),
                    $"{conflict.Message}, but `federation` is `{topology.Federation.Span.Text}`, which "
                        + $"{DescribeKind(topology.Federation.Kind)}.",
                    conflict.Help,
                    fileHelp: "Give all federated datacenters the same settings for their federation.",
                    condition: "setting"
                );
        if (topology.Federation.Kind == Kind.MeshGateways)
            CheckReleases(topology, Feature.MeshGatewayFederation, report);
        if (topology.Federation.Kind == Kind.Peering)
            CheckReleases(topology, Feature.PeeringByDefault, report);
        var peers = PeeringSide.Find(topology).Select(p => p.Local);
        foreach (var datacenter in peers.Where(d => d.Name.Contains('_', StringComparison.Ordinal)))
            report(
                datacenter.Span,
                $"The other datacenters call their peer `{datacenter.Name}`, but the name of a peer can't contain `_`.",
                "Rename the datacenter, or set `federation: none` and peer the clusters by hand.",
                condition: "peer-name"
            );
    }

    private static string DescribeKind(Kind kind) =>
        kind switch
        {
            Kind.None => "keeps the datacenters separate",
            Kind.Peering => "peers separate clusters",
            Kind.MeshGateways => "connects the datacenters through mesh gateways",
            _ => "connects their servers directly",
        };

    private static (Value Value, string Message, string Help)? FindConflict(
        Topology topology,
        Agent agent,
        JoinTargets targets
    )
    {
        var through = agent.Config.Map("connect")[Gateways];
        switch (topology.Federation.Kind)
        {
            case Kind.None or Kind.Peering when FindForeignJoin(agent, targets) is { } join:
                return (
                    join.List,
                    $"`{join.Key}` connects to datacenter {join.Datacenter}",
                    $"To keep the datacenters separate, remove `{join.Key}`. To connect them, set `federation: wan`."
                );
            case Kind.None or Kind.Peering when FindForeignPrimary(topology, agent) is { } primary:
                return (
                    primary,
                    $"{agent.Datacenter} must reach its primary datacenter {primary.Text.Truncate()}",
                    "To connect the datacenters, set `federation: wan`. To keep them separate, each with its own ACLs, "
                        + "remove `primary_datacenter`."
                );
            case Kind.Peering when FindPeeringObstacle(topology, agent) is [_, ..] path:
                return (
                    agent.Config.At(path) ?? MapValue.Empty,
                    $"`{string.Join('.', path)}` is off on a server",
                    "Remove this key. Peers connect to the port `grpc_tls`, with a certificate of the mesh CA."
                );
            case Kind.Wan when agent is { IsServer: true, Mesh.FederatesThroughGateways: true } && through is not null:
                return (
                    through,
                    $"`connect.{Gateways}` is true",
                    "To use mesh gateways, set `federation: mesh_gateways`. To connect servers directly, remove this "
                        + "key."
                );
            case Kind.MeshGateways when agent.IsServer && through is ScalarValue { Text: "false", Span.Exists: true }:
                return (
                    through,
                    $"`connect.{Gateways}` is false",
                    "To use mesh gateways, remove this key. To connect servers directly, set `federation: wan`."
                );
            default:
                return null;
        }
    }

    /// <summary>The path of a key that keeps a server from peering. Empty if there is none.</summary>
    private static string[] FindPeeringObstacle(Topology topology, Agent agent)
    {
        if (!agent.IsServer || !agent.Version.Has(Feature.PeeringByDefault))
            return [];
        if (!agent.Mesh.IsOn)
            return ["connect", "enabled"];
        if (!agent.Mesh.AllowsPeering)
            return ["peering", "enabled"];
        if (!agent.Ports.GrpcTls.IsOff)
            return [];
        var acceptsPeers = PeeringSide.Find(topology).Any(side => side.Local.Name == agent.Datacenter && !side.Dials);
        return acceptsPeers ? ["ports", PeeringSide.Port] : [];
    }

    /// <summary>
    /// Reports configuration entries that are meant for only one of several federated datacenters. Consul forwards the
    /// entries of a secondary datacenter to the primary, and copies them to all.
    /// </summary>
    private static void CheckOwnEntries(Topology topology, Report report)
    {
        var secondaries = topology.DistinctConfigs.Where(a => !a.Acl.IsInPrimary).ToList();
        foreach (var (_, _, body, datacenter) in topology.ConfigEntries.DistinctBy(e => e.Datacenter))
            if (secondaries.Exists(a => datacenter == a.Datacenter || datacenter == a.Acl.Primary))
                report(
                    body.Span,
                    $"{datacenter} can't have its own configuration entries, because it shares them with others.",
                    "Move them to `config_entries` at the top of the inventory, or set `federation: peering`.",
                    condition: "own-entries"
                );
    }

    /// <summary>A join list in the inventory that contains servers of another datacenter.</summary>
    private static (string Key, ListValue List, string Datacenter)? FindForeignJoin(Agent agent, JoinTargets targets)
    {
        if (!agent.IsServer)
            return null;
        foreach (var key in (ReadOnlySpan<string>)["retry_join_wan", "start_join_wan"])
        {
            if (agent.Config[key] is not ListValue list)
                continue;
            var foreignServer = targets.Find(list, agent)?.Find(target => target.Datacenter != agent.Datacenter);
            if (foreignServer is not null)
                return (key, list, foreignServer.Datacenter);
        }

        return null;
    }

    /// <summary>The agent's primary datacenter, if it is another datacenter of the inventory.</summary>
    private static ScalarValue? FindForeignPrimary(Topology topology, Agent agent) =>
        !agent.Acl.IsInPrimary
        && topology.Datacenters.Any(d => PrimaryDatacenter.IsPrimary(d.Name, agent.Acl.NamedPrimary))
            ? agent.Acl.PrimaryValue as ScalarValue
            : null;

    private static void CheckReleases(Topology topology, Feature feature, Report report)
    {
        foreach (var server in topology.Agents.Where(a => a.IsServer && !a.Version.Has(feature)))
            report(
                PinnedVersion.SpanOf(server),
                $"`federation: {topology.FederationSpan.Text}` needs Consul {feature.Since}, but servers run "
                    + $"{server.Version}.",
                "Upgrade the servers first, or set `federation: wan`.",
                condition: "version"
            );
    }
}
