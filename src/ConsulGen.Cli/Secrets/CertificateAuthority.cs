using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Cli;

/// <summary>The CA of a cluster's agents: one that ConsulGen created, or the user's own.</summary>
internal sealed class CertificateAuthority : IDisposable
{
    /// <summary>Every CA of ConsulGen has this name, also the ones that earlier bundles created.</summary>
    private const string Name = "Consul Agent CA";

    private const int ValidYears = 10;
    private const int SerialBytes = 16;
    private const int LongestCommonName = 64;

    /// <summary>Clocks of hosts may be slow.</summary>
    private static readonly TimeSpan ClockDifference = TimeSpan.FromHours(1);

    private readonly X509Certificate2Collection _certificates;
    private readonly PrivateKey? _key;

    private CertificateAuthority(X509Certificate2Collection certificates, X509Certificate2 issuer, PrivateKey? key)
    {
        _certificates = certificates;
        Issuer = issuer;
        _key = key;
    }

    public static TimeSpan CertificateLifetime { get; } = TimeSpan.FromDays(365);

    /// <summary>The certificate that signs those of agents. It can be an intermediate one.</summary>
    public X509Certificate2 Issuer { get; }

    /// <summary>False if only the CA's certificate is there: another program issues those of agents.</summary>
    public bool CanIssue => _key is not null;

    public DateTimeOffset ExpiresAt => new(Issuer.NotAfter.ToUniversalTime());

    /// <summary>When a certificate expires that is issued now: not after the CA.</summary>
    public DateTimeOffset ExpiryOfNew(DateTimeOffset now) =>
        now + CertificateLifetime is var end && end < ExpiresAt ? end : ExpiresAt;

    /// <summary>ConsulGen created it, and so may renew it.</summary>
    public bool IsOwn => IsSelfSigned(Issuer) && Issuer.GetNameInfo(X509NameType.SimpleName, forIssuer: false) == Name;

    /// <summary>
    /// The text of <c>ca.pem</c>. If a CA is renewed with its key, all certificates that it has issued stay valid.
    /// </summary>
    public static string CreateCertificate(PrivateKey key, DateTimeOffset now)
    {
        var request = NewRequest(Name, key.PublicKey);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(
                certificateAuthority: true,
                hasPathLengthConstraint: true,
                pathLengthConstraint: 0,
                critical: true
            )
        );
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true)
        );
        return Sign(request, request.SubjectName, key, now, now.AddYears(ValidYears));
    }

    /// <param name="certificates">One certificate, or an intermediate one and those above it.</param>
    /// <exception cref="SecretsException">The files don't belong together, or can't be read.</exception>
    public static CertificateAuthority Load(string certificates, PrivateKey? key)
    {
        var loaded = ParseCertificates(certificates);
        if (loaded.Count == 0)
            throw new SecretsException("ca.pem contains no certificate.");
        var issuer = key is null ? loaded[0] : loaded.FirstOrDefault(key.Matches);
        return issuer is null
            ? throw new SecretsException("ca-key.pem is not the key of a certificate in ca.pem.")
            : new CertificateAuthority(loaded, issuer, key);
    }

    /// <returns>Empty if the text contains none.</returns>
    public static X509Certificate2Collection ParseCertificates(string pem)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            certificates.Clear();
        }

        return certificates;
    }

    /// <summary>The text of a certificate's file.</summary>
    public string Issue(RequiredCertificate required, PrivateKey key, DateTimeOffset now)
    {
        if (_key is null)
            throw new InvalidOperationException("the CA has no key");
        var common = required.Names[0][(required.Names[0].IndexOf(':', StringComparison.Ordinal) + 1)..];
        var request = NewRequest(common[..Math.Min(common.Length, LongestCommonName)], key.PublicKey);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(
                X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment,
                critical: true
            )
        );
        var usages = new OidCollection { new Oid("1.3.6.1.5.5.7.3.2", "clientAuth") };
        if (required.IsForServers)
            usages.Add(new Oid("1.3.6.1.5.5.7.3.1", "serverAuth"));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        if (Issuer.Extensions.Any(e => e is X509SubjectKeyIdentifierExtension))
            request.CertificateExtensions.Add(
                X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
                    Issuer,
                    includeKeyIdentifier: true,
                    includeIssuerAndSerial: false
                )
            );
        var names = new SubjectAlternativeNameBuilder();
        foreach (var name in required.Names)
        {
            if (name.Split(':', 2) is ["IP", var address])
                names.AddIpAddress(IPAddress.Parse(address));
            else
                names.AddDnsName(name["DNS:".Length..]);
        }

        request.CertificateExtensions.Add(names.Build());
        var certificate = Sign(request, Issuer.SubjectName, _key, now, ExpiryOfNew(now));
        // Hosts that trust only the root need the intermediate certificates too.
        var intermediate = _certificates.Where(c => !IsSelfSigned(c)).Select(c => c.ExportCertificatePem() + "\n");
        return certificate + string.Concat(intermediate);
    }

    /// <summary>
    /// Whether this CA's key signed the certificate. While a CA is replaced, <c>ca.pem</c> also has the other one.
    /// </summary>
    public bool HasIssued(X509Certificate2 certificate)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(_certificates);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        // Its dates are checked elsewhere, and an intermediate CA is enough.
        chain.ChainPolicy.VerificationFlags =
            X509VerificationFlags.IgnoreNotTimeValid | X509VerificationFlags.AllowUnknownCertificateAuthority;
        var isValid = chain.Build(certificate);
        if (!isValid || chain.ChainElements.Count < 2)
            return false;
        var issuer = chain.ChainElements[1].Certificate;
        return _key?.Matches(issuer) ?? _certificates.Contains(issuer);
    }

    public void Dispose()
    {
        foreach (var certificate in _certificates)
            certificate.Dispose();
        _key?.Dispose();
    }

    private static bool IsSelfSigned(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);

    private static CertificateRequest NewRequest(string commonName, PublicKey key)
    {
        var name = new X500DistinguishedNameBuilder();
        name.AddCommonName(commonName);
        var request = new CertificateRequest(name.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(key, critical: false));
        return request;
    }

    private static string Sign(
        CertificateRequest request,
        X500DistinguishedName issuer,
        PrivateKey key,
        DateTimeOffset now,
        DateTimeOffset end
    )
    {
        var serial = RandomNumberGenerator.GetBytes(SerialBytes);
        serial[0] = (byte)((serial[0] & 0x7F) | 0x40); // positive, and never shorter
        using var certificate = request.Create(issuer, key.CreateSigner(), now - ClockDifference, end, serial);
        return certificate.ExportCertificatePem() + "\n";
    }
}

/// <summary>A private key in a PEM file: ECDSA or RSA.</summary>
internal sealed class PrivateKey : IDisposable
{
    private readonly AsymmetricAlgorithm _algorithm;

    private PrivateKey(AsymmetricAlgorithm algorithm) => _algorithm = algorithm;

    public PublicKey PublicKey => _algorithm is RSA rsa ? new PublicKey(rsa) : new PublicKey((ECDsa)_algorithm);

    public string Pem => _algorithm.ExportPkcs8PrivateKeyPem() + "\n";

    public static PrivateKey Create() => new(ECDsa.Create(ECCurve.NamedCurves.nistP256));

    /// <returns>Null if the text is no such key, or if it is encrypted.</returns>
    public static PrivateKey? TryParse(string pem) => TryImport(ECDsa.Create(), pem) ?? TryImport(RSA.Create(), pem);

    public bool Matches(X509Certificate2 certificate)
    {
        var own = PublicKey.ExportSubjectPublicKeyInfo();
        return own.AsSpan().SequenceEqual(certificate.PublicKey.ExportSubjectPublicKeyInfo());
    }

    public X509SignatureGenerator CreateSigner() =>
        _algorithm is RSA rsa
            ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
            : X509SignatureGenerator.CreateForECDsa((ECDsa)_algorithm);

    public void Dispose() => _algorithm.Dispose();

    private static PrivateKey? TryImport(AsymmetricAlgorithm algorithm, string pem)
    {
        try
        {
            algorithm.ImportFromPem(pem);
            return new PrivateKey(algorithm);
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            algorithm.Dispose();
            return null;
        }
    }
}

/// <summary>Decides whether a host's certificate can stay.</summary>
/// <param name="renewBefore">How long before its end a certificate is renewed.</param>
internal sealed class CertificateCheck(CertificateAuthority ca, DateTimeOffset now, TimeSpan renewBefore)
{
    /// <param name="Reason">Why the certificate has to be replaced, as in "its names have changed"; empty if it can
    /// stay.</param>
    /// <param name="IsRenewal">It is only too old.</param>
    public readonly record struct Result(string Reason, bool IsRenewal, DateTimeOffset ExpiresAt)
    {
        public static Result Missing { get; } = new("it is missing", IsRenewal: false, default);

        public bool IsMissing => this == Missing;

        public bool IsValid => Reason.Length == 0;
    }

    public Result Check(string pem, PrivateKey key, RequiredCertificate required)
    {
        var certificates = CertificateAuthority.ParseCertificates(pem);
        if (certificates.Count == 0)
            return Replace("it can't be read");
        var certificate = certificates[0];
        if (!key.Matches(certificate))
            return Replace("it doesn't match its key");
        if (!ca.HasIssued(certificate))
            return Replace("another CA issued it");
        if (!HasNames(certificate, required))
            return Replace("its names have changed");
        var expiresAt = new DateTimeOffset(certificate.NotAfter.ToUniversalTime());
        var isOld = expiresAt - renewBefore <= now;
        return new Result(
            !isOld ? ""
                : expiresAt <= now ? "it has expired"
                : "it expires soon",
            isOld,
            expiresAt
        );

        static Result Replace(string reason) => new(reason, IsRenewal: false, default);
    }

    private bool HasNames(X509Certificate2 certificate, RequiredCertificate required)
    {
        var extensions = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().ToList();
        var actual = extensions
            .SelectMany(e => e.EnumerateDnsNames())
            .Select(n => "DNS:" + n.ToLowerInvariant())
            .Concat(extensions.SelectMany(e => e.EnumerateIPAddresses()).Select(a => "IP:" + a))
            .ToHashSet(StringComparer.Ordinal);
        var expected = required.Names.Select(Normalize).ToHashSet(StringComparer.Ordinal);
        // An extra name can do harm: an agent with the name server.<datacenter>.<domain> counts as a server.
        // Certificates
        // from another program may have more names for other reasons.
        return ca.CanIssue ? actual.SetEquals(expected) : actual.IsSupersetOf(expected);
    }

    private static string Normalize(string name) =>
        name.StartsWith("IP:", StringComparison.Ordinal) ? "IP:" + IPAddress.Parse(name["IP:".Length..]) : name;
}
