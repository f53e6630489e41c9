using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>What a change means for the user of a look-up.</summary>
internal enum LookupImpact
{
    /// <summary>It loses nothing.</summary>
    None,

    /// <summary>It has an answer from the inventory before and after. That answer can still be worse.</summary>
    Answered,

    /// <summary>It had no answer in its group, and gets none. <c>lint</c> says why.</summary>
    NewAndEmpty,

    /// <summary>The change may touch an answer that the inventory doesn't show.</summary>
    Unknown,

    /// <summary>It loses the inventory's answer, its right, or its way to ask.</summary>
    Broken,
}

/// <summary>A look-up of the new inventory, and what its user got before.</summary>
/// <param name="Old">The same look-up, or else the one that it replaces. Null for a new one.</param>
internal sealed record LookupChange(Lookup? Old, Lookup New)
{
    /// <summary>The largest part of the user's calls that one instance got before, from 0 to 1.</summary>
    public double OldLoad { get; init; }

    /// <summary>Why the user can no longer ask, to follow "because". Null if it still can.</summary>
    public string? LostWay { get; init; }

    /// <summary>The denial, if the old inventory gave the user its right, and the new one doesn't.</summary>
    public LookupResult? LostRight => Old is { Denial: null } ? New.Denial : null;

    /// <summary>Decides what the change means for its user. The table is in <c>docs/reference/plans.md</c>.</summary>
    public LookupImpact Impact
    {
        get
        {
            if (Old is null)
                return DecideForNewLookup();
            var before = Old.Answer;
            var after = New.Answer;
            if (before.Outcome is Outcome.Denied or Outcome.NoMatch or Outcome.Unreachable)
                return Old.Target == New.Target ? LookupImpact.None : DecideForNewLookup();
            if (LostWay is not null || LostRight is not null)
                return LookupImpact.Broken;

            if (after.Outcome == Outcome.Found)
                return before.Outcome == Outcome.Found && !UsesOtherName ? LookupImpact.Answered : LookupImpact.None;
            if (UsesOtherName && after.Outcome is not (Outcome.NoMatch or Outcome.Unreachable))
                return LookupImpact.Unknown;

            // An unregistered instance counts as an answer, because its app can use a token that the inventory lacks.
            var hadAnswer = before.Outcome is Outcome.Found or Outcome.Unregistered;
            if (hadAnswer && after.IsMissingFromInventory && after.Outcome != before.Outcome)
                return LookupImpact.Broken;
            return MayTouchUnknownAnswer(Old) ? LookupImpact.Unknown : LookupImpact.None;
        }
    }

    /// <summary>
    /// Whether the answer can come from outside the inventory. An entry of <c>uses</c> only describes what an
    /// application does, and applications write keys too.
    /// </summary>
    private bool MayBeOutsideInventory =>
        New.Kind is LookupKind.Use or LookupKind.Preset || New.Target.Kind == TargetKind.Key;

    private bool UsesOtherName =>
        MayBeOutsideInventory && !string.Equals(Old?.Target.Name, New.Target.Name, StringComparison.OrdinalIgnoreCase);

    /// <summary>The part of the user's calls that each instance gets, from 0 to 1. It is 0 without instances.</summary>
    public static double ComputeLoad(Lookup lookup) =>
        lookup.Answer.Instances.Count == 0 ? 0 : lookup.Share / lookup.Answer.Instances.Count;

    /// <summary>The values of an instance by which tags and filters select it, without the name of its host.</summary>
    public static string DescribeLabels(ServiceInstance instance)
    {
        var meta = instance.Definition.Map("meta").Entries.Concat(instance.Agent.Config.Map("node_meta").Entries);
        var labels = instance.Tags.Order(StringComparer.Ordinal).Concat(meta.Select(e => $"{e.Key}={e.Value}"));
        return $"{HostPairs.ReplaceWord(ScalarValue.From(string.Join('\n', labels)), instance.Agent.Name, "")}";
    }

    private LookupImpact DecideForNewLookup()
    {
        var isUnknown = New.Answer.Outcome is Outcome.Unknown or Outcome.OutsideInventory or Outcome.UndeclaredService;
        if (isUnknown && !MayBeOutsideInventory)
            return LookupImpact.Unknown;
        return New.Answer.IsEmpty ? LookupImpact.NewAndEmpty : LookupImpact.None;
    }

    private bool MayTouchUnknownAnswer(Lookup old)
    {
        if (New.Target.Kind == TargetKind.Key)
            return false;
        if (old.Target != New.Target)
            return true;
        if (old.Answer.IsEmpty)
            return false;
        if (old.Answer.Outcome != New.Answer.Outcome)
            return true;
        return old.Answer.Instances.Select(DescribeLabels).Except(New.Answer.Instances.Select(DescribeLabels)).Any();
    }
}
