using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports keys that the deployment deletes, although something may still read them.</summary>
internal sealed class KeyDeleted : RiskRule
{
    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        // Keys with the same readers share one warning.
        foreach (var deletions in FindDeletions(change).GroupBy(deletion => Sentences.List(deletion.Readers)))
        {
            var readerNames = deletions.Key;
            var copies = deletions.SelectMany(deletion => deletion.Copies).ToList();
            var names = copies.Select(copy => copy.Key).Distinct().ToList();
            var (noun, pronoun) = names.Count > 1 ? ("keys", "them") : ("key", "it");
            var readers = readerNames == "" ? "A program" : readerNames.Capitalize();
            report(
                Severity.Warning,
                copies[0].Span,
                $"The {noun} {Sentences.List(names.Select(name => $"`{name.Truncate()}`"))} will be deleted. "
                    + $"{readers} may still read {pronoun}.",
                "Check that nothing reads it. To rename a key, keep both names until all its readers have moved.",
                copies.Select(copy => copy.Datacenter),
                users: [.. names.Select(name => new ConsulUser(UserKind.Key, name)), .. deletions.First().Readers]
            );
        }
    }

    /// <summary>Finds the keys that the deployment deletes, and that something may still read.</summary>
    private static IEnumerable<Deletion> FindDeletions(TopologyChange change)
    {
        // A deployment never deletes a key with `once`.
        var deleted = change
            .Pairs.Keys.Where(pair => pair is { Old.IsCreatedOnce: false, Relation: not Relation.Same })
            .Select(pair => pair.Old!);
        foreach (var copies in deleted.GroupBy(copy => copy.Key))
        {
            // The rule lookup-broken already reports a key that a look-up loses.
            if (change.Pairs.BrokenLookups.Exists(lookup => copies.Any(lookup.New.Target.Includes)))
                continue;

            var readers = copies.SelectMany(copy => FindReaders(copy, change)).Distinct().ToList();
            var isRemovedWithItsReaders = readers.Count == 0 && copies.Any(copy => IsRetired(copy, change));
            if (!isRemovedWithItsReaders)
                yield return new Deletion([.. copies], readers);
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

    /// <summary>A deleted key, with one copy for each datacenter that loses it.</summary>
    private sealed record Deletion(List<KvPair> Copies, List<ConsulUser> Readers);
}
