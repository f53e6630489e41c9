using System.Diagnostics.CodeAnalysis;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Ansible's host ranges. <c>web[01:50]</c> keeps leading zeros, <c>[1:9:2]</c> has a step, and <c>[a:f]</c> counts
/// letters. Several ranges in a name give all combinations. The last range changes first.
/// </summary>
public sealed class HostRange
{
    // Texts and ranges alternate: text, range, text, range, text.
    private readonly ImmutableArray<string> _texts;
    private readonly ImmutableArray<Span> _ranges;

    private HostRange(ImmutableArray<string> texts, ImmutableArray<Span> ranges)
    {
        _texts = texts;
        _ranges = ranges;
        Count = ranges.Aggregate(1L, (product, range) => Math.Min(product * range.Count, int.MaxValue));
    }

    /// <summary>The number of names, at most <see cref="int.MaxValue"/>.</summary>
    public long Count { get; }

    /// <summary>Parses a text such as <c>web[01:20]</c>. Null if the text contains no range.</summary>
    public static HostRange? Parse(string text)
    {
        if (!text.Contains('[', StringComparison.Ordinal))
            return null;
        var texts = ImmutableArray.CreateBuilder<string>();
        var ranges = ImmutableArray.CreateBuilder<Span>();
        var literal = 0;
        for (var open = text.IndexOf('[', StringComparison.Ordinal); open >= 0; open = text.IndexOf('[', open + 1))
        {
            var close = text.IndexOf(']', open);
            if (close < 0)
                break;
            if (ParseSpan(text[(open + 1)..close]) is not { } range)
                continue;
            texts.Add(text[literal..open]);
            ranges.Add(range);
            literal = close + 1;
        }

        if (ranges.Count == 0)
            return null;
        texts.Add(text[literal..]);
        return new HostRange(texts.ToImmutable(), ranges.ToImmutable());
    }

    /// <summary>The name at an index, which must be below <see cref="Count"/>.</summary>
    public string this[int index]
    {
        get
        {
            var parts = new string[_texts.Length + _ranges.Length];
            for (var r = _ranges.Length - 1; r >= 0; r--)
            {
                parts[(2 * r) + 1] = _ranges[r][index % _ranges[r].Count];
                index /= _ranges[r].Count;
            }

            for (var t = 0; t < _texts.Length; t++)
                parts[2 * t] = _texts[t];
            return string.Concat(parts);
        }
    }

    /// <summary>
    /// Whether a value with this range gives each host of the key its own value: both have the same count. If both
    /// combine several ranges, these also need the same lengths, or hosts of one rack would get addresses of another.
    /// </summary>
    public bool CanPairWith(HostRange key) =>
        Count == key.Count && (!CombinesRanges || !key.CombinesRanges || Lengths.SequenceEqual(key.Lengths));

    private bool CombinesRanges => Lengths.Skip(1).Any();

    /// <summary>The lengths of its ranges, such as <c>2 x 3</c> for <c>r[1:2]-n[1:3]</c>.</summary>
    public string Shape => string.Join(" x ", Lengths);

    private IEnumerable<int> Lengths => _ranges.Select(r => r.Count).Where(count => count > 1);

    private static Span? ParseSpan(string text)
    {
        var parts = text.Split(':');
        if (parts.Length is < 2 or > 3)
            return null;
        var step = 1;
        if (parts.Length == 3 && (!TryNumber(parts[2], out step) || step == 0))
            return null;
        if (parts[0].Length == 1 && parts[1].Length == 1 && AreLettersOfOneCase(parts[0][0], parts[1][0]))
            return parts[0][0] <= parts[1][0] ? new Span(parts[0][0], parts[1][0], step, 0, true) : null;
        if (!TryNumber(parts[0], out var first) || !TryNumber(parts[1], out var last) || first > last)
            return null;
        return new Span(first, last, step, parts[0].Length > 1 && parts[0][0] == '0' ? parts[0].Length : 0, false);
    }

    private static bool AreLettersOfOneCase(char first, char last) =>
        (char.IsAsciiLetterLower(first) && char.IsAsciiLetterLower(last))
        || (char.IsAsciiLetterUpper(first) && char.IsAsciiLetterUpper(last));

    private static bool TryNumber(string text, out int number)
    {
        number = 0;
        return text.Length is > 0 and <= 9
            && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }

    private readonly record struct Span(int First, int Last, int Step, int Width, bool Letters)
    {
        public int Count => ((Last - First) / Step) + 1;

        public string this[int index]
        {
            get
            {
                var value = First + (index * Step);
                return Letters
                    ? ((char)value).ToString()
                    : value.ToString(CultureInfo.InvariantCulture).PadLeft(Width, '0');
            }
        }
    }
}

/// <summary>The hosts of a range. They share all blocks without a range.</summary>
/// <param name="hasLevel">Whether the hosts set anything themselves.</param>
internal sealed class RangedHost(HostEntry template, bool hasLevel, HostRange range, string key, FindingBag findings)
{
    private readonly Dictionary<string, HostRange?> _parsed = [];

    private readonly HashSet<Value> _ranged = FindRanged(template, hasLevel, range, key, findings);

    // An address with another number of values is reported, and treated as missing.
    private readonly ScalarValue? _address =
        template.Address is { } address && HostRange.Parse(address.Text) is { } own && !own.CanPairWith(range)
            ? new ScalarValue(ScalarKind.Null, "null") { Origin = address.Origin }
            : template.Address;

    public HostEntry this[int index]
    {
        get
        {
            var name = range[index];
            var level = !hasLevel
                ? template.Level
                : template.Level with
                {
                    Label = new(LevelKind.Host, name),
                    Settings = template.Level.Settings.Select(setting => At(setting.Value, index)),
                };
            return template with
            {
                Name = name,
                Level = level,
                Address = At(_address, index),
                WanAddress = At(template.WanAddress, index),
                NodeId = At(template.NodeId, index),
            };
        }
    }

    [return: NotNullIfNotNull(nameof(value))]
    private T? At<T>(T? value, int index)
        where T : Value =>
        value is not null && _ranged.Contains(value) ? (T)RangedValue.At(value, index, range, _parsed) : value;

    private static HashSet<Value> FindRanged(
        HostEntry host,
        bool hasLevel,
        HostRange range,
        string key,
        FindingBag findings
    )
    {
        Value?[] own = [host.Address, host.WanAddress, host.NodeId];
        var settings = hasLevel ? host.Level.Settings.Entries.Select(e => e.Value) : [];
        return [.. own.OfType<Value>().Concat(settings).Where(value => RangedValue.Has(value, range, key, findings))];
    }
}

/// <summary>Expands ranges in the values of a host range.</summary>
internal static class RangedValue
{
    /// <summary>Whether the value contains a range. Each one must have as many values as the key.</summary>
    public static bool Has(Value value, HostRange key, string keyText, FindingBag findings)
    {
        switch (value)
        {
            case ScalarValue { Kind: ScalarKind.String } scalar:
                if (HostRange.Parse(scalar.Text) is not { } range)
                    return false;
                if (range.CanPairWith(key))
                    return true;
                if (range.Count == key.Count)
                    findings.Add(
                        "range-mismatch",
                        scalar.Span,
                        $"The ranges in `{scalar.Text}` ({range.Shape}) and `{keyText}` ({key.Shape}) have different "
                            + "lengths.",
                        "Use ranges of the same lengths in the same order, or only one range in the value."
                    );
                else
                    findings.Add(
                        "range-mismatch",
                        scalar.Span,
                        $"`{scalar.Text}` has {Quantity.Format(range.Count, "value")}, but `{keyText}` has "
                            + $"{Quantity.Format(key.Count, "host")}.",
                        "Give both ranges the same length, so that each host gets one value."
                    );
                return false;
            case ListValue list:
                // Don't stop at the first range, because each one is checked.
                return list.Items.Aggregate(false, (has, item) => Has(item, key, keyText, findings) || has);
            case MapValue map:
                return map.Entries.Aggregate(false, (has, entry) => Has(entry.Value, key, keyText, findings) || has);
            default:
                return false;
        }
    }

    /// <param name="parsed">The results of <see cref="HostRange.Parse"/> for each text, which all hosts share.</param>
    public static Value At(Value value, int index, HostRange key, Dictionary<string, HostRange?> parsed) =>
        value.ReplaceStrings(text => Parse(text, parsed) is { } range && range.CanPairWith(key) ? range[index] : text);

    private static HostRange? Parse(string text, Dictionary<string, HostRange?> parsed) =>
        parsed.GetOrAdd(text, HostRange.Parse);
}
