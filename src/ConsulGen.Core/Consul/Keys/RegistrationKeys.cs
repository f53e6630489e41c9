using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Consul;

/// <summary>
/// Converts the keys of a service for <c>PUT /v1/agent/service/register</c>, such as <c>enable_tag_override</c> to
/// <c>EnableTagOverride</c>. The API ignores case, but accepts few names with underscores
/// (agent/structs/service_definition.go, check_type.go).
/// </summary>
internal static class RegistrationKeys
{
    /// <summary>
    /// The defaults of a configuration file. They are added, because the API reads a missing weight as 0 (Consul 1.12
    /// to 1.21).
    /// </summary>
    private static readonly MapValue DefaultWeights = MapValue.Derived(
        ("passing", ScalarValue.From(1)),
        ("warning", ScalarValue.From(1))
    );

    public static MapValue Rename(MapValue definition) => Renamed(definition, "service.");

    private static MapValue Renamed(MapValue map, string prefix) =>
        MapValue.Sorted(
            map.Entries.Select(e => new Entry(
                NameOf(e.Key, prefix),
                e.KeySpan,
                ConvertChildren(AgentKeys.Instance.Find(prefix, e.Key), AddDefaultWeights(e))
            )),
            map.Origin
        );

    private static Value AddDefaultWeights(Entry entry) =>
        entry is { Key: "weights", Value: MapValue weights } ? Merge.Maps(DefaultWeights, weights) : entry.Value;

    /// <summary>Keys that users choose keep their names.</summary>
    private static Value ConvertChildren(AgentKey? key, Value value) =>
        key is null || key.ChildPrefix is not { } prefix
            ? value
            : value switch
            {
                MapValue map when key.Type == "map<string,object>" => map.Select(e =>
                    e.Value is MapValue inner ? Renamed(inner, prefix) : e.Value
                ),
                MapValue map => Renamed(map, prefix),
                ListValue list => list.With([
                    .. list.Items.Select(i => i is MapValue inner ? Renamed(inner, prefix) : i),
                ]),
                ScalarValue or SecretValue or PendingMerge => value,
            };

    private static string NameOf(string key, string prefix) =>
        (prefix, key) switch
        {
            ("check.", "id") => "CheckID",
            ("check.", "args") => "ScriptArgs",
            _ => string.Concat(key.Split('_').Select(Word)),
        };

    private static string Word(string word) =>
        word switch
        {
            "id" or "http" or "tcp" or "udp" or "ttl" or "tls" or "grpc" => word.ToUpperInvariant(),
            "" => "",
            _ => char.ToUpperInvariant(word[0]) + word[1..],
        };
}
