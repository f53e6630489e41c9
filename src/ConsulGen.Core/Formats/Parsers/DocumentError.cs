using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ConsulGen.Core.Formats;

/// <summary>The first syntax error in an application's document.</summary>
/// <param name="Line">From 1.</param>
/// <param name="IsDuplicateKey">Whether a mapping repeats a key there, which YAML forbids, and Spring rejects.</param>
public sealed record DocumentError(int Line, bool IsDuplicateKey = false)
{
    /// <summary>Deeper YAML isn't checked, because the parser's time grows with the square of the nesting.</summary>
    private const int MaxDepth = 200;

    /// <returns>Null if the text is valid JSON.</returns>
    public static DocumentError? FindInJson(string text)
    {
        try
        {
            var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(text), new() { MaxDepth = int.MaxValue });
            reader.Read();
            reader.Skip();
            reader.Read(); // This fails if anything follows the value.
            return null;
        }
        catch (JsonException e)
        {
            return new DocumentError((int)(e.LineNumber ?? 0) + 1);
        }
    }

    /// <returns>Null if the text is valid YAML. It can have several documents, or none.</returns>
    public static DocumentError? FindInYaml(string text)
    {
        var scanner = new Scanner(new StringReader(text));
        var parser = new Parser(scanner);
        try
        {
            return FindInNodes(parser);
        }
        catch (YamlException e)
        {
            return new DocumentError((int)e.Start.Line);
        }
        catch (Exception e) when (YamlReader.IsErrorWithoutPosition(e))
        {
            return new DocumentError((int)scanner.CurrentPosition.Line);
        }
    }

    /// <summary>
    /// Finds two errors that the parser doesn't report: a repeated key, and an alias without an anchor.
    /// </summary>
    /// <exception cref="YamlException">The text has another error.</exception>
    private static DocumentError? FindInNodes(Parser parser)
    {
        var unclosed = new Stack<Collection>();
        var anchors = new HashSet<AnchorName>();
        while (unclosed.Count <= MaxDepth && parser.MoveNext())
        {
            var current = parser.Current!;
            if (current is MappingEnd or SequenceEnd)
                unclosed.Pop();
            if (current is NodeEvent node)
                anchors.Add(node.Anchor);
            if (current is AnchorAlias alias && !anchors.Contains(alias.Value))
                return new DocumentError((int)current.Start.Line);
            if (current is NodeEvent or AnchorAlias && unclosed.TryPeek(out var parent))
            {
                if (parent.IsRepeatedKey(current))
                    return new DocumentError((int)current.Start.Line, IsDuplicateKey: true);
                parent.Add(current);
            }

            if (current is MappingStart or SequenceStart)
                unclosed.Push(new Collection(isMapping: current is MappingStart));
        }

        return null;
    }

    /// <summary>A mapping or a list whose end hasn't been read yet.</summary>
    private sealed class Collection(bool isMapping)
    {
        private readonly HashSet<string> _keys = [];
        private int _nodes;

        /// <summary>In a mapping, keys and values alternate.</summary>
        private bool ExpectsKey => isMapping && _nodes % 2 == 0;

        /// <summary>
        /// Whether the next event repeats a key. The merge key can be repeated, because parsers accept that.
        /// </summary>
        public bool IsRepeatedKey(ParsingEvent next) =>
            ExpectsKey && next is Scalar { Value: not "<<" } key && _keys.Contains(key.Value);

        public void Add(ParsingEvent next)
        {
            if (ExpectsKey && next is Scalar key)
                _keys.Add(key.Value);
            _nodes++;
        }
    }
}
