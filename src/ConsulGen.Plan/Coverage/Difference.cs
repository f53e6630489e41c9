using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// One thing that differs between two inventories. It is "Not checked", unless it is a <see cref="TuningKey"/> within
/// its range, or a rule says in <see cref="RiskRule.Judges"/> that it has judged it.
/// </summary>
/// <param name="Key">
/// Its path in the inventory, without levels and without the names that the author picks, such as
/// <c>agent.ports.http</c>, <c>services.check.timeout</c> or <c>config_entries.service-resolver.subsets</c>. A whole
/// host is <c>servers</c>, <c>clients</c> or <c>load_balancers</c>.
/// </param>
/// <param name="Name">For a reviewer: a host's key with all names, or the name of an object.</param>
/// <param name="Old">Null if the value is new.</param>
/// <param name="New">Null if the value is removed.</param>
public sealed record Difference(string Key, string Name, Value? Old, Value? New)
{
    internal KeyPath KeyPath => new(Key);

    /// <summary>The type of the object, such as <c>prepared query</c>. Empty for a setting.</summary>
    public string Type { get; init; } = "";

    /// <summary>The predecessor of the host. Null without one, and for a difference that belongs to no host.</summary>
    public Host? OldHost { get; init; }

    /// <summary>Null for a removed host, and for a difference that belongs to no host.</summary>
    public Host? NewHost { get; init; }

    /// <summary>The service, object or scrape job that had the value. Null if that is new.</summary>
    public MapValue? OldOwner { get; init; }

    /// <summary>The service, object or scrape job that has the value. Null if that is removed.</summary>
    public MapValue? NewOwner { get; init; }

    /// <summary>Its position in the new inventory, or else in the old one. It can be none.</summary>
    public SourceSpan Span { get; init; } = (New ?? Old)?.Span ?? SourceSpan.None;

    /// <summary>The key of the KV store that has the value, or had it. Null for other differences.</summary>
    internal KvPair? KvPair { get; init; }

    /// <summary>How the service or the app that has the value relates to its predecessor.</summary>
    internal Relation Relation { get; init; }

    /// <summary>The <see cref="Name"/> of a query or an ACL object, without the datacenter that follows it.</summary>
    public string ObjectName => Name.Split(' ')[0];

    public Host? Host => NewHost ?? OldHost;

    /// <summary>Whether it is a setting of a host that joins a running datacenter, and replaces no other.</summary>
    internal bool IsOnAddedHost(TopologyChange change) =>
        OldHost is null && NewHost is { } host && change.Datacenter(host.Datacenter) is { IsLive: true };

    /// <summary>The texts in the new value that the old one lacks.</summary>
    public IEnumerable<string> AddedTexts => (New?.Texts() ?? []).Except(Old?.Texts() ?? []);

    /// <summary>The texts in the old value that the new one lacks.</summary>
    public IEnumerable<string> RemovedTexts => (Old?.Texts() ?? []).Except(New?.Texts() ?? []);

    /// <summary>Whether both values are lists with the same items.</summary>
    internal bool ChangesOnlyOrder =>
        Old is ListValue old && New is ListValue next && HasAllItems(old, next) && HasAllItems(next, old);

    /// <summary>Turns the change of a map, or of a list of checks, into one for each value in it.</summary>
    internal static IEnumerable<(string Path, Value? Old, Value? New)> Split(string path, Value? old, Value? next)
    {
        if (path.EndsWith(".checks", StringComparison.Ordinal))
            return SplitChecks(path, old.ListItems<MapValue>(), next.ListItems<MapValue>());
        if (old is not (null or MapValue) || next is not (null or MapValue))
            return [(path, old, next)];
        // An empty map can turn something on, as in `sidecar_service: {}`.
        if (old is MapValue { IsEmpty: true } && next is null)
            return [(path, old, next)];
        return CompareFields(old as MapValue, next as MapValue).SelectMany(f => Split($"{path}.{f.Key}", f.Old, f.New));
    }

    /// <summary>A new or a removed check is a difference as a whole. Each value of a new one is one too.</summary>
    internal static IEnumerable<(string Path, Value? Old, Value? New)> SplitChecks(
        string path,
        IEnumerable<MapValue> old,
        IEnumerable<MapValue> next
    )
    {
        foreach (var pair in Pairs.PairChecks(old, next))
        {
            if (!pair.IsSuccession)
                yield return (path, pair.Old, pair.New);
            foreach (var (key, before, after) in pair.New is null ? [] : CompareFields(pair.Old, pair.New))
                yield return ($"{path}.{key}", before, after);
        }
    }

    /// <summary>The keys whose values differ between two maps.</summary>
    internal static IEnumerable<(string Key, Value? Old, Value? New)> CompareFields(MapValue? old, MapValue? next) =>
        from key in (old?.Entries ?? []).Concat(next?.Entries ?? []).Select(entry => entry.Key).Distinct()
        where !ValueComparison.AreEqual(old?[key], next?[key])
        select (key, old?[key], next?[key]);

    private static bool HasAllItems(ListValue list, ListValue other) =>
        other.Items.All(item => list.Items.Any(own => ValueComparison.AreEqual(own, item)));
}
