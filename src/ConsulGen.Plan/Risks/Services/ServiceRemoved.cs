using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A reload deregisters a service whose definition is gone: Consul's documentation "consul reload".</summary>
internal sealed class ServiceRemoved : RiskRule
{
    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["services"];

    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.NewOwner is null || difference.Key is "services.id" or "services.name";

    public override void Check(TopologyChange change, Report report)
    {
        var references = new Lazy<List<NameReference>>(() => [.. NameReference.FindServices(change.New)]);
        foreach (var (datacenter, name, old, next) in ServiceChange.Find(change))
        {
            if (next.Count > 0)
            {
                ReportTags(datacenter, old, next, change, report);
                continue;
            }

            var users = references.Value.Where(reference => (reference.TargetDatacenter ?? datacenter) == datacenter);
            report(
                Severity.Warning,
                old[0].Span,
                $"The service {name} will go from {Quantity.Format(old.Count, "instance")} to none in {datacenter}. "
                    + $"Programs that look it up find nothing.{RemainingUsers.Describe(users, name)}",
                "Check that nothing uses it. To rename a service, register both names until all its users have moved.",
                old.Select(instance => instance.Agent.Name),
                users: [new(UserKind.Service, name)]
            );
        }
    }

    /// <summary>Reports a tag that no instance has any more, unless a rule about look-ups names its users.</summary>
    private static void ReportTags(
        string datacenter,
        List<ServiceInstance> old,
        List<ServiceInstance> next,
        TopologyChange change,
        Report report
    )
    {
        var kept = next.SelectMany(instance => instance.Tags).ToHashSet();
        // A tag such as `${name}` goes away with its host.
        var lost = old.SelectMany(one => one.Tags.Where(tag => !kept.Contains(tag) && !NamesHost(tag, one.Agent)));
        if (lost.FirstOrDefault() is not { } first || change.Lookups.Any(IsAffected))
            return;
        var holders = old.FindAll(instance => instance.Tags.Contains(first));
        report(
            Severity.Info,
            holders[0].Span,
            $"No instance of {old[0].Name} in {datacenter} will have the tag `{first.Truncate()}`. Nothing in the "
                + "inventory looks it up.",
            "If a program uses the tag in a DNS name or a template, keep it, and declare that in `uses`.",
            holders.Select(instance => instance.Agent.Name)
        );

        static bool NamesHost(string tag, Agent agent) => tag.Contains(agent.Name, StringComparison.Ordinal);

        bool IsAffected(LookupChange lookup) =>
            lookup.New.Target.Name == first
            || (lookup.New.Answer.Service == old[0].Name && (lookup.LosesAnswer || lookup.New.Answer.HasFailedOver));
    }
}
