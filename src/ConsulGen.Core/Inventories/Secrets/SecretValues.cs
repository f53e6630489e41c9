namespace ConsulGen.Core.Inventories;

/// <summary>Judges a value that stands where a secret could, such as after <c>password =</c>.</summary>
public static partial class SecretValues
{
    private const int MinLength = 4;
    private const int MinRandomLength = 16;

    /// <summary>
    /// False for a switch, a lifetime, a path, an address, an option, an encrypted value, or a reference to a variable,
    /// a file or a store of secrets.
    /// </summary>
    /// <param name="value">Without its quotes.</param>
    public static bool CanBeSecret(string value)
    {
        if (value.Length < MinLength || Keyword().IsMatch(value) || Reference().IsMatch(value))
            return false;
        // Base64 has slashes, also at its start.
        return IsBase64Key(value) || !PathOrOption().IsMatch(value);
    }

    /// <summary>Whether it has the form of a key in Base64 with at least 16 bytes.</summary>
    internal static bool IsBase64Key(string value) =>
        Base64().IsMatch(value) && (value.AsSpan().ContainsAny('=', '+') || value.Split('/').Any(LooksRandom));

    /// <summary>Whether it is long, and upper case, lower case and digits alternate more often than in words.</summary>
    public static bool LooksRandom(string value)
    {
        var kinds = value.Where(char.IsAsciiLetterOrDigit).Select(char.GetUnicodeCategory).ToList();
        var changes = kinds.Zip(kinds.Skip(1)).Count(pair => pair.First != pair.Second);
        // The value has all three kinds, and the kind changes at more than 2 in 5 characters.
        return kinds.Count >= MinRandomLength && kinds.Distinct().Count() == 3 && changes * 5 > kinds.Count * 2;
    }

    [GeneratedRegex(@"\A[A-Za-z0-9+/]{22,}={0,2}\z")]
    private static partial Regex Base64();

    [GeneratedRegex(
        """
        \A(?: true|false|null|none|always|never|(?:en|dis)abled?|required?|optional|default|auto|prompt|stdin|unset
            | empty|undefined|allow|deny|include|insert|prefix|rewrite|bearer|basic|string
            # The sources of nsswitch.conf.
            | files|compat|systemd|ldap
            | \d{1,4} | \d+(?:ms|[smhd]) | [*x.]+ )\z
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.CultureInvariant
    )]
    private static partial Regex Keyword();

    [GeneratedRegex(
        """
        # The placeholders of shells and of template languages, anywhere in the value.
        [$\#%]\{ | [$%]\( | \{[{%] | <% | \$__\w{1,16}\{
        | \A(?: ` | \\?\$(?:[A-Z_][A-Z\d_]*|[a-z\d]*_[a-z\d_]*|[A-Za-z_]+\d*|\d)(?:\z|[/:$\\])
              | @[\w.-]+@\z | %40\w+%40\z | %\w+%\z | __\w+__\z | <[\w\ .-]+>\z | \{\w*\}\z | %[a-z]\z
              # A file, a variable or a store, as OpenSSL, curl, YAML's tags and secret managers name them.
              | (?:file|env|fd|exec|vault|keyring|pkcs11|arn): | ref\+ | @[/.~] | !!?[a-z_]+\ | os\.environ
              | \{cipher\} | ENC[(\[] | \$ANSIBLE_VAULT )
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Reference();

    [GeneratedRegex(
        """
        \A(?: (?:~|\.\.?|%[a-zA-Z])?/[\w.@%*/+-]* | [A-Za-z]:\\.* | [a-z][a-z\d+]*://[^@]*
            | [\w./-]+\.(?:key|pem|crt|cer|der|p12|pfx|jks|txt|json|ya?ml|conf|env|gpg|asc|token|secret|hclic|so|sh)
            | --[a-z][a-z\d-]*(?:=.*)? | -[a-z][a-z-]* )\z
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex PathOrOption();
}
