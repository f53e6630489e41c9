using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>Prints a message for a position, with the line and carets below it.</summary>
internal sealed class LocationText(bool color)
{
    /// <summary>Longer lines are truncated around the position.</summary>
    private const int MaxWidth = 160;

    /// <param name="word">Such as "error".</param>
    /// <param name="tone">The word's color as ANSI codes.</param>
    public void WriteHead(
        SourceSpan span,
        string word,
        string tone,
        string rule,
        string message,
        MaskedSource? source,
        TextWriter output
    )
    {
        var place = span.Exists ? $"{SafeText.Sanitize(span.Path)}:{span.Line}:{span.Column}: " : "";
        output.WriteLine($"{Paint(place, "1")}{Paint(word, tone)} {Paint(rule, "1")}: {SafeText.Sanitize(message)}");
        if (source?.Line(span) is { } line)
            WriteSource(span, line, output);
    }

    public void WriteNote(string name, string text, TextWriter output)
    {
        var (lead, steps) = HelpSteps.Split(text);
        output.WriteLine($"  {Paint(name + ":", "36")} {SafeText.Sanitize(lead)}");
        foreach (var step in steps)
            output.WriteLine($"    - {SafeText.Sanitize(step)}");
    }

    public string Paint(string text, string tone) => color && text.Length > 0 ? $"\u001b[{tone}m{text}\u001b[0m" : text;

    private void WriteSource(SourceSpan span, string line, TextWriter output)
    {
        var column = Math.Clamp(span.Column - 1, 0, line.Length);
        var start = 0;
        if (line.Length > MaxWidth)
            start = TruncatedText.Border(line, Math.Max(0, Math.Min(column - 20, line.Length - MaxWidth)));
        var shown = SafeText.Sanitize(line[start..TruncatedText.Border(line, Math.Min(line.Length, start + MaxWidth))]);
        var length = Math.Clamp(span.Length, 1, Math.Max(1, shown.Length - (column - start)));
        var number = span.Line.ToString(CultureInfo.InvariantCulture);
        output.WriteLine($"  {Paint(number + " |", "34")} {shown}");
        output.WriteLine(
            $"  {Paint(new string(' ', number.Length) + " |", "34")} "
                + $"{new string(' ', column - start)}{Paint(new string('^', length), "31;1")}"
        );
    }
}
