using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// Servers issue the certificates, so the setting of a client has no effect: agent/consul/connect_ca_endpoint.go, 1.3.0
/// to 1.10.11.
/// </remarks>
internal sealed class MeshNotEnabled : MeshRule
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var reported = new HashSet<string>();
        foreach (var datacenter in topology.Datacenters)
        {
            // The rule agent-settings-differ reports differences between servers.
            if (datacenter.Servers.IsEmpty || FindWithoutMesh(topology, datacenter) is not { } off)
                continue;
            if (FindMeshService(topology, datacenter) is not { } user)
                continue;
            var (agent, service) = user;
            // Several datacenters can depend on one primary.
            var isFirst = reported.Add(off.Name);
            if (isFirst)
                report(
                    service.Span.SpanOr(agent),
                    $"The proxy of {DefinitionKeys.Describe(service)} gets no certificate, because the service mesh "
                        + $"is off on the servers of {(off == datacenter ? "" : "the primary ")}datacenter {off.Name}.",
                    "Set `connect.enabled: true` for these servers."
                );
        }
    }

    private static (Agent Agent, MapValue Service)? FindMeshService(Topology topology, Datacenter datacenter)
    {
        foreach (var defined in topology.Definitions)
        {
            var agent = defined.Agent;
            if (agent.Datacenter != datacenter.Name || !agent.Version.Has(Feature.ConnectInServices))
                continue;
            if (defined.Services.FirstOrDefault(DefinitionKeys.IsInMesh) is { } service)
                return (agent, service);
        }

        return null;
    }

    /// <summary>
    /// Returns the datacenter itself, or else its primary, if the mesh is off there. The primary matters because it
    /// signs the CA of the others (agent/consul/leader_connect_ca.go).
    /// </summary>
    private static Datacenter? FindWithoutMesh(Topology topology, Datacenter datacenter)
    {
        var server = datacenter.Servers[0];
        var primary = server.Version.Has(Feature.MeshAcrossDatacenters) ? server.Acl.NamedPrimary : null;
        return topology
            .Datacenters.Where(d => d.Name == primary && d.Servers.All(s => s.IsManaged))
            .Prepend(datacenter)
            .FirstOrDefault(d => !d.Servers.IsEmpty && !d.Servers.Any(s => s.Mesh.IsOn));
    }
}
