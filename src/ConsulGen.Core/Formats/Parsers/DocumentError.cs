using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ConsulGen.Core.Formats;

/// <summary>The first syntax error in an application's document.</summary>
/// <param name="Line">From 1.</param>
/// <param name="IsDuplicateKey">Whether a mapping repeats a key there, which YAML forbids, and Spring rejects.</param>
public sealed record DocumentError(int Line, bool IsDuplicateKey = false)
{
    /// <summary>The time of the parsers grows with the square of the nesting.</summary>
    private const int MaxDepth = 200;

    /// <returns>Null if the text is valid JSON.</returns>
    public static DocumentError? FindInJson(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = MaxDepth });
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
            return FindDuplicateKey(parser);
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

    /// <exception cref="YamlException">The text has another error.</exception>
    private static DocumentError? FindDuplicateKey(Parser parser)
    {
        var open = new Stack<Collection>();
        while (open.Count <= MaxDepth && parser.MoveNext())
        {
            var current = parser.Current;
            if (current is MappingEnd or SequenceEnd)
                open.Pop();
            if (current is not (NodeEvent or AnchorAlias))
                continue;
            if (open.TryPeek(out var parent))
            {
                var isKey = parent.IsMapping && parent.Nodes % 2 == 0;
                parent.Nodes++;
                // Parsers accept several merge keys.
                if (isKey && current is Scalar { Value: not "<<" } key)
                {
                    if (parent.Keys.Contains(key.Value))
                        return new DocumentError((int)key.Start.Line, IsDuplicateKey: true);
                    parent.Keys.Add(key.Value);
                }
            }

            if (current is MappingStart or SequenceStart)
                open.Push(new Collection { IsMapping = current is MappingStart });
        }

        return null;
    }

    /// <summary>A mapping or a list whose end hasn't been read yet.</summary>
    private sealed class Collection
    {
        public required bool IsMapping { get; init; }

        /// <summary>In a mapping, keys and values alternate.</summary>
        public int Nodes { get; set; }

        public HashSet<string> Keys { get; } = [];
    }
}
