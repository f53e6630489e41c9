using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Finds what another program fills in before Consul reads a file.</summary>
internal static partial class TemplateText
{
    public static bool IsIn(string text) => FirstIn(text) is not null;

    /// <summary>
    /// The first expression of a template or a shell in a value, such as <c>{{ datacenter }}</c> or <c>$(hostname)</c>;
    /// null if there is none. Consul itself evaluates <c>{{ GetPrivateIP }}</c> and similar functions (go-sockaddr).
    /// </summary>
    public static string? FirstIn(string value) =>
        Expression().Match(GoTemplate.RemoveCode(value)) is { Success: true } found ? found.Value : null;

    /// <summary>Such as <c>${zone}</c>, but not <c>${zone:-north}</c>.</summary>
    public static bool IsName(string expression) => PlainName().IsMatch(expression);

    /// <summary>For messages. Shows only plain names, because arguments and defaults can be secrets.</summary>
    public static string Describe(string expression) =>
        IsName(expression) ? TruncatedText.Truncate(expression) : "an expression";

    /// <summary>
    /// A word in capitals that <c>sed</c> replaces, such as <c>DATACENTER</c> at that key; or else null.
    /// </summary>
    public static string? NameIn(string value, string key)
    {
        var isInCapitals = value.Length > 3 && value.All(c => char.IsAsciiLetterUpper(c) || c == '_');
        if (!isInCapitals)
            return null;
        var needsAddress = key.EndsWith("_addr", StringComparison.Ordinal)
            || key.Contains("_join", StringComparison.Ordinal);
        var repeatsKey = Letters(value).Equals(Letters(key), StringComparison.OrdinalIgnoreCase);
        return needsAddress || repeatsKey ? value : null;

        static string Letters(string text) => text.Replace("_", "", StringComparison.Ordinal);
    }

    [GeneratedRegex(
        @"\{\{[^}]*\}\}|\{%[^%]*%\}|<%[^%]*%>" // Jinja, Go and ERB
            + @"|\$\([^)]*\)?|[$#]\{[^}]*\}|\$[\w@]+|(?<!\()`[^`()]+`(?![,)])|%\(\w+\)s" // shells, Ruby and supervisor
            + @"|^<[^<>]+>$|^\[[A-Za-z][^\]:]*\]$|__[A-Z_]+__|^[@%]+\w+[@%]+$", // marks for sed, or for a person
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Expression();

    [GeneratedRegex(@"^[^\w'""]*(?:\w[\w.]*|@)[\s})\]>%@`]*$|^[\[<][A-Za-z ]+[\]>]$")]
    private static partial Regex PlainName();
}
