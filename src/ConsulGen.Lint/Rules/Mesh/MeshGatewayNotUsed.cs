namespace ConsulGen.Lint;

/// <remarks>Without a mode, proxies call instances directly: agent/xds/endpoints.go.</remarks>
internal sealed class MeshGatewayNotUsed()
    : MeshRule("mesh-gateway-not-used", Severity.Info, "Calls between datacenters bypass the mesh gateways")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            CheckPrimary(topology, datacenter, report);
            var mesh = MeshServices.Find(topology, datacenter.Name);
            // One finding for all calls, because one entry fixes all of them.
            if (
                mesh.HasMeshGateway
                && mesh.Calls.FirstOrDefault(c => c.Agent.Datacenter != datacenter.Name && c.GatewayMode is null)
                    is { } call
            )
                report(
                    call.Agent.PlaceOf(call.Upstream["datacenter"]),
                    $"{TruncatedText.Truncate(call.Caller)} calls {TruncatedText.Truncate(call.Destination)} in "
                        + $"{datacenter.Name} directly. Proxies use mesh gateways only if you set a mode.",
                    "Set `mesh_gateway: { mode: local }` in the proxy-defaults entry, or `none` for direct calls."
                );
        }
    }

    /// <remarks>Each server chooses how it calls other datacenters: agent/consul/server_serf.go.</remarks>
    private static void CheckPrimary(Topology topology, Datacenter datacenter, Report report)
    {
        if (
            datacenter.Servers.FirstOrDefault(s => s.Mesh.FederatesThroughGateways) is { } server
            && topology.Datacenters.FirstOrDefault(d => d.Name == server.Acl.NamedPrimary) is { } primary
            && primary.Servers is [{ IsManaged: true }, ..]
            && !primary.Servers.Any(s => s.Mesh.FederatesThroughGateways)
        )
            report(
                primary.ServersSpan,
                $"The servers of {primary.Name} call those of {datacenter.Name} directly, although {datacenter.Name} "
                    + $"federates through mesh gateways.",
                "Set `connect.enable_mesh_gateway_wan_federation: true` on the servers of all datacenters."
            );
    }
}
