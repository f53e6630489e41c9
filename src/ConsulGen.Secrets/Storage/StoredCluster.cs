using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>The secrets that one cluster needs, and those that it has.</summary>
internal sealed record StoredCluster(ClusterSecrets Required, SecretStore Store)
{
    /// <summary>Whether hosts trust a new CA that isn't active yet.</summary>
    public bool HasNextCa => Store.Entries.ContainsKey(SecretReference.NextCaKey);

    /// <summary>Whether the CA's last step was a cancel, which returns to the value from before the rotation.</summary>
    public bool HasCancelledCa =>
        Store.Entries.GetValueOrDefault(SecretReference.Ca) is { Previous: null, Lineage: [.., var before, _, var now] }
        && before == now;

    /// <summary>Whether the secret still has its value from before a rotation.</summary>
    public bool IsRotating(SecretReference reference) =>
        Store.Entries.GetValueOrDefault(reference)?.Previous is not null;

    /// <summary>The secrets that can be rotated, each with the short name that the user types.</summary>
    public IEnumerable<(SecretReference Reference, string Name)> ListRotatable()
    {
        if (Required.NeedsCa)
            yield return (SecretReference.Ca, "ca");
        foreach (var value in Required.Values)
            yield return (value.Reference, value.Name);
        foreach (var certificate in Required.Certificates)
            yield return (certificate.KeyReference, certificate.Holder);
    }

    /// <summary>The secrets in the index that the inventory no longer needs.</summary>
    public List<SecretReference> ListUnneeded()
    {
        var needed = Required
            .Values.Select(v => v.Reference)
            .Concat(Required.Certificates.SelectMany(c => new[] { c.Reference, c.KeyReference }))
            .Concat(Required.NeedsCa ? [SecretReference.Ca, SecretReference.CaKey, SecretReference.NextCaKey] : []);
        return [.. Store.Entries.Keys.Except(needed)];
    }

    /// <summary>The tokens, certificates and keys of removed hosts and people.</summary>
    public List<SecretReference> ListUnused() => ListUnneeded().FindAll(secret => secret.IsToken || secret.IsIssued);
}
