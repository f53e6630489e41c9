using System.Buffers;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Compiler;

/// <summary>Formats values on one line or as JSON, without secrets.</summary>
public sealed partial class ValueText(params ImmutableArray<Compilation> compilations)
{
    /// <summary>Shorter lines of a protected file are no secret, and would hide many other values.</summary>
    private const int MinProtectedLength = 4;

    private readonly SearchValues<string> _protectedLines = SearchValues.Create(
        [
            .. from text in compilations.SelectMany(c => c.ProtectedTexts)
            from line in text.Split('\n', StringSplitOptions.TrimEntries)
            where line.Length >= MinProtectedLength && line is not ("true" or "false" or "null")
            select line,
        ],
        StringComparison.Ordinal
    );

    /// <summary>Writes a value for a report, without secrets and control characters.</summary>
    public string Format(Value value) => SafeText.Sanitize(Write(value));

    /// <summary>The lines of a string, without secrets. Any other value is one line.</summary>
    public string[] SplitLines(Value value) =>
        value is ScalarValue scalar && !IsHidden(value)
            ? FormatDocument(scalar.Text).TrimEnd().Split('\n')
            : [Format(value)];

    /// <summary>
    /// Removes secrets from an application's document. Besides what <see cref="FormatFileLine"/> hides, these are
    /// private keys in PEM, and the lines that are indented below a name that suggests a secret.
    /// </summary>
    public string FormatDocument(string document)
    {
        var lines = new List<string>();
        var indentOfSecret = int.MaxValue;
        foreach (var line in PrivateKey().Replace(Hide(document), Hidden).Split('\n'))
        {
            var indent = line.Length - line.TrimStart().Length;
            var isInSecret = indentOfSecret != int.MaxValue && (indent > indentOfSecret || indent == line.Length);
            if (isInSecret)
                continue;
            var namesSecret = NameOfValue().Matches(line).Any(name => SecretNames.IsOption(name.Groups["name"].Value));
            indentOfSecret = namesSecret ? indent : int.MaxValue;
            lines.Add(FormatFileLine(line));
        }

        return string.Join('\n', lines);
    }

    /// <summary>Removes secrets and control characters from any text.</summary>
    public string Format(string text) => SafeText.Sanitize(Hide(text));

    /// <summary>
    /// Removes secrets from a line of a host's file. There, a secret can have escapes, or come from the team's own
    /// template. So the line ends at a name that suggests a secret, at a password in a URL, or where the words of a
    /// secret begin.
    /// </summary>
    public string FormatFileLine(string line)
    {
        var end = SecretSearch.Find(line, Doubt.IsSecret).FirstOrDefault()?.Index ?? line.Length;
        if (line.AsSpan().IndexOfAny(_protectedLines) is >= 0 and var start)
            end = Math.Min(end, start);

        // Most formats double a backslash, so also look for the words with that escape undone.
        var wordsOfLine = ListWords(line).Union(ListWords(line.Replace(@"\\", @"\", StringComparison.Ordinal)));
        foreach (var name in NameOfValue().Matches(line).Where(m => SecretNames.IsOption(m.Groups["name"].Value)))
            end = Math.Min(end, name.Index + name.Length);
        foreach (var secret in compilations.SelectMany(c => c.SecretSpans))
        {
            var words = ListWords(secret.Text);
            if (words.Count > 0 && words.TrueForAll(wordsOfLine.Contains))
                end = Math.Min(end, line.IndexOf(words[0], StringComparison.Ordinal));
        }

        return Format(end == line.Length ? line : line[..end] + Hidden);
    }

    /// <summary>Converts a value to JSON, without secrets. A reference becomes <c>{ "secret": name }</c>.</summary>
    public JsonNode? ToJson(Value value) =>
        value switch
        {
            _ when IsHidden(value) => Hidden,
            ScalarValue { Kind: ScalarKind.Boolean } scalar => scalar.Text == "true",
            ScalarValue { Kind: ScalarKind.Integer } scalar
                when long.TryParse(Hide(scalar.Text), CultureInfo.InvariantCulture, out var whole) => whole,
            ScalarValue { Kind: ScalarKind.Float } scalar
                when double.TryParse(Hide(scalar.Text), CultureInfo.InvariantCulture, out var number)
                    && double.IsFinite(number) => number,
            ScalarValue { Kind: not ScalarKind.Null } scalar => Hide(scalar.Text),
            SecretValue secret => new JsonObject { ["secret"] = secret.Name },
            ListValue list => new JsonArray([.. list.Items.Select(ToJson)]),
            MapValue map => new JsonObject(
                map.Entries.Select(e => KeyValuePair.Create(Hide(e.Key), ToJson(e.Value))).DistinctBy(e => e.Key)
            ),
            ScalarValue or PendingMerge => null,
        };

    private const string Hidden = "(hidden)";

    private static List<string> ListWords(string text) => [.. WordSeparator().Split(text).Where(word => word != "")];

    private bool IsHidden(Value value) =>
        compilations.Any(c => c.SecretSpans.Contains(value.Span))
        || (value is ScalarValue scalar && scalar.Spelling.AsSpan().ContainsAny(_protectedLines));

    private string Write(Value value) =>
        IsHidden(value)
            ? Hidden
            : value switch
            {
                ScalarValue { Kind: ScalarKind.String } scalar => JsonWriter.Quote(Hide(scalar.Text)),
                ScalarValue scalar => Hide(scalar.Text),
                SecretValue secret => $"{{ secret: {secret.Name} }}",
                ListValue list => $"[{string.Join(", ", list.Items.Select(Write))}]",
                MapValue map => $"{{{string.Join(", ", map.Entries.Select(e => $"{e.Key}: {Write(e.Value)}"))}}}",
                PendingMerge => "",
            };

    private string Hide(string text)
    {
        foreach (var compilation in compilations)
            text = compilation.WithoutSecrets(text);
        return text;
    }

    [GeneratedRegex(@"(?<![\w-])(?<name>(?>[\w-]+))""?(\s*[=:>]\s*|\s+)")]
    private static partial Regex NameOfValue();

    [GeneratedRegex(@"(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*-----|\z)")]
    private static partial Regex PrivateKey();

    /// <summary>An escape of YAML, or a character that a format can escape.</summary>
    [GeneratedRegex(@"\\u\w{4}|\\x\w\w|\\.|[^A-Za-z0-9]")]
    private static partial Regex WordSeparator();
}

/// <summary>Describes where a value comes from, such as <c>prod.yml:4:27 (inventory)</c> or <c>derived</c>.</summary>
public static class OriginText
{
    public static string Describe(HostValue value)
    {
        if (value.Origins is not [var nearest, .. var others])
            return value.IsDefault ? "default" : "derived";
        return others.IsEmpty
            ? DescribeOrigin(nearest)
            : $"{DescribeOrigin(nearest)}, added to {string.Join(" and ", others.Select(DescribeOrigin))}";
    }

    private static string DescribeOrigin(Origin origin) =>
        $"{origin.Span.Path}:{origin.Span.Line}:{origin.Span.Column}"
        + (origin.Level is null ? "" : $" ({origin.Level})");
}

/// <summary>An effective value of a host, with its origin.</summary>
/// <param name="Key">Such as <c>agent.log_level</c>.</param>
public sealed record HostValue(string Key, Value Value)
{
    /// <summary>Whether the inventory doesn't set it, and it isn't derived from the topology.</summary>
    public bool IsDefault { get; init; }

    /// <summary>Whether the text needs no quotes, because it isn't a value of a configuration file.</summary>
    public bool IsWord { get; init; }

    /// <summary>
    /// The positions in the inventory, the nearest first. A list can have several, because lists can be added. Empty
    /// for derived values and defaults.
    /// </summary>
    public ImmutableArray<Origin> Origins { get; } =
    [.. ((Value as ListValue)?.AddedTo ?? []).Prepend(Value.Origin).Where(o => o.Span.Exists)];
}
