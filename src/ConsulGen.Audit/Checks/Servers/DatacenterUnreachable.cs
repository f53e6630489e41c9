namespace ConsulGen.Audit;

internal sealed class DatacenterUnreachable : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (datacenter.Leader.Problem is { } problem)
            run.Report(
                $"No server answers. {problem}",
                "Check that the servers run, and that the agent at CONSUL_HTTP_ADDR can reach their RPC port."
            );
    }
}
