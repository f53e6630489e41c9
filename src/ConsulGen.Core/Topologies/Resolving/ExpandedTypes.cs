using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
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
    public MapValue Fit(MapValue declared, MapValue expanded, string prefix) =>
        ReferenceEquals(declared, expanded)
            ? expanded
            : expanded.Select((This: this, Declared: declared, Prefix: prefix), static (entry, here) =>
                here.Declared[entry.Key] is { } from && !ReferenceEquals(from, entry.Value)
                    ? here.This.Fit(from, entry.Value, AgentKeys.Instance.Find(here.Prefix, entry.Key))
                    : entry.Value
            );

    private Value Fit(Value declared, Value expanded, AgentKey? key)
    {
        if (key is null)
            return expanded;
        if (declared is ScalarValue)
            return FitWhole(expanded, key, declared.Span);
        return (declared, expanded) switch
        {
            (ListValue from, ListValue to) when key.Type == "list<string>" => EachItem(from, to, (a, b) =>
                FitItem(a, b, "string")
            ),
            (ListValue from, ListValue to) when AgentKeys.PrefixOf(key) is { } prefix => EachItem(from, to, (a, b) =>
                a is MapValue x && b is MapValue y ? Fit(x, y, prefix) : b
            ),
            (MapValue from, MapValue to) when key.Type == "map<string,string>" => to.Select(e =>
                from[e.Key] is { } value ? FitItem(value, e.Value, "string") : e.Value
            ),
            (MapValue from, MapValue to) when key.Type == "map<string,list<string>>" => to.Select(e =>
                (from[e.Key], e.Value) switch
                {
                    (ListValue a, ListValue b) => EachItem(a, b, (x, y) => FitItem(x, y, "string")),
                    ({ } value, _) => FitItem(value, e.Value, "list<string>"),
                    _ => e.Value,
                }
            ),
            (MapValue from, MapValue to) when key.Type is "object" or "object<service>" or "object<check>" => Fit(
                from,
                to,
                AgentKeys.PrefixOf(key) ?? ""
            ),
            _ => expanded,
        };
    }

    /// <summary>Checks a whole map or list that replaced a placeholder.</summary>
    /// <param name="inner">The key of a value in it.</param>
    private Value FitWhole(Value value, AgentKey key, SourceSpan place, string? inner = null)
    {
        if (AgentKeys.PrefixOf(key) is not { } prefix || AgentKeys.Instance.GetChildren(prefix).IsEmpty)
            return FitType(value, key.Type, place, inner);
        return value switch
        {
            MapValue map when !key.Type.StartsWith("list<", StringComparison.Ordinal) => key.Type
            == "map<string,object>"
                ? map.Select(e =>
                    e.Value is MapValue inner ? FitKeys(inner, prefix, place) : FitType(e.Value, "object", place)
                )
                : FitKeys(map, prefix, place),
            ListValue list when key.Type.StartsWith("list<", StringComparison.Ordinal) => list.With([
                .. list.Items.Select(i =>
                    i is MapValue inner ? FitKeys(inner, prefix, place) : FitType(i, "object", place)
                ),
            ]),
            _ => FitType(value, key.Type, place, inner),
        };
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
                return value;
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
            _ => type.StartsWith("list<", StringComparison.Ordinal) ? value is ListValue : value is MapValue,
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
    public static ScalarValue? ConvertScalar(ScalarValue scalar, string type) =>
        type switch
        {
            "string" => new ScalarValue(ScalarKind.String, scalar.Spelling) { Origin = scalar.Origin },
            "int"
            or "uint"
                when long.TryParse(
                    scalar.Text,
                    NumberStyles.AllowLeadingSign,
                    CultureInfo.InvariantCulture,
                    out var number
                ) => new ScalarValue(ScalarKind.Integer, number.ToString(CultureInfo.InvariantCulture))
                {
                    Origin = scalar.Origin,
                },
            "bool" when scalar.Text is "true" or "false" => new ScalarValue(ScalarKind.Boolean, scalar.Text)
            {
                Origin = scalar.Origin,
            },
            _ => null,
        };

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
            _ => type.StartsWith("list<", StringComparison.Ordinal) ? "a list" : "a mapping",
        };
}
