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
            Add("config_entries", [span, .. added.Select(difference => difference.Span)], dropped, service: null);
        }

        var lists = change.Differences.Where(difference => difference.New is ListValue { ReplacesInherited: true });
        foreach (var difference in lists.DistinctBy(difference => difference.Span))
            if (difference is { Old: ListValue { ReplacesInherited: false } before, New: ListValue after })
            {
                var dropped = before.Items.Where(item => !Contains(after, item));
                var isOfService = difference.KeyPath.Root == "services";
                var service = isOfService ? difference.NewOwner?.Text("name") ?? difference.ObjectName : null;
                Add(difference.KeyPath.Name, [after.Span], dropped, service);
            }

        static bool Contains(ListValue list, Value item) => list.Items.Any(own => ValueComparison.AreEqual(own, item));
    }

    /// <summary>Help that suggests a key such as <c>tags+</c>, if a risk is about that list or a lost item.</summary>
    /// <returns>Null if it is about something else.</returns>
    public string? FindHelp(SourceSpan span, params IReadOnlyCollection<NamedObject> objects)
    {
        var found = _replacements.Find(list => list.Spans.Contains(span) || list.Explains(objects));
        if (found is null)
            return null;
        return $"`{found.Key}` at {found.Span.Path}:{found.Span.Line} replaces the inherited list. "
            + $"To add to that list, write `{found.Key}+`.";
    }

    /// <param name="own">The position of the list, and then those of items in it.</param>
    private void Add(string key, SourceSpan[] own, IEnumerable<Value> dropped, string? service)
    {
        var values = dropped.SelectMany(item => item.Leaves().Append(item)).ToList();
        var spans = values.Select(value => value.Span).Concat(own).Where(one => one.Exists);
        var kind = key == "tags" ? ObjectKind.Tag : ObjectKind.Service;
        var names = values.OfType<ScalarValue>().Select(one => new NamedObject(kind, one.Text));
        if (values.Count > 0)
            _replacements.Add(new(key, own[0], [.. spans], [.. names], service));
    }

    /// <param name="Spans">Of the list and its new entries, and of all values in the dropped items.</param>
    /// <param name="Names">The dropped tags, or the texts in other dropped items, which can name services.</param>
    /// <param name="Service">The service that has the list. Null for other lists.</param>
    private sealed record Replacement(
        string Key,
        SourceSpan Span,
        HashSet<SourceSpan> Spans,
        HashSet<NamedObject> Names,
        string? Service
    )
    {
        public bool Explains(IReadOnlyCollection<NamedObject> objects) =>
            Names.Overlaps(objects) && (Service is null || objects.Contains(new(ObjectKind.Service, Service)));
    }
}
