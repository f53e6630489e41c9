using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Import;

/// <summary>
/// Merges an agent's files as Consul does (agent/config/merge.go): later scalars win, lists are appended, and blocks
/// are merged key by key.
/// </summary>
internal static class ConfigMerge
{
    /// <param name="configs">In the order of their file names, as Consul reads them.</param>
    public static MapValue Merge(IEnumerable<MapValue> configs) =>
        configs.Select(CollectDefinitions).Aggregate(MapValue.Empty, (first, second) => MergeOver(first, second, ""));

    /// <summary>
    /// Moves <c>service</c> and <c>check</c> into the lists, because later files don't replace them
    /// (agent/config/builder.go).
    /// </summary>
    private static MapValue CollectDefinitions(MapValue config) =>
        CollectDefinitions(CollectDefinitions(config, "check", "checks"), "service", "services");

    /// <summary>Moves the value of a key such as <c>service</c> to the end of the list <c>services</c>.</summary>
    public static MapValue CollectDefinitions(MapValue config, string singular, string plural)
    {
        if (config.Find(singular) is not { Value: { } single } entry)
            return config;
        var list = new ListValue([.. config[plural].ListItems<Value>(), single]) { Origin = single.Origin };
        var others = config.Without(singular, plural).Entries;
        return MapValue.Sorted(others.Add(new Entry(plural, entry.KeySpan, list)), config.Origin);
    }

    private static MapValue MergeOver(MapValue first, MapValue second, string prefix)
    {
        if (first.IsEmpty)
            return second;
        var entries = first.Entries.ToDictionary(e => e.Key, StringComparer.Ordinal);
        foreach (var entry in second.Entries)
            entries[entry.Key] = !entries.TryGetValue(entry.Key, out var known)
                ? entry
                : entry with
                {
                    Value = MergeOver(known.Value, entry.Value, prefix, entry.Key),
                };
        return MapValue.Sorted(entries.Values, first.Origin);
    }

    private static Value MergeOver(Value first, Value second, string prefix, string name)
    {
        if (first is ListValue a && second is ListValue b)
            return new ListValue([.. a.Items, .. b.Items]) { Origin = a.Origin };
        if (first is not MapValue above || second is not MapValue below || !FileMerge.MergesKeys(prefix, name))
            return second;
        if (FileMerge.FindInnerPrefix(prefix, name) is { } inner)
            return MergeOver(above, below, inner);
        // In a map with free keys, each later entry replaces the earlier one as a whole.
        return MapValue.Sorted(below.Entries.Concat(above.Without([.. below.Entries.Select(e => e.Key)]).Entries));
    }
}
