namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Upgrade, general process" (servers before clients), "Upgrade federated environments" (the
/// primary datacenter first), "Upgrade to 1.6.x" (the ACL datacenter last) and "Upgrading specific versions" (1.19:
/// servers before clients).
/// </summary>
internal sealed class UpgradeOrder()
    : RiskRule("upgrade-order", Severity.Warning, "The agents must be upgraded in a certain order")
{
    public override void Check(TopologyChange change, Report report)
    {
        var upgraded = Upgraded(change);
        CheckClientsAhead(change, upgraded, report);
        CheckSecondariesAhead(change, upgraded, report);
        // An upgrade that skips releases has other steps: upgrade-skips-stops.
        if (
            upgraded is not [var first, ..]
            || !upgraded.Exists(a => a.Agent.IsServer)
            || upgraded.Exists(a =>
                a.Agent.IsServer && a.VersionChange() is var (old, next) && UpgradePath.AreTooFarApart(old, next)
            )
        )
            return;
        var primary = PrimaryDatacenter.NameIn(change.New);
        var isPrimaryLast = PrimaryDatacenter.IsUpgradedLast(
            upgraded.Select(a => a.VersionChange()).OfType<(ConsulVersion, ConsulVersion)>()
        );
        var steps = upgraded
            .GroupBy(a => (a.Agent.Datacenter, a.Agent.IsServer))
            .OrderBy(g => PrimaryDatacenter.IsPrimary(g.Key.Datacenter, primary) == isPrimaryLast)
            .ThenBy(g => g.Key.Datacenter, StringComparer.Ordinal)
            .ThenBy(g => !g.Key.IsServer)
            .Select(g =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"the {(g.Key.IsServer ? "servers" : "clients")} of {g.Key.Datacenter}"
                )
            )
            .ToList();
        report(
            Severity.Warning,
            first.SpanOf("consul.version"),
            $"The upgrade {Versions(upgraded)} must begin with the servers, because newer agents send requests that "
                + "older servers don't support.",
            $"Upgrade {string.Join(", then ", steps)}. Restart one server at a time, the leader last, and wait until "
                + $"it is {AgentCount.DescribeTargetState(upgraded.Where(a => a.Agent.IsServer))}.",
            upgraded.Select(a => a.Name)
        );
    }

    /// <summary>Whether servers that must be upgraded first keep their release.</summary>
    public override bool NeedsOtherInventory(TopologyChange change)
    {
        var (upgraded, isFound) = (Upgraded(change), false);
        Report note = (_, _, _, _, _) => isFound = true;
        CheckClientsAhead(change, upgraded, note);
        CheckSecondariesAhead(change, upgraded, note);
        return isFound;
    }

    private static List<AgentChange> Upgraded(TopologyChange change) =>
        [.. change.Agents.Where(a => a.VersionChange() is var (old, next) && UpgradePath.MinorsAhead(next, old) > 0)];

    /// <summary>Reports clients that will be newer than servers which stay.</summary>
    private static void CheckClientsAhead(TopologyChange change, List<AgentChange> upgraded, Report report)
    {
        foreach (
            var clients in upgraded
                .Where(a => !a.Agent.IsServer)
                .GroupBy(a => a.Agent.Datacenter, StringComparer.Ordinal)
        )
        {
            if (
                change.Datacenter(clients.Key)?.New is not { } datacenter
                || VersionRange.FromAgents(datacenter.Servers) is not { Oldest.Version: var oldest }
            )
                continue;
            var ahead = clients.Where(c => UpgradePath.MinorsAhead(c.Agent.Version, oldest) > 0).ToList();
            if (ahead is not [var first, ..])
                continue;
            report(
                Severity.Warning,
                first.SpanOf("consul.version"),
                $"{AgentCount.Describe(ahead, "clients")} in {clients.Key} will run Consul {first.Agent.Version}, but "
                    + $"a server stays at {oldest}. "
                    + (
                        Feature.ServersFilterByHealth.IsAddedBetween(oldest, first.Agent.Version)
                            ? "Service lookups can return unhealthy instances, because the clients expect the server "
                                + "to filter them out."
                            : "The server may not support the clients' requests."
                    ),
                "Upgrade the servers first.",
                ahead.Select(c => c.Name)
            );
        }
    }

    /// <summary>Reports datacenters that will be newer than a primary which stays.</summary>
    private static void CheckSecondariesAhead(TopologyChange change, List<AgentChange> upgraded, Report report)
    {
        if (
            PrimaryDatacenter.NameIn(change.New) is not { } name
            || change.New.Datacenters.FirstOrDefault(d => PrimaryDatacenter.IsPrimary(d.Name, name)) is not { } primary
            || VersionRange.FromAgents(primary.Servers) is not { Oldest.Version: var oldest }
        )
            return;
        foreach (
            var servers in upgraded
                .Where(a =>
                    a.Agent.IsServer
                    && a.Agent.Datacenter != primary.Name
                    && UpgradePath.MinorsAhead(a.Agent.Version, oldest) > 0
                )
                .GroupBy(a => a.Agent.Datacenter, StringComparer.Ordinal)
        )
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

    private static string Versions(List<AgentChange> agents)
    {
        var changes = agents.Select(a => a.VersionChange() ?? default).Distinct().ToList();
        return changes is [var (old, next)] ? $"from {old} to {next}" : $"to {agents.Max(a => a.Agent.Version)}";
    }
}
