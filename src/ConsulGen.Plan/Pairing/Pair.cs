using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Plan;

/// <summary>How a thing of the new inventory relates to its predecessor.</summary>
internal enum Relation
{
    /// <summary>One of the two is missing.</summary>
    None,

    /// <summary>Both are on the same machine, or belong to none. Their names can differ.</summary>
    Same,

    /// <summary>The predecessor is removed, and this one takes its place on another machine.</summary>
    Replacement,

    /// <summary>It is one more of its kind, as in scaling. The predecessor has another pair too.</summary>
    Addition,
}

/// <summary>A thing of the new inventory with its predecessor. At least one of the two exists.</summary>
/// <param name="Old">Null if the thing has no predecessor.</param>
/// <param name="New">Null if the old thing is removed, and nothing takes its place.</param>
internal sealed record Pair<T>(T? Old, T? New, Relation Relation)
    where T : class
{
    /// <summary>Whether both exist, and those who depend on the old thing now depend on the new one.</summary>
    [MemberNotNullWhen(true, nameof(Old), nameof(New))]
    public bool IsSuccession => Relation is Relation.Same or Relation.Replacement;
}

/// <summary>
/// Pairs old and new things in rounds, from the most certain key to the least. A round sees only the new things that
/// have no predecessor yet, so a new name never ends the search. Each round takes linear time.
/// </summary>
internal sealed class Matcher<T>(IEnumerable<T> oldItems, IEnumerable<T> newItems)
    where T : class
{
    /// <summary>A new thing is compared with at most this many old things that have its key.</summary>
    private const int MaxCandidates = 50;

    private readonly List<T> _old = [.. oldItems];
    private readonly List<T> _new = [.. newItems];
    private readonly HashSet<T> _taken = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<T, Pair<T>> _pairs = new(ReferenceEqualityComparer.Instance);

    /// <summary>Pairs things with equal keys. An old thing gets one successor, but any number of additions.</summary>
    /// <param name="newKey">Null if it is the same function as for old things. A key that is null matches none.</param>
    /// <param name="similarity">Gets an old and a new thing. The highest wins, and a negative one is no pair.</param>
    public void Match(
        Relation relation,
        Func<T, object?> oldKey,
        Func<T, object?>? newKey = null,
        Func<T, T, int>? similarity = null
    )
    {
        var isExclusive = relation != Relation.Addition;
        if (_pairs.Count == _new.Count)
            return;
        var available = _old.Where(old => !isExclusive || !_taken.Contains(old)).ToLookup(oldKey);
        var unpaired = _new.FindAll(next => !_pairs.ContainsKey(next));
        foreach (var alike in unpaired.GroupBy(newKey ?? oldKey).Where(alike => alike.Key is not null))
        {
            var candidates = available[alike.Key].ToList();
            foreach (var batch in alike.Chunk(MaxCandidates))
            {
                MatchBest([.. candidates.Take(MaxCandidates)], batch, relation, similarity);
                if (isExclusive)
                    candidates.RemoveAll(_taken.Contains);
            }
        }
    }

    /// <summary>A pair for each new thing in its order, and then for each old thing without a successor.</summary>
    public List<Pair<T>> ToPairs() =>
        [
            .. _new.Select(next => _pairs.GetValueOrDefault(next) ?? new(null, next, Relation.None)),
            .. _old.Where(old => !_taken.Contains(old)).Select(old => new Pair<T>(old, null, Relation.None)),
        ];

    private void MatchBest(List<T> candidates, T[] batch, Relation relation, Func<T, T, int>? similarity)
    {
        var options =
            from next in batch
            from old in candidates
            let score = similarity?.Invoke(old, next) ?? 0
            where score >= 0
            orderby score descending
            select (old, next);
        foreach (var (old, next) in options)
        {
            if (_pairs.ContainsKey(next) || (relation != Relation.Addition && _taken.Contains(old)))
                continue;
            _pairs[next] = new Pair<T>(old, next, relation);
            if (relation != Relation.Addition)
                _taken.Add(old);
        }
    }
}

internal static class Similarity
{
    /// <summary>Counts the features that two things share.</summary>
    public static int Count(params ReadOnlySpan<bool> features) => features.Count(true);

    /// <summary>Like <see cref="Count"/>, but things that share none are no pair.</summary>
    public static int RequireAny(params ReadOnlySpan<bool> features) => Count(features) - 1;
}
