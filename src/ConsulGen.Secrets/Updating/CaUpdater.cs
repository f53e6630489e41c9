using ConsulGen.Core.Topologies;
using static ConsulGen.Core.Topologies.SecretReference;

namespace ConsulGen.Secrets;

/// <summary>Checks, takes over, creates, renews and rotates a cluster's CA.</summary>
/// <remarks>
/// A rotation has three steps with a deployment after each, so that hosts always trust each other's certificates
/// (issue 4818 of hashicorp/consul):
/// <list type="number">
/// <item><c>--rotate ca</c> calls <see cref="AddNextCa"/>. Hosts then trust both CAs.</item>
/// <item><c>--activate ca</c> calls <see cref="ActivateNextCa"/>. Hosts then get new certificates.</item>
/// <item><c>--drop-previous ca</c> calls <see cref="DropPreviousCa"/>. Hosts then trust only the new CA.</item>
/// </list>
/// Instead of the second step, <c>--cancel ca</c> calls <see cref="CancelNextCa"/>, which undoes the first.
/// The constants <see cref="Ca"/>, <see cref="CaKey"/> and <see cref="NextCaKey"/> of <see cref="SecretReference"/> are
/// the files <c>ca.pem</c>, <c>ca-key.pem</c> and <c>next-ca-key.pem</c>.
/// </remarks>
internal sealed class CaUpdater(UpdateContext context, UpdateLog log)
{
    public const string NotActiveError = "The old CA still issues the certificates, so you can't drop it yet.";

    private readonly SecretStore _store = context.Store;

    private bool HasNextCa => context.Cluster.HasNextCa;

    /// <summary>Puts the CA into the store, and returns it. Null if the CA of a running cluster is missing.</summary>
    /// <exception cref="SecretsException">The CA is wrong, lost or expired.</exception>
    public CertificateAuthority? UpdateOrRotate()
    {
        var stored = PemFile.Read(_store, Ca, CaKey);
        var offered = ReadOffered();
        var step = context.FindStep(Ca);
        var needsNextKey = HasNextCa && step != RotationStep.Cancel;
        if (needsNextKey && !_store.Matches(NextCaKey, PemFile.ReadKey(_store, NextCaKey).Pem))
            throw _store.Damaged(NextCaKey, $"is not the key in {SecretFiles.Index}");

        var shouldRotate = step == RotationStep.Rotate && !stored.Certificates.IsEmpty;
        var files = shouldRotate ? Rotate(stored, offered) : FindOrCreate(stored, offered);
        if (files is null)
            return null;
        // A repeated step finds nothing left to do.
        files = step switch
        {
            RotationStep.Activate when HasNextCa => ActivateNextCa(files),
            RotationStep.Cancel when HasNextCa => CancelNextCa(files),
            RotationStep.DropPrevious when context.Cluster.IsRotating(Ca) => DropPreviousCa(files),
            _ => files,
        };
        var ca = RenewIfDue(new CertificateAuthority(files, _store));
        CheckValidity(ca);

        _store.Set(Ca, ca.Files.Text, ca.Validity);
        if (ca.Files.Key is not null)
            _store.Set(CaKey, ca.Files.Key.Pem);
        return ca;
    }

    private PemFile Rotate(PemFile stored, PemFile offered)
    {
        if (FindChanged(stored) is not { } changed)
            return AddNextCa(stored, offered);
        // The user has replaced the files by hand, so --rotate only confirms that.
        if (context.Source is not null && offered.Text != stored.Text)
            throw new SecretsException(
                $"{_store.Describe(changed)} was replaced by hand. Restore it, or leave out --from to accept it."
            );
        log.AddChange(SecretAction.TakenOver, "CA");
        return stored;
    }

    /// <summary>Returns the certificates of both CAs with the old key. The new key is stored for step 2.</summary>
    private PemFile AddNextCa(PemFile stored, PemFile offered)
    {
        var next = context.Source is null ? CreateCa(PrivateKey.Create()) : offered;
        if (next.Certificates.IsEmpty || next.Key is null || next.Key.Pem == stored.Key?.Pem)
            throw new SecretsException("--from needs ca.pem and ca-key.pem of another CA.");
        // Find out now, and not after all hosts trust it, whether this CA can issue their certificates.
        var nextCa = new CertificateAuthority(next, context.Source ?? _store);
        var trialKey = PrivateKey.Create().PublicKey;
        foreach (var required in context.Required.Certificates)
            nextCa.Issue(required, trialKey, context.Now);
        _store.KeepPrevious(Ca, stored.Text);
        _store.Set(NextCaKey, next.Key.Pem);
        var action = context.Source is null ? SecretAction.Created : SecretAction.TakenOver;
        log.AddChange(action, "second CA", reason: "hosts will trust both, and keep their certificates");
        return stored with { Certificates = [.. stored.Certificates.Union(next.Certificates)] };
    }

    /// <summary>
    /// Returns the certificates of both CAs, the new one first, with the new key. <see cref="CertificateUpdater"/>
    /// then replaces each certificate that this key hasn't signed.
    /// </summary>
    private PemFile ActivateNextCa(PemFile stored)
    {
        var key = PemFile.ReadKey(_store, NextCaKey);
        if (stored.Key is not null)
            _store.KeepPrevious(CaKey, stored.Key.Pem);
        _store.Remove(NextCaKey);
        log.AddChange(SecretAction.Activated, "second CA", reason: "it issues the certificates now");
        return new PemFile([.. stored.Certificates.OrderByDescending(key.Matches)], key);
    }

    /// <summary>Returns the certificates from before the rotation, and forgets the new key.</summary>
    private PemFile CancelNextCa(PemFile stored)
    {
        _store.CheckPrevious();
        var previous = PemFile.Parse(_store, Ca, _store.GetPrevious(Ca) ?? throw _store.Damaged(Ca));
        _store.DropPrevious(Ca);
        _store.Remove(NextCaKey);
        log.AddChange(SecretAction.Cancelled, "second CA", reason: "hosts will trust only the old one");
        return stored with { Certificates = previous.Certificates };
    }

    /// <summary>Returns the CA without the old certificate, and forgets the old key.</summary>
    private PemFile DropPreviousCa(PemFile stored)
    {
        // RotationOrder checks this too, but it has seen only one side of an index with a merge conflict.
        if (HasNextCa)
            throw new SecretsException(NotActiveError);
        _store.DropPrevious(Ca);
        _store.DropPrevious(CaKey);
        log.AddDropped(Ca);
        return stored with { Certificates = new CertificateAuthority(stored, _store).Chain };
    }

    /// <summary>Renews a generated CA before its expiry would shorten the life of new certificates.</summary>
    private CertificateAuthority RenewIfDue(CertificateAuthority ca)
    {
        var isDue = ca.Validity.Expires <= context.RenewalDeadline + CertificateAuthority.CertificateLifetime;
        if (!isDue || !ca.IsGenerated || ca.Files.Key is not { } key)
            return ca;
        var renewed = CertificateAuthority.CreateCertificate(key, context.Now);
        log.AddChange(SecretAction.Renewed, "CA", reason: "its key stays the same, so all certificates stay valid");
        return new CertificateAuthority(new PemFile(ca.Files.Certificates.Replace(ca.Chain[0], renewed), key), _store);
    }

    private void CheckValidity(CertificateAuthority ca)
    {
        var (notBefore, expires) = ca.Validity;
        var subject = $"The CA in {_store.Describe(Ca)}";
        var help = $"Put a valid certificate there, and add {context.FormatRotateOption("ca")}.";
        if (notBefore > context.Now)
            throw new SecretsException($"{subject} isn't valid before {notBefore:yyyy-MM-dd}. {help}");
        if (expires <= context.Now)
            throw new SecretsException($"{subject} expired on {expires:yyyy-MM-dd}. {help}");
        if (expires <= context.RenewalDeadline)
            log.AddWarning($"{subject} expires on {expires:yyyy-MM-dd}. {help}");
    }

    /// <returns>Null if there is no CA, and none may be created.</returns>
    private PemFile? FindOrCreate(PemFile stored, PemFile offered)
    {
        if (!stored.Certificates.IsEmpty && !offered.Certificates.IsEmpty && stored.Text != offered.Text)
            throw new SecretsException(
                $"--from has another CA than {_store.Describe(Ca)}. To replace the CA on purpose, add "
                    + $"{context.FormatRotateOption("ca")}."
            );
        var files = new PemFile(
            (stored.Certificates.IsEmpty ? offered : stored).Certificates,
            stored.Key ?? offered.Key
        );
        if (files.Certificates.IsEmpty)
        {
            if (_store.Entries.ContainsKey(Ca))
                throw context.CreateLostError(Ca, rotateName: null);
            if (!context.MayCreateSharedSecrets)
                return null;
            log.AddChange(SecretAction.Created, "CA");
            return CreateCa(files.Key ?? PrivateKey.Create());
        }

        if (FindChanged(files) is { } changed)
            throw context.CreateMismatchError(changed, "ca");
        if (!_store.Entries.ContainsKey(Ca) || stored.Certificates.IsEmpty)
            log.AddChange(SecretAction.TakenOver, "CA");
        return files;
    }

    /// <summary>The CA of <c>--from</c>, also under the names of <c>consul tls ca create</c>.</summary>
    private PemFile ReadOffered()
    {
        if (context.Source is not { } source)
            return PemFile.Missing;
        if (source.HasFile(Ca))
            return PemFile.Read(source, Ca, CaKey);
        return PemFile.Read(source, new("consul-agent-ca.pem"), new("consul-agent-ca-key.pem"));
    }

    /// <summary>The CA's file that differs from the index. Null if none does.</summary>
    private SecretReference? FindChanged(PemFile files)
    {
        if (_store.Differs(Ca, files.Text))
            return Ca;
        if (files.Key is { } key && _store.Differs(CaKey, key.Pem))
            return CaKey;
        return null;
    }

    private PemFile CreateCa(PrivateKey key) => new([CertificateAuthority.CreateCertificate(key, context.Now)], key);
}
