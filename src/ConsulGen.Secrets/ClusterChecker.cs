using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>The checks of one cluster's secrets. None of them changes the store.</summary>
internal sealed class ClusterChecker(
    StoredCluster cluster,
    ProblemCollector collector,
    IProgressReporter? progress = null
)
{
    private readonly ClusterSecrets _required = cluster.Required;
    private readonly SecretStore _store = cluster.Store;
    private readonly VerificationCache _cache = new(cluster.Store);

    private bool HasCaKey => _store.Entries.ContainsKey(SecretReference.CaKey);

    /// <summary>Checks that the index lists all required values, and that its tables exist.</summary>
    public void CheckIndex()
    {
        if (_store.Index is null)
            throw new SecretsException($"{_store.IndexPath} is missing.");
        _store.CheckMerged();
        collector.RunForEach(_required.Values, CheckIsListed);
        collector.Run(() => RekeyCheck.Run(_store));
        // Without state.key, this is a checkout of only the public files.
        if (!_store.HasFile(SecretReference.StateKey))
            return;
        var tables = _store.ListSecretValues().Where(value => !value.HasOwnFile).Select(value => value.File);
        collector.RunForEach(tables.Distinct(), CheckTableExists);
    }

    /// <summary>Checks that keys and tokens have the values that the index lists.</summary>
    public void CheckSecretFiles()
    {
        if (_store.Files.HasPassword)
            _store.Files.DecryptAhead(_store.ListSecretFiles());
        var files = _store.ListSecretValues().GroupBy(value => value.File);
        collector.RunForEach(files, values => _store.CheckFile(values.Key, values));
    }

    /// <summary>Checks that the certificates fit their hosts, and are valid from now until the deadline.</summary>
    /// <param name="trustsIndex">Whether to skip a certificate that an earlier run has verified.</param>
    public void CheckCertificates(DateTime now, DateTime deadline, bool trustsIndex)
    {
        if (!_required.NeedsCa)
            return;
        var ca = new CertificateAuthority(ReadCertificates(SecretReference.Ca), _store);
        collector.Run(() => CheckCaExpiry(ca, deadline));
        List<string> issuers = trustsIndex ? [.. CertificateAuthority.ListFingerprints(ca.Files)] : [];
        progress?.Begin("Checking certificate", _required.Certificates.Count);
        foreach (var certificate in _required.Certificates)
        {
            progress?.Count();
            // Without the CA's key, nothing creates certificates for unmanaged hosts.
            if (certificate.Agent is { IsManaged: false } && !_store.Entries.ContainsKey(certificate.Reference))
                continue;
            var wasVerified = issuers.Exists(issuer => _cache.WasVerified(certificate, issuer));
            if (!wasVerified || !_cache.IsValidBetween(certificate, ca, now, deadline))
                collector.Run(() => Verify(certificate, ca, now, deadline));
        }
    }

    /// <summary>Finds secrets that no host needs, and certificates that were issued for another inventory.</summary>
    /// <param name="allowsUnused">See <see cref="SecretsRequest.KeepsUnused"/>.</param>
    public void CheckAgainstInventory(bool allowsUnused)
    {
        collector.RunForEach(allowsUnused ? [] : cluster.ListUnused(), unused =>
            throw SecretsException.Outdated($"{_store.Describe(unused)} is no longer needed.")
        );
        if (!_required.NeedsCa)
            return;
        // Without the CA's key, nothing creates certificates for unmanaged hosts.
        var wanted = _required.Certificates.Where(c => HasCaKey || c.Agent?.IsManaged != false).ToList();
        // Only the CA's key shows which CA issues certificates, and this check doesn't read that key. So take the CA
        // that has issued the most certificates, and report all other certificates.
        var issuer = CertificateAuthority
            .ListFingerprints(ReadCertificates(SecretReference.Ca))
            .MaxBy(ca => wanted.Count(certificate => IsIssuedBy(certificate, ca)))!;
        collector.RunForEach(wanted, certificate =>
        {
            if (!IsIssuedBy(certificate, issuer))
                throw new SecretsException(
                    $"{_store.Describe(certificate.Reference)} is missing, or is for other names or another CA."
                );
        });
    }

    private bool IsIssuedBy(RequiredCertificate certificate, string caFingerprint) =>
        _cache.WasVerified(certificate, caFingerprint) && _store.HasFile(certificate.Reference);

    private void CheckIsListed(RequiredValue value)
    {
        if (!_store.Entries.ContainsKey(value.Reference))
            throw SecretsException.Outdated($"{value.Name} is missing in {_store.Directory}.");
    }

    /// <summary>
    /// Finds a table that was never committed: <c>git commit -a</c> takes the index, but leaves out a new table.
    /// </summary>
    private void CheckTableExists(string file)
    {
        if (!_store.Files.Has(file))
            throw new SecretsException(
                $"{_store.Files.Describe(file)} is missing. Commit it together with the index, or restore it."
            );
    }

    private void Verify(RequiredCertificate certificate, CertificateAuthority ca, DateTime now, DateTime deadline)
    {
        var chain = ReadCertificates(certificate.Reference).Certificates;
        if (ca.FindError(chain, certificate, now) is { } error)
            throw NeedsCertificate(certificate.Reference, $"must be replaced, because {error.Reason}");
        var expires = CertificateAuthority.GetValidity(chain).Expires;
        if (expires > deadline)
            return;
        // No certificate outlives its CA, which has a finding of its own.
        if (expires < ca.Validity.Expires)
            throw NeedsCertificate(certificate.Reference, $"is valid only until {expires:yyyy-MM-dd}");
    }

    private PemFile ReadCertificates(SecretReference file)
    {
        var pem = PemFile.Read(_store, file, keyFile: null);
        if (pem.Certificates.IsEmpty)
            throw file == SecretReference.Ca && _store.Entries.ContainsKey(file)
                ? _store.Damaged(file, "is missing")
                : NeedsCertificate(file, "is missing");
        if (!_store.Matches(file, _store.Get(file)!))
            throw _store.Damaged(file, $"is not the one in {SecretFiles.Index}");
        return pem;
    }

    private void CheckCaExpiry(CertificateAuthority ca, DateTime deadline)
    {
        if (ca.Validity.Expires > deadline)
            return;
        var problem = $"{_store.Describe(SecretReference.Ca)} is valid only until {ca.Validity.Expires:yyyy-MM-dd}.";
        throw ca.IsGenerated && HasCaKey
            ? SecretsException.Outdated(problem)
            : new SecretsException($"{problem} Put a renewed certificate there, and update it with --rotate ca.");
    }

    private SecretsException NeedsCertificate(SecretReference file, string problem) =>
        HasCaKey || !_store.Entries.ContainsKey(SecretReference.Ca)
            ? SecretsException.Outdated($"{_store.Describe(file)} {problem}.")
            : new SecretsException($"{_store.Describe(file)} {problem}. Put a new one from your CA there.");
}
