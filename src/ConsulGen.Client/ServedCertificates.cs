using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Client;

/// <summary>Reads the names and dates of the certificates that a cluster uses.</summary>
internal static class ServedCertificates
{
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private const string UnknownCa = "The CA of the RPC port is unknown. Set CONSUL_CACERT to its file.";

    /// <summary>The first byte on a server's RPC port selects the protocol (agent/pool/conn.go).</summary>
    private const byte RpcOverTls = 3;

    /// <summary>Starts a TLS handshake with a server's RPC port, and breaks it off. It sends no secret.</summary>
    public static async Task<Observation<IReadOnlyList<Certificate>>> ReadRpcPort(
        IPEndPoint server,
        ConnectionSettings settings
    )
    {
        var shown = new Observation<IReadOnlyList<Certificate>>(
            Problem: "The RPC port isn't reachable from here, or shows no certificate."
        );
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "",
            CertificateChainPolicy = settings.CreateChainPolicy(),
            // Before TLS 1.3, the handshake fails too early if the server misses a client certificate.
            ClientCertificateContext = settings.ClientCertificate,
            RemoteCertificateValidationCallback = (_, _, chain, _) =>
            {
                if (chain is not null)
                    shown = new(
                        Describe(chain),
                        chain.ChainStatus.Any(s => s.Status == X509ChainStatusFlags.PartialChain) ? UnknownCa : null
                    );
                return false;
            },
        };
        using var timeout = new CancellationTokenSource(ConnectTimeout);
        using var client = new TcpClient(server.AddressFamily);
        try
        {
            await client.ConnectAsync(server, timeout.Token);
            await client.GetStream().WriteAsync(new[] { RpcOverTls }, timeout.Token);
            await using var tls = new SslStream(client.GetStream());
            await tls.AuthenticateAsClientAsync(options, timeout.Token);
        }
        catch (Exception e)
            when (e is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            // This is expected, because the callback rejects every certificate after it has recorded the chain.
        }

        return shown;
    }

    /// <summary>
    /// The certificates of a chain. Empty for a certificate from <c>auto_encrypt</c>, which lasts 72 hours and renews
    /// itself.
    /// </summary>
    public static IReadOnlyList<Certificate> Describe(X509Chain chain) =>
        chain.ChainElements is [var leaf, ..] && !IsFromAutoEncrypt(leaf.Certificate)
            ? [.. chain.ChainElements.Select(e => Describe(e.Certificate))]
            : [];

    private static bool IsFromAutoEncrypt(X509Certificate2 certificate) =>
        certificate.RawDataMemory.Span.IndexOf("/agent/client/"u8) >= 0;

    /// <summary>The root, and the intermediate that signs now. Null if the mesh has no CA.</summary>
    /// <exception cref="ApiException">A certificate can't be parsed.</exception>
    public static IReadOnlyList<Certificate>? DescribeMeshCa(CaRoots roots)
    {
        if (roots.Roots?.FirstOrDefault(r => r.Active) is not { } active)
            return null;
        try
        {
            var root = X509Certificate2.CreateFromPem(active.RootCert);
            // Skip certificates with the root's own key. After a rotation, the list also has the new root with the old
            // root's signature, which soon expires.
            var signer = (active.IntermediateCerts ?? [])
                .Select(pem => X509Certificate2.CreateFromPem(pem))
                .Where(c => !c.GetPublicKey().SequenceEqual(root.GetPublicKey()))
                .MaxBy(c => c.NotBefore);
            return signer is null ? [Describe(root)] : [Describe(root), Describe(signer)];
        }
        catch (CryptographicException)
        {
            throw new ApiException("A certificate of the service mesh CA is not valid PEM.", HttpStatusCode.OK);
        }
    }

    private static Certificate Describe(X509Certificate2 certificate) =>
        new(
            certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false),
            certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(e => e.CertificateAuthority),
            certificate.NotBefore.ToUniversalTime(),
            certificate.NotAfter.ToUniversalTime()
        );
}
