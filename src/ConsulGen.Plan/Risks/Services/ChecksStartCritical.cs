using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>See <see cref="AddedCheck"/>. The deployment reloads all clients at once.</summary>
internal sealed class ChecksStartCritical : RiskRule
{
    public override ImmutableArray<string> JudgedKeys => ["services.check.id", "services.check.status"];

    public override void Check(TopologyChange change, Report report)
    {
        CheckSidecars(change, report);
        foreach (var datacenter in change.Datacenters)
        {
            var instances = (datacenter.Old?.Agents ?? [])
                .SelectMany(a => a.Services.Select(s => s.Name).Distinct())
                .CountBy(n => n)
                .ToDictionary();
            var beginning = datacenter
                .Agents.Where(a => a.Class == ChangeClass.Reload && a.Old?.Datacenter == a.New?.Datacenter)
                .SelectMany(a => AddedCheck.Find(a).DistinctBy(c => c.Service).Select(c => (Agent: a, Check: c)))
                .GroupBy(c => c.Check.Service)
                .Where(g => g.Count() * 2 > instances[g.Key]);
            foreach (var service in beginning)
            {
                var (agent, check) = service.First();
                report(
                    Severity.Warning,
                    check.Check.Span.Exists ? check.Check.Span : agent.SpanOf("services"),
                    $"The service {service.Key} in {datacenter.Name} gets a check with a new ID (`{check.Check.Id}`) "
                        + $"on {AgentCount.Describe([.. service.Select(s => s.Agent)], "agent")}. A new check starts "
                        + "as critical, so these instances disappear from DNS until the check passes."
                        + (check.Interval is { } interval ? $" Its first run is within {interval}." : ""),
                    change.New.Deploy.HasExternalHosts
                        ? "Set `status: passing` on the check. Or install the hosts with `--restart-when-safe`, which "
                            + "reloads one client at a time."
                        : "Set `status: passing` on the check. Or deploy to some agents at a time, with `--limit`.",
                    service.Select(s => s.Agent.Name)
                );
            }
        }
    }

    /// <summary>
    /// After a change of the defaults that a sidecar uses, its agent registers it again, with the first status of its
    /// checks. Run with Consul 1.21.4 and 2.0.4.
    /// </summary>
    private static void CheckSidecars(TopologyChange change, Report report)
    {
        var changed = ListDefaults(change.New, change.Old).Concat(ListDefaults(change.Old, change.New)).ToList();
        var sidecars =
            from agent in changed.Count == 0 ? [] : change.Agents
            from service in agent.New is null ? [] : agent.Old?.Services ?? []
            let sidecar = service.Definition.At("connect", "sidecar_service") as MapValue
            where sidecar is not null && !AgentDefinitions.ChecksOf(sidecar).Any(c => c.Text("status") == "passing")
            let used = DefinitionKeys.UpstreamsOf(service.Definition).Select(u => u.Text("destination_name"))
            let entry = changed.Find(e => e.Kind == "proxy-defaults" || used.Append(service.Name).Contains(e.Name))
            where entry is not null
            group (Host: agent.Name, Service: service.Name) by entry;
        foreach (var affected in sidecars)
            report(
                Severity.Warning,
                affected.Key.Body.Span,
                $"After this change of {affected.Key.Kind}, the sidecars of "
                    + $"{HostNames.Short(affected.Select(s => s.Service).Distinct())} are critical for up to 10 "
                    + "seconds, and get no calls.",
                "Before this change, deploy a check with `status: passing` for each sidecar. `envoy: true` adds one.",
                affected.Select(s => s.Host).Distinct()
            );

        static IEnumerable<ConfigEntry> ListDefaults(Topology topology, Topology except) =>
            topology.ConfigEntries.Where(entry =>
                entry.Kind is "proxy-defaults" or "service-defaults"
                && !except.ConfigEntries.Any(other => ValueComparison.AreEqual(entry.Body, other.Body))
            );
    }
}
