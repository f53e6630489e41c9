using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issue 3252.</remarks>
internal sealed class BlockedEndpointUsed : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        // Hosts of a group share their `block_endpoints`, so there is one finding for each prefix.
        var conflicts =
            from purpose in Enum.GetValues<ConnectionPurpose>()
            from connection in Connections.Find(topology, purpose)
            from blocked in connection.FindBlockedPaths()
            group (Connection: connection, blocked.Path) by blocked.Prefix;
        foreach (var conflict in conflicts)
        {
            var (first, path) = conflict.First();
            var (caller, consequence) = Describe(first);
            report.ForHosts(
                conflict.Select(c => c.Connection.Agent).DistinctBy(a => a.BundlePath),
                agent => agent.SpanOf(conflict.Key),
                hosts => $"{hosts.With("blocks", "block")} the API path {path}, which "
                    + $"{caller} needs. {consequence}.",
                $"Remove the prefix `{conflict.Key.Text}` from `block_endpoints`. Restrict access with ACLs instead."
            );
        }
    }

    private static (string Caller, string Consequence) Describe(Connection connection) =>
        connection.Purpose switch
        {
            ConnectionPurpose.Backup => ("the backup", "Backups fail"),
            ConnectionPurpose.Scrape => ("Prometheus", "Prometheus gets no metrics"),
            ConnectionPurpose.Discovery => ("Prometheus", "Prometheus finds no services"),
            ConnectionPurpose.Deployment => ("`consulgen apply`", "Deployments fail"),
            _ => ($"the load balancer {connection.Via?.Balancer.Name}", "Its health checks fail"),
        };
}
