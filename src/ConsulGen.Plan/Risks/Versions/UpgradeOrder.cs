using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Upgrade, general process" (servers before clients), "Upgrade federated environments" (the
/// primary datacenter first), "Upgrade to 1.6.x" (the ACL datacenter last) and "Upgrading specific versions" (1.19:
/// servers before clients).
/// </summary>
internal sealed class UpgradeOrder : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var upgraded = FindMinorUpgrades(change);
        CheckClientsAhead(change, upgraded, report);
        CheckSecondariesAhead(change, upgraded, report);
        CheckPrimaryLast(change, upgraded, report);
    }

    /// <summary>The deployment always begins with the primary datacenter.</summary>
    private static void CheckPrimaryLast(TopologyChange change, List<AgentChange> upgraded, Report report)
    {
        var primary = PrimaryDatacenter.NameIn(change.New);
        var servers = upgraded
            .Where(a => a.Agent.IsServer && PrimaryDatacenter.IsUpgradedLast([a.VersionChange()!.Value]))
            .ToList();
        var ofPrimary = servers.FindAll(a => PrimaryDatacenter.IsPrimary(a.Agent.Datacenter, primary));
        var upgradesSecondary = servers.Count > ofPrimary.Count;
        if (upgradesSecondary && ofPrimary is [var first, ..])
            report(
                Severity.Warning,
                first.SpanOf("consul.version"),
                $"In an upgrade to Consul {first.Agent.Version}, the primary datacenter {primary} must be last, but "
                    + "the deployment begins with it. Replication of ACLs can fail meanwhile.",
                "Upgrade the other datacenters first, in a separate change.",
                ofPrimary.Select(s => s.Name)
            );
    }

    private static List<AgentChange> FindMinorUpgrades(TopologyChange change) =>
        [.. change.Agents.Where(a => a.VersionChange() is var (old, next) && UpgradePath.MinorsAhead(next, old) > 0)];

    /// <summary>Reports clients that will be newer than servers which stay.</summary>
    private static void CheckClientsAhead(TopologyChange change, List<AgentChange> upgraded, Report report)
    {
        foreach (var clients in upgraded.Where(a => !a.Agent.IsServer).GroupBy(a => a.Agent.Datacenter))
        {
            var servers = change.Datacenter(clients.Key)?.New?.Servers ?? [];
            if (VersionRange.FromAgents(servers) is not { Oldest.Version: var oldest })
                continue;
            var ahead = clients.Where(c => UpgradePath.MinorsAhead(c.Agent.Version, oldest) > 0).ToList();
            if (ahead is not [var first, ..])
                continue;
            var consequence = Feature.ServersFilterByHealth.IsAddedBetween(oldest, first.Agent.Version)
                ? "Service lookups can return unhealthy instances, because the clients expect the server "
                    + "to filter them out."
                : "The server may not support the clients' requests.";
            report(
                Severity.Warning,
                first.SpanOf("consul.version"),
                $"{AgentCount.Describe(ahead, "client")} in {clients.Key} will run Consul {first.Agent.Version}, but "
                    + $"a server stays at {oldest}. {consequence}",
                "Upgrade the servers first.",
                ahead.Select(c => c.Name)
            );
        }
    }

    /// <summary>Reports datacenters that will be newer than a primary which stays.</summary>
    private static void CheckSecondariesAhead(TopologyChange change, List<AgentChange> upgraded, Report report)
    {
        if (PrimaryDatacenter.NameIn(change.New) is not { } name)
            return;
        var primary = change.New.Datacenters.FirstOrDefault(d => PrimaryDatacenter.IsPrimary(d.Name, name));
        if (primary is null || VersionRange.FromAgents(primary.Servers) is not { Oldest.Version: var oldest })
            return;
        var secondaryServers = upgraded.Where(a => a.Agent.IsServer && a.Agent.Datacenter != primary.Name);
        var ahead = secondaryServers.Where(a => UpgradePath.MinorsAhead(a.Agent.Version, oldest) > 0);
        foreach (var servers in ahead.GroupBy(a => a.Agent.Datacenter))
        {
            var first = servers.First();
            // In an upgrade to 1.6, the primary is upgraded last.
            if (Feature.PrimaryUpgradedFirst.IsAddedBetween(oldest, first.Agent.Version))
                continue;
            report(
                Severity.Warning,
                first.SpanOf("consul.version"),
                $"{servers.Key} will run Consul {first.Agent.Version}, but its primary datacenter {primary.Name} stays "
                    + $"at {oldest}. Replication of ACLs and configuration entries can fail.",
                $"Upgrade the servers of {primary.Name} first, in a separate change.",
                servers.Select(s => s.Name)
            );
        }
    }
}
