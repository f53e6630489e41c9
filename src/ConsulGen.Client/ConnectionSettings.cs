using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Client;

/// <summary>How to reach Consul.</summary>
/// <remarks>Not a record, so that nothing prints its secrets.</remarks>
public sealed class ConnectionSettings
{
    /// <summary>Ends with a slash. It can have a path, for a reverse proxy.</summary>
    public required Uri Url { get; init; }

    /// <summary>The path of a Unix socket to use instead of the URL's host.</summary>
    public required string? Socket { get; init; }

    public required string? Token { get; init; }

    /// <summary>In Base64, as in the header.</summary>
    public required string? BasicAuth { get; init; }

    public required bool Verifies { get; init; }

    /// <summary>The name that the certificate at <see cref="Url"/> must have.</summary>
    public required string ServerName { get; init; }

    /// <summary>The trusted CAs. Empty for those of the system.</summary>
    public required X509Certificate2Collection Authorities { get; init; }

    public required SslStreamCertificateContext? ClientCertificate { get; init; }

    /// <summary>Whether others on the network can read the token or the password.</summary>
    public bool ExposesSecrets =>
        (Token ?? BasicAuth) is not null && !Url.IsLoopback && (Url.Scheme == Uri.UriSchemeHttp || !Verifies);

    /// <summary>
    /// A policy that trusts <see cref="Authorities"/>, and downloads nothing that a certificate names.
    /// </summary>
    internal X509ChainPolicy CreateChainPolicy()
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
    internal string Redact(string text) =>
        ((string?[])[Token, BasicAuth])
            .Where(secret => !string.IsNullOrEmpty(secret))
            .Aggregate(text, (rest, secret) => rest.Replace(secret!, "(hidden)", StringComparison.Ordinal));
}
