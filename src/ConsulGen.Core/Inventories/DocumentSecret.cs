using System.Buffers;

namespace ConsulGen.Core.Inventories;

/// <summary>A secret in an application's document, such as a password in YAML, JSON or a properties file.</summary>
/// <param name="Line">From 1.</param>
/// <param name="Text">The secret, up to a space, quote or backslash. Messages must never show it.</param>
public sealed partial record DocumentSecret(int Line, string Text)
{
    private const int MinLength = 4;

    /// <summary>A value that starts with one of these is encrypted, or stands for another value.</summary>
    private static readonly string[] PlaceholderStarts = ["${", "$${", "$(", "`", "#{", "{{", "%(", "{cipher}", "ENC("];

    /// <summary>Without quotes, these start a mapping, a list, a comment, an alias, an anchor or a tag.</summary>
    private static readonly char[] SyntaxStarts = ['{', '[', '#', '*', '&', '!'];

    /// <summary>Each line with a secret has one of these. Searching for them is faster than the patterns.</summary>
    private static readonly SearchValues<string> Hints = SearchValues.Create(
        ["pass", "pwd", "token", "secret", "key", "auth", "cookie", "credential", "signature", "@", " -"],
        StringComparison.OrdinalIgnoreCase
    );

    /// <summary>Finds at most one in each line. It needs no valid syntax, and skips comments.</summary>
    public static IEnumerable<DocumentSecret> Find(string document)
    {
        if (!document.AsSpan().ContainsAny(Hints))
            yield break;
        foreach (var (index, line) in document.Split('\n').Index())
            if (line.AsSpan().ContainsAny(Hints) && FindStart(Comment().Replace(line, "")) is { } start)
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

        return inUrlOrPem.Success ? inUrlOrPem.Index : FindInCommand(line);
    }

    /// <summary>Finds a word such as the one after <c>--password</c> or <c>curl -u</c>.</summary>
    private static int? FindInCommand(string line)
    {
        if (!line.Contains(" -", StringComparison.Ordinal))
            return null;
        var words = Word().Matches(line);
        var secrets = words.Zip(SecretNames.FindArguments(words.Select(word => word.Value))).Where(w => w.Second);
        return secrets.Select(w => w.First).FirstOrDefault(word => IsLiteral(word.Value))?.Index;

        static bool IsLiteral(string word) =>
            !word.AsSpan().ContainsAny('$', '%')
            && !word.StartsWith("--", StringComparison.Ordinal)
            && IsSecret(word, isQuoted: false);
    }

    /// <summary>Checks only the last two parts of a dotted name, because the whole name can be too long.</summary>
    private static bool IsSecretName(string name) =>
        SecretNames.IsName(string.Join('.', name.Split('.').TakeLast(2))) || OtherSecretName().IsMatch(name);

    private static bool IsSecret(string value, bool isQuoted)
    {
        if (PlaceholderStarts.Any(start => value.StartsWith(start, StringComparison.Ordinal)))
            return false;
        if (!isQuoted && SyntaxStarts.Contains(value[0]))
            return false;
        // These marks start a block of YAML, whose lines are the secret.
        if (!isQuoted && value is ['|' or '>', ..])
            return true;
        if (!isQuoted && Expression().IsMatch(value))
            return false;
        return value.Length >= MinLength && !OrdinaryValue().IsMatch(value);
    }

    /// <summary>
    /// A name with its value. The value is in a lookahead, so that settings inside it match too, as in a JDBC URL.
    /// </summary>
    [GeneratedRegex(
        """
        (?<![\w.-]|\$\{) (?<name>(?>[\w.-]+)) ["']? [ \t]* [:=] [ \t]*
        (?= (?<quote>["']) (?>(?:Bearer\ |Basic\ )?) (?<value>[^"']{1,64})
          | (?>(?:Bearer\ |Basic\ )?) (?<value>[^\s"',}]{1,64}) )
        # An element of XML.
        | < (?<name>[\w.-]{1,64}) > (?= (?<value>[^\s<]{1,64}) </ )
        # Redis, msmtp and .netrc have no sign between the two.
        | (?:^\s*|\blogin\ \S+\ ) (?<name>password|requirepass|masterauth) [ \t]+
          (?= "? (?<value>[^\s"=:]{1,64}) "? \s* \z )
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Setting();

    [GeneratedRegex(
        @"-----BEGIN [A-Z0-9 ]{0,20}PRIVATE KEY( BLOCK)?-----|AGE-SECRET-KEY-1|PuTTY-User-Key-File-"
            + @"|(?<=://[^/\s:@]{0,64}:)(?![${]|@token@)[^/\s@]{1,256}@"
    )]
    private static partial Regex PrivateKeyOrPasswordInUrl();

    /// <summary>Names that mean a secret in a document, but not among Consul's keys.</summary>
    [GeneratedRegex(@"(^|[._-])secret\z|^(requirepass|masterauth)\z", RegexOptions.IgnoreCase)]
    private static partial Regex OtherSecretName();

    /// <summary>A call or an index in a script, such as <c>os.environ[</c>.</summary>
    [GeneratedRegex(@"^[A-Za-z_.]+[(\[]")]
    private static partial Regex Expression();

    [GeneratedRegex("""[^\s"']+""")]
    private static partial Regex Word();

    /// <summary>A switch, a lifetime, a path, or a placeholder of Maven or the shell.</summary>
    [GeneratedRegex(
        @"^((?i:null|true|false|none|always|never)|\d{1,4}|\d+[smhd]|/[a-z/._-]+|/[a-z]+/[a-z\d/._-]+|@[\w.-]+@"
            + @"|\$[A-Z_][A-Z\d_]*|\$[a-z_]+|%40\w+%40);?\z"
    )]
    private static partial Regex OrdinaryValue();

    /// <summary>
    /// A comment. After other text, it must contain no quote, because the sign could be inside a quoted value.
    /// </summary>
    [GeneratedRegex(@"^\s*#.*|\s#(?>[^""'#]*)\z")]
    private static partial Regex Comment();
}
