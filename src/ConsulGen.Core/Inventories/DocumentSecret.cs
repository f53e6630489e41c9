namespace ConsulGen.Core.Inventories;

/// <summary>A secret in an application's document, such as a password in YAML, JSON or a properties file.</summary>
/// <param name="Line">From 1.</param>
/// <param name="Text">The secret, up to a space, quote or backslash. Messages must never show it.</param>
public sealed partial record DocumentSecret(int Line, string Text)
{
    private const int MinLength = 4;

    /// <summary>A value that starts with one of these is encrypted, or stands for another value.</summary>
    private static readonly string[] PlaceholderStarts = ["${", "$(", "#{", "{{", "%(", "{cipher}", "ENC("];

    /// <summary>Without quotes, these start a mapping, a list, a comment, an alias, an anchor or a tag.</summary>
    private static readonly char[] SyntaxStarts = ['{', '[', '#', '*', '&', '!'];

    /// <summary>Finds at most one in each line. It needs no valid syntax, and skips comments.</summary>
    public static IEnumerable<DocumentSecret> Find(string document)
    {
        foreach (var (index, line) in document.Split('\n').Index())
            if (FindStart(Comment().Replace(line, "")) is { } start)
                yield return new DocumentSecret(index + 1, line[start..].Split(' ', '"', '\'', '\\', '\r')[0]);
    }

    /// <summary>The index at which the line's first secret starts. Null if it has none.</summary>
    public static int? FindStart(string line)
    {
        var inUrlOrPem = PrivateKeyOrPasswordInUrl().Match(line);
        var end = inUrlOrPem.Success ? inUrlOrPem.Index : line.Length;
        foreach (Match setting in Setting().Matches(line))
        {
            var value = setting.Groups["value"];
            var isQuoted = setting.Groups["quote"].Success;
            if (value.Index < end && IsSecretName(setting.Groups["name"].Value) && IsSecret(value.Value, isQuoted))
                return value.Index;
        }

        return inUrlOrPem.Success ? inUrlOrPem.Index : null;
    }

    /// <summary>Checks only the last two parts of a dotted name, because the whole name can be too long.</summary>
    private static bool IsSecretName(string name) => SecretNames.IsName(string.Join('.', name.Split('.').TakeLast(2)));

    private static bool IsSecret(string value, bool isQuoted)
    {
        if (PlaceholderStarts.Any(start => value.StartsWith(start, StringComparison.Ordinal)))
            return false;
        if (!isQuoted && SyntaxStarts.Contains(value[0]))
            return false;
        // These marks start a block of YAML, whose lines are the secret.
        if (!isQuoted && value is ['|' or '>', ..])
            return true;
        return value.Length >= MinLength && !OrdinaryValue().IsMatch(value);
    }

    /// <summary>
    /// A name with its value. The value is in a lookahead, so that settings inside it match too, as in a JDBC URL.
    /// </summary>
    [GeneratedRegex(
        """
        (?<![\w.-]|\$\{) (?<name>(?>[\w.-]+)) ["']? [ \t]* [:=] [ \t]*
        (?= (?<quote>["']) (?<value>[^"']{1,64}) | (?<value>[^\s"',}]{1,64}) )
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Setting();

    [GeneratedRegex(@"-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----|(?<=://[^/\s:@]{0,64}:)(?![${])[^/\s@]{1,256}@")]
    private static partial Regex PrivateKeyOrPasswordInUrl();

    /// <summary>A switch, a lifetime, a path, or a placeholder of Maven or the shell.</summary>
    [GeneratedRegex(@"^((?i:null|true|false|none|always|never)|\d{1,4}|\d+[smhd]|/[a-z/._-]+|@[\w.-]+@|\$[A-Z_]+)\z")]
    private static partial Regex OrdinaryValue();

    /// <summary>
    /// A comment. After other text, it must contain no quote, because the sign could be inside a quoted value.
    /// </summary>
    [GeneratedRegex(@"^\s*#.*|\s#(?>[^""'#]*)\z")]
    private static partial Regex Comment();
}
