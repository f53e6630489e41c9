using System.Text.Encodings.Web;
using System.Text.Unicode;
using Fluid;
using Fluid.Filters;
using Fluid.Values;

namespace ConsulGen.Core;

/// <summary>
/// A Liquid template for a custom file. It can read only its variables, not files or the clock. Its limit is a number
/// of steps, not a time, so that the result is the same on every machine.
/// </summary>
internal sealed class Template
{
    /// <summary>The limit for one file.</summary>
    private const int MaxCharacters = 1024 * 1024;

    private const int MaxItems = Limits.Hosts;

    private static readonly FluidParser Parser = new(new FluidParserOptions { AllowFunctions = false });

    private readonly IFluidTemplate _template;
    private readonly TemplateValues _names = new();
    private readonly TemplateOptions _options;

    private Template(IFluidTemplate template, int steps)
    {
        _template = template;
        _options = new TemplateOptionsBuilder()
            .WithStrictFilters()
            .WithMaxSteps(steps)
            .WithMaxOutputSize(MaxCharacters)
            .WithMaxCollectionSize(MaxItems)
            .WithCultureInfo(CultureInfo.InvariantCulture)
            .WithTimeZone(TimeZoneInfo.Utc)
            .WithNow(() =>
                throw new FluidException("Templates can't read the time, because builds must be reproducible")
            )
            .WithJsonSerializerOptions(ValueJson.Default.Options)
            .AddFilter("json", (input, arguments, context) =>
                MiscFilters.Json(TemplateValues.Plain(input, context.Options), arguments, context)
            )
            .WithUndefined(
                (name, _) =>
                {
                    _names.Missing.Add((name, Variables));
                    return new(NilValue.Instance);
                }
            )
            .Build();
    }

    private IEnumerable<string> Variables { get; set; } = [];

    /// <summary>The template or its syntax error.</summary>
    /// <param name="steps">The limit of steps for one file.</param>
    public static (Template? Template, TemplateProblem? Problem) Parse(string text, int steps)
    {
        try
        {
            return (new Template(Parser.Parse(text), steps), null);
        }
        catch (ParseException e)
        {
            // The rest of the message repeats the position and the text.
            var message = e.Message.Split('\n')[0];
            var end = message.LastIndexOf(" at (", StringComparison.Ordinal);
            return (
                null,
                new TemplateProblem((end < 0 ? message : message[..end]).TrimEnd('.') + ".", e.Position?.Offset ?? 0, 1)
            );
        }
    }

    /// <summary>Shares a list that many files use.</summary>
    public void Share(ListValue list, string name) => _names.Share(list, name);

    /// <param name="problems">Collects problems that only occur with these values.</param>
    public string Render(string text, MapValue variables, TextEncoder? encoder, List<TemplateProblem> problems)
    {
        _names.Missing.Clear();
        Variables = variables.Entries.Select(e => e.Key);
        var context = new TemplateContext(_options, StringComparer.Ordinal);
        foreach (var variable in variables.Entries)
            context.SetValue(variable.Key, _names.Convert(variable.Value, variable.Key));
        var rendered = "";
        try
        {
            rendered = _template.Render(context, encoder ?? NullEncoder.Default);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            problems.Add(Failure(text, e));
        }

        foreach (var (path, others) in _names.Missing.DistinctBy(m => m.Path))
            problems.Add(Missing(text, path, others));
        return rendered;
    }

    private static TemplateProblem Missing(string text, string path, IEnumerable<string>? others)
    {
        var name = path[(path.LastIndexOf('.') + 1)..];
        var (said, help) = others switch
        {
            null => ("is a secret, which templates can't read", "Read it on the host instead, where it is a file."),
            { } known when !known.Any() => ("is a mapping, not text", "Use one of its keys."),
            { } known when Suggestion.For(name, known) is { } close => ("has no value", $"Did you mean `{close}`?"),
            { } known when path == name => ("has no value", $"Use one of these variables: {string.Join(", ", known)}."),
            _ => (
                "has no value",
                $"If only some hosts have it, use `{{% if {TruncatedText.Truncate(path[..^(name.Length + 1)])} "
                    + $"contains \"{TruncatedText.Truncate(name)}\" %}}`."
            ),
        };
        var at = WordIn(text, path) is >= 0 and var whole
            ? whole + path.Length - name.Length
            : Math.Max(0, WordIn(text, name));
        return new TemplateProblem(
            $"The template variable `{TruncatedText.Truncate(path)}` {said}.",
            at,
            name.Length,
            help
        );
    }

    private static TemplateProblem Failure(string text, Exception e)
    {
        var isOther = e is FileNotFoundException;
        var message = isOther ? "A template can't include another file" : e.Message.TrimEnd('.');
        // The template's name, or the quoted word in the message.
        var word =
            isOther ? e.Message
            : message.Split('\'') is [_, var named, _] ? named
            : "";
        return new TemplateProblem(
            char.ToUpperInvariant(message[0]) + message[1..] + ".",
            Math.Max(0, WordIn(text, word)),
            Math.Max(1, word.Length)
        );
    }

    /// <summary>The index of a word between braces, or -1.</summary>
    private static int WordIn(string text, string word)
    {
        for (
            var at = word.Length == 0 ? -1 : text.IndexOf(word, StringComparison.Ordinal);
            at >= 0;
            at = text.IndexOf(word, at + 1, StringComparison.Ordinal)
        )
        {
            var isComplete =
                (at == 0 || !IsPart(text[at - 1]))
                && (at + word.Length == text.Length || !IsPart(text[at + word.Length]));
            var open = text.LastIndexOf('{', at);
            if (isComplete && open > 0 && text.IndexOf('}', open, at - open) < 0)
                return at;
        }

        return -1;
    }

    private static bool IsPart(char c) => char.IsLetterOrDigit(c) || c is '_' or '-';
}

/// <param name="Offset">The index in the template's text.</param>
internal sealed record TemplateProblem(string Message, int Offset, int Length, string? Help = null);

/// <summary>Reads a template file. Paths are relative to the inventory and can't leave its directory.</summary>
public delegate TemplateSource TemplateReader(string name);

/// <param name="Text">Null if the file can't be read.</param>
/// <param name="Problem">The reason, as a sentence.</param>
public sealed record TemplateSource(SourceText? Text, string Problem = "");

/// <summary>
/// Escapes values within double quotes as the file's format needs. In formats where quotes have no meaning, values stay
/// as they are.
/// </summary>
internal sealed class QuotedEncoder : TextEncoder
{
    private static readonly QuotedEncoder Json = new(c =>
        c is '"' or '\\' || char.IsControl(c) ? $"\\u{(int)c:x4}" : null
    );

    /// <summary>In HCL, <c>${</c> starts an interpolation even within quotes.</summary>
    private static readonly QuotedEncoder Hcl = new(c =>
        c is '"' or '\\' or '$' || char.IsControl(c) ? $"\\u{(int)c:x4}" : null
    );

    private static readonly QuotedEncoder Shell = new(c => c is '"' or '\\' or '$' or '`' ? "\\" + c : null);

    private static readonly HtmlEncoder Html = HtmlEncoder.Create(UnicodeRanges.All);

    private readonly string?[] _escapes = new string?[128];

    private QuotedEncoder(Func<char, string?> escape)
    {
        for (var i = 0; i < _escapes.Length; i++)
            _escapes[i] = escape((char)i);
    }

    public override int MaxOutputCharactersPerInputCharacter => 6;

    /// <summary>Chooses the format by the file's extension.</summary>
    public static TextEncoder? For(string path) =>
        path[(path.LastIndexOf('.') + 1)..] switch
        {
            "json" or "yml" or "yaml" or "toml" => Json,
            "hcl" or "nomad" or "tf" => Hcl,
            "sh" or "bash" or "env" => Shell,
            "html" or "htm" or "xml" or "svg" => Html,
            _ => null,
        };

    public override bool WillEncode(int unicodeScalar) =>
        unicodeScalar < _escapes.Length && _escapes[unicodeScalar] is not null;

    public override unsafe int FindFirstCharacterToEncode(char* text, int textLength)
    {
        for (var i = 0; i < textLength; i++)
            if (WillEncode(text[i]))
                return i;
        return -1;
    }

    public override unsafe bool TryEncodeUnicodeScalar(
        int unicodeScalar,
        char* buffer,
        int bufferLength,
        out int numberOfCharactersWritten
    )
    {
        var escape = WillEncode(unicodeScalar) ? _escapes[unicodeScalar]! : char.ConvertFromUtf32(unicodeScalar);
        var fits = escape.AsSpan().TryCopyTo(new Span<char>(buffer, bufferLength));
        numberOfCharactersWritten = fits ? escape.Length : 0;
        return fits;
    }
}
