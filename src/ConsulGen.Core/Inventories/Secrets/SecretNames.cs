namespace ConsulGen.Core.Inventories;

/// <summary>
/// Recognizes secrets by name in places that Consul's table of keys doesn't describe, such as headers, URLs, join
/// strings, command lines and environments. The last words decide: <c>db_password</c> is a secret, and
/// <c>password_file</c> isn't.
/// </summary>
public static class SecretNames
{
    private const int MaxNameLength = 64;

    /// <summary>Names that end with one of these words are secret.</summary>
    private static readonly ImmutableHashSet<string> SecretSuffixes =
    [
        "password",
        "passwd",
        "pass",
        "passphrase",
        "token",
        "apikey",
        "authorization",
        "cookie",
        "secretkey",
        "privatekey",
        "pgpassword",
        "sshpass",
        "requirepass",
        "masterauth",
        "bindpw",
        "rootpw",
        "psk",
        "presharedkey",
        "authtoken",
    ];

    /// <summary>Names that end like a secret's, such as nginx's <c>proxy_pass</c>.</summary>
    private static readonly ImmutableHashSet<string> OrdinaryWordPairs =
    [
        "ask pass",
        "fastcgi pass",
        "first pass",
        "grpc pass",
        "memcached pass",
        "no password",
        "proxy pass",
        "scgi pass",
        "uwsgi pass",
    ];

    /// <summary>
    /// The options with which programs take a password, by the start of the program's name. One that ends with <c>*</c>
    /// takes it only in the same argument.
    /// </summary>
    private static readonly ImmutableArray<(string Program, string Options)> PasswordOptions =
    [
        ("redis-cli", "-a"),
        ("valkey-cli", "-a"),
        ("keydb-cli", "-a"),
        ("mysql", "-p*"),
        ("mariadb", "-p*"),
        ("curl", "-u -U --user --proxy-user --oauth2-bearer"),
        ("check_http", "-a -b"),
        ("check_mysql", "-p"),
        ("check_pgsql", "-p"),
        ("mongo", "-p"),
        ("cqlsh", "-p"),
        ("rabbitmqadmin", "-p"),
        ("sshpass", "-p"),
        ("etcdctl", "--user"),
        ("ldap", "-w"),
        ("nodetool", "-pw"),
        ("sqlcmd", "-P"),
        ("mosquitto_", "-P"),
        ("ipmitool", "-P"),
        ("snmp", "-c -A -X"),
    ];

    /// <summary>
    /// The last two words of secret names, such as <c>gossip_key</c>. <c>tls_key</c> isn't one, because it is a path.
    /// </summary>
    private static readonly ImmutableHashSet<string> SecretWordPairs =
    [
        "access secret",
        "account key",
        "api key",
        "app secret",
        "auth key",
        "aws secret",
        "client secret",
        "encrypt key",
        "encryption key",
        "gossip key",
        "http auth",
        "key secret",
        "license key",
        "master key",
        "mysql pwd",
        "preshared key",
        "private key",
        "rediscli auth",
        "secret id",
        "secret key",
        "set credential",
        "shared key",
        "shared secret",
        "signing key",
        "token secret",
    ];

    /// <summary>The last word of a secret header that starts with <c>X-</c>.</summary>
    private static readonly ImmutableHashSet<string> SecretHeaderSuffixes = ["auth", "key", "secret", "signature"];

    /// <summary>
    /// Whether a name such as <c>private_key</c>, <c>PrivateKey</c>, <c>CONSUL_HTTP_TOKEN</c>, <c>X-Api-Key</c> or
    /// <c>--token</c> means a secret.
    /// </summary>
    public static bool IsName(string name)
    {
        if (name.Length is < 3 or > MaxNameLength)
            return false;
        var words = Words(name);
        if (words is not [.., var last])
            return false;
        var pair = string.Join(' ', words.TakeLast(2));
        if (SecretSuffixes.Contains(last))
            return !OrdinaryWordPairs.Contains(pair);
        if (words is [.., "secret", "access", "key"])
            return true;
        var isCustomHeader = words is ["x", _, ..] && name.Contains('-', StringComparison.Ordinal);
        if (isCustomHeader && SecretHeaderSuffixes.Contains(last))
            return true;
        return SecretWordPairs.Contains(pair);
    }

    /// <summary>Whether the text is an option or variable with a secret, such as <c>-encrypt=…</c>.</summary>
    public static bool IsOption(string text)
    {
        var name = text.TrimStart('-');
        return name.Length > 0 && (name == "encrypt" || IsName(name));
    }

    /// <summary>Tells for each word of a command whether it is a secret, as after <c>--token</c>.</summary>
    /// <param name="words">Null stands for an item that isn't text.</param>
    public static List<bool> FindArguments(IEnumerable<string?> words)
    {
        var found = new List<bool>();
        var before = "";
        string[] options = [];
        foreach (var word in words.Select(w => w ?? ""))
        {
            var isValue = before.StartsWith('-') && (options.Contains(before) || IsOption(before));
            var isJoined = word is ['-', not '-', _, ..] && options.Contains(word[..2] + "*");
            found.Add(isJoined ? SecretValues.CanBeSecret(word[2..]) : isValue && CanBeArgument(before, word));
            var name = word[(word.LastIndexOf('/') + 1)..];
            if (word is ";" or "|" or "||" or "&&")
                options = [];
            foreach (var (program, own) in PasswordOptions)
                if (options is [] && name.StartsWith(program, StringComparison.Ordinal))
                    options = own.Split(' ');
            before = word.AsSpan().ContainsAny(' ', '=') ? "" : word;
        }

        return found;

        // Other programs than Consul take a file after --encrypt, and a user after -u.
        static bool CanBeArgument(string option, string word) =>
            option switch
            {
                "--encrypt" => SecretValues.IsBase64Key(word),
                "-u" or "-U" or "--user" or "--proxy-user" =>
                    word.Split(':', 2) is [_, var password] && SecretValues.CanBeSecret(password),
                _ => SecretValues.CanBeSecret(word),
            };
    }

    /// <summary>The last word of a name in lower case, such as <c>key</c> for <c>apiKey</c>.</summary>
    internal static string GetLastWord(string name) => Words(name).LastOrDefault("");

    /// <summary>
    /// The words of a name in lower case. <c>secretAccessKey</c>, <c>secret_access_key</c> and <c>Secret-Access-Key</c>
    /// have the same three.
    /// </summary>
    private static List<string> Words(string name)
    {
        var words = new List<string>();
        var start = 0;
        for (var i = 0; i <= name.Length; i++)
        {
            var ends = i == name.Length || !char.IsAsciiLetterOrDigit(name[i]);
            if (!ends && !(i > start && StartsWord(i)))
                continue;
            if (i > start)
                words.Add(name[start..i].ToLowerInvariant());
            start = ends ? i + 1 : i;
        }

        return words;

        // The P of both dbPassword and DBPassword.
        bool StartsWord(int i) =>
            char.IsAsciiLetterUpper(name[i])
            && (char.IsAsciiLetterLower(name[i - 1]) || (i + 1 < name.Length && char.IsAsciiLetterLower(name[i + 1])));
    }
}
