using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Decides what <c>--rotate all</c> replaces in one cluster, and what it keeps.</summary>
/// <remarks>
/// The rotation has the three steps of <see cref="CaUpdater"/>. The first also replaces the gossip key, the tokens and
/// <c>state.key</c>, and the hosts get new keys with the certificates of the second. Without a CA of ConsulGen's own,
/// there is no second step, and the hosts get their keys in the first.
/// </remarks>
internal sealed class FullRotation(StoredCluster cluster)
{
    private readonly SecretStore _store = cluster.Store;

    public bool HasStarted => _store.Index?.RotatesAll is true;

    /// <summary>The secrets that the first step replaces.</summary>
    public IEnumerable<SecretReference> ListToRotate()
    {
        var values = cluster.Required.Values.Where(IsGenerated).Select(value => value.Reference);
        return ReadCa() switch
        {
            { IsGenerated: true } => values.Append(SecretReference.Ca),
            { CanIssue: true } => values.Concat(cluster.Required.Certificates.Select(c => c.KeyReference)),
            _ => values,
        };
    }

    /// <summary>What an old clone or a management token gives access to, and no step replaces.</summary>
    public IEnumerable<string> DescribeKept(Topology topology)
    {
        if (cluster.HasCancelledCa)
            yield return $"the old CA remains in {_store.Describe(SecretReference.Ca)}, because you cancelled the new "
                + $"one. Its certificates work until you replace it with --rotate {cluster.Required.PathOf("ca")}";
        else if (!ReplacesCa() && ReadCa() is { IsGenerated: false })
            yield return $"your own CA in {_store.Describe(SecretReference.Ca)}, and so its old certificates";
        var given = cluster.Required.Values.Where(value => !IsGenerated(value)).Select(value => value.Name);
        var literal = topology.Secrets.Where(s => s.Value.Source == SecretSource.Literal).Select(s => s.Key);
        var names = given.Union(literal).ToList();
        if (names.Count > 0)
            yield return $"your own secrets: {string.Join(", ", names)}";
        yield return "secrets that are written in the inventory, or that other tools put on the hosts";
        yield return "the CA of the service mesh, if you use one";
        yield return "tokens that others have created. `consul acl token list` shows all tokens";
        yield return "what old snapshots hold, such as secrets in the KV store";
    }

    /// <summary>Whether the CA is in a rotation, or was until this update.</summary>
    private bool ReplacesCa()
    {
        var before = _store.Index?.Secrets.AsReadOnly().GetValueOrDefault(SecretReference.Ca);
        return before?.Previous is not null || cluster.IsRotating(SecretReference.Ca);
    }

    private static bool IsGenerated(RequiredValue value) =>
        value.Kind != SecretKind.Given
        && value.Definition?.Source is not (SecretSource.Environment or SecretSource.Command);

    /// <returns>Null if the cluster needs no CA, or has none yet.</returns>
    private CertificateAuthority? ReadCa()
    {
        if (!cluster.Required.NeedsCa)
            return null;
        var files = PemFile.Read(_store, SecretReference.Ca, SecretReference.CaKey);
        return files.Certificates.IsEmpty ? null : new CertificateAuthority(files, _store);
    }
}
