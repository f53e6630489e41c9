namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issue 2213.</remarks>
internal sealed class BootstrapMode : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var servers = (run.Read(datacenter.Members) ?? []).Where(m => m is { IsServer: true, IsAlive: true }).ToList();
        if (servers.Count > 1)
            run.Report(
                "A server is in bootstrap mode. If it loses its data, it starts a second, empty cluster.",
                "Remove `bootstrap`, and set `bootstrap_expect` to the number of servers. Then restart the server.",
                "servers",
                servers.Where(s => s.Tags.Bootstrap is not null).Select(s => s.Name)
            );
    }
}
