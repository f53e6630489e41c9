using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The secrets of a pool, as one JSON document that its machines fetch at boot.</summary>
public sealed class PoolSecrets(Agent pool, Topology topology)
{
    private readonly IReadOnlyList<SecretCopy> _copies = topology.RequiredSecrets.For(pool);
    private readonly SecretReference? _gossipKey = topology.RequiredSecrets.ClusterOf(pool).GossipKey?.Reference;

    /// <summary>Identifies the pool in the document. A machine refuses a document with another ID.</summary>
    public string Id => $"{topology.Name}/{pool.Datacenter}/{pool.Name}";

    public bool IsEmpty => _copies.Count == 0;

    /// <summary>The reference of the servers' own management token. Null for clients, and without ACLs.</summary>
    public SecretReference? ManagementToken => _copies.FirstOrDefault(c => c.Name == Pool.ManagementSecret).Reference;

    /// <summary>
    /// The references that a machine gets only at boot, in ordinal order. A running one gets a new gossip key through
    /// its keyring.
    /// </summary>
    public IEnumerable<SecretReference> Versioned =>
        _copies.Select(c => c.Reference).Where(r => r != _gossipKey).Distinct().Order(SecretReference.Order);

    /// <summary>
    /// Writes the JSON document from which a pool's machines read their secrets. It contains their values.
    /// </summary>
    /// <param name="getValue">The secret with a reference.</param>
    /// <param name="getHash">Its hash in <c>index.json</c>. The engine computes the same version from these.</param>
    /// <param name="oldGossipKey">The key before a rotation. Null if there is none.</param>
    public string WriteDocument(
        Func<SecretReference, string> getValue,
        Func<SecretReference, string> getHash,
        string? oldGossipKey
    )
    {
        // An agent encrypts with its first key. Put the old key first, because all members can read it in every step of
        // a rotation.
        string?[] keys = _copies.Any(c => c.Reference == _gossipKey) ? [oldGossipKey, getValue(_gossipKey!)] : [];
        var document = JsonLines.Map(
            ("pool", Id),
            ("version", new Content(string.Join('\n', Versioned.Select(getHash))).Hash[..12]),
            ("gossip_keys", JsonLines.List(keys.OfType<string>())),
            ("values", JsonLines.Map(_copies.Where(c => c.Path is null).Select(c => (c.Name!, ValueOf(c))))),
            ("files", JsonLines.Map(_copies.Where(c => c.Path is not null).Select(c => (c.Path!, ValueOf(c)))))
        );
        return document.ToJsonString();

        JsonNode? ValueOf(SecretCopy copy) => getValue(copy.Reference);
    }
}
