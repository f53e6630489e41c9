using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports look-ups that had an answer before the change, and get none afterwards.</summary>
internal sealed class LookupBroken : LookupRisk
{
    public override ImmutableArray<string> JudgedKeys =>
        ["apps.registers", "apps.uses", "config_entries", "kv", "prepared_queries", "services", "uses"];

    protected override LookupImpact JudgedImpact => LookupImpact.Broken;

    /// <summary>Judges new keys, queries and services, because only a look-up can depend on them.</summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.KeyPath.Names switch
        {
            ["kv"] => difference.Old is null && !HasRunningReader(difference.KvPair!, change),
            ["prepared_queries", ..] => difference.OldOwner is null,
            ["services", ..] => difference.OldOwner is null && !GivesAccessToHost(difference),
            ["config_entries", ..] => IsEntryOfNewOrRemovedService(difference, change),
            ["uses", ..] or ["apps", "registers" or "uses"] => true,
            _ => false,
        };

    protected override Loss? FindLoss(LookupChange lookup, TopologyChange change)
    {
        const string OrRemove = "If nobody needs the answer any more, remove the lookup too.";
        if (lookup.LostWay is { } way)
            return new Loss($"can't be looked up, because {way}", $"Give these hosts the old setting. {OrRemove}");
        var next = lookup.LostRight ?? lookup.New.Answer;
        var keep = next.Outcome switch
        {
            Outcome.Denied or Outcome.Unregistered => "Keep this right.",
            Outcome.OutsideInventory =>
                "Keep an instance that fits. If Nomad or another app registers it now, declare that in `registers`.",
            Outcome.UndeclaredObject or Outcome.Unreachable => "Keep what it asks for.",
            _ => "Keep or add an instance that fits.",
        };
        return new Loss("finds nothing", $"{keep} {OrRemove}", next.Reason);
    }

    protected override Severity ChooseSeverity(Lookup lookup, TopologyChange change)
    {
        var isCertain = lookup.Kind switch
        {
            // A name in a key's value may be unused, and an app can work without what its preset looks up.
            LookupKind.KeyValue or LookupKind.Preset => false,
            // A job searches all datacenters, so it certainly breaks only if it finds targets in none of them.
            LookupKind.ScrapeJob => !change.Pairs.Lookups.Select(other => other.New).Any(HasTargets),
            _ => true,
        };
        return isCertain ? Severity.Error : Severity.Warning;

        bool HasTargets(Lookup other) => other.User == lookup.User && other.Answer.Outcome == Outcome.Found;
    }

    protected override string? WriteHeadline(List<Lookup> lookups, TopologyChange change)
    {
        var worst = lookups.MaxBy(lookup => (ChooseSeverity(lookup, change), lookup.Hosts.Count > 0))!;
        var sameTarget = lookups.Where(lookup => lookup.Target == worst.Target);
        var user = NameUsers(sameTarget.Prepend(worst))[0].Capitalize();
        var name = $"`{worst.Target.FullName.Truncate()}`";
        var place = change.Datacenters.Length > 1 ? $" in {worst.Target.Datacenter.Truncate()}" : "";
        var loss = worst.Target.Kind switch
        {
            _ when worst.Kind == LookupKind.Query => "would find nothing",
            _ when worst.Kind == LookupKind.KeyValue => $"names {name}, which would find nothing",
            TargetKind.Key => $"would lose the key {name}",
            TargetKind.Query => $"would get no answer from the prepared query {name}",
            _ when worst.Kind == LookupKind.ScrapeJob => DescribeEmptyJob(worst.Target.Selector!),
            TargetKind.Search => $"would find no service with {worst.Target.Selector}",
            _ when worst.Target.Subset != "" => $"would find no `{worst.Target.Subset.Truncate()}` of {name}",
            _ => $"would find no {name}",
        };
        return $"{user} {loss}{place}.";
    }

    private static string DescribeEmptyJob(ServiceSelector selector) =>
        selector switch
        {
            { SelectsAll: true } => "would have no target",
            { Services.IsEmpty: true } => $"would have no target with {selector}",
            _ => $"would have no target for {selector}",
        };

    private static bool HasRunningReader(KvPair key, TopologyChange change) =>
        KeyReaders.FindDeclared(change, key).Any(reader => reader.Old is not null);

    /// <summary>
    /// Whether a new service has a script check, which can run any command, or an upstream that other machines can call
    /// in the name of the service.
    /// </summary>
    private static bool GivesAccessToHost(Difference difference) =>
        difference.Key == "services.check.args"
        || difference.New.ListItems<MapValue>().Any(item => item["args"] is not null || !UpstreamChanged.IsLocal(item));

    private static bool IsEntryOfNewOrRemovedService(Difference difference, TopologyChange change)
    {
        var entry = new EntryFields((difference.NewOwner ?? difference.OldOwner)!);
        if (entry.Kind is not ("service-defaults" or "service-resolver" or "service-router" or "service-splitter"))
            return false;
        var existed = change.Old.Effects.Catalog.Declares(entry.Text("name"));
        var exists = change.New.Effects.Catalog.Declares(entry.Text("name"));
        return (difference.OldOwner is null && !existed && exists)
            || (difference.NewOwner is null && existed && !exists);
    }
}
