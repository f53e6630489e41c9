using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Checks the types of expanded placeholders, because Consul is strict about them. Numbers become strings and the other
/// way round if the key needs it. The schema check covers values without placeholders.
/// </summary>
public sealed class ExpandedTypes(FindingBag findings)
{
    /// <param name="declared">With placeholders.</param>
    /// <param name="expanded">The same map after expansion.</param>
    /// <param name="prefix">The prefix of the map's keys in Consul's table.</param>
    public MapValue Fit(MapValue declared, MapValue expanded, string prefix)
    {
        if (ReferenceEquals(declared, expanded))
            return expanded;
        // This runs for each host, so the function is static, and gets its state as an argument.
        var state = (Types: this, Declared: declared, Prefix: prefix);
        return expanded.Select(state, static (entry, s) => s.Types.FitEntry(s.Declared, entry, s.Prefix));
    }

    private Value FitEntry(MapValue declared, Entry expanded, string prefix)
    {
        if (declared[expanded.Key] is not { } written || ReferenceEquals(written, expanded.Value))
            return expanded.Value;
        if (AgentKeys.Instance.Find(prefix, expanded.Key) is not { } key)
            return expanded.Value;
        return (written, expanded.Value) switch
        {
            (ScalarValue, _) => FitWhole(expanded.Value, key, written.Span),
            (ListValue from, ListValue to) => FitList(from, to, key),
            (MapValue from, MapValue to) => FitMap(from, to, key),
            _ => expanded.Value,
        };
    }

    private ListValue FitList(ListValue declared, ListValue expanded, AgentKey key)
    {
        if (key.Type == "list<string>")
            return FitStrings(declared, expanded);
        if (key.ChildPrefix is not { } prefix)
            return expanded;
        return EachItem(declared, expanded, FitBlock);

        Value FitBlock(Value from, Value to) => from is MapValue a && to is MapValue b ? Fit(a, b, prefix) : to;
    }

    private ListValue FitStrings(ListValue declared, ListValue expanded) =>
        EachItem(declared, expanded, (from, to) => FitItem(from, to, "string"));

    private MapValue FitMap(MapValue declared, MapValue expanded, AgentKey key)
    {
        return key.Type switch
        {
            "map<string,string>" => expanded.Select(FitString),
            "map<string,list<string>>" => expanded.Select(FitStringList),
            "object" or "object<service>" or "object<check>" => Fit(declared, expanded, key.ChildPrefix ?? ""),
            "map<string,any>" => AmbiguousValues.ReportExpanded(expanded, findings),
            _ => expanded,
        };

        Value FitString(Entry entry) =>
            declared[entry.Key] is { } written ? FitItem(written, entry.Value, "string") : entry.Value;

        Value FitStringList(Entry entry) =>
            (declared[entry.Key], entry.Value) switch
            {
                (ListValue from, ListValue to) => FitStrings(from, to),
                ({ } written, _) => FitItem(written, entry.Value, "list<string>"),
                _ => entry.Value,
            };
    }

    /// <summary>Checks a whole map or list that replaced a placeholder.</summary>
    /// <param name="inner">The key of a value in it.</param>
    private Value FitWhole(Value value, AgentKey key, SourceSpan place, string? inner = null)
    {
        if (key.ChildPrefix is not { } prefix || key.Children.IsEmpty)
            return FitType(value, key.Type, place, inner);
        var wantsList = ListType.IsList(key.Type);
        return value switch
        {
            MapValue map when key.Type == "map<string,object>" => map.Select(entry => FitBlock(entry.Value)),
            MapValue map when !wantsList => FitKeys(map, prefix, place),
            ListValue list when wantsList => list.With([.. list.Items.Select(FitBlock)]),
            _ => FitType(value, key.Type, place, inner),
        };

        Value FitBlock(Value block) =>
            block is MapValue keys ? FitKeys(keys, prefix, place) : FitType(block, "object", place);
    }

    private MapValue FitKeys(MapValue map, string prefix, SourceSpan place) =>
        map.Select(e =>
            AgentKeys.Instance.Find(prefix, e.Key) is { } key ? FitWhole(e.Value, key, place, e.Key) : e.Value
        );

    private static ListValue EachItem(ListValue from, ListValue to, Func<Value, Value, Value> fit)
    {
        ImmutableArray<Value>.Builder? changed = null;
        for (int i = 0, j = 0; i < from.Items.Length && j < to.Items.Length;)
        {
            // A placeholder can become one item, several, or none.
            var isPlaceholder = from.Items[i] is ScalarValue { HasPlaceholders: true };
            if (isPlaceholder && to.Items[j].Span != from.Items[i].Span)
            {
                i++;
                continue;
            }

            var item = fit(from.Items[i], to.Items[j]);
            if (!ReferenceEquals(item, to.Items[j]))
            {
                changed ??= to.Items.ToBuilder();
                changed[j] = item;
            }

            j++;
            if (!isPlaceholder)
                i++;
        }

        return changed is null ? to : to.With(changed.ToImmutable());
    }

    private Value FitItem(Value declared, Value expanded, string type) =>
        ReferenceEquals(declared, expanded) ? expanded : FitType(expanded, type, declared.Span);

    private Value FitType(Value value, string type, SourceSpan place, string? inner = null)
    {
        if (value is ScalarValue { Kind: ScalarKind.Null })
            return value;
        switch (type, value)
        {
            case ("list<string>", ListValue list):
                return list.With([.. list.Items.Select(i => FitType(i, "string", place, inner))]);
            case ("map<string,string>", MapValue map):
                return map.Select(e => FitType(e.Value, "string", place, inner));
            case ("map<string,list<string>>", MapValue map):
                return map.Select(e => FitType(e.Value, "list<string>", place, inner));
            case ("any" or "map<string,any>", _):
                return AmbiguousValues.ReportExpanded(value, findings);
        }

        var fits = type switch
        {
            "string" => value is ScalarValue { Kind: ScalarKind.String } or SecretValue,
            "duration" => value is ScalarValue { Kind: ScalarKind.String } duration
                && GoDuration.Seconds(duration.Text) is not null,
            "int" or "uint" => value is ScalarValue { Kind: ScalarKind.Integer },
            "float" => value is ScalarValue { Kind: ScalarKind.Integer or ScalarKind.Float },
            "bool" => value is ScalarValue { Kind: ScalarKind.Boolean },
            "list<string>" => false,
            _ => ListType.IsList(type) ? value is ListValue : value is MapValue,
        };
        if (fits)
            return value;
        if (value is ScalarValue scalar && ConvertScalar(scalar, type) is { } converted)
            return converted;
        var help = $"Write {Article(type)} here instead.";
        if (inner is not null)
            help = $"Set `{inner}` to {Article(type)}.";
        else if (place.Text.Contains("${vars.", StringComparison.Ordinal))
            help = $"Change the value of this variable in `vars` to {Article(type)}.";
        findings.Add(
            "wrong-type",
            place,
            $"{(inner is null ? "" : $"`{inner}` in ")}`{place.Text.Truncate()}` is {Describe(value)}, "
                + $"but Consul needs {Article(type)}{(inner is null ? " for this key" : "")}.",
            help
        );
        return value;
    }

    /// <summary>Converts a scalar to a type of the table of keys, such as <c>int</c>.</summary>
    /// <param name="type">Of an agent key, such as <c>uint</c>.</param>
    /// <returns>Null if the text is no value of that type.</returns>
    public static ScalarValue? ConvertScalar(ScalarValue scalar, string type)
    {
        if (type == "string")
            return Create(ScalarKind.String, scalar.Spelling);
        if (type == "bool" && scalar.Text is "true" or "false")
            return Create(ScalarKind.Boolean, scalar.Text);
        if (type is not ("int" or "uint"))
            return null;
        if (!long.TryParse(scalar.Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            return null;
        return Create(ScalarKind.Integer, number.ToString(CultureInfo.InvariantCulture));

        ScalarValue Create(ScalarKind kind, string text) => new(kind, text) { Origin = scalar.Origin };
    }

    private static string Describe(Value value) =>
        value switch
        {
            ListValue => "a list",
            MapValue => "a mapping",
            SecretValue => "a secret",
            ScalarValue { Kind: ScalarKind.String } => "a string",
            ScalarValue { Kind: ScalarKind.Boolean } => "true or false",
            _ => "a number",
        };

    private static string Article(string type) =>
        type switch
        {
            "int" or "uint" => "a whole number",
            "float" => "a number",
            "bool" => "true or false",
            "duration" => "a duration such as 10s",
            "list<string>" => "a list of strings",
            "map<string,string>" => "a mapping of strings",
            "string" => "a string",
            _ => ListType.IsList(type) ? "a list" : "a mapping",
        };
}
