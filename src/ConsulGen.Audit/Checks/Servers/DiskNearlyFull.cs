namespace ConsulGen.Audit;

internal sealed class DiskNearlyFull : AuditCheck
{
    private const int MaxPercent = 90;

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        run.Report(
            $"The root file system is more than {MaxPercent}% full. A server stops when it can't write its data.",
            "Free some space, or enlarge the disk.",
            "servers",
            run.ReadEach(a => a.Disk).Where(a => a.Value.UsedPercent > MaxPercent).Select(a => a.Agent.Name)
        );
    }
}
