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
        foreach (var field in EntryField.ListAll(topology))
            Check(field, report);
    }

    private static void Check(EntryField field, Report report)
    {
        var (written, map, entry, _) = field;
        var version = written.Agent.Version;
        if (field.Key is not { } key)
            CheckUnknown(field, report);
        else if (!key.Since.Include(version.ClampedToNewest))
            ReportTooNew(written, entry, key, report);
        else if (HasUnsupportedUnderscore(entry.Key, key, version))
            ReportUnderscores(written, entry, key, report);
        else if (key.IsEnterprise && !version.IsEnterprise && new EntryFields(map).Has(key.Name))
            ReportEnterpriseKey(written, entry, field.Kind, report);
        else if (ExpectedType(entry.Value, key.Type) is { } wanted)
            ReportWrongType(written, entry.Value, key, wanted, report);
    }

    private static bool HasUnsupportedUnderscore(string spelling, EntryKey key, ConsulVersion version) =>
        spelling.Contains('_', StringComparison.Ordinal) && key.UnderscoresSince?.Include(version) is false;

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
            ListValue or PendingMerge => "a list",
            SecretValue => "a secret",
        };
        report(
            written.Agent.SpanOf(value),
            $"{written.Refusal}, because its `{key.Name}` must be {wanted}, but is {given}.",
            wanted switch
            {
                "a mapping" => $"Write keys with values: `{key.Name}: {{ key: value }}`.",
                "a list of mappings" => $"Write a list whose items have keys: `{key.Name}: [{{ key: value }}]`.",
                _ => $"Use {wanted}.",
            },
            condition: "type"
        );
    }

    private static void ReportTooNew(WrittenEntry written, Entry entry, EntryKey key, Report report) =>
        report(
            entry.KeySpan.SpanOr(written.Agent),
            $"{written.Refusal}, because Consul {written.Agent.Version} doesn't support the key `{key.Name}` in "
                + $"{KindOf(key)} entries.",
            $"Remove it, or upgrade to Consul {key.Since.FirstAfter(written.Agent.Version)} or later.",
            cause: key.Name,
            condition: "version"
        );

    private static void ReportUnderscores(WrittenEntry written, Entry entry, EntryKey key, Report report)
    {
        var joined = key.Name.Replace("_", "", StringComparison.Ordinal);
        report(
            entry.KeySpan.SpanOr(written.Agent),
            $"{written.Refusal}, because Consul {written.Agent.Version} doesn't allow underscores in `{key.Name}`.",
            $"Write `{joined}`.",
            cause: key.Name,
            condition: "underscores"
        );
    }

    private static void CheckUnknown(EntryField field, Report report)
    {
        var (written, _, entry, _) = field;
        if (field.IsTenancy && !written.Agent.Version.IsEnterprise)
            ReportEnterpriseKey(written, entry, field.Kind, report);
        else if (field.IsUnknown && !field.MayExist)
            report(
                entry.KeySpan.SpanOr(written.Agent),
                $"{written.Refusal}, because `{field.Path.Truncate(80)}` is not a valid key in {field.Kind} entries.",
                field.SimilarKey is { } similar
                    ? $"Did you mean `{similar}`?"
                    : $"Remove it. The valid keys are {string.Join(", ", field.ValidKeys)}.",
                condition: "unknown"
            );
    }

    private static void ReportEnterpriseKey(WrittenEntry written, Entry entry, string kind, Report report) =>
        report(
            entry.KeySpan.SpanOr(written.Agent),
            $"{written.Refusal}, because `{entry.Key.Truncate()}` in {kind} entries needs Consul Enterprise.",
            $"Remove it. If you run Enterprise, set `consul.version: \"{written.Agent.Version}+ent\"`.",
            fileHelp: FileHelps.RemoveEnterpriseKey,
            condition: "enterprise"
        );

    private static string KindOf(EntryKey key) => key.Path[..key.Path.IndexOf('.', StringComparison.Ordinal)];
}
