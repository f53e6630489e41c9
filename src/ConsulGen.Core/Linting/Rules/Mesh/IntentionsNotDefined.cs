using ConsulGen.Core.Consul.Datacenters;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Linting.Rules.Mesh.Entries;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Linting.Rules.Mesh;

/// <summary>
/// One finding for the whole inventory, because something else can write the intentions. If it has some, <see
/// cref="UpstreamDenied"/> checks each call.
/// </summary>
/// <remarks>Source: Consul's documentation "Service intentions", and agent/xds/rbac.go.</remarks>
internal sealed class IntentionsNotDefined()
    : MeshRule("intentions-not-defined", Severity.Info, "Proxies deny all calls, and no file defines an intention")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        if (topology.AllConfigEntries.Any(e => e.Kind == "service-intentions"))
            return;
        var links = GatewayLink.In(EntrySet.FromTopology(topology)).ToList();
        foreach (var datacenter in topology.Datacenters)
        {
            var mesh = MeshServices.Find(topology, datacenter.Name);
            var calls = mesh
                .Calls.Select(c => (c.Caller, c.Destination, Place: c.Agent.PlaceOf(c.Upstream["destination_name"])))
                .Concat(links.Select(l => (l.Gateway, l.Name, l.Service.Map.Span)));
            if (
                calls.Take(1).ToList() is not [var (source, destination, place)]
                || new Intentions(topology, datacenter).For(source, destination).Allows is not false
            )
                continue;
            var (caller, called) = (TruncatedText.Truncate(source), TruncatedText.Truncate(destination));
            report(
                place,
                $"{called} rejects connections from {caller} until an intention allows them. The mesh denies calls by "
                    + $"default, and the inventory defines no intentions.",
                $"Allow each call in `config_entries`: `{{ kind: service-intentions, name: {called}, sources: [{{ "
                    + $"name: {caller}, action: allow }}] }}`. If you write intentions elsewhere, ignore this finding."
            );
            return;
        }
    }
}
