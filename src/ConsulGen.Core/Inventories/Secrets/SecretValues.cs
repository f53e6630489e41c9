namespace ConsulGen.Core.Inventories;

/// <summary>How much a value looks like a secret, whatever its name. The least suspicious form comes first.</summary>
internal enum ValueForm
{
    /// <summary>A switch, a lifetime, a path, an option, an encrypted value, or a reference to a secret.</summary>
    Harmless,

    /// <summary>A word, a name such as <c>web1</c> or <c>etcd-cluster</c>, a number or a sentence.</summary>
    Plain,

    /// <summary>What a person would choose as a password, such as <c>s3cr3t!</c>.</summary>
    Mixed,

    /// <summary>Random characters, a UUID, or a key in hex or Base64.</summary>
    Generated,
}

/// <summary>Judges a value that stands where a secret could, such as after <c>password =</c>.</summary>
public static partial class SecretValues
{
    private const int MinLength = 4;
    private const int MinGeneratedLength = 8;
    private const int MinRandomLength = 16;

    /// <summary>
    /// False for a switch, a lifetime, a path, an address, an option, an encrypted value, or a reference to a variable,
    /// a file or a store of secrets.
    /// </summary>
    /// <param name="value">Without its quotes.</param>
    public static bool CanBeSecret(string value) => Classify(value) != ValueForm.Harmless;

    /// <param name="value">Without its quotes.</param>
    internal static ValueForm Classify(string value)
    {
        if (value.Length < MinLength || Keyword().IsMatch(value) || Reference().IsMatch(value))
            return ValueForm.Harmless;
        // Base64 has slashes, also at its start.
        if (IsBase64Key(value) || IsUuid(value) || HexKey().IsMatch(value))
            return ValueForm.Generated;
        if (PathOrOption().IsMatch(value))
            return ValueForm.Harmless;
        // A generator's punctuation can resemble the start of a placeholder, so this comes first.
        if (LooksGenerated(WholePlaceholder().Replace(value, "")))
            return ValueForm.Generated;
        if (PlaceholderStart().IsMatch(value))
            return ValueForm.Harmless;
        return PlainText().IsMatch(value) ? ValueForm.Plain : ValueForm.Mixed;
    }

    /// <summary>Whether it has the form of Consul's tokens.</summary>
    public static bool IsUuid(string value) => Guid.TryParseExact(value, "D", out _);

    /// <summary>Whether it has the form of a key in Base64 with at least 16 bytes.</summary>
    private static bool IsBase64Key(string value) =>
        Base64().IsMatch(value) && (value.AsSpan().ContainsAny('=', '+') || value.Split('/').Any(LooksRandom));

    /// <summary>
    /// Whether it is long, and upper case, lower case and digits alternate more often than in words. Names and hashes
    /// don't, so this also holds for a value without a name.
    /// </summary>
    public static bool LooksRandom(string value)
    {
        var kinds = value.Where(char.IsAsciiLetterOrDigit).Select(char.GetUnicodeCategory).ToList();
        var changes = kinds.Zip(kinds.Skip(1)).Count(pair => pair.First != pair.Second);
        // The value has all three kinds, and the kind changes at more than 2 in 5 characters.
        return kinds.Count >= MinRandomLength && kinds.Distinct().Count() == 3 && changes * 5 > kinds.Count * 2;
    }

    /// <summary>Whether less than two thirds of its letters and digits form words and numbers.</summary>
    private static bool LooksGenerated(string value)
    {
        // Addresses, dates and versions have few letters.
        var hasLetters = value.Count(char.IsAsciiLetter) * 4 >= value.Length;
        if (value.Length < MinGeneratedLength || !hasLetters || value.AsSpan().ContainsAnyExceptInRange('!', '~'))
            return false;
        var hasOneCase = !value.Any(char.IsAsciiLetterLower) || !value.Any(char.IsAsciiLetterUpper);
        var readable = AlphanumericRun().Matches(value).Sum(run =>
            hasOneCase && Abbreviation().IsMatch(run.Value) && !RandomLetters().IsMatch(run.Value)
                ? run.Length
                : WordOrNumber().Matches(run.Value).Sum(piece => CountReadable(piece.Value))
        );
        return readable * 3 < value.Count(char.IsAsciiLetterOrDigit) * 2;
    }

    private static int CountReadable(string piece)
    {
        if (piece.Length < 3 || (!char.IsAsciiDigit(piece[0]) && Unpronounceable().IsMatch(piece)))
            return 0;
        // Three characters often form a word or a number by chance.
        return piece.Length == 3 ? 2 : piece.Length;
    }

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex AlphanumericRun();

    /// <summary>A part of a name such as <c>postgresql-15</c> or <c>AES256-GCM</c>.</summary>
    [GeneratedRegex(@"\A(?:[A-Za-z]{0,15}\d*|[a-z]\d\d?[a-z])\z")]
    private static partial Regex Abbreviation();

    /// <summary>
    /// A long run of letters with a sequence that words don't have, not even joined ones such as <c>healthchecks</c>.
    /// </summary>
    [GeneratedRegex(
        @"\A(?=[a-z]{11}).*(?:[b-df-hj-np-tv-xz]{6}|[^aeiouysmcx]q|q[^ulas\d]|j[^aeiousd\d]|[^aeiouyn]x|[^aeiouytnz]z)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex RandomLetters();

    [GeneratedRegex(@"[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+")]
    private static partial Regex WordOrNumber();

    [GeneratedRegex(
        @"\A[^aeiouy]+\z|[^aeiouy]{5}|q[^ul]|j[^aeious]|[^aeiouy][qxz]",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Unpronounceable();

    [GeneratedRegex(@"\A[A-Za-z0-9+/]{22,}={0,2}\z")]
    private static partial Regex Base64();

    /// <summary>At least 12 bytes.</summary>
    [GeneratedRegex(@"\A(?=\d*[A-Fa-f])[\dA-Fa-f]{24,}\z")]
    private static partial Regex HexKey();

    /// <summary>Words with at most two digits at their end, and numbers, with the punctuation of prose.</summary>
    [GeneratedRegex(@"\A(?>(?:[a-z]\d[a-z]|(?>\p{L}+)\d{0,2}|(?>\d+))(?:[-_.,:/'()\s]+|[!?]?\z))+\z")]
    private static partial Regex PlainText();

    [GeneratedRegex(
        """
        \A(?: true|false|null|none|always|never|(?:en|dis)abled?|required?|optional|default|auto|prompt|stdin|unset
            | empty|undefined|allow|deny|include|insert|prefix|rewrite|bearer|basic|string
            # The sources of nsswitch.conf.
            | files|compat|systemd|ldap
            | \d{1,4} | (?:\d+(?:ms|[smhd]))+ | [*x.]+ )\z
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.CultureInvariant
    )]
    private static partial Regex Keyword();

    /// <summary>Forms that a generator hardly ever produces.</summary>
    [GeneratedRegex(
        """
        \A(?: ` | \\?\$(?:[A-Z_][A-Z\d_]*|[a-z\d]*_[a-z\d_]*|\d)(?:\z|[/$\\])
              | @[\w.-]+@\z | %40\w+%40\z | %\w+%\z | __\w+__\z | <[\w\ .-]+>\z | \{\w*\}\z | %[a-z]\z
              # A file, a variable or a store, as OpenSSL, curl, YAML's tags and secret managers name them.
              | (?:file|env|fd|exec|vault|keyring|pkcs11|arn): | ref\+ | @[/.~] | !!?[a-z_]+\ | os\.environ
              | \{cipher\} | ENC[(\[] | \$ANSIBLE_VAULT
              # A public key of SSH.
              | AAAA(?:[BC]3Nza|E2Vj) )
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Reference();

    /// <summary>Such as <c>${K8S_PW}</c>, <c>%(pw)s</c> or <c>{{.pw}}</c>.</summary>
    [GeneratedRegex(@"[$#%]\{[\w.:/-]+\}|[$%]\([\w./-]+\)s?|\{\{[\w.]+\}\}|\$\{\w+[#%/\[][^{}]{0,64}\}")]
    private static partial Regex WholePlaceholder();

    /// <summary>The placeholders of shells and of template languages. A space can have cut off their end.</summary>
    [GeneratedRegex(@"[$#%]\{|[$%]\(|\{[{%]|<%|\$__\w{1,16}\{|\A\\?\$(?:[A-Za-z_]+\d*|[A-Z\d_]+)(?:\z|[/:$\\])")]
    private static partial Regex PlaceholderStart();

    [GeneratedRegex(
        """
        \A(?: (?:~|\.\.?|%[a-zA-Z]|\$\w+)?/[\w.@%*/+-]* | [A-Za-z]:\\.* | [a-z][a-z\d+]*://[^@]*
            | [\w./-]+\.(?:key|pem|crt|cer|der|p12|pfx|jks|txt|json|ya?ml|conf|env|gpg|asc|token|secret|hclic|so|sh)
            | --[a-z][a-z\d-]*(?:=.*)? | -[a-z][a-z-]* )\z
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex PathOrOption();
}
