using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A look-up of the new inventory, and what its user got before.</summary>
/// <param name="Old">The same look-up, or else the one that it replaces. Null for a new one.</param>
public sealed record LookupChange(Lookup? Old, Lookup New)
{
    /// <summary>The largest part of the user's calls that one instance got before, from 0 to 1.</summary>
    public double OldLoad { get; init; }

    /// <summary>Whether the user had an answer, and the new inventory shows that it gets none.</summary>
    public bool LosesAnswer =>
        Old?.Answer.Outcome switch
        {
            Outcome.Found => New.Answer.IsEmpty,
            // Whoever writes the key or registers the service, the user could read it.
            Outcome.Unknown or Outcome.UndeclaredObject => New.Answer.Outcome == Outcome.Denied,
            _ => false,
        };

    /// <summary>Whether the change can take away an answer that the new inventory doesn't show.</summary>
    public bool TouchesUnknownAnswer()
    {
        var answer = New.Answer;
        if (LosesAnswer || New.Target.Kind == TargetKind.Key)
            return false;
        // A new entry of `uses` only describes what a program does already.
        if (Old?.Target != New.Target)
            return answer.Outcome is Outcome.Unknown or Outcome.UndeclaredService
                && New.Kind is not (LookupKind.Use or LookupKind.Preset);
        if (answer.Outcome == Outcome.Found || Old.Answer.IsEmpty)
            return false;
        if (Old.Answer.Outcome != answer.Outcome)
            return true;
        var candidates = answer.Instances.ToLookup(instance => instance.Id);
        return !Old.Answer.Instances.All(old => candidates[old.Id].Any(next => HaveSameLabels(old, next)));
    }

    /// <summary>Pairs the look-ups of the datacenters that run before and after a change.</summary>
    internal static IEnumerable<LookupChange> Find(TopologyChange change)
    {
        foreach (var name in change.Datacenters.Where(d => d.Old is not null).Select(d => d.Name))
        {
            var running = change.OldOf(name).Effects.Lookups.Where(lookup => lookup.Datacenter == name).ToList();
            var byTarget = running.DistinctBy(lookup => (Identify(lookup), lookup.Answer)).ToLookup(Identify);
            var byPurpose = running.Where(CanGetOtherTarget).ToLookup(IdentifyPurpose);
            foreach (var next in change.New.Effects.Lookups.Where(lookup => lookup.Datacenter == name))
            {
                // Hosts with different rights get different answers. The most similar one is from the same hosts.
                var same = byTarget[Identify(next)].MinBy(old => Math.Abs(Count(old) - Count(next)));
                if (same is not null && same.Share == next.Share)
                {
                    yield return new LookupChange(same, next) { OldLoad = ComputeLoad(same) };
                    continue;
                }

                var replaced = byPurpose[IdentifyPurpose(next)].DefaultIfEmpty(same).OfType<Lookup>().ToList();
                var load = replaced.Select(ComputeLoad).DefaultIfEmpty().Max();
                yield return new LookupChange(same ?? replaced.MaxBy(Count), next) { OldLoad = load };
            }
        }
    }

    /// <summary>The part of the user's calls that each instance gets, from 0 to 1. It is 0 without instances.</summary>
    internal static double ComputeLoad(Lookup lookup) =>
        lookup.Answer.Instances.Count == 0 ? 0 : lookup.Share / lookup.Answer.Instances.Count;

    /// <summary>Whether two versions of an instance have the same values for tags and filters to select.</summary>
    internal static bool HaveSameLabels(ServiceInstance old, ServiceInstance next) =>
        old.Tags.SequenceEqual(next.Tags)
        && ValueComparison.AreEqual(old.Definition["meta"], next.Definition["meta"])
        && ValueComparison.AreEqual(old.Agent.Config["node_meta"], next.Agent.Config["node_meta"]);

    private static int Count(Lookup lookup) => lookup.Answer.IsEmpty ? -1 : lookup.Answer.Instances.Count;

    /// <summary>A user that is named after its hosts stays the same if hosts are added or removed.</summary>
    private static (LookupKind, string User, LookupTarget, string? Destination) Identify(Lookup lookup)
    {
        var user = lookup.User.Kind is UserKind.Hosts or UserKind.Watch ? "" : lookup.User.Name;
        return (lookup.Kind, user, lookup.Target, lookup.Destination);
    }

    private static bool CanGetOtherTarget(Lookup lookup) =>
        lookup.Kind is LookupKind.Upstream or LookupKind.Subset or LookupKind.ScrapeJob or LookupKind.KeyValue;

    /// <summary>An application knows an upstream only by its port.</summary>
    private static (LookupKind, ConsulUser, int? Port, string? Destination) IdentifyPurpose(Lookup lookup) =>
        lookup is { Kind: LookupKind.Upstream, Port: { } port }
            ? (lookup.Kind, lookup.User, port, null)
            : (lookup.Kind, lookup.User, null, lookup.Destination);
}
