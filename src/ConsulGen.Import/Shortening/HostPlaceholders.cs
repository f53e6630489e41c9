using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Import;

/// <summary>
/// Replaces a host's own address, name and datacenter in values with <c>${address}</c>, <c>${node_name}</c> and
/// <c>${datacenter}</c>, so that more hosts share a value.
/// </summary>
internal static class HostPlaceholders
{
    /// <summary>Lists of servers, which don't depend on the host.</summary>
    private static readonly ImmutableArray<string> Joins =
    [
        "retry_join",
        "retry_join_wan",
        "start_join",
        "start_join_wan",
    ];

    public static ImmutableArray<MapValue> In(ImmutableArray<ImportedHost> hosts, ImmutableArray<MapValue> levels) =>
        [.. Replace([.. hosts.Select((host, i) => (host, (Value)levels[i]))]).Cast<MapValue>()];

    /// <summary>Replaces texts in the values of one key on several hosts.</summary>
    private static Value[] Replace((ImportedHost Host, Value Value)[] values)
    {
        if (!Array.TrueForAll(values, v => v.Value is MapValue))
        {
            var written = Array.ConvertAll(values, v => v.Value);
            // A host's address in a value certainly means the host, so it is replaced unless that makes more different
            // values. A name can be an ordinary word, so names are replaced only if that makes fewer.
            var addressed = Array.ConvertAll(values, v => v.Value.ReplaceStrings(text => WithAddress(text, v.Host)));
            var general = Array.ConvertAll(values, v =>
                v.Value.ReplaceStrings(text => WithNames(WithAddress(text, v.Host), v.Host))
            );
            if (CountDistinct(addressed) > CountDistinct(written))
                addressed = written;
            return CountDistinct(general) < CountDistinct(addressed) ? general : addressed;
        }

        var changed = values.Select(_ => new Dictionary<string, Value>(StringComparer.Ordinal)).ToArray();
        foreach (var (key, there) in CommonValues.ByKey([.. values.Select(v => (MapValue)v.Value)]))
        {
            var inner = Joins.Contains(key)
                ? [.. there.Select(t => t.Value)]
                : Replace([.. there.Select(t => (values[t.Level].Host, t.Value))]);
            for (var i = 0; i < there.Count; i++)
                changed[there[i].Level][key] = inner[i];
        }

        return [.. values.Select((v, i) => ((MapValue)v.Value).Select(e => changed[i][e.Key]))];
    }

    private static int CountDistinct(Value[] values) => values.Distinct(ValueEquality.Instance).Count();

    private static string WithAddress(string text, ImportedHost host) =>
        Address.IsIP(host.Address) ? Replaced(text, host.Address, "${address}") : text;

    private static string WithNames(string text, ImportedHost host) =>
        Replaced(Replaced(text, host.Name, "${node_name}"), host.Datacenter, "${datacenter}");

    /// <summary>
    /// Replaces only whole words, and nothing in placeholders. <c>10.0.0.10</c> doesn't contain <c>10.0.0.1</c>.
    /// </summary>
    private static string Replaced(string text, string fact, string placeholder)
    {
        var at = text.IndexOf(fact, StringComparison.Ordinal);
        if (at < 0)
            return text;
        var result = new StringBuilder();
        var done = 0;
        for (; at >= 0; at = text.IndexOf(fact, at + 1, StringComparison.Ordinal))
        {
            var end = at + fact.Length;
            if (at < done || (at > 0 && IsInWord(text[at - 1])) || (end < text.Length && IsInWord(text[end])))
                continue;
            var open = text.LastIndexOf("${", at, StringComparison.Ordinal);
            if (open >= 0 && text.IndexOf('}', open) >= end)
                continue;
            result.Append(text, done, at - done).Append(placeholder);
            done = end;
        }

        return result.Append(text, done, text.Length - done).ToString();
    }

    private static bool IsInWord(char c) => char.IsLetterOrDigit(c) || c is '.' or '_' or '$' or '{';
}

/// <summary>Escapes <c>${…}</c> in imported values, because it isn't a placeholder there.</summary>
internal static class EscapedPlaceholders
{
    public static Value Escape(Value value) =>
        value.HasPlaceholders
            ? value.ReplaceStrings(text => text.Replace("${", "$${", StringComparison.Ordinal))
            : value;
}
