using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// A new check is critical until it has run, and its instances aren't in DNS for that time. A check that keeps its ID
/// keeps its state during a reload (tried with 1.10.11 and 1.18.2). The deployment reloads all clients at once.
/// </summary>
internal sealed class ChecksStartCritical : RiskRule
{
    public override ImmutableArray<string> JudgedKeys => ["services.check.id", "services.check.status"];

    public override void Check(TopologyChange change, Report report)
    {
        CheckSidecars(change, report);
        ReloadBugs.Check(change, report);
        var gaps = change.Pairs.Instances.Select(FindGap).OfType<Gap>().ToList();
        if (gaps.Count == 0)
            return;
        var critical = gaps.Select(gap => InstanceKey.From(gap.Instance)).ToHashSet();
        var lookups = change.Pairs.Lookups.Select(lookup => lookup.New).Where(LosesAllInstances).ToList();
        var serious = gaps
            .GroupBy(gap => (gap.Instance.Agent.Datacenter, gap.Instance.Name))
            .Where(service => IsMajority([.. service], change) || FindUsers(lookups, service).Any())
            .SelectMany(service => service);
        foreach (var alike in serious.GroupBy(gap => gap.IsOfNode ? gap.Check.Id : gap.Instance.Name))
            ReportGaps([.. alike], [.. FindUsers(lookups, alike)], change, report);

        // Scrape jobs don't count, because Prometheus also scrapes critical instances.
        bool LosesAllInstances(Lookup lookup) =>
            lookup is { Kind: not LookupKind.ScrapeJob, Answer: { Outcome: Outcome.Found, Instances.Count: > 0 } }
            && lookup.Answer.Instances.Select(InstanceKey.From).All(critical.Contains);
    }

    /// <summary>
    /// Finds a new check that starts as critical on a running instance. It skips new machines, such as those of a pool,
    /// because they pass their checks before an old machine is removed.
    /// </summary>
    private static Gap? FindGap(Pair<ServiceInstance> pair)
    {
        if (pair is not { Relation: Relation.Same, Old: { } old, New: { Agent.Pool: null } next })
            return null;
        var ofNode = ServiceCheck.FromAgent(next.Agent, serviceId: null);
        if (FindAdded(ServiceCheck.FromAgent(old.Agent, serviceId: null), ofNode) is { } nodeCheck)
            return new Gap(next, nodeCheck, IsOfNode: true);
        return FindAdded(old.ListChecks(), next.ListChecks()) is { } check ? new(next, check, IsOfNode: false) : null;

        ServiceCheck? FindAdded(IEnumerable<ServiceCheck> before, IEnumerable<ServiceCheck> after)
        {
            var ids = before.Select(c => c.Id);
            var known = ids.Concat(ids.Select(id => $"{HostPairs.Transfer(id, old.Agent, next.Agent)}"));
            var added = after.Where(c => !known.Contains(c.Id));
            return added.FirstOrDefault(c => c.Definition.Text("status") is not ("passing" or "warning"));
        }
    }

    /// <param name="gaps">All of one service in one datacenter.</param>
    private static bool IsMajority(List<Gap> gaps, TopologyChange change)
    {
        var datacenter = gaps[0].Instance.Agent.Datacenter;
        var running = change.OldOf(datacenter).Effects.Catalog.Find(datacenter, gaps[0].Instance.Name);
        return 2 * gaps.Count > running.Count();
    }

    private static IEnumerable<Lookup> FindUsers(List<Lookup> lookups, IEnumerable<Gap> gaps)
    {
        var instances = gaps.Select(gap => InstanceKey.From(gap.Instance)).ToHashSet();
        return lookups.Where(lookup => instances.Contains(InstanceKey.From(lookup.Answer.Instances[0])));
    }

    private static void ReportGaps(List<Gap> gaps, List<Lookup> lookups, TopologyChange change, Report report)
    {
        var (instance, check, isOfNode) = gaps[0];
        var services = gaps.Select(gap => gap.Instance.SidecarFor ?? gap.Instance.Name).Distinct().ToList();
        var names = Sentences.List(services.Select(name => $"`{name.Truncate()}`"));
        var hosts = gaps.Select(gap => gap.Instance.Agent).DistinctBy(agent => agent.BundlePath).ToList();
        var interval = check.Definition.Text("interval") ?? "10s";
        var firstRun = check.Definition["ttl"] is null ? $" Its first run is within {interval}." : "";
        var slowly = change.New.Deploy.HasExternalHosts
            ? "install the hosts with `--restart-when-safe`, which reloads one client at a time"
            : "deploy to some agents at a time, with `--limit`";
        report(
            Severity.Warning,
            check.Span.Exists ? check.Span : instance.Span,
            $"{names} on {PlanText.Describe(hosts, change)} will be missing from DNS until a new check passes."
                + LookupRisk.DescribeUsers(lookups, services.Count > 1 ? "them" : "it")
                + $" The {(isOfNode ? "node's " : "")}check `{check.Id.Truncate()}` has a new ID, so it starts as "
                + $"critical.{firstRun}",
            "Set `status: passing` on the check." + (hosts.Count > 1 ? $" Or {slowly}." : ""),
            hosts.Select(host => host.Name),
            users: [.. services.Select(name => new ConsulUser(UserKind.Service, name)), .. lookups.Select(l => l.User)]
        );
    }

    /// <summary>
    /// After a change of the defaults that a sidecar uses, its agent registers it again, with the first status of its
    /// checks. Run with Consul 1.21.4 and 2.1.0-dev.
    /// </summary>
    private static void CheckSidecars(TopologyChange change, Report report)
    {
        List<ConfigEntry> changedDefaults =
        [
            .. from pair in change.Pairs.Entries
            let entry = (pair.New ?? pair.Old)!
            where entry.Kind is "proxy-defaults" or "service-defaults"
            where !ValueComparison.AreEqual(pair.Old?.Normalize(), pair.New?.Normalize())
            select entry,
        ];
        if (changedDefaults.Count == 0)
            return;
        var sidecars =
            from agent in change.Pairs.Agents
            from service in agent.Old!.AllServices
            where HasCriticalSidecar(service)
            let entry = changedDefaults.Find(defaults => AppliesTo(defaults, service))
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
    }

    /// <summary>Whether a service has a sidecar, none of whose checks starts as passing.</summary>
    private static bool HasCriticalSidecar(Service service) =>
        service.Definition.At("connect", "sidecar_service") is MapValue sidecar
        && !AgentDefinitions.ChecksOf(sidecar).Any(check => check.Text("status") == "passing");

    private static bool AppliesTo(ConfigEntry defaults, Service service)
    {
        if (defaults.Kind == "proxy-defaults" || defaults.Name == service.Name)
            return true;
        return DefinitionKeys.UpstreamsOf(service.Definition).Any(u => u.Text("destination_name") == defaults.Name);
    }

    /// <summary>A running instance that is critical until a new check has passed.</summary>
    private sealed record Gap(ServiceInstance Instance, ServiceCheck Check, bool IsOfNode);
}
