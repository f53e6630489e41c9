using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>A rule about proxies or configuration entries. It is skipped for inventories that have neither.</summary>
internal abstract class MeshRule : LintRule
{
    public sealed override void Check(Topology topology, Report report)
    {
        if (topology.UsesMesh)
            CheckMesh(topology, report);
    }

    protected abstract void CheckMesh(Topology topology, Report report);
}
