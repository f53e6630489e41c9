using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>
/// Converts one file to the keys and types that Consul's decoder produces (agent/config/config.go, lib/decode). It
/// reports each form that Consul refuses, and repairs those whose meaning is clear.
/// </summary>
/// <param name="isJson">In HCL, a block is also a list with one block.</param>
/// <param name="version">Null to report only what all versions refuse.</param>
internal sealed class ConfigDecoder(FindingBag findings, bool isJson = false, ConsulVersion? version = null)
{
    /// <summary>The cause of its findings about types, for which a lint rule can have better advice.</summary>
    public const string WrongType = "type";

    /// <param name="prefix">The prefix of the map's keys in Consul's table.</param>
    public MapValue Decode(MapValue map, string prefix)
    {
        var entries = new Dictionary<string, Entry>(StringComparer.Ordinal);
        foreach (var entry in map.Entries)
        {
            if (KeyOf(prefix, entry.Key) is { } key)
            {
                CheckName(entry, key, isRepeated: entries.ContainsKey(key.Name));
                if (Decode(entry.Value, key, key.Type) is { } value)
                    entries[key.Name] = new Entry(key.Name, entry.KeySpan, value);
            }
            else if (prefix == "check." && entry is { Key: "script", Value: ScalarValue script } && map["args"] is null)
            {
                // Convert `script` to `args`, with the shell command that Consul used for it before 1.1.
                ReportForm(entry.KeySpan, "Checks have no key `script`.", ReplacedKeys.ReplacementFor("check.script"));
                entries["args"] = new Entry("args", entry.KeySpan, ListValue.From(["/bin/sh", "-c", script.Text]));
            }
            else
            {
                ReportUnknownKey(prefix, entry);
            }
        }

        return MapValue.Sorted(entries.Values, map.Origin);
    }

    /// <summary>The key for a name, its alias or its name in the API. Null if Consul doesn't have the key.</summary>
    public static AgentKey? KeyOf(string prefix, string name) =>
        AgentKeys.Instance.GetChildren(prefix).FirstOrDefault(k => k.Name == name)
        ?? AgentKeys.Instance.ResolveAlias(prefix, name)
        ?? AgentKeys.Instance.GetChildren(prefix).FirstOrDefault(k => EntryKeys.IsSpelling(name, k.Name));

    private void CheckName(Entry entry, AgentKey key, bool isRepeated)
    {
        if (!key.Aliases.Append(key.Name).Contains(entry.Key, StringComparer.OrdinalIgnoreCase))
            ReportForm(entry.KeySpan, $"Consul's files have no key `{entry.Key}`.", $"Write `{key.Name}`.");
        else if (isRepeated)
            ReportForm(entry.KeySpan, $"This block has `{key.Name}` in two spellings.", "Remove one of them.");
        else if (version is { } release && !key.IsIntroducedAtOrBefore(release.ClampedToNewest) && IsEmpty(entry.Value))
            ReportForm(entry.KeySpan, $"Consul {release} has no key `{key.Name}`.", "Remove it.");

        // Lint rules report keys that are too new, but they never see empty values. So those are reported here.
        static bool IsEmpty(Value value) => value is ScalarValue { Kind: ScalarKind.Null } or ListValue { Items: [] };
    }

    /// <param name="type">Of the key, or of its items.</param>
    /// <returns>Null if the value is the same as a missing key.</returns>
    private Value? Decode(Value value, AgentKey key, string type)
    {
        if (value is ScalarValue { Kind: ScalarKind.Null })
            return null;
        if (type == "any")
            return value;
        if (ListType.Parse(type) is { } listType)
            return DecodeList(value, key, listType.ItemType);
        if (value is ListValue list)
            return DecodeItemOf(list, key, type);
        var isMap = type.StartsWith("map<", StringComparison.Ordinal);
        var isBlock = isMap || type.Split('<')[0] is "object" or "service" or "check";
        if (value is ScalarValue scalar && !isBlock)
            return DecodeScalar(scalar, key, type);
        if (value is not MapValue map || !isBlock)
        {
            ReportWrongType(value, key, isBlock ? "a block" : type);
            return value;
        }

        if (isMap)
            return map.Select(e => Decode(e.Value, key, type["map<string,".Length..^1]) ?? EmptyText(e.Value));
        if (IsSplitByHcl(map))
            ReportForm(
                map.Span,
                $"In a .hcl file, this JSON means several blocks `{key.Name}`.",
                "Rename it to .json."
            );
        return key.Children.IsEmpty ? map : Decode(map, key.ChildPrefix!);
    }

    /// <summary>When HCL reads JSON, it repeats an object that has only objects, once for each of them.</summary>
    private static bool IsSplitByHcl(MapValue map) =>
        map is { Entries.Length: > 1, Span.Source: { } source }
        && map.Entries.All(entry => entry.Value is MapValue)
        && source.Path.EndsWith(".hcl", StringComparison.Ordinal)
        && source.Text.AsSpan().TrimStart().StartsWith('{');

    private ListValue DecodeList(Value value, AgentKey key, string itemType)
    {
        if (value is ScalarValue || (value is MapValue && isJson))
            ReportWrongType(value, key, "a list");
        var items = value is ListValue list ? list.Items : [value];
        return new ListValue([.. items.Select(i => Decode(i, key, itemType) ?? EmptyText(i))])
        {
            Origin = value.Origin,
        };
    }

    /// <summary>Decodes a list, or a repeated block, in place of one value.</summary>
    private Value? DecodeItemOf(ListValue list, AgentKey key, string type)
    {
        var takesAnyItem = version?.Has(Feature.ListOfOneIsItsItem);
        if (list.Items.IsEmpty)
        {
            if (takesAnyItem is true)
                ReportWrongType(list, key, "no list");
            return null;
        }

        if (!list.Items.All(i => i is MapValue))
        {
            if (takesAnyItem is false || list.Items is not [ScalarValue])
                ReportWrongType(list, key, "no list");
            return list.Items.Length == 1 ? Decode(list.Items[0], key, type) : list;
        }

        if (list.Items.Length > 1)
            ReportForm(
                list.Span,
                $"The file has {list.Items.Length} blocks `{key.Name}`, but Consul accepts only one.",
                "Merge them."
            );
        return list.Items.Select(block => (MapValue)Decode(block, key, type)!).Aggregate(Merge.Maps);
    }

    private ScalarValue DecodeScalar(ScalarValue scalar, AgentKey key, string type)
    {
        switch (type, scalar.Kind)
        {
            case ("string" or "duration", ScalarKind.String):
            case ("bool", ScalarKind.Boolean):
            case ("int" or "uint" or "float", ScalarKind.Integer):
            case ("float", ScalarKind.Float):
                return scalar;
            // Consul drops the fraction.
            case ("int" or "uint", ScalarKind.Float)
                when double.TryParse(scalar.Text, CultureInfo.InvariantCulture, out var number)
                    && Math.Abs(number) < long.MaxValue:
                var whole = ((long)number).ToString(CultureInfo.InvariantCulture);
                return new ScalarValue(ScalarKind.Integer, whole) { Origin = scalar.Origin };
        }

        ReportWrongType(scalar, key, type);
        var (kind, text) = type switch
        {
            "string" or "duration" => (ScalarKind.String, scalar.Text),
            "bool" when scalar.Text is "true" or "false" => (ScalarKind.Boolean, scalar.Text),
            "int" or "uint" when long.TryParse(scalar.Text, CultureInfo.InvariantCulture, out var parsed) =>
                (ScalarKind.Integer, parsed.ToString(CultureInfo.InvariantCulture)),
            _ => (scalar.Kind, scalar.Text),
        };
        return new ScalarValue(kind, text) { Origin = scalar.Origin };
    }

    /// <summary>What a null in a list or map becomes.</summary>
    private static ScalarValue EmptyText(Value written) => new(ScalarKind.String, "") { Origin = written.Origin };

    private void ReportWrongType(Value value, AgentKey key, string expected) =>
        findings.Add(
            ConfigText.FormRule,
            value.Span,
            $"`{key.Name}` has the wrong type: Consul expects {expected}.",
            cause: WrongType
        );

    private void ReportForm(SourceSpan span, string message, string? help) =>
        findings.Add(ConfigText.FormRule, span, message, help);

    private void ReportUnknownKey(string prefix, Entry entry)
    {
        var name = (prefix + entry.Key)
            .Replace("[]", "", StringComparison.Ordinal)
            .Replace(".*", "", StringComparison.Ordinal);
        var close = Suggestion.For(entry.Key, AgentKeys.Instance.GetChildren(prefix).Select(k => k.Name));
        var hint = ReplacedKeys.ReplacementFor(name) ?? (close is null ? null : $"Did you mean `{close}`?");
        var message = $"Consul has no key `{TruncatedText.Truncate(name)}`.";
        var help = hint ?? $"If your Consul is newer than {ConsulVersion.Newest} and has it, set it below `agent`.";
        findings.Add(
            new Finding(ImportRules.UnknownKey, Severity.Error, entry.KeySpan, message, help)
            {
                FileHelp = hint is null ? $"Remove it, unless your Consul is newer than {ConsulVersion.Newest}." : null,
            }
        );
    }
}
