using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>A node of the YAML tree, with its place.</summary>
public closed class YamlNode(SourceSpan span)
{
    public SourceSpan Span { get; } = span;

    public bool IsNull => this is YamlScalar scalar && CoreSchema.Resolve(scalar).Kind == ScalarKind.Null;

    /// <summary>Whether nothing follows the colon of its key. YAML reads that as null.</summary>
    public bool IsBlank => this is YamlScalar { Plain: true, Text: "" };
}

/// <summary>A YAML scalar as the author wrote it, before it has a type.</summary>
/// <param name="plain">Whether it has no quotes, so that its text determines its type.</param>
public sealed class YamlScalar(SourceSpan span, string text, bool plain) : YamlNode(span)
{
    public string Text { get; } = text;

    public bool Plain { get; } = plain;

    /// <summary>Whether it has Ansible's tag <c>!unsafe</c>, so that its braces are no template.</summary>
    public bool IsUnsafe { get; init; }

    /// <summary>Whether this is a key with a plus, which adds to an inherited list.</summary>
    public bool Adds { get; init; }

    /// <summary>
    /// For a key: its entries in bases, the earliest first, if a placeholder hides how they merge with its value.
    /// </summary>
    public ImmutableArray<YamlEntry> Overrides { get; init; } = [];
}

/// <summary>A YAML list with its position.</summary>
public sealed class YamlSequence(SourceSpan span, ImmutableArray<YamlNode> items) : YamlNode(span)
{
    public ImmutableArray<YamlNode> Items { get; } = items;

    /// <summary>Whether it has taken the place of a list in a file that the inventory extends.</summary>
    public bool ReplacesInherited { get; init; }
}

/// <summary>A key of a YAML mapping with its value.</summary>
public readonly record struct YamlEntry(YamlScalar Key, YamlNode Value);

/// <summary>A mapping in the order of the file. Its keys are scalars and differ.</summary>
public sealed class YamlMapping(SourceSpan span, ImmutableArray<YamlEntry> entries) : YamlNode(span)
{
    public ImmutableArray<YamlEntry> Entries { get; } = entries;

    /// <summary>Values of duplicate and overridden keys. They are ignored, but can contain secrets.</summary>
    public ImmutableArray<YamlEntry> Duplicates { get; init; } = [];

    /// <summary>
    /// The removed and overridden names of a <c>hosts</c> mapping, which ranges and <c>hosts_from</c> skip.
    /// </summary>
    public ImmutableHashSet<string> Excluded { get; init; } = [];

    /// <summary>The same mapping with other entries.</summary>
    public YamlMapping With(IEnumerable<YamlEntry> others) =>
        new(Span, [.. others]) { Duplicates = Duplicates, Excluded = Excluded };

    /// <summary>The entries and the duplicates.</summary>
    public IEnumerable<YamlEntry> Written => Duplicates.IsEmpty ? Entries : Entries.AddRange(Duplicates);

    public YamlNode? this[string key]
    {
        get
        {
            foreach (var entry in Entries)
                if (string.Equals(entry.Key.Text, key, StringComparison.Ordinal))
                    return entry.Value;
            return null;
        }
    }
}

/// <summary>
/// The types of plain scalars in YAML 1.2's core schema. <c>yes</c>, <c>on</c> and <c>012:30</c> are strings,
/// <c>0x1F</c> and <c>0o17</c> are integers. An integer with more than 64 bits is a float, which no key of Consul
/// accepts as an integer.
/// </summary>
internal static class CoreSchema
{
    /// <summary>The scalar's kind and canonical text.</summary>
    public static (ScalarKind Kind, string Text) Resolve(YamlScalar scalar)
    {
        var text = scalar.Text;
        if (!scalar.Plain)
            return (ScalarKind.String, text);
        switch (text)
        {
            case "" or "~" or "null" or "Null" or "NULL":
                return (ScalarKind.Null, "null");
            case "true" or "True" or "TRUE":
                return (ScalarKind.Boolean, "true");
            case "false" or "False" or "FALSE":
                return (ScalarKind.Boolean, "false");
        }

        if (!char.IsAsciiDigit(text[0]) && text[0] is not ('-' or '+' or '.'))
            return (ScalarKind.String, text);
        if (Integer(text) is { } integer)
            return (ScalarKind.Integer, integer.ToString(CultureInfo.InvariantCulture));
        return Float(text) is { } number ? (ScalarKind.Float, number) : (ScalarKind.String, text);
    }

    /// <summary>What an unquoted <c>yes</c>, <c>no</c>, <c>on</c> or <c>off</c> means to Ansible (YAML 1.1).</summary>
    /// <returns>Null for other scalars.</returns>
    public static bool? ReadOldBoolean(YamlScalar scalar) =>
        (scalar.Plain ? scalar.Text : "") switch
        {
            "yes" or "Yes" or "YES" or "on" or "On" or "ON" => true,
            "no" or "No" or "NO" or "off" or "Off" or "OFF" => false,
            _ => null,
        };

    private static long? Integer(string text)
    {
        if (text.StartsWith("0x", StringComparison.Ordinal))
            return
                long.TryParse(text.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hex)
                && hex >= 0
                ? hex
                : null;
        if (text.StartsWith("0o", StringComparison.Ordinal))
            return Octal(text.AsSpan(2));
        return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;
    }

    private static long? Octal(ReadOnlySpan<char> digits) =>
        digits.Length is 0 or > 20 || digits.ContainsAnyExceptInRange('0', '7')
            ? null
            : Convert.ToInt64(digits.ToString(), 8);

    private static string? Float(string text)
    {
        const NumberStyles styles =
            NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        return double.TryParse(text, styles, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value)
            ? value.ToString("R", CultureInfo.InvariantCulture)
            : null;
    }
}
