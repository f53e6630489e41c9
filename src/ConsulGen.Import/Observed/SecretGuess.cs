using ConsulGen.Core.Inventories;

namespace ConsulGen.Import;

/// <summary>
/// Guesses whether a text from a running cluster has a secret. A wrong yes only leaves an object unmanaged, and a wrong
/// no puts a secret into Git. So it has the names and forms of <see cref="SecretSearch"/>, which blocks builds, but
/// either one is enough here.
/// </summary>
/// <param name="known">Secrets that have no telling form, such as the token in use.</param>
public sealed partial class SecretGuess(IEnumerable<string> known)
{
    /// <summary>A shorter secret would also be found in ordinary words.</summary>
    private const int MinKnownLength = 4;

    private readonly string[] _known = [.. known.Where(secret => secret.Length >= MinKnownLength)];

    /// <summary>Tells whether the name or the value of a key in the KV store suggests a secret.</summary>
    public bool IsInKey(string name, string value) =>
        name.Split('/').Any(part => SecretNames.IsName(part) || SecretDirectory().IsMatch(part))
        || IsSecretName(name)
        || SecretSettings.IsSecret(name, value.Trim())
        || IsIn(value)
        || SingleValue().IsMatch(value);

    /// <summary>Tells whether the description of a token suggests a secret. Any UUID there can be a token.</summary>
    public bool IsInDescription(string text) => IsIn(text) || text.Split(' ', ':', '=', '(', ')').Any(IsIn);

    public bool IsIn(string text) =>
        _known.Any(secret => text.Contains(secret, StringComparison.Ordinal))
        || SecretSearch.MayContain(text)
        || SecretValues.IsUuid(text.Trim())
        || DoubtfulForm().IsMatch(text)
        || Field().Matches(text).Any(field => IsSecretName(field.Groups["name"].Value))
        || LongWord().Matches(PublicPem().Replace(text, "")).Any(word => SecretValues.LooksRandom(word.Value));

    private static bool IsSecretName(string name) => SecretNames.IsName(name) || SecretNames.EndsLikeSecret(name);

    [GeneratedRegex("secret|credential|passw|^creds$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SecretDirectory();

    /// <summary>The name of a field with a text, in JSON, YAML, HCL, XML, an INI file or a connection string.</summary>
    [GeneratedRegex(
        """(?<![\w/-])(?<name>[\w-]{2,64})\\?["']?[ \t]*[:=][ \t]*\\?["']?[^\s"'{\[$\\]|<(?<name>[\w-]{2,64})>[^<\s]"""
    )]
    private static partial Regex Field();

    /// <summary>
    /// Forms that are too uncertain to block a build: a part of a private key or a webhook, any user in an address, an
    /// HTTP credential, a password's hash, a JWT, a token with a short prefix, or a whole text in Base64.
    /// </summary>
    [GeneratedRegex(
        @"PRIVATE KEY( BLOCK)?-----|\bLS0tLS1CRUdJTi|AGE-SECRET-KEY-"
            + @"|://[^/\s:@]{0,99}:(?!\$\{)[^\s@]{1,200}@|://\w{16,200}@|\w:[^\s@:]{1,200}@(tcp|unix)\("
            + @"|[?&](key|sig|signature|code)=[^\s&$]|\b(Bearer|Basic) [\w+/.=-]{12}"
            + @"|\$(2[aby]|apr1|argon2id?|[156y])\$[^\s$]{1,99}\$|\beyJ[\w-]{8,999}\.eyJ"
            + @"|\b(xox[a-z]-|[sr]k_test_|sk-|SG\.|npm_|pypi-|AIza)[\w-]{16}|\bs\.[A-Za-z0-9]{24}\b"
            + @"|\bA[KS]IA[A-Z0-9]{16}|hooks\.slack\.com/|/api/webhooks/|\.webhook\.office\.com/"
            + @"|\A\s*[A-Za-z0-9+/]{22,}={1,2}\s*\z"
    )]
    private static partial Regex DoubtfulForm();

    /// <summary>A value that is only hex digits, as many API keys are, or a user with a password.</summary>
    [GeneratedRegex(@"\A\s*([0-9a-fA-F]{32,}|[\w.-]+:(?!//)[^\s@:]+@[\w.-]+(:\d+)?(/\S*)?)\s*\z")]
    private static partial Regex SingleValue();

    /// <summary>Looks random, but is made to be shown, as in an auth method.</summary>
    [GeneratedRegex(@"-----BEGIN (CERTIFICATE|(RSA )?PUBLIC KEY)-----[A-Za-z0-9+/=\s]*-----END")]
    private static partial Regex PublicPem();

    [GeneratedRegex("[A-Za-z0-9+/_-]{20,}")]
    private static partial Regex LongWord();
}
