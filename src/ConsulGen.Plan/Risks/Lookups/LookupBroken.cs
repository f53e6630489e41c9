using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class LookupBroken : LookupRisk
{
    public override ImmutableArray<string> JudgedKeys =>
        ["apps.registers", "apps.uses", "config_entries", "kv", "prepared_queries", "services", "uses"];

    /// <summary>Only a look-up can depend on a new key, query or service.</summary>
    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.Key.Split('.') switch
        {
            ["kv"] => difference.OldOwner is null,
            ["prepared_queries", ..] => difference.OldOwner is null || IsRetiredQuery(difference, change),
            ["services", ..] => difference.OldOwner is null && !GivesAccessToHost(difference),
            ["config_entries", ..] => IsEntryOfNewOrRemovedService(difference, change),
            _ => true,
        };

    protected override Loss? FindLoss(LookupChange lookup, TopologyChange change)
    {
        if (!lookup.LosesAnswer)
            return null;
        var old = lookup.Old!.Answer;
        var next = lookup.New.Answer;
        var hadInstances = old.Outcome == Outcome.Found && old.Instances.Count > 0;
        var count = hadInstances ? $" ({old.Instances.Count} -> 0 instances)" : "";
        var keep = next.Outcome switch
        {
            Outcome.Denied => "Keep this right.",
            Outcome.UndeclaredObject or Outcome.Unreachable => "Keep what it asks for.",
            _ => "Keep or add an instance that fits.",
        };
        return new Loss(
            $"finds nothing{count}, because {next.Reason}",
            $"{keep} If nobody needs the answer any more, remove the look-up too."
        );
    }

    protected override Severity ChooseSeverity(Lookup lookup) =>
        lookup.Kind is LookupKind.Query or LookupKind.Upstream or LookupKind.Subset or LookupKind.Use
            ? Severity.Error
            : Severity.Warning;

    /// <summary>A check can run any command. Whoever reaches an upstream can call it as the service.</summary>
    private static bool GivesAccessToHost(Difference difference) =>
        difference.Key == "services.check.args"
        || difference.New.ListItems<MapValue>().Any(item => item["args"] is not null || !UpstreamChanged.IsLocal(item));

    /// <summary>Whether a query is removed, and the old inventory had declared who uses it.</summary>
    private static bool IsRetiredQuery(Difference difference, TopologyChange change)
    {
        // With several datacenters, the name is followed by one of them.
        var name = difference.Name.Split(' ')[0];
        var users = change.Old.Effects.Lookups.Where(lookup => lookup.Kind != LookupKind.Query);
        return difference.NewOwner is null
            && users.Any(u => u.Target.Kind == TargetKind.Query && u.Target.Name == name);
    }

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
