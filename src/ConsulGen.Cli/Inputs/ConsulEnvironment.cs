using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Cli;

/// <summary>Reads the environment variables of Consul's CLI (api/api.go), and the files that they name.</summary>
internal static class ConsulEnvironment
{
    private const int MaxFileBytes = 4 << 20;

    /// <exception cref="InputException">A variable has a wrong value, or names a file that can't be read.</exception>
    public static ConnectionSettings ReadSettings(Func<string, string?> environment)
    {
        string? Variable(string name) => environment(name) is { Length: > 0 } value ? value : null;

        var address = Variable("CONSUL_HTTP_ADDR") ?? "127.0.0.1:8500";
        var scheme = ParseFlag("CONSUL_HTTP_SSL", Variable) is true ? "https" : "http";
        var (socket, url) = address.Split("://", 2) switch
        {
            ["unix", var path] => (path, $"{scheme}://localhost"),
            ["https", _] => (null, address),
            ["http", var rest] => (null, $"{scheme}://{rest}"),
            [var host] => (null, $"{scheme}://{host}"),
            _ => (null, "http://"),
        };
        if (!Uri.TryCreate(url.TrimEnd('/') + "/", UriKind.Absolute, out var parsed) || parsed.UserInfo.Length > 0)
            throw new InputException("CONSUL_HTTP_ADDR must be HOST:PORT, or start with http://, https:// or unix://.");

        var token = ReadToken(Variable);
        if (token is not null && token.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            throw new InputException("The token must be one line of ASCII characters.");
        var basicAuth = Variable("CONSUL_HTTP_AUTH") is { } auth
            ? Convert.ToBase64String(
                Encoding.UTF8.GetBytes(auth.Contains(':', StringComparison.Ordinal) ? auth : auth + ":")
            )
            : null;
        try
        {
            return new ConnectionSettings
            {
                Url = parsed,
                Socket = socket,
                Token = token,
                BasicAuth = basicAuth,
                Verifies = ParseFlag("CONSUL_HTTP_SSL_VERIFY", Variable) ?? true,
                ServerName = Variable("CONSUL_TLS_SERVER_NAME")?.Split(':')[0] ?? parsed.IdnHost,
                Authorities = ReadAuthorities(Variable("CONSUL_CACERT"), Variable("CONSUL_CAPATH")),
                ClientCertificate = ReadClientCertificate(
                    Variable("CONSUL_CLIENT_CERT"),
                    Variable("CONSUL_CLIENT_KEY")
                ),
            };
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new InputException(
                "CONSUL_CACERT and CONSUL_CLIENT_CERT must name certificates in PEM format, and CONSUL_CLIENT_KEY the "
                    + "unencrypted key of the client's certificate."
            );
        }
    }

    /// <summary>Reads the settings, and warns if others can read the token.</summary>
    /// <inheritdoc cref="ReadSettings(Func{string, string})"/>
    public static ConnectionSettings ReadSettings(CliContext context)
    {
        var settings = ReadSettings(context.Variable);
        if (settings.ExposesSecrets)
            context.Error.WriteLine(
                "Warning: Others on the network can read the token, because the connection to "
                    + $"{settings.Url.Authority} doesn't use verified TLS."
            );
        return settings;
    }

    /// <summary>The file has priority. Null without a token.</summary>
    /// <exception cref="InputException">The file can't be read.</exception>
    public static string? ReadToken(Func<string, string?> variable)
    {
        const string File = "CONSUL_HTTP_TOKEN_FILE";
        var saved = variable(File) is [_, ..] path ? Read(File, path).Trim() : "";
        return saved.Length > 0 ? saved : variable("CONSUL_HTTP_TOKEN")?.Trim();
    }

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
        byte[] bytes;
        try
        {
            bytes = InputFile.Read(path, MaxFileBytes, isLinkChecked: true);
        }
        catch (InputException)
        {
            throw new InputException($"Can't read the file that {variable} names.");
        }

        return TextFile.Decode($"The file that {variable} names", bytes);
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
