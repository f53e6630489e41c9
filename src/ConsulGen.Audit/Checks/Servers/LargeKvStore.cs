namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/vault issue 11178.</remarks>
internal sealed class LargeKvStore : AuditCheck
{
    private const int MaxKeys = 100_000;

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        // Each server has the number of KV keys as a gauge, which is null if the server doesn't report it.
        var keyCounts = run.ReadEach(agent => agent.Gauges).Select(server => server.Value.Keys).ToList();
        var largestCount = keyCounts.Max();
        var noServerReportsCount = keyCounts.Count > 0 && largestCount is null;
        if (noServerReportsCount)
            run.Skip("The servers don't report the metric `state.kv_entries`.");
        if (largestCount > MaxKeys)
            run.Report(
                $"The KV store has {largestCount:N0} keys. Snapshots, restarts and recursive reads become slow.",
                "Find the application that writes them, and delete what it no longer uses."
            );
    }
}
