using ConsulGen.Core.Topologies;
using static ConsulGen.Core.Topologies.SecretFiles;

namespace ConsulGen.Cli;

/// <summary>Checks, takes over, creates, renews and rotates a cluster's CA and certificates.</summary>
internal sealed class CertificateUpdate(ClusterUpdate update)
{
    private readonly SecretStore _store = update.Store;
    private readonly DateTime _now = update.Run.Now.UtcDateTime;
    private readonly DateTime _soon = update.Run.Now.UtcDateTime + update.Run.RenewBefore;

    /// <returns>Null if the CA of a running cluster is missing.</returns>
    /// <exception cref="SecretsException">The CA is wrong, lost or expired.</exception>
    public CertificateAuthority? UpdateCa()
    {
        if (FindCa() is not { } files)
            return null;
        var ca = new CertificateAuthority(files, _store);
        if (update.Drops(Ca))
            ca = DropPrevious(ca);
        if (
            ca is { IsOwn: true, Files.Key: { } key }
            && ca.Dates.Expires <= _soon + CertificateAuthority.CertificateLifetime
        )
        {
            var renewed = ca.Files.Certificates.Replace(ca.Chain[0], CertificateAuthority.CreateCertificate(key, _now));
            ca = new CertificateAuthority(new PemFile(renewed, key), _store);
            update.Report("renewed", "CA", reason: "its key stays the same, so all certificates stay valid");
        }

        var (notBefore, expires) = ca.Dates;
        var help = $"Put a valid certificate there, and add {update.RotateOption("ca")}.";
        if (notBefore > _now)
            throw new SecretsException(
                $"The CA in {_store.Describe(Ca)} isn't valid before {notBefore:yyyy-MM-dd}. {help}"
            );
        if (expires <= _now)
            throw new SecretsException($"The CA in {_store.Describe(Ca)} expired on {expires:yyyy-MM-dd}. {help}");
        if (expires <= _soon)
            update.Run.Warn($"The CA in {_store.Describe(Ca)} expires on {expires:yyyy-MM-dd}. {help}");
        _store.Set(Ca, ca.Files.Text, ca.Dates);
        if (ca.Files.Key is not null)
            _store.Set(CaKey, ca.Files.Key.Pem);
        return ca;
    }

    /// <exception cref="SecretsException">A file is wrong, or only the CA's key could repair it.</exception>
    public void Update(RequiredCertificate required, CertificateAuthority ca)
    {
        var path = required.Path;
        var keyPath = required.KeyPath;
        var isRotated = update.Rotates(keyPath);
        if (!isRotated && IsVerified(required, ca))
            return;
        var from = _store.Has(path) || _store.Has(keyPath) ? _store : update.Source ?? _store;
        var files = PemFile.Read(from, path, keyFile: null);
        var isKnown = _store.Matches(path, files.Text);
        var isKeyUnread = isKnown && !isRotated && _store.IsUnchanged(keyPath);
        if (!isKeyUnread)
            files = PemFile.Read(from, path, keyPath);
        var (certificates, key) = files;
        if (key is not null && certificates is [var own, ..] && !key.Matches(own))
            throw new SecretsException(
                $"{from.Describe(keyPath)} is not the key of {from.Describe(path)}. Delete both."
            );
        // Without the CA's key, the user renews certificates by replacing their files.
        if (ca.CanIssue && !isRotated && !certificates.IsEmpty && _store.Differs(path, files.Text))
            throw update.Differs(path, required.Holder);
        if (ca.CanIssue && !isRotated && key is not null && _store.Differs(keyPath, key.Pem))
            throw update.Differs(keyPath, required.Holder);

        var fault =
            certificates.IsEmpty ? "it is missing"
            : key is null && !isKeyUnread ? "its key is missing"
            : ca.FindFault(certificates, required, _now);
        var expires = fault is null ? CertificateAuthority.DatesOf(certificates).Expires : _now;
        // A new certificate can't last longer than its CA.
        var isDue = expires <= _soon && expires < ca.Dates.Expires;
        if (fault is not null || isDue || isRotated)
        {
            if (!ca.CanIssue && certificates.IsEmpty && required.Agent is { IsManaged: false })
                return;
            if (!ca.CanIssue)
                throw new SecretsException(
                    $"Replace {from.Describe(path)}, because {fault ?? (isDue ? "it expires soon" : "you rotate it")}. "
                        + $"Without {CaKey}, ConsulGen can't. If another program keeps the files on the hosts, set "
                        + "`tls: { certificates: external }`."
                );
            if (isRotated && key is not null && _store.Matches(keyPath, key.Pem))
                _store.KeepPrevious(keyPath, key.Pem);
            if (isRotated || (key is null && !isKeyUnread))
                key = PrivateKey.Create();
            var (action, reason) =
                isRotated ? ("rotated", null)
                : !_store.Entries.ContainsKey(path) && certificates.IsEmpty ? ("created", null)
                : (fault is null ? "renewed" : "replaced", fault);
            update.Report(action, "certificate", required.Holder, reason);
            certificates = ca.Issue(required, key?.PublicKey ?? certificates[0].PublicKey, _now);
        }
        else if (!isKnown)
        {
            update.Report("taken over", "certificate", required.Holder);
        }

        _store.Set(path, new PemFile(certificates, null).Text, CertificateAuthority.DatesOf(certificates));
        if (key is not null)
            _store.Set(keyPath, key.Pem);
        _store.Entries[path] = _store.Entries[path] with { Verified = HashInputs(required, ca.Fingerprint) };
    }

    /// <summary>Whether an earlier run has verified the same files for the same host and CA.</summary>
    public bool WasVerified(RequiredCertificate required, string caFingerprint) =>
        _store.Entries.GetValueOrDefault(required.Path) is { Verified: { } verified }
        && verified == HashInputs(required, caFingerprint);

    /// <summary>Whether the index says that it is valid, and that neither it nor its CA expires soon.</summary>
    public bool HasValidDates(RequiredCertificate required, CertificateAuthority ca) =>
        _store.Entries.TryGetValue(required.Path, out var entry)
        && entry.NotBefore <= _now
        && entry.Expires > _soon
        && ca.DatesOfAll.NotBefore <= _now
        && ca.DatesOfAll.Expires > _soon;

    private bool IsVerified(RequiredCertificate required, CertificateAuthority ca) =>
        WasVerified(required, ca.Fingerprint)
        && HasValidDates(required, ca)
        && _store.IsIntact(required.Path)
        && _store.IsIntact(required.KeyPath);

    /// <summary>Covers all inputs of <see cref="CertificateAuthority.FindFault"/>, except for the time.</summary>
    private string HashInputs(RequiredCertificate required, string caFingerprint)
    {
        var certificate = _store.Entries[required.Path];
        var key = _store.Entries.GetValueOrDefault(required.KeyPath);
        var role = required.Agent is { } agent ? $"{agent.Role} {agent.Datacenter} {DnsService.DomainOf(agent)}" : "";
        var dates = FormattableString.Invariant($"{certificate.NotBefore:s} {certificate.Expires:s}");
        var text = string.Join('\n', [caFingerprint, role, dates, certificate.Sha256, key?.Sha256, .. required.Names]);
        return SecretStore.Hash(text)[..32];
    }

    private PemFile? FindCa()
    {
        var stored = PemFile.Read(_store, Ca, CaKey);
        var offered = ReadOffered();
        if (_store.Entries.ContainsKey(NextCaKey) && !_store.Matches(NextCaKey, PemFile.ReadKey(_store, NextCaKey).Pem))
            throw _store.Damaged(NextCaKey, $"is not the key in {SecretFiles.Index}");
        if (update.Rotates(Ca) && !stored.Certificates.IsEmpty)
            return Rotate(stored, offered);
        if (!stored.Certificates.IsEmpty && !offered.Certificates.IsEmpty && stored.Text != offered.Text)
            throw new SecretsException(
                $"--from has another CA than {_store.Describe(Ca)}. To replace the CA on purpose, add "
                    + $"{update.RotateOption("ca")}."
            );
        var files = new PemFile(
            (stored.Certificates.IsEmpty ? offered : stored).Certificates,
            stored.Key ?? offered.Key
        );
        if (files.Certificates.IsEmpty)
        {
            if (_store.Entries.ContainsKey(Ca))
                throw update.Lost(Ca, rotateName: null);
            if (!update.MayCreate(Ca))
                return null;
            update.Report("created", "CA");
            return CreateCa(files.Key ?? PrivateKey.Create());
        }

        if (FindChanged(files) is { } changed)
            throw update.Differs(changed, "ca");
        if (!_store.Entries.ContainsKey(Ca) || stored.Certificates.IsEmpty)
            update.Report("taken over", "CA");
        return files;
    }

    /// <summary>The CA of <c>--from</c>, also under the names of <c>consul tls ca create</c>.</summary>
    private PemFile ReadOffered()
    {
        if (update.Source is not { } source)
            return PemFile.Missing;
        if (source.Has(Ca))
            return PemFile.Read(source, Ca, CaKey);
        return PemFile.Read(source, "consul-agent-ca.pem", "consul-agent-ca-key.pem");
    }

    private string? FindChanged(PemFile files)
    {
        if (_store.Differs(Ca, files.Text))
            return Ca;
        if (files.Key is { } key && _store.Differs(CaKey, key.Pem))
            return CaKey;
        return null;
    }

    /// <summary>
    /// The first call adds a second CA for hosts to trust, and the second call lets it issue the certificates. Source:
    /// issue 4818 of hashicorp/consul.
    /// </summary>
    private PemFile Rotate(PemFile stored, PemFile offered)
    {
        if (FindChanged(stored) is not null)
        {
            update.Report("taken over", "CA");
            return stored;
        }

        if (!_store.Entries.ContainsKey(NextCaKey))
        {
            var next = offered.Certificates.IsEmpty ? CreateCa(PrivateKey.Create()) : offered;
            if (next.Key is null || next.Key.Pem == stored.Key?.Pem)
                throw new SecretsException("--from needs the certificate and the key of another CA.");
            // Find out now, and not after all hosts trust it, whether this CA can issue their certificates.
            var nextCa = new CertificateAuthority(next, update.Source ?? _store);
            var trialKey = PrivateKey.Create().PublicKey;
            foreach (var required in update.Required.Certificates)
                nextCa.Issue(required, trialKey, _now);
            _store.KeepPrevious(Ca, stored.Text);
            _store.Set(NextCaKey, next.Key.Pem);
            update.Report("created", "second CA", reason: "hosts will trust both, and keep their certificates");
            return stored with { Certificates = [.. stored.Certificates.Union(next.Certificates)] };
        }

        var key = PemFile.ReadKey(_store, NextCaKey);
        if (stored.Key is not null)
            _store.KeepPrevious(CaKey, stored.Key.Pem);
        _store.Remove(NextCaKey);
        update.Report("rotated", "CA", reason: "the second CA issues the certificates now");
        return new PemFile([.. stored.Certificates.OrderByDescending(key.Matches)], key);
    }

    private CertificateAuthority DropPrevious(CertificateAuthority ca)
    {
        if (_store.Entries.ContainsKey(NextCaKey))
            throw new SecretsException(
                $"The old CA still issues the certificates. First use {update.RotateOption("ca")}."
            );
        _store.DropPrevious(CaKey);
        return new CertificateAuthority(ca.Files with { Certificates = ca.Chain }, _store);
    }

    private PemFile CreateCa(PrivateKey key) => new([CertificateAuthority.CreateCertificate(key, _now)], key);
}
