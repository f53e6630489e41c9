namespace ConsulGen.Core;

/// <summary>
/// Writes a directed graph in DOT, the language of Graphviz. Values can be any text. Names of nodes and attributes
/// can't.
/// </summary>
internal sealed class DotGraph
{
    private readonly TextBuilder _text = new();
    private int _depth = 1;

    public DotGraph(string name, params ReadOnlySpan<(string Name, string Value)> attributes)
    {
        _text.Line($"digraph {Quoted(name)} {{");
        Default("graph", attributes);
    }

    /// <summary>
    /// Sets default attributes: of the graph (<c>graph</c>), its nodes (<c>node</c>) or its arrows (<c>edge</c>).
    /// </summary>
    public void Default(string kind, params ReadOnlySpan<(string Name, string Value)> attributes)
    {
        // DOT doesn't allow the word without attributes.
        if (!attributes.IsEmpty)
            Statement(Word(kind), attributes);
    }

    /// <summary>Starts a box.</summary>
    public void Open(string id, params ReadOnlySpan<(string Name, string Value)> attributes)
    {
        Indent().Line($"subgraph {Cluster(id)} {{");
        _depth++;
        Default("graph", attributes);
    }

    public void Close()
    {
        _depth--;
        Indent().Line("}");
    }

    public void Node(string id, params ReadOnlySpan<(string Name, string Value)> attributes) =>
        Statement(Word(id), attributes);

    public void Arrow(string from, string to, params ReadOnlySpan<(string Name, string Value)> attributes) =>
        Statement($"{Word(from)} -> {Word(to)}", attributes);

    /// <summary>A box's name in attributes.</summary>
    public static string Cluster(string id) => "cluster_" + Word(id);

    /// <summary>The lines of a label.</summary>
    public static string Lines(params IEnumerable<string> lines) => string.Join('\n', lines.Select(SafeText.Sanitize));

    /// <summary>The finished graph.</summary>
    public override string ToString() => _text.Line("}").ToString();

    /// <summary>Escapes texts that Graphviz would replace, such as <c>\N</c> and <c>&amp;lt;</c>.</summary>
    public static string Quoted(string text)
    {
        var lines = text.Split('\n')
            .Select(line =>
                SafeText
                    .Sanitize(line)
                    .Replace("\\", "\\\\", StringComparison.Ordinal)
                    .Replace("\"", "\\\"", StringComparison.Ordinal)
                    .Replace("&", "&amp;", StringComparison.Ordinal)
            );
        return $"\"{string.Join("\\n", lines)}\"";
    }

    private void Statement(string subject, ReadOnlySpan<(string Name, string Value)> attributes)
    {
        Indent().Append(subject);
        for (var i = 0; i < attributes.Length; i++)
            _text
                .Append(i == 0 ? " [" : ", ")
                .Append(Word(attributes[i].Name))
                .Append('=')
                .Append(Quoted(attributes[i].Value));
        _text.Line(attributes.IsEmpty ? ";" : "];");
    }

    private static string Word(string word) =>
        PlainWord.IsMadeOf(word, "_")
            ? word
            : throw new ArgumentException($"\"{word}\" is no name in a graph", nameof(word));

    private TextBuilder Indent() => _text.Append(' ', 2 * _depth);
}
