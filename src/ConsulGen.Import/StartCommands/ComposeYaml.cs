using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ConsulGen.Import;

/// <summary>Reads YAML with anchors, aliases and merge keys, which <see cref="YamlReader"/> rejects.</summary>
/// <remarks><see cref="MergingParser"/> expands the whole document before its caller can count anything.</remarks>
internal sealed class ComposeYaml(SourceText source)
{
    /// <summary>Nodes and characters that all aliases together can add.</summary>
    private const int MaxExpansion = 1_000_000;

    private readonly Parser _parser = new(new StringReader(source.Text));
    private readonly Dictionary<AnchorName, (YamlNode Node, long Size)> _anchors = [];
    private long _size;

    /// <summary>Null if the text isn't one mapping, has tags, or is too large or too deep.</summary>
    public YamlMapping? Read()
    {
        try
        {
            _parser.Consume<StreamStart>();
            _parser.Consume<DocumentStart>();
            var root = ReadNode(0);
            _parser.Consume<DocumentEnd>();
            return _parser.Current is StreamEnd ? root as YamlMapping : null;
        }
        catch (YamlException)
        {
            return null;
        }
        catch (Exception e)
            when (e is InvalidOperationException or ArgumentException or IndexOutOfRangeException or OverflowException)
        {
            // The parser throws these for some malformed text.
            return null;
        }
    }

    private YamlNode ReadNode(int depth)
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            if (!_anchors.TryGetValue(alias.Value, out var target))
                throw new YamlException("The alias is undefined or recursive.");
            _size += target.Size;
            return _size <= source.Text.Length + MaxExpansion
                ? target.Node
                : throw new YamlException("The aliases are too large.");
        }

        var start = _parser.Consume<NodeEvent>();
        if (depth > YamlReader.MaxDepth || !start.Tag.IsEmpty)
            throw new YamlException("The node is too deep, or has a tag.");
        var before = _size;
        _size += 1 + ((start as Scalar)?.Value.Length ?? 0);
        var span = new SourceSpan(source, (int)start.Start.Line, (int)start.Start.Column, 1);
        YamlNode node = start switch
        {
            Scalar scalar => new YamlScalar(span, scalar.Value, scalar.Style == ScalarStyle.Plain),
            SequenceStart => ReadSequence(span, depth + 1),
            _ => ReadMapping(span, depth + 1),
        };
        if (!start.Anchor.IsEmpty)
            _anchors[start.Anchor] = (node, _size - before);
        return node;
    }

    private YamlSequence ReadSequence(SourceSpan span, int depth)
    {
        var items = new List<YamlNode>();
        while (!_parser.TryConsume<SequenceEnd>(out _))
            items.Add(ReadNode(depth));
        return new YamlSequence(span, [.. items]);
    }

    /// <summary>Its own keys win, then those of the first merged mapping (yaml.org/type/merge.html).</summary>
    private YamlMapping ReadMapping(SourceSpan span, int depth)
    {
        var (own, merged) = (new List<YamlEntry>(), new List<YamlNode>());
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            var key = ReadNode(depth) as YamlScalar ?? throw new YamlException("The key isn't text.");
            var value = ReadNode(depth);
            if (key is { Text: "<<", Plain: true })
                merged.AddRange((value as YamlSequence)?.Items ?? [value]);
            else
                own.Add(new YamlEntry(key, value));
        }

        foreach (var node in merged)
            own.AddRange((node as YamlMapping)?.Entries ?? throw new YamlException("Only mappings can be merged."));
        return new YamlMapping(span, [.. own.DistinctBy(e => e.Key.Text)]);
    }
}
