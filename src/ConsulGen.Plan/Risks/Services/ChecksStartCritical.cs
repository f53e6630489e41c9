namespace ConsulGen.Plan;

/// <summary>See <see cref="AddedCheck"/>. The playbook reloads all clients at once.</summary>
internal sealed class ChecksStartCritical()
    : RiskRule(
        "checks-start-critical",
        Severity.Warning,
        "New checks hide most instances of a service until they have run"
    )
{
    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            var instances = (datacenter.Old?.Agents ?? [])
                .SelectMany(a => a.Services.Select(s => s.Name).Distinct(StringComparer.Ordinal))
                .CountBy(n => n, StringComparer.Ordinal)
                .ToDictionary(StringComparer.Ordinal);
            var beginning = datacenter
                .Agents.Where(a => a.Class == ChangeClass.Reload && a.Old?.Datacenter == a.New?.Datacenter)
                .SelectMany(a =>
                    AddedCheck
                        .Find(a)
                        .DistinctBy(c => c.Service, StringComparer.Ordinal)
                        .Select(c => (Agent: a, Check: c))
                )
                .GroupBy(c => c.Check.Service, StringComparer.Ordinal)
                .Where(g => g.Count() * 2 > instances[g.Key]);
            foreach (var service in beginning)
            {
                var (agent, check) = service.First();
                report(
                    Severity.Warning,
                    check.Check.Span.Exists ? check.Check.Span : agent.SpanOf("services"),
                    $"The service {service.Key} in {datacenter.Name} gets a check with a new ID (`{check.Check.Id}`) "
                        + $"on {AgentCount.Describe([.. service.Select(s => s.Agent)], "agents")}. A new check starts "
                        + "as critical, so these instances disappear from DNS until the check passes."
                        + (check.Interval is { } interval ? $" Its first run is within {interval}." : ""),
                    "Set `status: passing` on the check. Or deploy to some agents at a time, with `--limit`.",
                    service.Select(s => s.Agent.Name)
                );
            }
        }
    }
}
