using ConsulGen.Core.Text;

namespace ConsulGen.Core.Bundles;

/// <summary>Estimates the width of texts with the widths of DejaVu Sans, the widest of the common fonts.</summary>
internal static class TextWidth
{
    private const string Dots = "...";

    /// <summary>In pixels, rounded up.</summary>
    public static int Measure(string text, int size, bool bold = false)
    {
        var thousandths = 0;
        foreach (var rune in text.EnumerateRunes())
            thousandths += Thousandths(rune);
        return (thousandths * size * (bold ? 11 : 10) / 10_000) + 1;
    }

    /// <summary>Shortens the text if necessary.</summary>
    public static string Fit(string text, int width, int size, bool bold = false)
    {
        if (Measure(text, size, bold) <= width)
            return text;
        var fits = 0;
        for (var next = 0; next < text.Length;)
        {
            next += StringInfo.GetNextTextElementLength(text, next);
            if (Measure(text[..next] + Dots, size, bold) > width)
                break;
            fits = next;
        }

        return text[..fits] + Dots;
    }

    public static bool IsShortened(string text) => text.EndsWith(Dots, StringComparison.Ordinal);

    /// <summary>Splits the text into lines after commas, or at spaces if necessary.</summary>
    /// <param name="maxLines">The largest number of lines. The last one is shortened if necessary.</param>
    public static List<string> Wrap(string text, int width, int size, int maxLines)
    {
        var lines = new List<string>();
        var line = "";
        foreach (var piece in SplitWords(SafeText.Sanitize(text), width, size))
        {
            if (line.Length > 0 && lines.Count + 1 < maxLines && Measure((line + piece).TrimEnd(), size) > width)
            {
                lines.Add(Fit(line.TrimEnd(), width, size));
                line = "";
            }

            line += piece;
        }

        lines.Add(Fit(line.TrimEnd(), width, size));
        return lines;
    }

    /// <summary>With the spaces after them.</summary>
    private static IEnumerable<string> SplitWords(string text, int width, int size)
    {
        foreach (var part in SplitAfter(text, ", "))
            if (Measure(part.TrimEnd(), size) <= width)
                yield return part;
            else
                foreach (var word in SplitAfter(part, " "))
                    yield return word;
    }

    private static IEnumerable<string> SplitAfter(string text, string behind)
    {
        for (var from = 0; from < text.Length;)
        {
            var at = text.IndexOf(behind, from, StringComparison.Ordinal);
            var to = at < 0 ? text.Length : at + behind.Length;
            yield return text[from..to];
            from = to;
        }
    }

    private static int Thousandths(Rune rune) =>
        rune.Value switch
        {
            'i' or 'j' or 'l' => 280,
            ' ' or '.' or ',' or ':' or ';' or '\'' or '|' or '/' or '!' or 'I' or 'f' or '-' => 370,
            '(' or ')' or '[' or ']' or 't' or 'r' or '"' or '`' => 420,
            'm' or 'M' or 'W' or '%' or '@' => 980,
            'w' or 'G' or 'O' or 'Q' or 'N' or 'H' or 'U' or 'D' or '#' or '+' or '=' or '<' or '>' or '~' or '^' =>
                840,
            >= 'A' and <= 'Z' => 720,
            < 0x7f => 640,
            < 0x300 => 750,
            >= 0x1f000 => 1400,
            _ when Rune.GetUnicodeCategory(rune)
                    is UnicodeCategory.NonSpacingMark
                        or UnicodeCategory.EnclosingMark
                        or UnicodeCategory.Format => 0,
            < 0x1100 => 850,
            _ => 1050,
        };
}
