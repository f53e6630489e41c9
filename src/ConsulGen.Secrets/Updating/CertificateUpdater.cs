using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Checks, takes over, creates, renews and rotates the certificates that a cluster's CA issues.</summary>
internal sealed class CertificateUpdater(UpdateContext context, UpdateLog log)
{
    private readonly SecretStore _store = context.Store;
    private readonly VerificationCache _cache = new(context.Store);

    /// <exception cref="SecretsException">A file is wrong, or only the CA's key could repair it.</exception>
    public void Update(RequiredCertificate required, CertificateAuthority ca)
    {
        var file = required.Reference;
        var keyFile = required.KeyReference;
        var isRotated = context.Rotates(keyFile);
        if (!isRotated && IsUpToDate(required, ca))
            return;
        var from = _store.HasFile(file) || _store.HasFile(keyFile) ? _store : context.Source ?? _store;
        var pem = PemFile.Read(from, file, keyFile: null);
        var isInIndex = _store.Matches(file, pem.Text);
        // A renewal needs only the public key, so an unchanged private key isn't decrypted.
        var skipsKey = isInIndex && !isRotated && _store.IsUnchanged(keyFile);
        if (!skipsKey)
            pem = PemFile.Read(from, file, keyFile);
        var (certificates, key) = pem;
        if (key is not null && certificates is [var own, ..] && !key.Matches(own))
            throw new SecretsException(
                $"{from.Describe(keyFile)} is not the key of {from.Describe(file)}. Delete both."
            );
        // Without the CA's key, the user renews certificates by replacing their files.
        if (ca.CanIssue && !isRotated && !certificates.IsEmpty && _store.Differs(file, pem.Text))
            throw context.CreateMismatchError(file, required.Holder);
        if (ca.CanIssue && !isRotated && key is not null && _store.Differs(keyFile, key.Pem))
            throw context.CreateMismatchError(keyFile, required.Holder);

        // After the second step of a rotation of the CA, the error is that another CA has issued the certificate.
        var error =
            certificates.IsEmpty ? "it is missing"
            : key is null && !skipsKey ? "its key is missing"
            : ca.FindError(certificates, required, context.Now);
        var expires = error is null ? CertificateAuthority.GetValidity(certificates).Expires : context.Now;
        // A new certificate can't last longer than its CA.
        var isDue = expires <= context.RenewalDeadline && expires < ca.Validity.Expires;
        if (error is not null || isDue || isRotated)
        {
            if (!ca.CanIssue && certificates.IsEmpty && required.Agent is { IsManaged: false })
                return;
            if (!ca.CanIssue)
                throw new SecretsException(
                    $"Replace {from.Describe(file)}, because {error ?? (isDue ? "it expires soon" : "you rotate it")}. "
                        + $"Without {SecretFiles.CaKey}, ConsulGen can't. If another program keeps the files on the "
                        + "hosts, set `tls: { certificates: external }`."
                );
            if (isRotated && key is not null && _store.Matches(keyFile, key.Pem))
                _store.KeepPrevious(keyFile, key.Pem);
            if (isRotated || (key is null && !skipsKey))
                key = PrivateKey.Create();
            var (action, reason) =
                isRotated ? (SecretAction.Rotated, null)
                : !_store.Entries.ContainsKey(file) && certificates.IsEmpty ? (SecretAction.Created, null)
                : (error is null ? SecretAction.Renewed : SecretAction.Replaced, error);
            log.AddChange(action, "certificate", required.Holder, reason);
            certificates = ca.Issue(required, key?.PublicKey ?? certificates[0].PublicKey, context.Now);
        }
        else if (!isInIndex)
        {
            log.AddChange(SecretAction.TakenOver, "certificate", required.Holder);
        }

        _store.Set(file, new PemFile(certificates, null).Text, CertificateAuthority.GetValidity(certificates));
        if (key is not null)
            _store.Set(keyFile, key.Pem);
        _cache.MarkVerified(required, ca.Fingerprint);
    }

    private bool IsUpToDate(RequiredCertificate required, CertificateAuthority ca) =>
        _cache.WasVerified(required, ca.Fingerprint)
        && _cache.IsValidBetween(required, ca, context.Now, context.RenewalDeadline)
        && _store.IsIntact(required.Reference)
        && _store.IsIntact(required.KeyReference);
}
