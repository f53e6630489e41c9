using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Audit;

/// <remarks>See <see cref="RaftReplay"/> for one cause.</remarks>
internal sealed class ServerLacksData : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var servers = run.ReadEach(agent => agent.MissingData ?? new());
        foreach (var (server, missing) in servers.Where(found => found.Value.Count > 0))
            run.Report(
                $"A server lacks data that another one has, or has an older version: {HostNames.Short(missing)}.",
                "Take no snapshot on it. Restart it, and audit again. If it still differs, stop it, move its "
                    + "`data_dir` away, and let it join again while a complete server leads.",
                "servers",
                [server.Name]
            );
    }
}
