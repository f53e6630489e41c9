namespace ConsulGen.Audit;

internal sealed class ManyManagementTokens : AuditCheck
{
    private const int MaxTokens = 2;
    private const int UsualServers = 5;

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.PrivilegedTokens) is not { } tokens)
            return;
        // Some tokens must write ACLs: one for snapshots, and one for each server that replicates tokens. That many are
        // exempt from the limit, unless they can also write all keys.
        var secondaries = run.Model.Cluster.Datacenters.Where(d => d.Name != datacenter.Name);
        var required = 1 + secondaries.Sum(d => d.RaftPeers.Value?.Count ?? UsualServers);
        var exempt = Math.Min(required, tokens.Count(t => !t.WritesAllKeys));
        if (tokens.Count - exempt > MaxTokens)
            run.Report(
                $"{tokens.Count} tokens can write ACLs, so they can get any right. They never expire.",
                "Keep one for emergencies, one for automation, and those for snapshots, replication and logins. Give "
                    + "people and applications narrower policies.",
                "tokens",
                tokens.Select(t => t.Description.Length > 0 ? $"{t.AccessorId} ({t.Description})" : t.AccessorId)
            );
    }
}
