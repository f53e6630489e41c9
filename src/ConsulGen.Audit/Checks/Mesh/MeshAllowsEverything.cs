using ConsulGen.Core.Topologies;

namespace ConsulGen.Audit;

internal sealed class MeshAllowsEverything : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.Intentions) is not { } intentions)
            return;
        const string help = "Add intentions for the calls that services make. Then let the intention from * to * deny.";
        var wildcard = intentions.FirstOrDefault(i =>
            i is { SourceName: "*", DestinationName: "*", SourcePeer: null or "" }
        );
        if (wildcard?.Action == "allow")
            run.Report("An intention allows each service in the mesh to call every other.", help);
        if (wildcard is not null || run.Read(datacenter.Services)?.Any(IsProxy) is not true)
            return;
        foreach (var (agent, _) in run.ReadEach(a => a.Settings))
            if (run.Model.CreateAlone(agent, datacenter).Agents.Any(a => a.Mesh.AllowsCallsByDefault))
                run.Report("The default policy allows all calls in the mesh that no intention denies.", help, agent);

        static bool IsProxy(string service) => service.EndsWith("-sidecar-proxy", StringComparison.Ordinal);
    }
}
