using ConsulGen.Core.Formats;
using Newtonsoft.Json;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Reads a YAML tree as JSON. Instead of a line number, each token has the number of its node. The validator returns it
/// with an error, so that we find the node.
/// </summary>
internal sealed class YamlJsonReader : JsonReader, IJsonLineInfo
{
    private readonly List<YamlNode> _nodes = [];
    private readonly Dictionary<YamlNode, YamlScalar> _keys = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<YamlNode, YamlMapping> _mappings = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<YamlNode, YamlSequence> _lists = new(ReferenceEqualityComparer.Instance);
    private readonly bool _isExpanded;
    private readonly IEnumerator<(JsonToken Token, object? Value, YamlNode Node)> _tokens;

    /// <param name="isExpanded">Whether <c>${</c> is text, which the schema must not take for a placeholder.</param>
    public YamlJsonReader(YamlNode root, bool isExpanded)
    {
        _isExpanded = isExpanded;
        _tokens = Tokens(root).GetEnumerator();
        DateParseHandling = DateParseHandling.None;
        MaxDepth = null;
    }

    public int LineNumber => _nodes.Count;

    public int LinePosition => 1;

    public bool HasLineInfo() => true;

    /// <summary>The node for a number from the validator.</summary>
    public YamlNode NodeAt(int number) => _nodes[number - 1];

    /// <summary>The key of a value. Null for the root and for list items.</summary>
    public YamlScalar? KeyOf(YamlNode node) => _keys.GetValueOrDefault(node);

    /// <summary>The first mapping with this key. The parts of a range share their keys.</summary>
    public YamlMapping? MappingOf(YamlNode key) => _mappings.GetValueOrDefault(key);

    /// <summary>The keys that lead from the root to a value. Lists add none.</summary>
    public ImmutableArray<string> PathOf(YamlNode node)
    {
        if (_lists.TryGetValue(node, out var list))
            return PathOf(list);
        return KeyOf(node) is { } key ? PathOf(MappingOf(key)!).Add(key.Text) : [];
    }

    public override bool Read()
    {
        if (!_tokens.MoveNext())
            return false;
        var (token, value, node) = _tokens.Current;
        _nodes.Add(node);
        SetToken(token, value);
        return true;
    }

    private IEnumerable<(JsonToken Token, object? Value, YamlNode Node)> Tokens(YamlNode node)
    {
        switch (node)
        {
            case YamlScalar scalar:
                yield return Token(scalar);
                break;
            case YamlSequence sequence:
                yield return (JsonToken.StartArray, null, node);
                foreach (var item in sequence.Items)
                {
                    _lists[item] = sequence;
                    foreach (var token in Tokens(item))
                        yield return token;
                }

                yield return (JsonToken.EndArray, null, node);
                break;
            case YamlMapping mapping:
                yield return (JsonToken.StartObject, null, node);
                foreach (var (key, value) in mapping.Entries)
                {
                    _mappings.TryAdd(key, mapping);
                    yield return (JsonToken.PropertyName, key.Text, key);
                    _keys[value] = key;
                    foreach (var token in Tokens(value))
                        yield return token;
                }

                yield return (JsonToken.EndObject, null, node);
                break;
        }
    }

    private (JsonToken Token, object? Value, YamlNode Node) Token(YamlScalar scalar)
    {
        var (kind, text) = CoreSchema.Resolve(scalar);
        return kind switch
        {
            ScalarKind.Null => (JsonToken.Null, null, scalar),
            ScalarKind.Boolean => (JsonToken.Boolean, text == "true", scalar),
            ScalarKind.Integer => (JsonToken.Integer, long.Parse(text, CultureInfo.InvariantCulture), scalar),
            ScalarKind.Float => (JsonToken.Float, double.Parse(text, CultureInfo.InvariantCulture), scalar),
            _ => (JsonToken.String, _isExpanded ? text.Replace("${", "$(", StringComparison.Ordinal) : text, scalar),
        };
    }
}
