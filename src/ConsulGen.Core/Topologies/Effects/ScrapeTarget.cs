namespace ConsulGen.Core.Topologies;

/// <summary>The labels of one target of a scrape job, which a <see cref="Relabeler"/> changes.</summary>
public sealed class ScrapeTarget(ServiceInstance instance, ScrapeJob job)
{
    private readonly SortedDictionary<string, string?> _written = new(StringComparer.Ordinal);
    private readonly List<Func<string, bool>> _removals = [];
    private bool _mayHaveOtherLabels;
    private bool _areLabelsUnknown;

    public ServiceInstance Instance => instance;

    /// <summary>The labels that the author's rules have set, in ordinal order.</summary>
    public IEnumerable<string> WrittenLabels => _written.Keys;

    /// <summary>A label's value. Empty if the target lacks it, and null if the inventory doesn't show it.</summary>
    public string? this[string label]
    {
        get
        {
            if (_written.TryGetValue(label, out var written))
                return written;
            if (_areLabelsUnknown)
                return null;
            var isRemoved = _removals.Exists(removes => removes(label));
            var value = isRemoved ? "" : TargetLabels.FindValue(label, instance, job);
            return value == "" && _mayHaveOtherLabels && label is not ['_', '_', ..] ? null : value;
        }
        set => _written[label] = value;
    }

    /// <summary>Applies <c>labelmap</c>. It can also copy labels that the inventory doesn't show.</summary>
    /// <param name="rename">Returns the name of a label's copy, or null for no copy.</param>
    internal void CopyLabels(Func<string, string?> rename)
    {
        var labels = TargetLabels.ListDiscovered(instance).Union(TargetLabels.ListCopied(instance, job));
        var copies = labels.Union(WrittenLabels).Select(label => (Name: rename(label), Value: this[label])).ToList();
        foreach (var (name, value) in copies.Where(copy => copy.Name is not null && copy.Value != ""))
            _written[name!] = value;
        _mayHaveOtherLabels = true;
    }

    internal void RemoveLabels(Func<string, bool> removes)
    {
        foreach (var label in WrittenLabels.Where(removes).ToList())
            _written.Remove(label);
        _removals.Add(removes);
    }

    /// <summary>Makes all labels unknown, for a rule that can change any of them.</summary>
    internal void ForgetLabels()
    {
        _written.Clear();
        _areLabelsUnknown = true;
    }
}
