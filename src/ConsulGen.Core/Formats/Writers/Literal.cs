using System.Buffers;

namespace ConsulGen.Core.Formats;

/// <summary>Double-quoted strings with backslash escapes, for JSON, HCL 1 and YAML.</summary>
internal static class Literal
{
    private static readonly SearchValues<char> Plain = SearchValues.Create(
        " !#%&'()*+,-./0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[]^_`abcdefghijklmnopqrstuvwxyz{|}~"
    );

    /// <param name="escape">The escape sequence of a character. Null if it needs none.</param>
    public static string Quote(string value, Func<char, string?> escape)
    {
        var special = value.AsSpan().IndexOfAnyExcept(Plain);
        if (special < 0)
            return string.Concat("\"", value, "\"");
        var literal = new StringBuilder(value.Length + 16).Append('"').Append(value, 0, special);
        foreach (var c in value.AsSpan(special))
        {
            if (escape(c) is { } escaped)
                literal.Append(escaped);
            else
                literal.Append(c);
        }

        return literal.Append('"').ToString();
    }

    /// <summary>
    /// The escape sequences that all three formats share: controls, and characters that editors or parsers treat as
    /// line ends or control characters.
    /// </summary>
    public static string? Escape(char c) =>
        c switch
        {
            '"' => "\\\"",
            '\\' => "\\\\",
            '\n' => "\\n",
            '\r' => "\\r",
            '\t' => "\\t",
            _ when char.IsControl(c) || c is '\u2028' or '\u2029' or '\ufeff' => Hex(c),
            // Bidirectional controls, which change how a terminal shows the text.
            '\u061c' or '\u200e' or '\u200f' or (>= '\u202a' and <= '\u202e') or (>= '\u2066' and <= '\u2069') => Hex(
                c
            ),
            _ => null,
        };

    public static string Hex(char c) => string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
}

/// <summary>Numbers in the form that JSON, HCL 1, YAML 1.1 and YAML 1.2 all read as the same number.</summary>
internal static partial class Numbers
{
    /// <summary>
    /// Throws for numbers that not all formats have: HCL 1 reads a leading zero as octal, and JSON has no infinity.
    /// </summary>
    public static string Format(ScalarValue scalar) =>
        IsJsonNumber(scalar.Text)
            ? scalar.Text
            : throw new InvalidOperationException($"\"{scalar.Text}\" is not a number that every format can hold");

    public static bool IsJsonNumber(string text) => JsonNumber().IsMatch(text);

    /// <summary>
    /// Reads a number with a decimal point or an exponent as Go does: <c>8500.0</c> and <c>85e2</c> are the integer
    /// 8500. Null if it is infinite.
    /// </summary>
    public static ScalarValue? FromFloat(ReadOnlySpan<char> text)
    {
        // A double can't represent every integer above this.
        const double MaxExact = 1L << 53;
        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value))
            return null;
        if (!double.IsFinite(value))
            return null;
        return Math.Abs(value) <= MaxExact && Math.Truncate(value) == value
            ? new ScalarValue(ScalarKind.Integer, ((long)value).ToString(CultureInfo.InvariantCulture))
            : new ScalarValue(ScalarKind.Float, value.ToString("R", CultureInfo.InvariantCulture));
    }

    [GeneratedRegex(@"\A-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z")]
    private static partial Regex JsonNumber();
}

/// <summary>A list of scalars on one line, such as <c>["a", "b"]</c>. It is the same in JSON and HCL 1.</summary>
internal static class InlineList
{
    private const int Columns = 100;

    /// <summary>
    /// Writes a list of scalars on one line. Null if the list contains other values or doesn't fit into the line.
    /// </summary>
    /// <param name="taken">The number of columns for the rest of the line.</param>
    public static string? Format(ListValue list, Func<Value, string> scalar, int taken)
    {
        if (list.Items.Length > Columns || list.Items.Any(i => i is MapValue or ListValue))
            return null;
        var line = $"[{string.Join(", ", list.Items.Select(scalar))}]";
        return list.Items.IsEmpty || taken + line.Length <= Columns ? line : null;
    }
}
