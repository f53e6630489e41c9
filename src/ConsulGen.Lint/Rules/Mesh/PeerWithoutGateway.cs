using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>A cluster exports the addresses of its mesh gateways in place of those of its sidecars.</remarks>
internal sealed class PeerWithoutGateway : MeshRule
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        var mesh = ServiceMesh.ForTopology(topology);
        foreach (var peer in PeeringSide.Find(topology).Select(side => side.Peer).DistinctBy(peer => peer.Name))
        {
            if (mesh.ListPeerCallers(peer.Name).FirstOrDefault() is not { } caller)
                continue;
            var mayHaveGateway = peer.Agents.Any(agent => !agent.IsManaged || mesh.HasMeshGateway(agent));
            if (!mayHaveGateway)
                report(
                    peer.Span,
                    $"A proxy on {caller.Name} calls the peer {peer.Name}, but finds no instance there, because "
                        + $"{peer.Name} has no mesh gateway.",
                    $"Add a service such as `edge: {{ kind: mesh-gateway, port: 8443 }}` to a host of {peer.Name}."
                );
        }
    }
}
