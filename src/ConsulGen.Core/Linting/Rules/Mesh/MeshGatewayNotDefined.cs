using ConsulGen.Core.Consul.Datacenters;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Linting.Rules.Mesh;

/// <remarks><c>consul connect envoy -gateway=mesh -register</c> can register a gateway without a file.</remarks>
internal sealed class MeshGatewayNotDefined()
    : LintRule(
        "mesh-gateway-not-defined",
        Severity.Info,
        "A call between datacenters needs a gateway that no file defines"
    )
{
    public override void Check(Topology topology, Report report)
    {
        if (topology.Datacenters.Length < 2)
            return;
        var withGateway = topology
            .Definitions.Where(d => d.Services.Any(s => s.Text("kind") == "mesh-gateway"))
            .Select(d => d.Agent.Datacenter)
            .ToHashSet(StringComparer.Ordinal);
        foreach (var datacenter in topology.Datacenters)
            foreach (
                var call in MeshServices
                    .Find(topology, datacenter.Name)
                    .Calls.Where(c => c.Agent.Datacenter != datacenter.Name)
                    .DistinctBy(c => c.Upstream.Span)
            )
            {
                var missing = call.GatewayMode switch
                {
                    "local" when !withGateway.Contains(call.Agent.Datacenter) => call.Agent.Datacenter,
                    "local" or "remote" when !withGateway.Contains(datacenter.Name) => datacenter.Name,
                    _ => null,
                };
                if (missing is not null)
                    report(
                        (call.Upstream["destination_name"]?.Span ?? call.Upstream.Span).PlaceOr(call.Agent),
                        $"{TruncatedText.Truncate(call.Caller)} calls {TruncatedText.Truncate(call.Destination)} in "
                            + $"{datacenter.Name} through a mesh gateway in {missing}, but the inventory defines no "
                            + $"such gateway. Without one, the calls fail.",
                        $"Add a service with `kind: mesh-gateway` to a client in {missing}. If you already run one "
                            + $"outside this inventory, ignore this finding."
                    );
            }
    }
}
