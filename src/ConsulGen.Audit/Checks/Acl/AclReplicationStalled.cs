namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 2562 and 12295.</remarks>
internal sealed class AclReplicationStalled : AuditCheck
{
    /// <summary>
    /// The longest time without a success. Even an idle replication succeeds whenever its blocking query ends, after
    /// about five minutes.
    /// </summary>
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
        // Replication needs a leader at both ends: in this datacenter, and in the primary one.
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
