using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>The CA of a cluster's agents: one that ConsulGen created, or the user's own.</summary>
internal sealed class CertificateAuthority
{
    private const string Name = "Consul Agent CA";
    private const string ClientAuth = "1.3.6.1.5.5.7.3.2";
    private const string ServerAuth = "1.3.6.1.5.5.7.3.1";
    private const string AnyUsage = "2.5.29.37.0";
    private const int ValidYears = 10;
    private const int SerialBytes = 16;
    private const int MaxCommonNameLength = 64;

    /// <summary>Certificates are backdated by this time, because a host's clock can be slow.</summary>
    private static readonly TimeSpan ClockSkew = TimeSpan.FromHours(1);

    /// <summary>MD5 and SHA-1, with RSA or ECDSA. Go 1.18 and later reject them, except in a root.</summary>
    private static readonly ImmutableArray<string> WeakSignatures =
    [
        "1.2.840.113549.1.1.4",
        "1.2.840.113549.1.1.5",
        "1.2.840.10045.4.1",
    ];

    private readonly string _path;

    /// <param name="files">Every CA that hosts trust. The one with the key issues, or else the first.</param>
    /// <param name="store">For messages.</param>
    /// <exception cref="SecretsException">The files don't belong together, or a certificate is no CA.</exception>
    public CertificateAuthority(PemFile files, SecretStore store)
    {
        Files = files;
        _path = store.Describe(SecretReference.Ca);
        if (!files.Certificates.All(CanSign))
            throw new SecretsException($"{_path} contains a certificate that is not a CA.");
        var issuer = files.Certificates.FirstOrDefault(c => files.Key?.Matches(c) ?? true)
            ?? throw store.Damaged(SecretReference.CaKey, $"is not the key of a certificate in {SecretFiles.Ca}");
        Chain = BuildChain([issuer]) is (var chain, X509ChainStatusFlags.NoError) ? chain : [issuer];
        ValidityOfAll = GetValidity(files.Certificates);
        Fingerprint = ComputeFingerprint(files, CanIssue ? issuer : null);
    }

    public static TimeSpan CertificateLifetime { get; } = TimeSpan.FromDays(365);

    public PemFile Files { get; }

    /// <summary>The certificate that signs those of agents, and the ones above it.</summary>
    public ImmutableArray<X509Certificate2> Chain { get; }

    /// <summary>False if another program issues the certificates, or if the key is kept elsewhere.</summary>
    public bool CanIssue => Files.Key is not null;

    public (DateTime NotBefore, DateTime Expires) Validity => GetValidity(Chain);

    /// <summary>The time in UTC in which every CA that hosts trust is valid.</summary>
    public (DateTime NotBefore, DateTime Expires) ValidityOfAll { get; }

    /// <summary>A hash of the certificates, and of which one has the key.</summary>
    public string Fingerprint { get; }

    /// <summary>Each <see cref="Fingerprint"/> that a CA can have, for a caller that can't read its key.</summary>
    public static IEnumerable<string> ListFingerprints(PemFile files) =>
        files.Certificates.Append(null).Select(issuer => ComputeFingerprint(files, issuer));

    private static string ComputeFingerprint(PemFile files, X509Certificate2? issuer) =>
        SecretStore.Hash($"{files.Text} {issuer?.Thumbprint}");

    /// <summary>Whether ConsulGen created this CA, and so may renew it.</summary>
    public bool IsGenerated => IsSelfSigned(Chain[0]) && Chain[0].GetNameInfo(X509NameType.SimpleName, false) == Name;

    /// <summary>The time in UTC in which all these certificates are valid.</summary>
    public static (DateTime NotBefore, DateTime Expires) GetValidity(ImmutableArray<X509Certificate2> chain) =>
        (chain.Max(c => c.NotBefore.ToUniversalTime()), chain.Min(c => c.NotAfter.ToUniversalTime()));

    /// <summary>
    /// Creates the self-signed certificate of a CA. If a CA is renewed with its old key, all certificates that it has
    /// issued stay valid.
    /// </summary>
    public static X509Certificate2 CreateCertificate(PrivateKey key, DateTimeOffset now)
    {
        var request = NewRequest(Name, key.PublicKey);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true)
        );
        return Sign(request, request.SubjectName, key, now, now.AddYears(ValidYears));
    }

    /// <summary>The new certificate, and intermediate ones for callers that trust only the root.</summary>
    /// <exception cref="SecretsException">Consul would reject it, because of the limits of this CA.</exception>
    public ImmutableArray<X509Certificate2> Issue(RequiredCertificate required, PublicKey key, DateTimeOffset now)
    {
        if (Validity.Expires <= now)
            throw Unusable("the CA has expired");
        var certificates = Create(required, key, now);
        if (FindError(certificates, required, now.UtcDateTime) is { } error)
            throw Unusable(error.Reason);
        return certificates;

        SecretsException Unusable(string reason) =>
            new(
                $"Consul would reject a certificate for {required.Holder} from the CA in {_path}, because {reason}. "
                    + "Use another CA."
            );
    }

    private ImmutableArray<X509Certificate2> Create(RequiredCertificate required, PublicKey key, DateTimeOffset now)
    {
        var common = required.Names[0].Split(':', 2)[1];
        var request = NewRequest(common[..Math.Min(common.Length, MaxCommonNameLength)], key);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(
                X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment,
                critical: true
            )
        );
        var usages = new OidCollection { new Oid(ClientAuth) };
        if (required.Agent is not null)
            usages.Add(new Oid(ServerAuth));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        if (Chain[0].Extensions.Any(e => e is X509SubjectKeyIdentifierExtension))
            request.CertificateExtensions.Add(
                X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
                    Chain[0],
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
        var end = now + CertificateLifetime < Validity.Expires ? now + CertificateLifetime : Validity.Expires;
        return [Sign(request, Chain[0].SubjectName, Files.Key!, now, end), .. Chain.Where(c => !IsSelfSigned(c))];
    }

    /// <summary>Why a host can't use its certificate. Null if it can.</summary>
    /// <param name="certificates">The host's certificate, and intermediate ones.</param>
    /// <remarks>These are the checks of <c>Certificate.Verify</c> in Go's crypto/x509, which Consul uses.</remarks>
    public CertificateError? FindError(
        ImmutableArray<X509Certificate2> certificates,
        RequiredCertificate required,
        DateTime now
    )
    {
        var (chain, status) = BuildChain(certificates);
        var issuers = status.HasFlag(X509ChainStatusFlags.NotSignatureValid) ? [] : chain.Skip(1);
        // While a CA is replaced, hosts trust two CAs. If the key is known, only the CA with that key counts.
        var isOwn = Files.Key is { } key ? issuers.Take(1).Any(key.Matches) : issuers.Any(Files.Certificates.Contains);
        if (!isOwn)
            return new(CertificateFault.OtherIssuer, "another CA issued it");
        if (!HasNames(certificates[0], required))
            return new(CertificateFault.WrongNames, "it doesn't have the host's names");
        if (status != X509ChainStatusFlags.NoError)
            return new(CertificateFault.InvalidChain, Describe(status, required));
        string[] needed = required.Agent is { IsServer: true } ? [ClientAuth, ServerAuth] : [ClientAuth];
        if (!Allows(certificates[0], needed))
            return new(CertificateFault.WrongUsage, "its key usage doesn't allow TLS between agents");
        if (!issuers.All(issuer => Allows(issuer, needed)))
            return new(
                CertificateFault.WrongUsage,
                "the extended key usage of its CA doesn't allow both serverAuth and clientAuth"
            );
        if (chain.Except(Files.Certificates).Any(c => WeakSignatures.Contains(c.SignatureAlgorithm.Value!)))
            return new(CertificateFault.WeakSignature, "it is signed with SHA-1 or MD5");
        var (notBefore, expires) = GetValidity(chain);
        if (expires <= now)
            return new(CertificateFault.OutsideValidity, "it has expired");
        if (notBefore > now)
            return new(CertificateFault.OutsideValidity, "it isn't valid yet");
        return null;
    }

    private static string Describe(X509ChainStatusFlags status, RequiredCertificate required)
    {
        const X509ChainStatusFlags NameConstraints =
            X509ChainStatusFlags.HasNotPermittedNameConstraint
            | X509ChainStatusFlags.HasExcludedNameConstraint
            | X509ChainStatusFlags.InvalidNameConstraints;
        if ((status & NameConstraints) != 0)
            return $"the name constraints of its CA don't allow all of {string.Join(", ", required.Names)}";
        return status.HasFlag(X509ChainStatusFlags.InvalidBasicConstraints)
            ? "its chain is longer than a CA allows, or has an issuer that is not a CA"
            : $"its chain is invalid ({status})";
    }

    private static bool Allows(X509Certificate2 certificate, string[] usages) =>
        certificate
            .Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .Select(extension => extension.EnhancedKeyUsages)
            .All(allowed => allowed[AnyUsage] is not null || usages.All(usage => allowed[usage] is not null));

    /// <summary>The first certificate and its issuers, and what is wrong with them. Dates don't count.</summary>
    private (ImmutableArray<X509Certificate2> Chain, X509ChainStatusFlags Status) BuildChain(
        ImmutableArray<X509Certificate2> certificates
    )
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(Files.Certificates.ToArray());
        chain.ChainPolicy.ExtraStore.AddRange(certificates[1..].ToArray());
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        // Ignore a missing root, because an intermediate CA is enough. Ignore dates, which the caller checks.
        const X509ChainStatusFlags Ignored =
            X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.NotTimeValid;
        _ = chain.Build(certificates[0]);
        var status = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, item) => all | item.Status);
        return ([.. chain.ChainElements.Select(e => e.Certificate)], status & ~Ignored);
    }

    /// <summary>
    /// An extra name can do harm: an agent with the name <c>server.dc1.consul</c> counts as a server. Certificates from
    /// another program may have other extra names.
    /// </summary>
    private bool HasNames(X509Certificate2 certificate, RequiredCertificate required)
    {
        var extensions = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().ToList();
        var actual = extensions
            .SelectMany(e => e.EnumerateDnsNames())
            .Select(n => "DNS:" + n.ToLowerInvariant())
            .Concat(extensions.SelectMany(e => e.EnumerateIPAddresses()).Select(a => "IP:" + a))
            .ToHashSet();
        var expected = required.Names.Select(n => n.Split(':', 2) is ["IP", var ip] ? "IP:" + IPAddress.Parse(ip) : n);
        return actual.IsSupersetOf(expected)
            && !actual.Except(expected).Any(name => CanIssue || CertificateNames.IsReserved(name, required.Agent));
    }

    private static bool CanSign(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(e => e.CertificateAuthority)
        && certificate
            .Extensions.OfType<X509KeyUsageExtension>()
            .All(e => e.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign));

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

    private static X509Certificate2 Sign(
        CertificateRequest request,
        X500DistinguishedName issuer,
        PrivateKey key,
        DateTimeOffset now,
        DateTimeOffset end
    )
    {
        var serial = RandomNumberGenerator.GetBytes(SerialBytes);
        serial[0] = (byte)((serial[0] & 0x7F) | 0x40); // positive, and never shorter
        return request.Create(issuer, key.CreateSigner(), now - ClockSkew, end, serial);
    }
}
