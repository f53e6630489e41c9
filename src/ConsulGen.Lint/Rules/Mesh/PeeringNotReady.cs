namespace ConsulGen.Lint;

/// <remarks>
/// agent/consul/peering_backend.go. Peers reach exported mesh services only at the addresses of mesh gateways:
/// agent/grpc-external/services/peerstream/subscription_manager.go.
/// </remarks>
internal sealed class PeeringNotReady()
    : MeshRule("peering-not-ready", Severity.Warning, "Cluster peering lacks a setting or a mesh gateway")
{
    private const string AddGateway =
        "Add a service with `kind: mesh-gateway` to a client. If you run one outside this inventory, ignore this "
        + "finding.";

    protected override void CheckMesh(Topology topology, Report report)
    {
        var set = EntrySet.FromTopology(topology);
        var exports = set.FindAll("exported-services")
            .SelectMany(e => e.Items("services"))
            .Where(s => s.Items("consumers").Any(c => c.Has("peer")))
            .ToList();
        var upstreams = topology
            .Definitions.SelectMany(d => d.Services.SelectMany(DefinitionKeys.UpstreamsOf).Select(u => (d.Agent, u)))
            .Where(p => DefinitionKeys.IsSet(p.u, "destination_peer"))
            .ToLookup(p => p.Agent.Datacenter, p => p.u, StringComparer.Ordinal);
        var peering = set.Find("mesh", "mesh")?.In("peering");
        var through = peering?.Has("peer_through_mesh_gateways") is true ? peering.Value.Map : null;
        var primaries = PrimaryDatacenter.FindAuthoritative(topology);
        foreach (var datacenter in topology.Datacenters.Where(d => !d.Servers.IsEmpty))
        {
            var (server, mesh) = (datacenter.Servers[0], MeshServices.Find(topology, datacenter.Name));
            // Secondary datacenters copy all entries, but needn't have peers.
            var isPrimary = primaries.Contains(datacenter);
            var own = upstreams[datacenter.Name];
            var use = own.FirstOrDefault()?["destination_peer"] ?? (isPrimary ? exports.FirstOrDefault().Map : null);
            if (use is not null && server.IsManaged && FindServerProblem(server) is var (reason, help))
                report(server.PlaceOf(use), $"The servers of {datacenter.Name} {reason}.", help);
            else if (!mesh.HasMeshGateway && FindGatewayUse(isPrimary, mesh, own) is var (place, effect))
                report(
                    server.PlaceOf(place),
                    $"{effect}, because the inventory has no mesh gateway in {datacenter.Name}.",
                    AddGateway
                );
            else if (isPrimary && !datacenter.Agents.Any(a => a.Mesh.AllowsCallsByDefault))
                foreach (var export in exports.Where(e => mesh.IsInside(e.Text("name"))))
                    CheckIntentions(server, export, set, report);
        }

        (Value? Place, string Effect)? FindGatewayUse(bool isPrimary, MeshServices mesh, IEnumerable<MapValue> own)
        {
            if (isPrimary && through is not null)
                return (through, "Servers can't connect to peers with `peer_through_mesh_gateways`");
            if (isPrimary && exports.Find(e => mesh.IsInside(e.Text("name"))).Map is { } export)
                return (export, "The proxies of peers can't reach this exported service");
            var usual = set.Find("proxy-defaults", "global")?.In("mesh_gateway").Text("mode");
            return own.FirstOrDefault(u => (u.Map("mesh_gateway").Text("mode") ?? usual) == "local") is { } upstream
                ? (upstream, "This upstream can't reach its peer with the gateway mode `local`")
                : null;
        }
    }

    private static (string Reason, string Help)? FindServerProblem(Agent server) =>
        !server.Mesh.AllowsPeering
            ? ("reject peerings, because peering is off", "Set `peering.enabled: true` for them.")
        : !server.Mesh.IsOn
            ? ("can't create peering tokens, because the mesh is off", "Set `connect.enabled: true` for them.")
        : server.Version.Has(Feature.GrpcTlsPort) && server.Ports["grpc_tls"] <= 0
            ? ("can't accept peerings, because they have no gRPC port with TLS", "Set `ports.grpc_tls: 8503` for them.")
        : null;

    /// <summary>A source without <c>peer</c>, even <c>*</c>, matches only local services (agent/xds/rbac.go).</summary>
    private static void CheckIntentions(Agent server, EntryFields export, EntrySet set, Report report)
    {
        if (set.Find("service-intentions", export.Text("name")) is not { } intentions)
            return;
        var sources = intentions.Items("sources").Concat(set.Find("service-intentions", "*")?.Items("sources") ?? []);
        if (!sources.Any(s => s.Count("peer", "sameness_group") > 0))
            report(
                server.PlaceOf(intentions["name"]),
                $"{TruncatedText.Truncate(export.Text("name"))} rejects calls from its peers, because intentions "
                    + $"without `peer` allow only local services.",
                "Add a source with `name`, `peer` and `action: allow`."
            );
    }
}
