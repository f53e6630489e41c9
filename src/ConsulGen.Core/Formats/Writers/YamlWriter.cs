using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>Writes YAML that 1.1 and 1.2 parsers read alike.</summary>
public sealed partial class YamlWriter
{
    private const int Indent = 2;

    private readonly StringBuilder _text = new();
    private readonly bool _isForEditing;

    private YamlWriter(bool isForEditing) => _isForEditing = isForEditing;

    private int Columns => _isForEditing ? 120 : 100;

    /// <summary>
    /// Writes a value as a YAML document, with quotes wherever a reader could take a string for another type.
    /// </summary>
    /// <param name="root">A map or a list.</param>
    /// <param name="forEditing">For a file that people continue to edit: without unnecessary quotes, and with short
    /// mappings on one line. Otherwise, all strings are in double quotes.</param>
    /// <exception cref="InvalidOperationException">It contains a secret.</exception>
    public static string Write(Value root, string? comment = null, bool forEditing = false)
    {
        var writer = new YamlWriter(forEditing);
        Comments.WriteHeader(writer._text, comment);
        if (root is MapValue { IsEmpty: true } or ListValue { Items.IsEmpty: true })
            writer._text.Line(writer.Flow(root));
        else
            writer.WriteBlock(root, 0);
        return writer._text.ToString();
    }

    /// <summary>
    /// A string in double quotes. It never uses JSON's surrogate pairs, which YAML parsers don't combine.
    /// </summary>
    public static string Quote(string value) => Literal.Quote(value, Escape);

    /// <summary>Writes a map or list. The first line starts at the current position.</summary>
    private void WriteBlock(Value value, int indent)
    {
        var children = value is MapValue map
            ? map.Entries.Select(entry => (Start: Key(entry.Key) + ":", entry.Value))
            : ((ListValue)value).Items.Select(item => (Start: "-", Value: item));
        foreach (var (i, (start, child)) in children.Index())
        {
            _text.Append(' ', i > 0 ? indent : 0).Append(start);
            if (OneLine(child, indent + start.Length + 1) is { } line)
            {
                _text.Append(' ').Line(line);
                continue;
            }

            if (value is MapValue)
                _text.Line().Append(' ', indent + Indent);
            else
                _text.Append(' ');
            WriteBlock(child, indent + Indent);
        }
    }

    /// <summary>The value in flow style, or null if the value needs several lines.</summary>
    private string? OneLine(Value value, int column)
    {
        if (value is not (MapValue { IsEmpty: false } or ListValue { Items.IsEmpty: false }))
            return Flow(value);
        var isFlat = _isForEditing
            ? IsFlat(value, value is MapValue ? 0 : 1)
            : value is ListValue list && !list.Items.Any(item => item is MapValue or ListValue);
        if (!isFlat)
            return null;
        var line = Flow(value);
        return column + line.Length <= Columns ? line : null;
    }

    /// <summary>
    /// Whether the value is nested little enough for one line. A mapping in it must be empty, or an item of a list.
    /// </summary>
    private static bool IsFlat(Value value, int depth) =>
        value switch
        {
            MapValue { IsEmpty: true } => true,
            MapValue map => depth < 2 && map.Entries.All(entry => IsFlatField(entry.Value, depth + 1)),
            ListValue list => depth < 3 && list.Items.All(i => i is not ListValue && IsFlat(i, depth)),
            ScalarValue or SecretValue or PendingMerge => true,
        };

    private static bool IsFlatField(Value value, int depth) =>
        value is not MapValue { IsEmpty: false } && IsFlat(value, depth);

    private string Flow(Value value) =>
        value switch
        {
            MapValue { IsEmpty: true } => "{}",
            MapValue map => $"{{ {string.Join(", ", map.Entries.Select(e => $"{Key(e.Key)}: {Flow(e.Value)}"))} }}",
            ListValue list => $"[{string.Join(", ", list.Items.Select(Flow))}]",
            ScalarValue { Kind: ScalarKind.String } scalar => _isForEditing ? Word(scalar.Text) : Quote(scalar.Text),
            ScalarValue { Kind: ScalarKind.Integer } scalar => Numbers.Format(scalar),
            ScalarValue { Kind: ScalarKind.Float } scalar => Float(Numbers.Format(scalar)),
            ScalarValue { Kind: ScalarKind.Boolean } scalar => scalar.Text,
            ScalarValue { Kind: ScalarKind.Null } => "null",
            ScalarValue or SecretValue or PendingMerge =>
                throw new InvalidOperationException($"{value.GetType().Name} cannot be written as YAML"),
        };

    private string Key(string key)
    {
        if (_isForEditing)
            return Word(key);
        if (PlainKey().IsMatch(key) && !ReservedWord().IsMatch(key))
            return key;
        return Quote(key);
    }

    /// <summary>A string, with quotes only if it needs them.</summary>
    public static string Word(string text) =>
        PlainScalar().IsMatch(text) && !ReservedWord().IsMatch(text) ? text : Quote(text);

    private static string? Escape(char c) => c is '\ufffe' or '\uffff' ? Literal.Hex(c) : Literal.Escape(c);

    /// <summary>YAML 1.1 reads <c>1e3</c> as a string. It needs a decimal point and a sign in the exponent.</summary>
    private static string Float(string number)
    {
        var exponent = number.AsSpan().IndexOfAny('e', 'E');
        if (exponent < 0)
            return number;
        var mantissa = number[..exponent];
        var power = number[(exponent + 1)..];
        if (!mantissa.Contains('.', StringComparison.Ordinal))
            mantissa += ".0";
        return char.IsAsciiDigit(power[0]) ? $"{mantissa}e+{power}" : $"{mantissa}e{power}";
    }

    [GeneratedRegex(@"\A[a-z_][a-z0-9_]*\z")]
    private static partial Regex PlainKey();

    /// <summary>
    /// Texts that start with a letter or slash, durations, IPv4 addresses and releases, without a colon before a space.
    /// </summary>
    [GeneratedRegex(
        @"\A([A-Za-z/][A-Za-z0-9_./-]*|[0-9]+(ms|s|m|h)|[0-9]+(\.[0-9]+){2,3})\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex PlainScalar();

    /// <summary>Words that YAML 1.1 or 1.2 doesn't read as strings.</summary>
    [GeneratedRegex(
        @"\A(true|false|null|yes|no|on|off|y|n)\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex ReservedWord();
}
