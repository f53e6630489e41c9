namespace ConsulGen.Core.Bundles;

/// <summary>Writes a flowchart in Mermaid's syntax, with one line for each node and edge.</summary>
/// <remarks>IDs must come from <see cref="CreateId"/>, and users' texts in labels from <see cref="Escape"/>.</remarks>
internal sealed class MermaidFlowchart
{
    public const string Arrow = "-->";

    public const string DottedArrow = "-.->";

    public const string TwoWayArrow = "<-->";

    private readonly StringBuilder _text = new("flowchart LR\n");
    private int _depth = 1;

    /// <summary>Returns an ID that depends only on its arguments. Different names give different IDs.</summary>
    /// <param name="kind">Lower-case letters that aren't a keyword of Mermaid.</param>
    /// <param name="names">Any texts.</param>
    public static string CreateId(string kind, params ReadOnlySpan<string> names)
    {
        var id = new StringBuilder(kind);
        foreach (var name in names)
        {
            id.Append('.');
            for (var i = 0; i < name.Length; i++)
            {
                if (char.IsAsciiLetterOrDigit(name[i]) || (name[i] == '-' && IsInsideWord(name, i)))
                    id.Append(name[i]);
                else
                    id.Append(CultureInfo.InvariantCulture, $"_{(int)name[i]:x}_");
            }
        }

        return id.ToString();
    }

    /// <summary>Replaces what Mermaid could read as syntax, Markdown or HTML with codes such as <c>#34;</c>.</summary>
    public static string Escape(string text)
    {
        var escaped = new StringBuilder();
        var index = 0;
        foreach (var rune in text.EnumerateRunes())
        {
            // Spaces are escaped too, because Mermaid finds `direction TB` even between quotes.
            var character = text[index];
            if (char.IsAsciiLetterOrDigit(character) || (character is '-' or '_' or '/' && IsInsideWord(text, index)))
                escaped.Append(character);
            else
                escaped.Append(CultureInfo.InvariantCulture, $"#{rune.Value};");
            index += rune.Utf16SequenceLength;
        }

        return escaped.ToString();
    }

    /// <summary>Starts a box, which contains everything up to <see cref="EndSubgraph"/>.</summary>
    public void BeginSubgraph(string id, string title)
    {
        AddLine($"subgraph {id}[\"{title}\"]");
        _depth++;
        AddLine("direction LR");
    }

    public void EndSubgraph()
    {
        _depth--;
        AddLine("end");
    }

    /// <summary>Adds a node whose label has at least one line.</summary>
    public void AddNode(string id, params IEnumerable<string> label) => AddLine($"{id}[{Quote(label)}]");

    /// <summary>Connects two nodes or subgraphs. The label can have no lines.</summary>
    public void AddEdge(string from, string arrow, string to, params IReadOnlyList<string> label) =>
        AddLine(label.Count == 0 ? $"{from} {arrow} {to}" : $"{from} {arrow}|{Quote(label)}| {to}");

    public override string ToString() => _text.ToString();

    private static bool IsInsideWord(string text, int index) =>
        index > 0
        && index < text.Length - 1
        && char.IsAsciiLetterOrDigit(text[index - 1])
        && char.IsAsciiLetterOrDigit(text[index + 1]);

    private static string Quote(IEnumerable<string> lines) => $"\"{string.Join("<br>", lines)}\"";

    private void AddLine(string line) => _text.Append(' ', 2 * _depth).Append(line).Append('\n');
}
