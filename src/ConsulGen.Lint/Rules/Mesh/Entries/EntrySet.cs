using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>
/// Configuration entries in the order in which Consul creates them. Only the first <see cref="WrittenCount"/> of them
/// count as existing.
/// </summary>
/// <param name="isComplete">True if the cluster has no other entries, because it is new.</param>
/// <param name="hasAllProtocols">True if no other entries can set the protocol of services.</param>
internal sealed class EntrySet(IReadOnlyList<EntryFields> entries, bool isComplete, bool hasAllProtocols)
{
    private readonly Dictionary<(string Kind, string Name), int> _indexByKey = IndexByKey(entries);

    /// <summary>Number of entries that exist.</summary>
    public int WrittenCount { get; set; } = entries.Count;

    /// <summary>
    /// The position of the entry that is being checked. Help texts describe other positions relative to it.
    /// </summary>
    public SourceSpan Span { get; set; }

    /// <summary>
    /// The inventory's entries. The running cluster can have more. If the inventory has no <c>config_entries</c> at its
    /// top, another tool probably writes entries, so the protocols of services are unknown.
    /// </summary>
    public static EntrySet FromTopology(Topology topology) =>
        new(
            [.. topology.AllConfigEntries.Select(e => new EntryFields(e.Body))],
            isComplete: false,
            hasAllProtocols: !topology.ConfigEntries.IsEmpty && InventoryScope.ShowsAllObjects(topology)
        );

    /// <summary>
    /// True for entries of other Enterprise namespaces and peers, which the inventory doesn't contain.
    /// </summary>
    public static bool IsElsewhere(EntryFields fields) =>
        fields.Count("namespace", "partition", "peer", "sameness_group") > 0;

    /// <summary>An earlier entry with the same name, and the same kind or another one; null if there is none.</summary>
    public EntryFields? FindEarlier(int index, string? kind = null)
    {
        var own = KeyOf(entries[index]);
        var key = (kind ?? own.Kind, own.Name);
        return _indexByKey.TryGetValue(key, out var first) && first < index ? entries[first] : null;
    }

    public EntryFields? Find(string kind, string name) =>
        _indexByKey.TryGetValue(KeyOf(kind, name), out var index) && index < WrittenCount ? entries[index] : null;

    /// <summary>Also returns the entries after the first <see cref="WrittenCount"/>.</summary>
    public IEnumerable<EntryFields> FindAll(params string[] kinds) =>
        entries.Where(e => kinds.Contains(e.Kind) && !IsElsewhere(e));

    /// <summary>Whether an entry certainly doesn't exist. False if the running cluster may have it.</summary>
    public bool IsMissing(string kind, string name) => isComplete && Find(kind, name) is null;

    /// <summary>
    /// The protocol from the service-defaults. The proxy-defaults count only if the service has no such entry at all
    /// (recordServiceProtocol in discoverychain/compile.go). The default is tcp. Null if other entries in the running
    /// cluster may set it.
    /// </summary>
    public string? ProtocolOf(string service)
    {
        var written = Find("service-defaults", service) is { } defaults
            ? defaults["protocol"]
            : Find("proxy-defaults", "global")?.In("config")["protocol"];
        return written switch
        {
            ScalarValue { Text: { Length: > 0 } protocol } => protocol.ToLowerInvariant(),
            SecretValue => null,
            _ => hasAllProtocols || Find("service-defaults", service) is not null ? "tcp" : null,
        };
    }

    /// <summary>How to give a service a protocol: in the entry that sets it now, or in a new one.</summary>
    public string ProtocolHelp(string service, string protocol)
    {
        var name = service.Truncate();
        var word = protocol.Truncate();
        if (Find("service-defaults", service) is { Map.Span: { Exists: true } place })
            return $"If {name} uses {word}, set `protocol: {word}` in its service-defaults at {place.Describe(Span)}.";
        return $"If {name} uses {word}, add `{{ kind: service-defaults, name: {name}, protocol: {word} }}` before this "
            + "entry.";
    }

    /// <summary>Whether the service has the subset, or the running cluster may have a resolver for it.</summary>
    public bool HasSubset(string service, string subset) =>
        Find("service-resolver", service) is { } resolver
            ? resolver.In("subsets").Map.Entries.Any(s => s.Key == subset)
            : !isComplete;

    private static Dictionary<(string Kind, string Name), int> IndexByKey(IReadOnlyList<EntryFields> entries)
    {
        var indexes = new Dictionary<(string, string), int>();
        for (var i = 0; i < entries.Count; i++)
            if (!IsElsewhere(entries[i]))
                indexes.TryAdd(KeyOf(entries[i]), i);
        return indexes;
    }

    /// <summary>What identifies an entry. Consul keeps only one entry for each identity.</summary>
    public static (string Kind, string Name, string Tenancy) IdentityOf(EntryFields entry)
    {
        var (kind, name) = KeyOf(entry);
        var tenancy = string.Join(' ', Tenancy.Options(entry.Map).Order(StringComparer.Ordinal));
        return (kind, name, tenancy.ToLowerInvariant());
    }

    private static (string Kind, string Name) KeyOf(EntryFields entry) =>
        entry.Kind switch
        {
            // There is only one of each, with any name.
            "proxy-defaults" => (entry.Kind, "global"),
            "mesh" => (entry.Kind, "mesh"),
            var kind => KeyOf(kind, entry.Text("name")),
        };

    /// <summary>Consul ignores the case of names: agent/consul/state/config_entry_oss.go.</summary>
    private static (string Kind, string Name) KeyOf(string kind, string name) => (kind, name.ToLowerInvariant());
}
