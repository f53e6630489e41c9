using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The secrets of one cluster: datacenters that share a CA, a gossip key and ACL tokens.</summary>
public sealed class ClusterSecrets
{
    private readonly List<RequiredValue> _shared = [];
    private readonly ILookup<string, LoadBalancer> _loadBalancers;

    /// <summary>The distribution is lazy, because it has objects for each host, and a plan needs none.</summary>
    private readonly Lazy<SecretDistribution> _distribution;

    internal ClusterSecrets(
        string directory,
        ImmutableArray<Datacenter> datacenters,
        AclObjects? acl,
        Topology topology
    )
    {
        Directory = directory;
        Datacenters = datacenters;
        Acl = acl;
        var gossipKey = Agents.Select(a => a.Config["encrypt"]).FirstOrDefault(k => k is not null);
        if (gossipKey is SecretValue or ScalarValue { Text.Length: > 0 })
            GossipKey = AddShared(SecretKind.GossipKey, SecretReference.GossipKey, gossipKey, topology);
        if (acl is not null && (HasManagedServers || acl.Tokens.Any(t => !t.Users.IsEmpty)))
        {
            var written = AclDomain.FirstToken(acl.Primary, topology);
            ManagementToken = AddShared(SecretKind.ManagementToken, SecretReference.ManagementToken, written, topology);
        }

        _loadBalancers = FindLoadBalancers();
        _distribution = new(() => new SecretDistribution(this, topology));
    }

    /// <summary>Below the directory of secrets: empty, or the primary datacenter of a separate cluster.</summary>
    public string Directory { get; }

    public ImmutableArray<Datacenter> Datacenters { get; }

    /// <summary>Null without ACLs, or if a release can't create tokens with a chosen secret.</summary>
    public AclObjects? Acl { get; }

    /// <summary>Null without gossip encryption.</summary>
    public SecretLocation? GossipKey { get; }

    /// <summary>
    /// Null if <see cref="Acl"/> is, and if deployments neither manage servers nor create the tokens of agents.
    /// </summary>
    public SecretLocation? ManagementToken { get; }

    /// <summary>The gossip key and the management token, if they are among the <see cref="Values"/>.</summary>
    public IReadOnlyList<RequiredValue> SharedValues => _shared;

    public bool NeedsCa => _distribution.Value.NeedsCa;

    public IReadOnlyList<RequiredCertificate> Certificates => _distribution.Value.Certificates;

    public IEnumerable<RequiredValue> Values => _distribution.Value.Values;

    /// <summary>
    /// The files of the Prometheus machine. If separate clusters name the same CA file, it needs all their CAs.
    /// </summary>
    public IReadOnlyList<SecretCopy> Prometheus => _distribution.Value.Prometheus;

    public bool IsEmpty => _shared.Count == 0 && !NeedsCa && !Values.Any();

    public bool HasManagedServers => Agents.Any(a => a is { IsServer: true, IsManaged: true });

    public IEnumerable<Agent> Agents => Datacenters.SelectMany(d => d.Agents);

    /// <summary>A file's path in the directory of secrets of all clusters.</summary>
    public string PathOf(string file) => Directory.Length > 0 ? $"{Directory}/{file}" : file;

    public static SecretLocation Locate(AclToken token) =>
        DefinitionOf(token) is { Source: SecretSource.Literal } literal
            ? new SecretLocation(null, literal.Text)
            : new SecretLocation(SecretReference.InGroup(SecretFiles.Tokens, token.Name), null);

    /// <summary>The certificate that the cluster's CA issues for one of its agents. Null if it issues none.</summary>
    public RequiredCertificate? FindCertificate(Agent agent) =>
        agent.HasExternalCertificates || TlsFiles.UsedBy(agent).Certificates.IsEmpty ? null : CertificateOf(agent);

    internal RequiredCertificate CertificateOf(Agent agent) =>
        new(agent, _loadBalancers.Count == 0 ? [] : _loadBalancers[agent.BundlePath]);

    internal IReadOnlyList<SecretCopy> For(Host host) => _distribution.Value.For(host);

    internal static SecretDefinition? DefinitionOf(AclToken token) =>
        token.Users is [var (agent, secret), ..] ? agent.Secrets.GetValueOrDefault(secret) : null;

    internal static SecretDefinition DefinitionOf(string secret, Topology topology) =>
        topology.Secrets.GetValueOrDefault(secret) ?? new(secret, SourceSpan.None, SecretSource.Generated, "");

    /// <param name="written">What the agents' configuration has. Null if it doesn't have the secret.</param>
    private SecretLocation AddShared(SecretKind kind, SecretReference reference, Value? written, Topology topology)
    {
        if (written is ScalarValue scalar)
            return new SecretLocation(null, scalar.Text);
        var definition = written is SecretValue secret ? DefinitionOf(secret.Name, topology) : null;
        if (definition is { Source: SecretSource.Literal })
            return new SecretLocation(null, definition.Text);
        _shared.Add(new RequiredValue(kind, reference, definition));
        return new SecretLocation(reference, null);
    }

    /// <summary>
    /// Load balancers that pass encrypted connections on to an agent: callers look for their names in its certificate.
    /// </summary>
    private ILookup<string, LoadBalancer> FindLoadBalancers() =>
        (
            from balancer in Datacenters.SelectMany(d => d.LoadBalancers)
            from listener in balancer.Listeners
            where listener.Name.Name is "https" or "grpc" or "grpc_tls"
            from agent in listener.Backends
            select (agent.BundlePath, Balancer: balancer)
        ).ToLookup(p => p.BundlePath, p => p.Balancer);
}
