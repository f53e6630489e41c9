using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Cli;

/// <summary>How to reach Consul, from the environment variables of its CLI (api/api.go).</summary>
/// <remarks>Not a record, so that nothing prints its secrets.</remarks>
internal sealed class ConnectionSettings
{
    private const int MaxFileBytes = 4 << 20;

    /// <exception cref="InputException">A variable has a wrong value, or names a file that can't be read.</exception>
    public ConnectionSettings(Func<string, string?> environment)
    {
        string? Variable(string name) => environment(name) is { Length: > 0 } value ? value : null;

        var address = Variable("CONSUL_HTTP_ADDR") ?? "127.0.0.1:8500";
        var scheme = ParseFlag("CONSUL_HTTP_SSL", Variable) is true ? "https" : "http";
        (Socket, var url) = address.Split("://", 2) switch
        {
            ["unix", var path] => (path, $"{scheme}://localhost"),
            ["https", _] => (null, address),
            ["http", var rest] => (null, $"{scheme}://{rest}"),
            [var host] => (null, $"{scheme}://{host}"),
            _ => (null, "http://"),
        };
        if (!Uri.TryCreate(url.TrimEnd('/') + "/", UriKind.Absolute, out var parsed) || parsed.UserInfo.Length > 0)
            throw new InputException("CONSUL_HTTP_ADDR must be HOST:PORT, or start with http://, https:// or unix://.");
        Url = parsed;

        Token = ReadToken(Variable);
        if (Token is not null && Token.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            throw new InputException("The token must be one line of ASCII characters.");
        BasicAuth = Variable("CONSUL_HTTP_AUTH") is { } auth
            ? Convert.ToBase64String(
                Encoding.UTF8.GetBytes(auth.Contains(':', StringComparison.Ordinal) ? auth : auth + ":")
            )
            : null;
        Verifies = ParseFlag("CONSUL_HTTP_SSL_VERIFY", Variable) ?? true;
        ServerName = Variable("CONSUL_TLS_SERVER_NAME")?.Split(':')[0] ?? Url.IdnHost;
        try
        {
            Authorities = ReadAuthorities(Variable("CONSUL_CACERT"), Variable("CONSUL_CAPATH"));
            ClientCertificate = ReadClientCertificate(Variable("CONSUL_CLIENT_CERT"), Variable("CONSUL_CLIENT_KEY"));
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new InputException(
                "CONSUL_CACERT and CONSUL_CLIENT_CERT must name certificates in PEM format, and CONSUL_CLIENT_KEY the "
                    + "unencrypted key of the client's certificate."
            );
        }
    }

    /// <summary>Ends with a slash. It can have a path, for a reverse proxy.</summary>
    public Uri Url { get; }

    /// <summary>The path of a Unix socket to use instead of the URL's host.</summary>
    public string? Socket { get; }

    public string? Token { get; }

    /// <summary>In Base64, as in the header.</summary>
    public string? BasicAuth { get; }

    public bool Verifies { get; }

    /// <summary>The name that the certificate at <see cref="Url"/> must have.</summary>
    public string ServerName { get; }

    /// <summary>The trusted CAs. Empty for those of the system.</summary>
    public X509Certificate2Collection Authorities { get; }

    public SslStreamCertificateContext? ClientCertificate { get; }

    /// <summary>Whether others on the network can read the token or the password.</summary>
    public bool ExposesSecrets =>
        (Token ?? BasicAuth) is not null && !Url.IsLoopback && (Url.Scheme == Uri.UriSchemeHttp || !Verifies);

    /// <summary>The file has priority. Null without a token.</summary>
    /// <exception cref="InputException">The file can't be read.</exception>
    public static string? ReadToken(Func<string, string?> variable)
    {
        const string File = "CONSUL_HTTP_TOKEN_FILE";
        var saved = variable(File) is [_, ..] path ? Read(File, path).Trim() : "";
        return saved.Length > 0 ? saved : variable("CONSUL_HTTP_TOKEN")?.Trim();
    }

    /// <summary>
    /// A policy that trusts <see cref="Authorities"/>, and downloads nothing that a certificate names.
    /// </summary>
    public X509ChainPolicy CreateChainPolicy()
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = Authorities.Count > 0 ? X509ChainTrustMode.CustomRootTrust : X509ChainTrustMode.System,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(Authorities);
        return policy;
    }

    /// <summary>Replaces our secrets in a text from the server, which can repeat the request.</summary>
    public string Redact(string text) =>
        ((string?[])[Token, BasicAuth])
            .Where(secret => !string.IsNullOrEmpty(secret))
            .Aggregate(text, (rest, secret) => rest.Replace(secret!, "(hidden)", StringComparison.Ordinal));

    private static bool? ParseFlag(string name, Func<string, string?> variable) =>
        variable(name)?.ToLowerInvariant() switch
        {
            null => null,
            "1" or "t" or "true" => true,
            "0" or "f" or "false" => false,
            _ => throw new InputException($"{name} must be true or false."),
        };

    /// <remarks>
    /// The message leaves out the path, which is the secret itself if someone mixed up two variables.
    /// </remarks>
    private static string Read(string variable, string path)
    {
        try
        {
            return Encoding.UTF8.GetString(InputFile.Read(path, MaxFileBytes, isLinkChecked: true));
        }
        catch (InputException)
        {
            throw new InputException($"Can't read the file that {variable} names.");
        }
    }

    private static X509Certificate2Collection ReadAuthorities(string? file, string? directory)
    {
        var authorities = new X509Certificate2Collection();
        if (file is not null)
            authorities.ImportFromPem(Read("CONSUL_CACERT", file));
        else if (Directory.Exists(directory))
            foreach (var path in Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories))
                authorities.ImportFromPem(Read("CONSUL_CAPATH", path));
        return authorities.Count > 0 || (file ?? directory) is null
            ? authorities
            : throw new InputException($"{file ?? directory} has no certificate in PEM format.");
    }

    private static SslStreamCertificateContext? ReadClientCertificate(string? file, string? keyFile)
    {
        if (file is null && keyFile is null)
            return null;
        if (file is null || keyFile is null)
            throw new InputException("Set both CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY, or neither.");
        var pem = Read("CONSUL_CLIENT_CERT", file);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(pem);
        var certificate = X509Certificate2.CreateFromPem(pem, Read("CONSUL_CLIENT_KEY", keyFile));
        // Windows can't use a key that is only in memory.
        if (OperatingSystem.IsWindows())
            certificate = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
        return SslStreamCertificateContext.Create(certificate, chain, offline: true);
    }
}
