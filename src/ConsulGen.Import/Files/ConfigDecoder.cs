using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>
/// Converts values to the keys and types that Consul's decoder produces. Keys can have any case (mapstructure), and a
/// block can replace a list with one block and the other way round (agent/config/config.go, lib/decode). It also
/// accepts the API's keys, such as <c>EnableTagOverride</c>, because these files are often next to the others. Unknown
/// keys are reported.
/// </summary>
internal sealed class ConfigDecoder(FindingBag findings)
{
    /// <param name="prefix">The prefix of the map's keys in Consul's table.</param>
    public MapValue Decode(MapValue map, string prefix)
    {
        var entries = new Dictionary<string, Entry>(StringComparer.Ordinal);
        foreach (var entry in map.Entries)
        {
            if (entry.Value is ScalarValue { Kind: ScalarKind.Null })
                continue;
            if (KeyOf(prefix, entry.Key) is { } key)
                entries[key.Name] = new Entry(key.Name, entry.KeySpan, Decode(entry.Value, key));
            else if (
                prefix == "check."
                && entry is { Key: "script", Value: ScalarValue script }
                && !map.Entries.Any(e => e.Key == "args")
            )
                // Consul before 1.1 ran scripts this way.
                entries["args"] = new Entry("args", entry.KeySpan, ListValue.From(["/bin/sh", "-c", script.Text]));
            else
                Report(prefix, entry);
        }

        return MapValue.Sorted(entries.Values, map.Origin);
    }

    /// <summary>The key for a name or its alias, or null if Consul doesn't have the key.</summary>
    public static AgentKey? KeyOf(string prefix, string name) =>
        AgentKeys.Instance.Find(prefix, name)
        ?? AgentKeys.Instance.ResolveAlias(prefix, name)
        ?? AgentKeys.Instance.GetChildren(prefix).FirstOrDefault(k => EntryKeys.IsSpelling(name, k.Name));

    private Value Decode(Value value, AgentKey key)
    {
        var isList = key.Type.StartsWith("list<", StringComparison.Ordinal);
        if (isList && value is not ListValue)
            value = new ListValue([value]) { Origin = value.Origin };
        else if (!isList && key.Type != "any" && value is ListValue { Items: [var only] })
            value = only;
        if (AgentKeys.PrefixOf(key) is not { } prefix || AgentKeys.Instance.GetChildren(prefix).IsEmpty)
            return Typed(value, key);
        return value switch
        {
            MapValue entries when key.Type == "map<string,object>" => entries.Select(e =>
                Unwrapped(e.Value) is MapValue inner ? Decode(inner, prefix) : e.Value
            ),
            MapValue map => Decode(map, prefix),
            ListValue list when !isList => MergeBlocks(list, key, prefix),
            ListValue list => list.With([.. list.Items.Select(i => i is MapValue inner ? Decode(inner, prefix) : i)]),
            _ => value,
        };
    }

    /// <summary>
    /// Merges repeated blocks, such as <c>ports { … }</c>. Consul refuses them, but their meaning is clear.
    /// </summary>
    private Value MergeBlocks(ListValue blocks, AgentKey key, string prefix)
    {
        if (!blocks.Items.All(i => i is MapValue))
            return blocks;
        findings.Add(
            ConfigText.FormRule,
            blocks.Span,
            $"The file has {blocks.Items.Length} blocks `{key.Name}`, but Consul accepts only one.",
            "Merge them."
        );
        return blocks.Items.Aggregate(MapValue.Empty, (joined, block) =>
            Merge.Maps(joined, Decode((MapValue)block, prefix))
        );
    }

    private static Value Unwrapped(Value value) => value is ListValue { Items: [MapValue only] } ? only : value;

    /// <summary>
    /// Converts quoted numbers and booleans, and numbers for strings. Consul refuses most of these, but their meaning
    /// is clear.
    /// </summary>
    private Value Typed(Value value, AgentKey key)
    {
        if (value is ListValue list && key.Type == "list<string>")
            return list.With([.. list.Items.Select(i => i is ScalarValue item ? AsText(item) : i)]);
        if (value is not ScalarValue scalar)
            return value;
        var typed = (key.Type, scalar.Kind) switch
        {
            ("string" or "duration", not ScalarKind.String) => AsText(scalar),
            ("int" or "uint" or "bool", ScalarKind.String) => ExpandedTypes.ConvertScalar(scalar, key.Type) ?? scalar,
            // Consul drops the fraction.
            ("int" or "uint", ScalarKind.Float)
                when double.TryParse(scalar.Text, CultureInfo.InvariantCulture, out var number)
                    && Math.Abs(number) < long.MaxValue => Whole((long)number, scalar),
            _ => scalar,
        };
        if (!ReferenceEquals(typed, scalar))
            findings.Add(
                ConfigText.FormRule,
                scalar.Span,
                $"`{key.Name}` has the wrong type: Consul expects {key.Type}.",
                null
            );
        return typed;
    }

    private static ScalarValue Whole(long number, ScalarValue written) =>
        new(ScalarKind.Integer, number.ToString(CultureInfo.InvariantCulture)) { Origin = written.Origin };

    private static ScalarValue AsText(ScalarValue scalar) =>
        scalar.Kind == ScalarKind.String
            ? scalar
            : new ScalarValue(ScalarKind.String, scalar.Text) { Origin = scalar.Origin };

    private void Report(string prefix, Entry entry)
    {
        var name = (prefix + entry.Key)
            .Replace("[]", "", StringComparison.Ordinal)
            .Replace(".*", "", StringComparison.Ordinal);
        var close = Suggestion.For(entry.Key, AgentKeys.Instance.GetChildren(prefix).Select(k => k.Name));
        findings.Add(
            ImportRules.UnknownKey,
            entry.KeySpan,
            $"Consul {ConsulVersion.Newest} has no key `{TruncatedText.Truncate(name)}`.",
            ReplacedKeys.ReplacementFor(name)
                ?? (
                    close is null
                        ? "If your Consul is newer and has this key, set it below `agent`."
                        : $"Did you mean `{close}`?"
                )
        );
    }
}
