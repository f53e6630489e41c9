using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Secrets;

/// <summary>A private key: ECDSA or RSA.</summary>
internal sealed class PrivateKey(AsymmetricAlgorithm algorithm, string pem)
{
    public PublicKey PublicKey => algorithm is RSA rsa ? new PublicKey(rsa) : new PublicKey((ECDsa)algorithm);

    /// <summary>Without a line feed at the end.</summary>
    public string Pem => pem;

    public static PrivateKey Create()
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new PrivateKey(key, key.ExportPkcs8PrivateKeyPem());
    }

    /// <returns>Null if the text is no such key, or if it is encrypted.</returns>
    public static PrivateKey? TryParse(string pem) => TryImport(ECDsa.Create(), pem) ?? TryImport(RSA.Create(), pem);

    public bool Matches(X509Certificate2 certificate)
    {
        var own = PublicKey.ExportSubjectPublicKeyInfo();
        return own.AsSpan().SequenceEqual(certificate.PublicKey.ExportSubjectPublicKeyInfo());
    }

    public X509SignatureGenerator CreateSigner() =>
        algorithm is RSA rsa
            ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
            : X509SignatureGenerator.CreateForECDsa((ECDsa)algorithm);

    private static PrivateKey? TryImport(AsymmetricAlgorithm algorithm, string pem)
    {
        try
        {
            algorithm.ImportFromPem(pem);
            return new PrivateKey(algorithm, pem);
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            algorithm.Dispose();
            return null;
        }
    }
}
