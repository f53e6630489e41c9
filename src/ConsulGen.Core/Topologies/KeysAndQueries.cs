using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>A key of the inventory's <c>kv</c>, in one datacenter.</summary>
/// <param name="Value">Consul stores it as UTF-8.</param>
/// <param name="IsCreatedOnce">Whether a deployment only creates it, and never compares or deletes it.</param>
public sealed record KvPair(string Datacenter, string Key, SourceSpan Span, string Value, bool IsCreatedOnce)
{
    /// <summary>The file that has the value. Null if the inventory itself has it.</summary>
    public SourceText? File { get; init; }
}

/// <summary>An entry of the inventory's <c>prepared_queries</c>, in one datacenter.</summary>
/// <param name="Definition">In the inventory's keys.</param>
public sealed record PreparedQuery(string Datacenter, string Name, MapValue Definition)
{
    /// <summary>Whether it also answers for all names that start with its name.</summary>
    public bool IsTemplate => Definition["template"] is MapValue;

    /// <summary>The body for <c>/v1/query</c>. Source: Consul's documentation "Prepared Query HTTP API".</summary>
    public MapValue ToApi() =>
        MapValue
            .InOrder(
                ("Name", ScalarValue.From(Name)),
                ("Template", Rename(Merge.Maps(TemplateType, Definition.Map("template")))),
                ("Service", Rename(Definition.Without("dns", "template"))),
                ("DNS", Rename(Definition.Map("dns")))
            )
            .Without(IsTemplate ? "" : "Template");

    /// <summary>The only type of template that Consul has.</summary>
    private static MapValue TemplateType => MapValue.Derived(("type", ScalarValue.From("name_prefix_match")));

    private static MapValue Rename(MapValue map) =>
        MapValue.InOrder(
            from entry in map.Entries
            let words = entry.Key.Split('_').Select(word => char.ToUpperInvariant(word[0]) + word[1..])
            let value = entry switch
            {
                { Key: "failover", Value: MapValue failover } => Rename(failover),
                { Key: "targets", Value: ListValue targets } => new ListValue([
                    .. targets.Items.OfType<MapValue>().Select(Rename),
                ]),
                { Key: "connect" or "nearest_n" or "only_passing" or "remove_empty_tags" } => entry.Value,
                _ => ToStrings(entry.Value),
            }
            select (entry.Key == "ttl" ? "TTL" : string.Concat(words), value)
        );

    /// <summary>
    /// Turns all scalars into strings. A placeholder can expand to a number, which Consul would reject.
    /// </summary>
    private static Value ToStrings(Value value) => value.ReplaceScalars(scalar => ScalarValue.From(scalar.Spelling));
}
