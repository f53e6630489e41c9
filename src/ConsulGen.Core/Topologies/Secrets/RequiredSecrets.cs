using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>The secrets that a topology needs, and which host gets which.</summary>
public sealed class RequiredSecrets
{
    private readonly Dictionary<string, ClusterSecrets> _byDatacenter = [];

    internal RequiredSecrets(Topology topology)
    {
        Acl = AclObjects.In(topology);
        var areSeparate = topology.AreSeparate || Acl.Length > 1;
        Clusters =
        [
            .. topology
                .Datacenters.GroupBy(d => areSeparate ? PrimaryOf(d) : "")
                .Select(datacenters => new ClusterSecrets(
                    datacenters.Key,
                    [.. datacenters],
                    Acl.FirstOrDefault(a => !areSeparate || a.Primary == datacenters.Key),
                    topology
                )),
        ];
        foreach (var cluster in Clusters)
            foreach (var datacenter in cluster.Datacenters)
                _byDatacenter[datacenter.Name] = cluster;
    }

    /// <summary>One, unless the inventory has separate clusters. These share no secret.</summary>
    public ImmutableArray<ClusterSecrets> Clusters { get; }

    public ImmutableArray<AclObjects> Acl { get; }

    public bool IsEmpty => Clusters.All(c => c.IsEmpty);

    public ClusterSecrets ClusterOf(Host host) => _byDatacenter[host.Datacenter];

    /// <summary>Whether the server creates the management token from a file if it is the first leader.</summary>
    public bool TakesManagementToken(Agent agent) =>
        agent is { IsServer: true, Acl: { IsOn: true, IsInPrimary: true, FirstToken: null } }
        && ClusterOf(agent).Acl is not null;

    /// <summary>What a deployment sends to the host, besides its files in the bundle.</summary>
    public IReadOnlyList<SecretCopy> For(Host host) => ClusterOf(host).For(host);

    /// <summary>Null if the host must have the secret already.</summary>
    public SecretLocation? Locate(Agent agent, SecretValue secret) =>
        agent.Secrets.GetValueOrDefault(secret.Name) is { Source: SecretSource.Literal } literal
            ? new SecretLocation(null, literal.Text)
            : For(agent)
                .Where(c => c.Name == secret.Name)
                .Select(c => new SecretLocation(c.Reference, null))
                .FirstOrDefault();

    private static string PrimaryOf(Datacenter datacenter) =>
        datacenter.Agents is [var first, ..] ? first.Acl.Primary : datacenter.Name.ToLowerInvariant();
}

/// <summary>A secret that a machine gets at a deployment.</summary>
/// <param name="Path">The absolute path of its file. Null if it becomes a value in <c>secrets.json</c>.</param>
/// <param name="Name">The name of that value.</param>
public readonly record struct SecretCopy(SecretReference Reference, string? Path, string? Name = null);

/// <summary>Where a deployment finds a value. Exactly one of the two is set.</summary>
/// <param name="Literal">The value, if the inventory contains it.</param>
public sealed record SecretLocation(SecretReference? Reference, string? Literal)
{
    /// <summary>As the engine's <c>Secrets.resolve</c> takes it.</summary>
    public JsonObject ToJson() => JsonLines.Map(("secret", Reference?.Text), ("value", Literal));
}

/// <summary>A certificate with its key.</summary>
/// <param name="Agent">Null for the client certificate of Prometheus.</param>
/// <param name="LoadBalancers">The load balancers that forward TLS connections to the agent.</param>
public sealed record RequiredCertificate(Agent? Agent, IEnumerable<LoadBalancer> LoadBalancers)
{
    /// <summary>
    /// Subject alternative names in openssl's format, such as <c>DNS:server.dc1.consul</c> or <c>IP:10.0.0.1</c>. The
    /// first one is also the common name.
    /// </summary>
    public ImmutableArray<string> Names =>
        Agent is null ? ["DNS:prometheus"] : CertificateNames.ForAgent(Agent, LoadBalancers);

    public string Holder => Agent?.Name ?? "prometheus";

    /// <summary>
    /// The certificate's path. It ends with <c>.crt</c> for a host such as <c>web-key</c>, because <c>web-key.pem</c>
    /// is the key of <c>web</c>.
    /// </summary>
    public string Path => Stem + (Stem.EndsWith("-key", StringComparison.OrdinalIgnoreCase) ? ".crt" : ".pem");

    public string KeyPath => Stem + "-key.pem";

    public SecretReference Reference => new(Path);

    public SecretReference KeyReference => new(KeyPath);

    private string Stem => Agent?.BundlePath ?? Holder;
}

/// <summary>What a secret is for, which decides how its value is created.</summary>
public enum SecretKind
{
    /// <summary>16, 24 or 32 bytes in Base64. A running cluster keeps the one that it has.</summary>
    GossipKey,

    /// <summary>A UUID that can do everything. A running cluster keeps the one that it has.</summary>
    ManagementToken,

    /// <summary>A UUID for which the playbook creates a token.</summary>
    Token,

    /// <summary>
    /// Eight characters: keepalived ignores the rest. Running load balancers keep the one that they have.
    /// </summary>
    Password,

    /// <summary>A UUID. See <see cref="SecretFiles.StateKey"/>.</summary>
    StateKey,

    /// <summary>Only the user knows it.</summary>
    Given,
}

/// <summary>A secret that is one line of text.</summary>
/// <param name="Definition">Null if the inventory doesn't name the secret.</param>
public sealed record RequiredValue(SecretKind Kind, SecretReference Reference, SecretDefinition? Definition)
{
    /// <summary>The key of an entry, such as <c>dc1.web1.agent</c>, or the name of a file.</summary>
    public string Name => Reference.Name;
}
