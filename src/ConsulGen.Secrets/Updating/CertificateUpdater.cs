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
        var shouldRotate = context.ShouldRotate(required.KeyReference);
        if (!shouldRotate && IsUpToDate(required, ca))
            return;
        var existing = Read(required, shouldRotate);
        // Without the CA's key, the user renews certificates by replacing their files.
        if (ca.CanIssue && !shouldRotate)
            CheckMatchesIndex(required, existing.Pem);

        // After the second step of a rotation of the CA, the error is that another CA has issued the certificate.
        var error = FindError(required, existing, ca);
        var isDue = error is null && IsDue(existing.Pem, ca);
        if (error is null && !isDue && !shouldRotate)
        {
            if (!_store.Matches(required.Reference, existing.Pem.Text))
                log.AddChange(SecretAction.TakenOver, "certificate", required.Holder);
            Store(required, existing.Pem, ca);
        }
        else if (ca.CanIssue)
        {
            var issued = shouldRotate ? Rotate(required, existing.Pem, ca) : Issue(required, existing, ca, error);
            Store(required, issued, ca);
        }
        else
        {
            // An unmanaged host can get its certificate elsewhere.
            if (existing.Pem.Certificates.IsEmpty && required.Agent is { IsManaged: false })
                return;
            var reason = error?.Reason ?? (isDue ? "it expires soon" : "you rotate it");
            throw new SecretsException(
                $"Replace {existing.Path}, because {reason}. "
                    + $"Without {SecretFiles.CaKey}, ConsulGen can't. If another program keeps the files on the "
                    + "hosts, set `tls: { certificates: external }`."
            );
        }
    }

    private bool IsUpToDate(RequiredCertificate required, CertificateAuthority ca) =>
        _cache.WasVerified(required, ca.Fingerprint)
        && _cache.IsValidBetween(required, ca, context.Now, GetDeadline(ca))
        && _store.IsIntact(required.Reference)
        && _store.IsIntact(required.KeyReference);

    /// <summary>Reads the certificate and its key from the store, or else from <c>--from</c>.</summary>
    private ExistingCertificate Read(RequiredCertificate required, bool shouldRotate)
    {
        var file = required.Reference;
        var keyFile = required.KeyReference;
        var source = _store.HasFile(file) || _store.HasFile(keyFile) ? _store : context.Source ?? _store;
        var path = source.Describe(file);
        var pem = PemFile.Read(source, file, keyFile: null);
        // A renewal needs only the public key, so an unchanged private key isn't decrypted.
        var skipsKey = !shouldRotate && _store.Matches(file, pem.Text) && _store.IsUnchanged(keyFile);
        if (!skipsKey)
            pem = PemFile.Read(source, file, keyFile);
        if (pem is { Key: { } key, Certificates: [var leaf, ..] } && !key.Matches(leaf))
            throw new SecretsException($"{source.Describe(keyFile)} is not the key of {path}. Delete both.");
        return new ExistingCertificate(path, pem, HasKey: skipsKey || pem.Key is not null);
    }

    private void CheckMatchesIndex(RequiredCertificate required, PemFile pem)
    {
        if (!pem.Certificates.IsEmpty && _store.Differs(required.Reference, pem.Text))
            throw context.CreateMismatchError(required.Reference, required.Holder);
        if (pem.Key is { } key && _store.Differs(required.KeyReference, key.Pem))
            throw context.CreateMismatchError(required.KeyReference, required.Holder);
    }

    /// <summary>Why the host can't use the certificate. Null if it can.</summary>
    private CertificateError? FindError(RequiredCertificate required, ExistingCertificate old, CertificateAuthority ca)
    {
        if (old.Pem.Certificates.IsEmpty)
            return new(CertificateFault.Missing, "it is missing");
        if (!old.HasKey)
            return new(CertificateFault.Missing, "its key is missing");
        return ca.FindError(old.Pem.Certificates, required, context.Now);
    }

    private bool IsDue(PemFile pem, CertificateAuthority ca)
    {
        var expires = CertificateAuthority.GetValidity(pem.Certificates).Expires;
        // A new certificate can't last longer than its CA.
        return expires <= GetDeadline(ca) && expires < ca.Validity.Expires;
    }

    /// <summary>Another issuer's certificates can have a short life, and ConsulGen can only refuse them.</summary>
    private DateTime GetDeadline(CertificateAuthority ca) =>
        ca.CanIssue || context.Request.RenewBefore != SecretsRequest.DefaultRenewBefore
            ? context.RenewalDeadline
            : context.Now + SecretsRequest.OverdueBefore;

    /// <summary>Issues a certificate for a new key. The old key stays as the previous value.</summary>
    private PemFile Rotate(RequiredCertificate required, PemFile old, CertificateAuthority ca)
    {
        if (old.Key is not null && _store.Matches(required.KeyReference, old.Key.Pem))
            _store.KeepPrevious(required.KeyReference, old.Key.Pem);
        log.AddChange(SecretAction.Rotated, "certificate", required.Holder);
        var key = PrivateKey.Create();
        return new PemFile(ca.Issue(required, key.PublicKey, context.Now), key);
    }

    /// <summary>Issues a certificate for the existing key, or for a new one if there is none.</summary>
    private PemFile Issue(
        RequiredCertificate required,
        ExistingCertificate old,
        CertificateAuthority ca,
        CertificateError? error
    )
    {
        if (old.Pem.Certificates.IsEmpty && !_store.Entries.ContainsKey(required.Reference))
            log.AddChange(SecretAction.Created, "certificate", required.Holder);
        else if (error is null)
            log.AddChange(SecretAction.Renewed, "certificate", required.Holder);
        else
            log.AddChange(SecretAction.Replaced, "certificate", required.Holder, reason: error.Reason);
        // A change of the CA also replaces the host's key, so that an old copy of the secrets doesn't have it.
        var keepsKey = old.HasKey && error?.Fault != CertificateFault.OtherIssuer;
        var key = keepsKey ? old.Pem.Key : PrivateKey.Create();
        var publicKey = key?.PublicKey ?? old.Pem.Certificates[0].PublicKey;
        return new PemFile(ca.Issue(required, publicKey, context.Now), key);
    }

    private void Store(RequiredCertificate required, PemFile pem, CertificateAuthority ca)
    {
        _store.Set(required.Reference, pem.Text, CertificateAuthority.GetValidity(pem.Certificates));
        if (pem.Key is not null)
            _store.Set(required.KeyReference, pem.Key.Pem);
        _cache.MarkVerified(required, ca.Fingerprint);
    }

    /// <param name="Path">For messages.</param>
    /// <param name="HasKey">Whether a key exists. <paramref name="Pem"/> lacks one that wasn't decrypted.</param>
    private sealed record ExistingCertificate(string Path, PemFile Pem, bool HasKey);
}
