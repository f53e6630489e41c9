using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ImplicitPrimaryDatacenter : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // A value without a position is one that ConsulGen derived. It is the same for all agents.
        var derived = topology
            .Agents.Where(a => NeedsPrimary(a) && a.Config["primary_datacenter"] is ScalarValue { Span.Exists: false })
            .ToList();
        if (derived.Count == 0)
            return;
        var primary = derived[0].Config.Text("primary_datacenter") ?? "";
        report(
            topology.Datacenters.First(d => d.Name == primary).Span,
            $"`primary_datacenter` is not set, so ConsulGen uses {primary}, the first datacenter in alphabetical "
                + $"order. A new datacenter that sorts before {primary} would become the primary, but wouldn't have "
                + $"the existing ACLs and certificates.",
            $"If you add a datacenter to one that already runs, set `agent.primary_datacenter` to the running one, at "
                + $"the top of the inventory. For a new cluster, set `agent.primary_datacenter: {primary}`. If several "
                + $"datacenters already run without a primary, set it to `null`, so that each keeps its own CA and "
                + $"ACLs."
        );
    }

    /// <summary>The primary datacenter stores ACLs and the root certificate of the service mesh.</summary>
    private static bool NeedsPrimary(Agent agent) => agent.Acl.IsOn || agent.Mesh.IsOn;
}
