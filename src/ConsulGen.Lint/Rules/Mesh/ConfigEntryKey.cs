using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// <c>Validate</c> rejects unknown keys with "invalid config key", in all releases: agent/structs/config_entry.go.
/// </remarks>
internal sealed class ConfigEntryKey : LintRule
{
    /// <summary>Keys that exist at all levels of entries.</summary>
    private static readonly ImmutableArray<string> EnterpriseKeys = ["namespace", "partition"];

    /// <summary>The values of Go's <c>strconv.ParseBool</c>.</summary>
    private static readonly ImmutableArray<string> BooleanWords =
    [
        "0",
        "1",
        "F",
        "FALSE",
        "False",
        "T",
        "TRUE",
        "True",
        "f",
        "false",
        "t",
        "true",
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var written in WrittenEntry.In(topology))
            Check(written, written.Fields.Map, written.Fields.Kind + ".", report);
    }

    private static void Check(WrittenEntry written, MapValue map, string prefix, Report report)
    {
        var known = EntryKeys.Instance.GetChildren(prefix).ToList();
        // The rule invalid-config-entry reports unknown kinds.
        if (!known.Exists(k => k.Since.Include(written.Agent.Version.ClampedToNewest)))
            return;
        foreach (var entry in map.Entries)
        {
            if (known.Find(k => EntryKeys.IsSpelling(entry.Key, k.Name)) is not { } key)
                CheckUnknown(written, entry, prefix, known, report);
            else if (!key.Since.Include(written.Agent.Version.ClampedToNewest))
                ReportTooNew(written, entry, key, report);
            else if (HasUnsupportedUnderscore(entry.Key, key, written.Agent.Version))
                ReportUnderscores(written, entry, key, report);
            else if (key.IsEnterprise && !written.Agent.Version.IsEnterprise && new EntryFields(map).Has(key.Name))
                ReportEnterpriseKey(written, entry, KindOf(key), report);
            else if (ExpectedType(entry.Value, key.Type) is { } wanted)
                ReportWrongType(written, entry.Value, key, wanted, report);
            else if (key.ChildPrefix is { } inside)
                CheckInside(written, entry.Value, key, inside, report);
        }
    }

    private static bool HasUnsupportedUnderscore(string spelling, EntryKey key, ConsulVersion version) =>
        spelling.Contains('_', StringComparison.Ordinal) && key.UnderscoresSince?.Include(version) is false;

    private static void CheckInside(WrittenEntry written, Value value, EntryKey key, string inside, Report report)
    {
        IEnumerable<Value> items = value switch
        {
            MapValue map when key.Type == "map<string,object>" => map.Entries.Select(e => e.Value),
            // Consul accepts a single item instead of a list with one item, and the reverse
            // (decode.HookWeakDecodeFromSlice).
            ListValue list => list.Items,
            _ => [value],
        };
        foreach (var item in items.OfType<MapValue>())
            Check(written, item, inside, report);
    }

    /// <summary>
    /// What Consul needs instead of this value; null if it accepts the value. It also accepts numbers and booleans as
    /// strings.
    /// </summary>
    private static string? ExpectedType(Value value, string type) =>
        (value, type) switch
        {
            (SecretValue or ScalarValue { Kind: ScalarKind.Null } or ScalarValue { Text: "" }, _) => null,
            (ListValue list, _) when list.Items.Length < 2 || ListType.IsList(type) => ExpectedTypeOfItems(list, type),
            (ListValue or MapValue, "string" or "int" or "float" or "bool" or "duration") => "one value",
            (ListValue list, not "any") when list.Items.Any(i => i is ScalarValue) => "a mapping",
            (ScalarValue, "list<object>") => "a list of mappings",
            (ScalarValue, "object" or "map" or "map<string,object>") => "a mapping",
            (ScalarValue { Kind: ScalarKind.String } text, "int") when !IsInteger(text.Text) => "a whole number",
            (ScalarValue { Kind: ScalarKind.String } text, "bool") when !BooleanWords.Contains(text.Text) =>
                "true or false",
            (ScalarValue { Kind: ScalarKind.String } text, "duration") when GoDuration.Seconds(text.Text) is null =>
                "a duration such as 5s",
            _ => null,
        };

    private static string? ExpectedTypeOfItems(ListValue list, string type)
    {
        var itemType = ListType.Parse(type)?.ItemType ?? type;
        return list.Items.Select(item => ExpectedType(item, itemType)).FirstOrDefault(wanted => wanted is not null);
    }

    private static bool IsInteger(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _);

    private static void ReportWrongType(WrittenEntry written, Value value, EntryKey key, string wanted, Report report)
    {
        var given = value switch
        {
            ScalarValue scalar => $"`{scalar.Text.Truncate()}`",
            MapValue => "a mapping",
            _ => "a list",
        };
        report(
            written.Agent.SpanOf(value),
            $"{written.Refusal}, because its `{key.Name}` must be {wanted}, but is {given}.",
            wanted switch
            {
                "a mapping" => $"Write keys with values: `{key.Name}: {{ key: value }}`.",
                "a list of mappings" => $"Write a list whose items have keys: `{key.Name}: [{{ key: value }}]`.",
                _ => $"Use {wanted}.",
            }
        );
    }

    private static void ReportTooNew(WrittenEntry written, Entry entry, EntryKey key, Report report) =>
        report(
            entry.KeySpan.SpanOr(written.Agent),
            $"{written.Refusal}, because Consul {written.Agent.Version} doesn't support the key `{key.Name}` in "
                + $"{KindOf(key)} entries.",
            $"Remove it, or upgrade to Consul {key.Since.FirstAfter(written.Agent.Version)} or later."
        );

    private static void ReportUnderscores(WrittenEntry written, Entry entry, EntryKey key, Report report)
    {
        var joined = key.Name.Replace("_", "", StringComparison.Ordinal);
        report(
            entry.KeySpan.SpanOr(written.Agent),
            $"{written.Refusal}, because Consul {written.Agent.Version} doesn't allow underscores in `{key.Name}`.",
            $"Write `{joined}`."
        );
    }

    private static void CheckUnknown(
        WrittenEntry written,
        Entry entry,
        string prefix,
        List<EntryKey> known,
        Report report
    )
    {
        // Consul accepts `kind` in all entries.
        if (string.Equals(entry.Key, "kind", StringComparison.OrdinalIgnoreCase))
            return;
        var kind = prefix[..prefix.IndexOf('.', StringComparison.Ordinal)];
        // `consul config read` prints these keys, and Consul ignores them (validateUnusedKeys).
        if (entry.Key is "CreateIndex" or "ModifyIndex" && prefix == kind + ".")
            return;
        if (EnterpriseKeys.Contains(entry.Key, StringComparer.OrdinalIgnoreCase))
        {
            if (!written.Agent.Version.IsEnterprise)
                ReportEnterpriseKey(written, entry, kind, report);
            return;
        }

        var names = known
            .Where(k => k.Since.Include(written.Agent.Version.ClampedToNewest))
            .Select(k => k.Name)
            .ToList();
        var close = Suggestion.For(entry.Key, names);
        // For Enterprise and new releases, the list of keys is incomplete. Report only likely typing mistakes.
        var mayHaveMoreKeys = written.Agent.Version > EntryKeys.Instance.ReadUpTo || written.Agent.Version.IsEnterprise;
        if (close is null && mayHaveMoreKeys)
            return;
        report(
            entry.KeySpan.SpanOr(written.Agent),
            $"{written.Refusal}, because `{prefix[(kind.Length + 1)..]}{entry.Key.Truncate()}` is not a "
                + $"valid key in {kind} entries.",
            close is null ? $"Remove it. The valid keys are {string.Join(", ", names)}." : $"Did you mean `{close}`?"
        );
    }

    private static void ReportEnterpriseKey(WrittenEntry written, Entry entry, string kind, Report report) =>
        report(
            entry.KeySpan.SpanOr(written.Agent),
            $"{written.Refusal}, because `{entry.Key.Truncate()}` in {kind} entries needs Consul Enterprise.",
            $"Remove it. If you run Enterprise, set `consul.version: \"{written.Agent.Version}+ent\"`."
        );

    private static string KindOf(EntryKey key) => key.Path[..key.Path.IndexOf('.', StringComparison.Ordinal)];
}
