using System.Buffers;
using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Inventories;

/// <summary>A secret that <see cref="SecretSearch"/> has found.</summary>
/// <param name="Line">From 1.</param>
/// <param name="Index">Where it starts in its line.</param>
/// <param name="Text">The secret, or its start. Messages must never show it.</param>
/// <param name="Name">The setting or option that it belongs to, <c>://</c> in a URL, or else empty.</param>
public sealed record SecretMatch(int Line, int Index, string Text, string Name);

/// <summary>
/// Finds secrets by their form in any text: a value, a command, a script or a configuration file. It needs no valid
/// syntax, and takes linear time.
/// </summary>
public static partial class SecretSearch
{
    private const int MinLicenseLength = 64;

    /// <summary>Each line with a secret has one of these. Searching for them is faster than the patterns.</summary>
    private static readonly SearchValues<string> Hints = SearchValues.Create(
        [
            .. "pass pw psk token secret key auth cookie credential sig licen encrypt identified hook @ :*:"
                .Split(' '),
            .. "agent default master management replication registration dns hvs. ghp_ github_pat_ glpat- xox _live_"
                .Split(' '),
            " -",
            "\t-",
            ":543",
            ":6432",
            "MV4UU43BK5",
        ],
        StringComparison.OrdinalIgnoreCase
    );

    /// <summary>The keys below <c>acl.tokens</c>, whose names alone don't suggest a secret.</summary>
    private static readonly HashSet<string> TokenKeys = [.. AgentKeys.Instance.With("secret").Select(key => key.Name)];

    public static bool Contains(string text) => Find(text).Any();

    /// <summary>Finds all secrets, in the order of the text. In comments, only unmistakable forms count.</summary>
    public static IEnumerable<SecretMatch> Find(string text)
    {
        if (!text.AsSpan().ContainsAny(Hints))
            return [];
        var hasTokens = text.Contains("tokens", StringComparison.Ordinal);
        return text.Split('\n')
            .Index()
            .Where(line => line.Item.AsSpan().ContainsAny(Hints))
            .SelectMany(line => FindInLine(line.Item.TrimEnd('\r'), line.Index + 1, hasTokens));
    }

    /// <summary>Whether the value of a setting is a secret, going by its name and by its form.</summary>
    public static bool IsSecretSetting(string name, string value)
    {
        // The whole of a dotted name can be too long.
        name = string.Join('.', name.Split('.').TakeLast(2));
        var isSecret = SecretNames.IsName(name) || SecretNames.GetLastWord(name) switch
        {
            "secret" => true,
            "encrypt" => name == "-encrypt" || SecretValues.IsBase64Key(value),
            "license" => value.Length >= MinLicenseLength && !value.Contains(' ', StringComparison.Ordinal),
            "auth" => UserAndPassword().IsMatch(value) || SecretValues.LooksRandom(value),
            "pwd" or "pw" or "credentials" => value.Any(char.IsAsciiDigit),
            "key" => !PublicKeyName().IsMatch(name) && SecretValues.LooksRandom(value),
            _ => false,
        };
        return isSecret && SecretValues.CanBeSecret(value);
    }

    private static IEnumerable<SecretMatch> FindInLine(string line, int number, bool hasTokens)
    {
        var code = Comment().Replace(line, "");
        var found = KnownForm().Matches(line).Select(match => (Value: match.Groups["value"], Name: ""))
            .Concat(FindInUrls(code))
            .Concat(FindSettings(code, hasTokens))
            .Concat(FindArguments(code));
        return found
            .DistinctBy(secret => secret.Value.Index)
            .OrderBy(secret => secret.Value.Index)
            .Select(secret => new SecretMatch(number, secret.Value.Index, secret.Value.Value, secret.Name));
    }

    private static IEnumerable<(Group Value, string Name)> FindInUrls(string line) =>
        from match in SecretInUrl().Matches(line)
        where SecretValues.CanBeSecret(match.Groups["value"].Value)
        select (match.Groups["value"], "://");

    private static IEnumerable<(Group Value, string Name)> FindSettings(string line, bool hasTokens)
    {
        foreach (var match in Assignment().Matches(line).Concat(Directive().Matches(line)))
        {
            var (name, value) = (match.Groups["name"].Value, match.Groups["value"]);
            var isConsulToken = hasTokens && TokenKeys.Contains(name) && Guid.TryParse(value.Value, out _);
            // The lines of a block of YAML are the secret.
            var isBlock = value.Value is "|" or "|-" or ">" or ">-" && SecretNames.IsName(name);
            var isLiteral = match.Groups["quote"].Success || IsBareLiteral(match, line);
            if (isConsulToken || isBlock || (isLiteral && IsSecretSetting(name, value.Value)))
                yield return (value, name);
        }
    }

    /// <summary>Whether a value without quotes is data, and not syntax, a script's expression or a sentence.</summary>
    private static bool IsBareLiteral(Match setting, string line)
    {
        var (name, value, sign) = (setting.Groups["name"], setting.Groups["value"], setting.Groups["sign"].Value);
        var rest = line.AsSpan(value.Index + value.Length);
        if (Syntax().IsMatch(value.Value))
            return false;
        // A tag of YAML is followed by its value.
        if (value.ValueSpan is ['!', ..] && sign == ":" && rest is [' ', ..])
            return false;
        // Without a sign, the last word of a sentence is no value, unless it has a digit.
        var startsLine = line.AsSpan(0, name.Index).IsWhiteSpace() && name.Value != "passwd";
        if (sign == "" && !startsLine && !value.Value.Any(char.IsAsciiDigit))
            return false;
        if (!Identifier().IsMatch(value.Value))
            return true;
        var isSentence = sign != "=" && rest is [' ', var next, ..] && char.IsLetter(next);
        var isVariable = value.Value.Equals(name.Value, StringComparison.OrdinalIgnoreCase)
            || value.ValueSpan.Contains('.')
            || rest is [')' or ',', ..]
            || (sign == "=" && SecretNames.IsName(value.Value));
        return !isSentence && !isVariable;
    }

    /// <summary>Finds a word such as the one after <c>--password</c> or <c>curl -u</c>.</summary>
    private static IEnumerable<(Group Value, string Name)> FindArguments(string line)
    {
        if (!line.Contains('-', StringComparison.Ordinal))
            return [];
        var words = Word().Matches(line);
        return from word in SecretNames.FindArguments(words.Select(word => word.Value)).Index()
               where word.Item && !Syntax().IsMatch(words[word.Index].Value)
               select ((Group)words[word.Index], words[Math.Max(0, word.Index - 1)].Value);
    }

    /// <summary>A name with its value. The value is in a lookahead, so that settings inside it match too.</summary>
    [GeneratedRegex(
        """
        (?<![\w.-]|\$\{|://) (?<name>(?>[\w.-]+)) (?:\\?["']\]?)? [ \t]* (?>(?<sign>=>|:=|[:=])) (?![=:]) [ \t]*
        (?= \\?(?<quote>["']) (?>(?:Bearer\ |Basic\ )?) (?<value>(?:(?!\\?\k<quote>).){1,128})
          | (?>(?:Bearer\ |Basic\ |[Tt]oken\ )?) (?<value>[^\s"',;)}][^\s"',;&)}]{0,127}) )
        # An element of XML, and a constant of PHP.
        | < (?<name>[\w.-]{1,64}) (?<quote>>) (?= (?<value>[^\s<]{1,128}) </ )
        | define\(\ ?["'] (?<name>\w{1,64}) ["'],\ ?(?<quote>["']) (?= (?<value>[^"']{1,128}) )
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Assignment();

    /// <summary>A name and the last word of a line without a sign between them, as in nginx, Redis and SQL.</summary>
    [GeneratedRegex(
        """
        (?<!\S) (?<name>(?>\w[\w.-]*)) (?>[ \t]+)
        (?= (?: (?<quote>["']) (?>(?:Bearer\ |Basic\ )?) (?<value>[^"']{1,128}) \k<quote>
              | (?<value>[^\s"';=:][^\s"';=,]{0,127}={0,2}) ) [;"]{0,2} \s* \z )
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Directive();

    /// <summary>Private keys, HashiCorp's licenses, webhooks, and the tokens of well-known services.</summary>
    [GeneratedRegex(
        """
        (?<value> -----BEGIN\ [A-Z0-9\ ]{0,20}PRIVATE\ KEY(?:\ BLOCK)?----- | PuTTY-User-Key-File-
            | AGE-SECRET-KEY-1\w{16} | \b0[12]MV4UU43BK5\w{16}
            | \b(?:hvs\.|ghp_|github_pat_|glpat-|xox[abp]-|[sr]k_live_)[\w-]{20} )
        | (?: hooks\.slack\.com/(?:services|workflows|triggers)/\w+/\w+/ | /api/webhooks/\d+/
            | \.webhook\.office\.com/webhookb2/ | api\.telegram\.org/bot\d+: ) (?![Xx]{8}) (?<value>[\w-]{16,128})
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex KnownForm();

    /// <summary>The password or signature of a URL, and the forms in which databases take a password.</summary>
    [GeneratedRegex(
        """
        ://[^/\s:@]{0,64}: (?<value>[^/\s@]{1,256}) @
        # Without a scheme, only a port tells an address from a tag such as owner:ops@example.com.
        | (?<![^\s"'=]) [\w.-]{1,64}: (?<value>[^/\s@]{1,256}) @ (?:[\w.-]{1,256}:\d+(?:[/"'\s]|\z)|tcp\()
        | [?&] (?i:sig|signature|x-amz-signature|x-goog-signature) = (?<value>[^\s&"']{8,256})
        | (?i:identified\ by) \ ' (?<value>[^']{1,128}) '
        # A line of .pgpass.
        | \A [^\s:]+ : (?:543\d|6432|\*) : [^\s:\d][^\s:]* : [^\s:]+ : (?<value>\S+) \z
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex SecretInUrl();

    /// <summary>The start of a mapping, a list, an alias, a redirection, a call or an index.</summary>
    [GeneratedRegex(@"\A(?:[{\[(<>|\\]|\*[a-z_-]+\z|&[A-Za-z_-]+\z|[A-Za-z_$][\w.:>-]*[(\[{])")]
    private static partial Regex Syntax();

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z_.]*\z")]
    private static partial Regex Identifier();

    [GeneratedRegex(@"\A[\w.-]+:[^\s:/]{4,}\z")]
    private static partial Regex UserAndPassword();

    [GeneratedRegex("pub|host|ssh|site|gpg", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex PublicKeyName();

    [GeneratedRegex("""[^\s"',]+""")]
    private static partial Regex Word();

    /// <summary>
    /// A comment. After other text, it must contain no quote, because the sign could be inside a quoted value.
    /// </summary>
    [GeneratedRegex(@"\A\s*(?:#|;|//\s).*|\s#(?>[^""'#]*)\z")]
    private static partial Regex Comment();
}
