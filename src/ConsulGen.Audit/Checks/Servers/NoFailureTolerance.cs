namespace ConsulGen.Audit;

internal sealed class NoFailureTolerance : AuditCheck
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        // Other checks report datacenters that have too few servers.
        if (run.Read(datacenter.Autopilot) is { FailureTolerance: < 1, Servers.Count: >= 3 } health)
            run.Report(
                "The datacenter may lose its quorum if one more server fails. Autopilot's failure tolerance is 0.",
                "Repair or replace the unhealthy servers before you restart any other.",
                "servers",
                health
                    .Servers.Where(s => !s.Healthy)
                    .Select(s => s.Name)
                    .DefaultIfEmpty("all")
                    .Order(StringComparer.Ordinal)
            );
    }
}
