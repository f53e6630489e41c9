using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>
/// Records in the index that a certificate was verified, so that later runs neither parse it nor decrypt its key.
/// </summary>
internal sealed class VerificationCache(SecretStore store)
{
    public void MarkVerified(RequiredCertificate required, string caFingerprint)
    {
        var entry = store.Entries[required.Reference];
        store.Entries[required.Reference] = entry with { Verified = HashInputs(required, caFingerprint) };
    }

    /// <summary>Whether an earlier run has verified the same files for the same host and CA.</summary>
    public bool WasVerified(RequiredCertificate required, string caFingerprint) =>
        store.Entries.GetValueOrDefault(required.Reference) is { Verified: { } verified }
        && verified == HashInputs(required, caFingerprint);

    /// <summary>Whether the certificate, according to the index, and all CAs are valid in this time (UTC).</summary>
    public bool IsValidBetween(RequiredCertificate required, CertificateAuthority ca, DateTime start, DateTime end) =>
        store.Entries.TryGetValue(required.Reference, out var entry)
        && entry.NotBefore <= start
        && entry.Expires > end
        && ca.ValidityOfAll.NotBefore <= start
        && ca.ValidityOfAll.Expires > end;

    /// <summary>Covers all inputs of <see cref="CertificateAuthority.FindError"/>, except for the time.</summary>
    private string HashInputs(RequiredCertificate required, string caFingerprint)
    {
        var certificate = store.Entries[required.Reference];
        var key = store.Entries.GetValueOrDefault(required.KeyReference);
        var role = required.Agent is { } agent ? $"{agent.Role} {agent.Datacenter} {DnsService.DomainOf(agent)}" : "";
        var dates = FormattableString.Invariant($"{certificate.NotBefore:s} {certificate.Expires:s}");
        var text = string.Join('\n', [caFingerprint, role, dates, certificate.Sha256, key?.Sha256, .. required.Names]);
        return SecretStore.Hash(text)[..32];
    }
}
