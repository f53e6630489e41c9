namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 2562 and 12295.</remarks>
internal sealed class AclReplicationStalled : AuditCheck
{
    /// <summary>An idle replication succeeds whenever its blocking query ends, after about five minutes.</summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromMinutes(30);

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.Replication) is not { } replication)
            return;
        var primary = run
            .Model.Cluster.Datacenters.SelectMany(d => d.Agents)
            .Where(a => a.IsServer)
            .Select(a => a.Settings.Value?["primary_datacenter"])
            .FirstOrDefault(name => name is not null);
        // A leader replicates, and it asks the leader of the primary datacenter.
        var ends = run.Model.Cluster.Datacenters.Where(d => d.Name == primary || d.Name == datacenter.Name);
        var isSecondary = replication.Enabled || (primary is not null && primary != datacenter.Name);
        if (isSecondary && ends.FirstOrDefault(d => d.Leader.Value is null or "") is { } down)
            run.Skip($"ACLs can't replicate while {down.Name} is unavailable.");
        else if (isSecondary && IsStalled(replication, run.Now))
            run.Report(
                "ACLs don't replicate from the primary datacenter. Revoked rights still work, and new ones fail.",
                "Give the servers a valid `acl.tokens.replication` with `acl = \"write\"`, and read the leader's log."
            );
    }

    private static bool IsStalled(AclReplication replication, DateTimeOffset now) =>
        !replication.Enabled
        || !replication.Running
        || replication.LastError > replication.LastSuccess
        || now - replication.LastSuccess > MaxLag;
}
