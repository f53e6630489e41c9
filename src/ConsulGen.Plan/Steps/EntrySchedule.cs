using EntryId = (string Kind, string Name, string Place);

namespace ConsulGen.Plan;

/// <summary>One write or deletion of a configuration entry.</summary>
/// <param name="Old">The entry that the cluster has at that moment. Null if it has none.</param>
/// <param name="New">Null for a deletion.</param>
internal sealed record EntryOperation(EntryId Id, ConfigEntry? Old, ConfigEntry? New);

/// <summary>
/// Orders the changes of configuration entries. Consul rejects each write or deletion that leaves another entry
/// invalid (agent/consul/state/config_entry.go; tried with 1.8.4, 1.12.9 and 1.21.4).
/// </summary>
internal sealed class EntrySchedule
{
    /// <summary>Each operation checks all entries, so larger changes keep the order of kinds.</summary>
    private const int MaxChecks = 250_000;

    private readonly OrderedDictionary<EntryId, ConfigEntry> _present;
    private readonly OrderedDictionary<EntryId, ConfigEntry> _wanted;
    private readonly List<ConfigEntry> _bootstrapped;
    private readonly Agent _server;

    /// <summary>Invalid before or after the change, so they need entries that the inventory doesn't have.</summary>
    private readonly HashSet<EntryId> _unknown = [];

    public EntrySchedule(TopologyChange change, Agent server)
    {
        (_present, _wanted, _server) = (ById(change.Old), ById(change.New), server);
        _bootstrapped = [.. ConfigEntry.FindBootstrapped(change.Old.Datacenters)];
        var pending = ListChanges();
        if ((long)pending.Count * (_present.Count + _wanted.Count) > MaxChecks)
        {
            Operations = pending;
            return;
        }

        _unknown = [.. FindRejected(_present.Values), .. FindRejected(_wanted.Values)];
        while (pending.Count > 0)
        {
            // A deleted entry returns last, or it would block the same change again.
            var ready = pending.FindAll(o => !Recreated.Contains(o.New!)) is { Count: > 0 } first ? first : pending;
            var next = ready.Find(IsAccepted) ?? DeleteBlocker(ready) ?? pending.Find(IsAccepted) ?? pending[0];
            IsReordered |= next != pending[0];
            Operations.Add(next);
            if (next.New is null)
                _present.Remove(next.Id);
            else
                _present[next.Id] = next.New;
            pending = ListChanges();
        }
    }

    public List<EntryOperation> Operations { get; } = [];

    /// <summary>Entries that stay, but must be deleted while others change.</summary>
    public List<ConfigEntry> Recreated { get; } = [];

    /// <summary>Whether the order differs from the usual one: all deletions, then all writes by kind.</summary>
    public bool IsReordered { get; }

    private List<EntryOperation> ListChanges() =>
        [
            .. _present
                .Where(e => !_wanted.ContainsKey(e.Key))
                .OrderByDescending(e => e.Value.Order)
                .Select(e => new EntryOperation(e.Key, e.Value, null)),
            .. _wanted
                .Select(e => new EntryOperation(e.Key, _present.GetValueOrDefault(e.Key), e.Value))
                .Where(o => o.Old is null || !ValueComparison.AreEqual(o.Old.Body, o.New!.Body)),
        ];

    /// <summary>Null if deleting an entry doesn't help.</summary>
    private EntryOperation? DeleteBlocker(List<EntryOperation> pending)
    {
        var blocker = pending
            .SelectMany(o => FindBroken(o).Where(id => id != o.Id))
            .Where(id => _wanted.TryGetValue(id, out var entry) && !Recreated.Contains(entry))
            .Select(id => new EntryOperation(id, _present[id], null))
            .OrderByDescending(o => o.Old!.Order)
            .FirstOrDefault(IsAccepted);
        if (blocker is not null)
            Recreated.Add(_wanted[blocker.Id]);
        return blocker;
    }

    private bool IsAccepted(EntryOperation operation) => FindBroken(operation).Count == 0;

    /// <summary>The entries that are invalid after an operation.</summary>
    private List<EntryId> FindBroken(EntryOperation operation)
    {
        var others = _present.Where(e => e.Key != operation.Id).Select(e => e.Value);
        return FindRejected(operation.New is null ? others : others.Append(operation.New));
    }

    private List<EntryId> FindRejected(IEnumerable<ConfigEntry> entries) =>
        [
            .. ConfigEntryConflict
                .FindRejected([.. entries, .. _bootstrapped], _server)
                .Where(e => !_bootstrapped.Contains(e))
                .Select(IdOf)
                .Where(id => !_unknown.Contains(id)),
        ];

    /// <summary>In the order in which a new cluster needs them.</summary>
    public static OrderedDictionary<EntryId, ConfigEntry> ById(Topology topology)
    {
        var entries = new OrderedDictionary<EntryId, ConfigEntry>();
        foreach (var entry in topology.ConfigEntries.OrderBy(e => e.Order))
            entries.TryAdd(IdOf(entry), entry);
        return entries;
    }

    private static EntryId IdOf(ConfigEntry entry) =>
        (entry.Kind, entry.Name, string.Join(' ', Tenancy.Options(entry.Body)));
}
