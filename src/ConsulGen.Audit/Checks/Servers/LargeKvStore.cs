namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/vault issue 11178.</remarks>
internal sealed class LargeKvStore : AuditCheck
{
    private const int MaxKeys = 100_000;

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var counts = run.ReadEach(a => a.Gauges).Select(a => a.Value.Keys).ToList();
        if (counts.Max() is null && counts.Count > 0)
            run.Skip("The servers don't report the metric `state.kv_entries`.");
        if (counts.Max() is > MaxKeys and { } keys)
            run.Report(
                $"The KV store has {keys:N0} keys. Snapshots, restarts and recursive reads become slow.",
                "Find the application that writes them, and delete what it no longer uses."
            );
    }
}
