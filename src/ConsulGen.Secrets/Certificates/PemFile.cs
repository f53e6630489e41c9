using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>The certificates and the private key in PEM files. Hosts get these, never the files' text.</summary>
/// <param name="Certificates">Empty if there is no such file.</param>
internal sealed partial record PemFile(ImmutableArray<X509Certificate2> Certificates, PrivateKey? Key)
{
    public static PemFile Missing { get; } = new([], null);

    /// <summary>The certificates, without a line feed at the end.</summary>
    public string Text => string.Join('\n', Certificates.Select(c => c.ExportCertificatePem()));

    /// <summary>Reads a certificate and its key. The key can also be in the certificate's file.</summary>
    /// <param name="keyFile">Null to leave that file unread.</param>
    /// <exception cref="SecretsException">A file is damaged, or of another kind.</exception>
    public static PemFile Read(SecretStore store, SecretReference file, SecretReference? keyFile)
    {
        var pem = Read(store, file);
        if (pem is { Certificates.IsEmpty: true })
            throw store.Damaged(file, "contains no certificate");
        var key = keyFile is not null && store.HasFile(keyFile) ? ReadKey(store, keyFile) : pem?.Key;
        if (pem?.Key is { } inside && inside.Pem != key?.Pem)
            throw store.Damaged(file, $"contains another private key than {keyFile}");
        return new PemFile(pem?.Certificates ?? [], key);
    }

    /// <exception cref="SecretsException">The file is missing, damaged, or of another kind.</exception>
    public static PrivateKey ReadKey(SecretStore store, SecretReference file) =>
        Read(store, file)?.Key ?? throw store.Damaged(file, "contains no private key");

    /// <summary>Parses a current or previous text of the file.</summary>
    /// <exception cref="SecretsException">The text is damaged.</exception>
    public static PemFile Parse(SecretStore store, SecretReference file, string text)
    {
        var certificates = new List<X509Certificate2>();
        var keys = new List<PrivateKey?>();
        var blocks = 0;
        for (var rest = text; PemEncoding.TryFind(rest, out var block); rest = rest[block.Location.End..], blocks++)
        {
            var label = rest[block.Label];
            var bytes = Convert.FromBase64String(rest[block.Base64Data]);
            if (label.EndsWith("PRIVATE KEY", StringComparison.Ordinal))
                keys.Add(PrivateKey.TryParse(PemEncoding.WriteString(label, bytes)));
            else if (label == "CERTIFICATE")
                certificates.Add(TryLoad(bytes) ?? throw store.Damaged(file));
        }

        if (keys.Contains(null) || text.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
            throw new SecretsException(
                $"{store.Describe(file)} is no RSA or ECDSA key, or has a password. `openssl pkey` removes that."
            );
        // Each block has two markers. Any further marker belongs to a broken block or to a merge conflict.
        if (keys.Count > 1 || Marker().Count(text) != 2 * blocks)
            throw store.Damaged(file);
        return new PemFile([.. certificates], keys.FirstOrDefault());
    }

    private static PemFile? Read(SecretStore store, SecretReference file) =>
        store.Get(file) is { } text ? Parse(store, file, text) : null;

    private static X509Certificate2? TryLoad(byte[] bytes)
    {
        try
        {
            return X509CertificateLoader.LoadCertificate(bytes);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>The first or last line of a block, or a line of a merge conflict.</summary>
    [GeneratedRegex("-----(BEGIN|END)|^(<{7}|>{7})", RegexOptions.Multiline)]
    private static partial Regex Marker();
}
