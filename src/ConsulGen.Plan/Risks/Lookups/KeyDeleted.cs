using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

internal sealed class KeyDeleted : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var deleted =
            from pair in change.Pairs.Keys
            where pair is { Old.IsCreatedOnce: false, Relation: not Relation.Same }
            // A key has one copy in each datacenter.
            group pair.Old! by pair.Old!.Key into copies
            // lookup-broken reports a key that a look-up loses.
            where !change.Pairs.BrokenLookups.Exists(lookup => copies.Any(lookup.New.Target.Includes))
            let readers = copies.SelectMany(key => FindReaders(key, change)).Distinct().ToList()
            where readers.Count > 0 || !copies.Any(key => IsRetired(key, change))
            from key in copies
            group (Key: key, Readers: readers) by Sentences.List(readers);
        foreach (var keys in deleted)
        {
            var names = keys.Select(deletion => deletion.Key.Key).Distinct().ToList();
            var (noun, pronoun) = names.Count > 1 ? ("keys", "them") : ("key", "it");
            var readers = keys.Key == "" ? "A program" : keys.Key.Capitalize();
            report(
                Severity.Warning,
                keys.First().Key.Span,
                $"The {noun} {Sentences.List(names.Select(name => $"`{name.Truncate()}`"))} will be deleted. "
                    + $"{readers} may still read {pronoun}.",
                "Check that nothing reads it. To rename a key, keep both names until all its readers have moved.",
                keys.Select(deletion => deletion.Key.Datacenter),
                users: [.. names.Select(name => new ConsulUser(UserKind.Key, name)), .. keys.First().Readers]
            );
        }
    }

    private static List<ConsulUser> FindReaders(KvPair key, TopologyChange change)
    {
        var declared = KeyReaders.FindDeclared(change, key).Select(lookup => lookup.New.User);
        return [.. declared.Union(KeyReaders.FindAllowedApps(change, key).Select(holder => holder.User))];
    }

    /// <summary>Whether the key had declared readers, and the change removes all of these apps.</summary>
    private static bool IsRetired(KvPair key, TopologyChange change)
    {
        var lookups = change.OldOf(key.Datacenter).Effects.Lookups.Where(lookup => lookup.Target.Includes(key));
        var readers = lookups.Select(lookup => lookup.User.Name).ToHashSet();
        var keptApps = change.Pairs.Apps.Where(pair => pair.IsSuccession).Select(pair => pair.Old!.App.Name);
        return readers.Count > 0 && !readers.Overlaps(keptApps);
    }
}
