namespace ConsulGen.Core;

/// <summary>The shape of a node.</summary>
public enum MermaidShape
{
    Rectangle,
    Rounded,
    Stadium,
    Hexagon,
    Cylinder,
}

/// <summary>
/// Writes a Mermaid flowchart, which GitHub and GitLab can show. Ids and classes consist of letters and digits. Labels
/// can be any text.
/// </summary>
public sealed class MermaidFlowchart
{
    private readonly StringBuilder _text = new();
    private int _depth = 1;

    /// <param name="direction"><c>TB</c> or <c>LR</c>.</param>
    public MermaidFlowchart(string direction) => _text.Line("flowchart " + Word(direction));

    public void Open(string id, string label)
    {
        Indent().Line($"subgraph {Word(id)}[{Quoted(label)}]");
        _depth++;
    }

    public void Close()
    {
        _depth--;
        Indent().Line("end");
    }

    public void Node(string id, MermaidShape shape, string cssClass, params IEnumerable<string> lines)
    {
        var (open, close) = shape switch
        {
            MermaidShape.Rounded => ("(", ")"),
            MermaidShape.Stadium => ("([", "])"),
            MermaidShape.Hexagon => ("{{", "}}"),
            MermaidShape.Cylinder => ("[(", ")]"),
            _ => ("[", "]"),
        };
        Indent().Line($"{Word(id)}{open}{Quoted(lines)}{close}{(cssClass.Length == 0 ? "" : ":::" + Word(cssClass))}");
    }

    public void Arrow(
        string from,
        string to,
        bool bothWays = false,
        bool hasHead = true,
        params IEnumerable<string> label
    )
    {
        var shaft =
            bothWays ? "<-->"
            : hasHead ? "-->"
            : "---";
        Indent().Line($"{Word(from)} {shaft}{(label.Any() ? $"|{Quoted(label)}|" : "")} {Word(to)}");
    }

    /// <param name="style">CSS properties, separated by commas.</param>
    public void Class(string name, string style) => Indent().Line($"classDef {Word(name)} {PlainWord.OneLine(style)}");

    /// <summary>The finished chart.</summary>
    public override string ToString() => _text.ToString();

    /// <summary>
    /// Escapes all special characters. Before quotes, Mermaid interprets entities, directives, HTML, Markdown and style
    /// lines.
    /// </summary>
    public static string Label(string text)
    {
        // Mermaid doesn't accept empty quotes.
        if (text.Length == 0)
            return " ";
        var label = new StringBuilder(text.Length);
        foreach (var rune in SafeText.Sanitize(text).EnumerateRunes())
            if (IsHarmless(rune))
                label.Append((char)rune.Value);
            else
                label.Append(CultureInfo.InvariantCulture, $"#{rune.Value};");
        // Mermaid removes a semicolon from lines with one of these words, a colon and a number sign.
        return label.Replace("style", "#115;tyle").Replace("classDef", "#99;lassDef").ToString();
    }

    private static bool IsHarmless(Rune rune) =>
        rune.IsAscii
        && (
            char.IsAsciiLetterOrDigit((char)rune.Value)
            || " .,:/()[]+-_=~".Contains((char)rune.Value, StringComparison.Ordinal)
        );

    private static string Quoted(params IEnumerable<string> lines) =>
        $"\"{string.Join("<br/>", lines.Select(Label))}\"";

    private static string Word(string word) =>
        PlainWord.IsMadeOf(word, "")
            ? word
            : throw new ArgumentException($"\"{word}\" is no name in a flowchart", nameof(word));

    private StringBuilder Indent() => _text.Append(' ', 2 * _depth);
}
