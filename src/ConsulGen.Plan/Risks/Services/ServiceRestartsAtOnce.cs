namespace ConsulGen.Plan;

/// <summary>
/// A client that stops leaves the cluster with its services: Consul's documentation "Upgrade federated environments,
/// service downtime".
/// </summary>
internal sealed class ServiceRestartsAtOnce()
    : RiskRule("service-restarts-at-once", Severity.Info, "Agents of most instances of a service restart in one change")
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var worst = datacenter
                .Agents.Where(a => a is { Old: { } old, New: { } next } && old.Datacenter == next.Datacenter)
                .SelectMany(a => (a.Old?.Services ?? []).Select(s => (Name: s.Name, Agent: a)))
                .GroupBy(s => s.Name, s => s.Agent, StringComparer.Ordinal)
                .Select(g =>
                    (Name: g.Key, Total: g.Count(), Restarted: g.Where(a => a.Class >= ChangeClass.Restart).ToList())
                )
                .Where(s => s.Restarted.Count > 1 && s.Restarted.Count * 2 > s.Total)
                .OrderByDescending(s => (double)s.Restarted.Count / s.Total)
                .ThenByDescending(s => s.Total)
                .ThenBy(s => s.Name, StringComparer.Ordinal)
                .ToList();
            if (worst is not [var service, ..])
                continue;
            var (restarted, total) = (service.Restarted.Count, service.Total);
            report(
                Severity.Info,
                service.Restarted[0].Agent.Span,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{AgentCount.Share(restarted, total, "instance")} of "
                        + $"{service.Name} in {datacenter.Name} would disappear from DNS if you restarted their agents "
                        + $"at the same time."
                )
                    + (
                        worst.Count == 1
                            ? ""
                            : $" So would most instances of {Quantity.Format(worst.Count - 1, "other service")}."
                    ),
                "Restart the agents in batches. Don't run `install.sh` on all of them at once.",
                worst.SelectMany(s => s.Restarted).Select(a => a.Name)
            );
        }
    }
}
