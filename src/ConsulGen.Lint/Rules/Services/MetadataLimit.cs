using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class MetadataLimit : LintRule
{
    private const int MaxPairs = 64;
    private const int LongestKey = 128;
    private const string Reserved = "consul-";
    private const int LongestValue = 512;

    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
        {
            Check("node_meta", defined.Agent.Config.Find("node_meta"), defined.Agent, report, null);
            foreach (var service in defined.Services)
                Check(
                    "meta",
                    service.Find("meta"),
                    defined.Agent,
                    report,
                    service.Text("kind") == "mesh-gateway" ? MeshGateways.FederationKey : null
                );
        }
    }

    /// <param name="allowedKey">A key that Consul itself uses, and that is allowed.</param>
    private static void Check(string name, Entry? entry, Agent agent, Report report, string? allowedKey)
    {
        if (entry is not { Value: MapValue meta } place)
            return;
        if (meta.Entries.Length > MaxPairs)
            report(
                place.KeySpan.SpanOr(agent),
                $"The agent doesn't start, because `{name}` has {meta.Entries.Length} keys. The limit is {MaxPairs}.",
                "Remove some keys.",
                condition: "count"
            );
        foreach (var pair in meta.Entries)
        {
            if (!KeyPlaceholder.IsIn(pair.Key) && pair.Key != allowedKey && FindProblem(pair.Key) is { } problem)
                report(
                    pair.KeySpan.SpanOr(agent),
                    $"The agent doesn't start, because the key `{pair.Key.Truncate()}` in `{name}` {problem}.",
                    SuggestKey(pair.Key),
                    condition: "key"
                );
            var length = pair.Value is ScalarValue value ? Encoding.UTF8.GetByteCount(value.Text) : 0;
            if (length > LongestValue)
                report(
                    pair.Value.Span.SpanOr(agent),
                    $"The agent doesn't start, because `{name}.{pair.Key}` has {length} bytes. The limit is "
                        + $"{LongestValue}.",
                    "Shorten the value, or store it in Consul's key-value store.",
                    condition: "length"
                );
        }
    }

    private static string? FindProblem(string key) =>
        key switch
        {
            "" => "is empty",
            { Length: > LongestKey } => "is longer than 128 characters",
            _ when key.StartsWith(Reserved, StringComparison.Ordinal) => $"begins with `{Reserved}`, which is reserved",
            _ when !PlainWord.IsMadeOf(key, "-_") => "contains special characters",
            _ => null,
        };

    private static string SuggestKey(string key)
    {
        if (key == MeshGateways.FederationKey)
            return "Remove the key. Consul allows it only for a service with `kind: mesh-gateway`.";
        if (key.StartsWith(Reserved, StringComparison.Ordinal))
            return $"Use a key that doesn't begin with `{Reserved}`.";
        return "Use up to 128 letters, digits, `-` and `_`.";
    }
}
