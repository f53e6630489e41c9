using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// The lists that a change writes without a plus, so that they drop the items which were inherited until now.
/// </summary>
internal sealed class ReplacedLists
{
    private readonly List<Replacement> _replacements = [];

    public ReplacedLists(CompiledInventory? old, CompiledInventory next, TopologyChange change)
    {
        if (next.Inventory.ReplacingEntries is { } span && old?.Inventory.ReplacingEntries is null)
        {
            var dropped = change.Pairs.Entries.Where(pair => pair.New is null).Select(pair => pair.Old!.Body);
            var added = change.Differences.Where(one => one is { Type: ClusterObjects.Entry, OldOwner: null });
            Add("config_entries", [span, .. added.Select(difference => difference.Span)], dropped);
        }

        var lists = change.Differences.Where(difference => difference.New is ListValue { ReplacesInherited: true });
        foreach (var difference in lists.DistinctBy(difference => difference.Span))
            if (difference is { Old: ListValue { ReplacesInherited: false } before, New: ListValue after })
                Add(difference.KeyPath.Name, [after.Span], before.Items.Where(item => !Contains(after, item)));

        static bool Contains(ListValue list, Value item) => list.Items.Any(own => ValueComparison.AreEqual(own, item));
    }

    /// <summary>Sentences that name the plus, if a finding is about such a list or an item that it drops.</summary>
    /// <returns>Null if it is about something else.</returns>
    public string? FindHelp(SourceSpan span, string message = "")
    {
        var found = _replacements.Find(list => list.Spans.Contains(span) || list.Names.Overlaps(message.Split('`')));
        if (found is null)
            return null;
        return $"`{found.Key}` at {found.Span.Path}:{found.Span.Line} replaces the inherited list. "
            + $"To add to that list, write `{found.Key}+`.";
    }

    /// <param name="own">The position of the list, and then those of items in it.</param>
    private void Add(string key, SourceSpan[] own, IEnumerable<Value> dropped)
    {
        var values = dropped.SelectMany(item => item.Leaves().Append(item)).ToList();
        var spans = values.Select(value => value.Span).Concat(own).Where(one => one.Exists);
        if (values.Count > 0)
            _replacements.Add(new(key, own[0], [.. spans], [.. values.OfType<ScalarValue>().Select(one => one.Text)]));
    }

    /// <param name="Spans">Of the list and its new entries, and of all values in the dropped items.</param>
    /// <param name="Names">The texts in the dropped items.</param>
    private sealed record Replacement(string Key, SourceSpan Span, HashSet<SourceSpan> Spans, HashSet<string> Names);
}
