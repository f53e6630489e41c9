using System.Diagnostics;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using NJsonSchema;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Reads the value of a placeholder as if the author had written it there. It becomes YAML again, and passes the same
/// schema and the same <see cref="ValueReader"/>. Not thread-safe.
/// </summary>
internal sealed class PlaceholderValueReader(FindingBag findings)
{
    private readonly ValueReader _reader = new(findings);
    private readonly HashSet<(JsonSchema Schema, string Shape, bool IsExpanded)> _validShapes = [];
    private readonly Dictionary<(Value Value, SourceSpan Placeholder, ValuePlace Place), Value?> _collections = [];

    /// <summary>The place from which all others are reached.</summary>
    public ValuePlace Level => field ??= ValuePlace.CreateLevel();

    /// <param name="origin">That of the placeholder. The result has it too, but the values in it keep theirs.</param>
    /// <param name="isExpanded">False if the value can still contain placeholders.</param>
    /// <returns>
    /// Null for a whole setting of the wrong type, which is left out like a written one. At the place of an item, a
    /// list stands for several items.
    /// </returns>
    public Value? Read(Value value, Origin origin, ValuePlace place, bool isExpanded)
    {
        // A shortcut for the most common case, such as an address in a URL.
        if (value is ScalarValue { Kind: ScalarKind.String } text && IsPlainText(text.Text, place))
            return value.Span.Via == origin.Span.Via && value.Origin == origin
                ? value
                : new ScalarValue(ScalarKind.String, text.Text) { Origin = origin, IsUnsafe = text.IsUnsafe };
        return value is ScalarValue
            ? ReadAsYaml(value, origin, place, isExpanded)
            : _collections.GetOrAdd((value, origin.Span, place), _ => ReadAsYaml(value, origin, place, isExpanded));
    }

    /// <summary>Checks a mapping of a base, which the schema check hasn't seen below a placeholder.</summary>
    public void Check(MapValue map, ValuePlace place) =>
        Validate(ToYaml(map, map.Span, place), place, isExpanded: false);

    private static bool IsPlainText(string text, ValuePlace place) =>
        place is { TakesAnyText: true, Path.Length: > 1 }
        && ForbiddenCharacters.IndexIn(text, allowLineFeed: false) < 0;

    private Value? ReadAsYaml(Value value, Origin origin, ValuePlace place, bool isExpanded)
    {
        var isSpliced = value is ListValue && place.IsListItem;
        if (isSpliced)
            place = place.Parent!;
        var node = ToYaml(value, origin.Span, place, isSpliced);
        if (node is YamlMapping directives && place.Path is ["nginx"] or ["nginx", _])
            node = YamlOverride.AddAccessOrder(directives);
        Validate(node, place, isExpanded);
        AmbiguousValues.ReportNumbers(place.Wrap(node), findings);
        if (place.Path[^1] is not { } key)
            return _reader.Read(node, origin.Level, place.Rules);
        var entry = new YamlEntry(new(origin.Span, key, plain: false), node);
        if (place.Path.Length > 1 || LevelKey.Find(key) is not { } setting)
            return _reader.Read(entry, origin.Level, place.Rules);
        return _reader.Setting(entry, setting, origin.Level);
    }

    private void Validate(YamlNode node, ValuePlace place, bool isExpanded)
    {
        if (place.Schema is not { } schema || findings.IsFull)
            return;
        var shape = (schema, SchemaSample.DescribeShape(node, schema), isExpanded);
        if (_validShapes.Contains(shape))
            return;
        var mistakes = new FindingBag();
        if (SchemaValidator.Validate(node, place, isExpanded, mistakes))
            _validShapes.Add(shape);
        // Other places can use the variable too, so it isn't changed automatically.
        mistakes.Replace(finding => finding with { Fix = null });
        findings.Add(mistakes);
    }

    /// <param name="isSpliced">Whether the items of a list take the place of the placeholder.</param>
    private static YamlNode ToYaml(Value value, SourceSpan span, ValuePlace place, bool isSpliced = false)
    {
        var owner = span.Via is { } source ? source with { Span = SourceSpan.None } : null;
        return value switch
        {
            ScalarValue scalar => new YamlScalar(span, scalar.Spelling, plain: !IsText(scalar, place))
            {
                IsUnsafe = scalar.IsUnsafe,
            },
            ListValue list => new YamlSequence(span, [.. list.Items.Select(ConvertItem)]),
            // The order of the file matters for nginx's access rules.
            MapValue map => new YamlMapping(
                span,
                [.. map.Entries.OrderBy(e => e.KeySpan, SourceOrder.Instance).Select(e => ConvertEntry(e, e.Value))]
            ),
            SecretValue secret => new YamlMapping(
                span,
                [new(new(span, "secret", plain: false), new YamlScalar(span, secret.Name, plain: false))]
            ),
            PendingMerge => throw new UnreachableException("Expansion merges these values first."),
        };

        SourceSpan Locate(SourceSpan own) => own.Exists ? own with { Via = own.Via ?? owner } : span;

        YamlNode ConvertItem(Value item) =>
            isSpliced && item is ScalarValue { Span.Exists: true }
                ? ToYaml(item, span with { Via = new(item.Span, owner?.Host ?? item.Origin.Level?.Host) }, place.Items)
                : ToYaml(item, Locate(item.Span), place.Items);

        YamlEntry ConvertEntry(Entry entry, Value inner)
        {
            var layers = ListLayers(inner).ToList();
            var key = new YamlScalar(Locate(entry.KeySpan), entry.Key, plain: false)
            {
                Adds = layers[^1] is ListValue { Adds: true },
                Overrides = [.. layers.SkipLast(1).Select(layer => ConvertEntry(entry, layer))],
            };
            return new YamlEntry(key, ToYaml(layers[^1], Locate(layers[^1].Span), place[entry.Key]));
        }
    }

    private static IEnumerable<Value> ListLayers(Value value) =>
        value is PendingMerge merge ? ListLayers(merge.Above).Concat(ListLayers(merge.Below)) : [value];

    /// <summary>
    /// Whether a scalar counts as a text at a place. Exports often have <c>"80"</c> for a number and <c>"true"</c> for
    /// a boolean, and one variable can serve as a port and as a tag.
    /// </summary>
    private static bool IsText(ScalarValue scalar, ValuePlace place)
    {
        if (scalar.Kind != ScalarKind.String)
            return scalar.Kind != ScalarKind.Null
                && place.Path[0] is "agent" or "services"
                && !place.Allows(JsonObjectType.Integer | JsonObjectType.Number | JsonObjectType.Boolean)
                && place.AllowsText(scalar.Spelling);
        var wanted = CoreSchema.Resolve(new YamlScalar(scalar.Span, scalar.Text, plain: true)).Kind switch
        {
            ScalarKind.Boolean => JsonObjectType.Boolean,
            ScalarKind.Integer => JsonObjectType.Integer | JsonObjectType.Number,
            ScalarKind.Float => JsonObjectType.Number,
            _ => JsonObjectType.None,
        };
        return !place.Allows(wanted) || place.AllowsText(scalar.Text);
    }
}
