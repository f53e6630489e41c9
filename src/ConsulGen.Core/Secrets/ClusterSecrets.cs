namespace ConsulGen.Core;

/// <summary>The secrets of one cluster: datacenters that share a CA, a gossip key and ACL tokens.</summary>
public sealed class ClusterSecrets
{
    private readonly Topology _topology;
    private readonly List<RequiredCertificate> _certificates = [];
    private readonly List<SecretCopy> _prometheus = [];
    private readonly OrderedDictionary<string, RequiredValue> _values = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<SecretCopy>> _copies = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Host, string Secret), string> _tokenReferences = [];

    internal ClusterSecrets(
        string directory,
        ImmutableArray<Datacenter> datacenters,
        AclObjects? acl,
        Topology topology
    )
    {
        (Directory, Datacenters, Acl, _topology) = (directory, datacenters, acl, topology);
        List<Agent> agents = [.. datacenters.SelectMany(d => d.Agents)];
        var gossipKey = agents.Select(a => a.Config["encrypt"]).FirstOrDefault(k => k is not null);
        if (gossipKey is SecretValue or ScalarValue { Text.Length: > 0 })
            GossipKey = AddShared(SecretKind.GossipKey, SecretFiles.GossipKey, gossipKey);
        if (acl is not null)
        {
            var written = AclDomain.FirstToken(acl.Primary, topology);
            ManagementToken = AddShared(SecretKind.ManagementToken, SecretFiles.ManagementToken, written);
            AddTokens(acl, agents);
        }

        AddCertificates(agents);
        foreach (var agent in agents)
            AddValues(agent);
        AddVipPassword();
    }

    /// <summary>Below the directory of secrets: empty, or the primary datacenter of a separate cluster.</summary>
    public string Directory { get; }

    public ImmutableArray<Datacenter> Datacenters { get; }

    /// <summary>Null without ACLs, or if a release can't create tokens with a chosen secret.</summary>
    public AclObjects? Acl { get; }

    /// <summary>Null without gossip encryption.</summary>
    public SecretLocation? GossipKey { get; }

    /// <summary>Null if <see cref="Acl"/> is.</summary>
    public SecretLocation? ManagementToken { get; }

    public bool NeedsCa { get; private set; }

    public IReadOnlyList<RequiredCertificate> Certificates => _certificates;

    public IEnumerable<RequiredValue> Values => _values.Values;

    /// <summary>
    /// The files of the Prometheus machine. If separate clusters name the same CA file, it needs all their CAs.
    /// </summary>
    public IReadOnlyList<SecretCopy> Prometheus => _prometheus;

    public bool IsEmpty => !NeedsCa && _values.Count == 0;

    /// <summary>A file's path in the directory of secrets of all clusters.</summary>
    public string PathOf(string file) => Directory.Length > 0 ? $"{Directory}/{file}" : file;

    public static SecretLocation Locate(AclToken token) =>
        DefinitionOf(token) is { Source: SecretSource.Literal } literal
            ? new SecretLocation(null, literal.Text)
            : new SecretLocation($"{SecretFiles.Tokens}#{token.Name}", null);

    internal IReadOnlyList<SecretCopy> For(Host host) => _copies.GetValueOrDefault(host.BundlePath) ?? [];

    private static SecretDefinition? DefinitionOf(AclToken token) =>
        token.Users is [var (agent, secret), ..] ? agent.Secrets.GetValueOrDefault(secret) : null;

    /// <param name="written">What the agents' configuration has. Null if it doesn't have the secret.</param>
    private SecretLocation AddShared(SecretKind kind, string file, Value? written)
    {
        if (written is ScalarValue scalar)
            return new SecretLocation(null, scalar.Text);
        var definition = written is SecretValue secret ? DefinitionOf(secret.Name) : null;
        if (definition is { Source: SecretSource.Literal })
            return new SecretLocation(null, definition.Text);
        _values[file] = new RequiredValue(kind, file, definition);
        return new SecretLocation(file, null);
    }

    private SecretDefinition DefinitionOf(string secret) =>
        _topology.Secrets.GetValueOrDefault(secret) ?? new(secret, SourceSpan.None, SecretSource.Generated, "");

    private void AddTokens(AclObjects acl, List<Agent> agents)
    {
        foreach (var token in acl.Tokens)
        {
            if (Locate(token).Reference is not { } reference)
                continue;
            _values[reference] = new RequiredValue(SecretKind.Token, reference, DefinitionOf(token));
            foreach (var (agent, secret) in token.Users)
                _tokenReferences[(agent.BundlePath, secret)] = reference;
            if (token is { App: { } app, Users: [var (host, _)] })
                AddCopy(host, new SecretCopy(reference, null, app.SecretName));
            if (token.Name == AclPolicies.Prometheus && _topology.Monitoring is { } monitoring)
                _prometheus.Add(new SecretCopy(reference, ScrapeToken.FileOf(monitoring, acl.Primary)));
            if (token.Name != AclPolicies.Snapshots)
                continue;
            foreach (var server in agents.Where(a => a.Acl.IsOn))
                if (server.ActiveBackup?.TokenFile is { } path)
                    AddCopy(server, new SecretCopy(reference, path));
        }
    }

    private void AddCertificates(List<Agent> agents)
    {
        var loadBalancers = FindLoadBalancers();
        foreach (var agent in agents.Where(a => !Tls.HasExternalCertificates(a)))
        {
            var files = TlsFiles.UsedBy(agent);
            NeedsCa |= files.All.Any();
            foreach (var path in files.Cas)
                AddCopy(agent, new SecretCopy(SecretFiles.Ca, path));
            foreach (var path in agent.Apps.Select(app => app.CaCopyOn(agent)).OfType<string>())
                AddCopy(agent, new SecretCopy(SecretFiles.Ca, path));
            if (files.Certificates.IsEmpty)
                continue;
            var names = CertificateNames.ForAgent(agent, loadBalancers[agent.BundlePath]);
            var certificate = new RequiredCertificate(agent, names);
            _certificates.Add(certificate);
            foreach (var (path, keyPath) in files.Certificates)
            {
                AddCopy(agent, new SecretCopy(certificate.Path, path));
                AddCopy(agent, new SecretCopy(certificate.KeyPath, keyPath));
            }
        }

        if (!NeedsCa || _topology.Monitoring is not { } monitoring)
            return;
        if (ScrapeTls.Ca(monitoring, agents) is { } ca)
            _prometheus.Add(new SecretCopy(SecretFiles.Ca, ca));
        if (ScrapeTls.Client(monitoring, agents) is not var (clientPath, clientKeyPath))
            return;
        var client = new RequiredCertificate(null, ["DNS:prometheus"]);
        _certificates.Add(client);
        _prometheus.AddRange([new(client.Path, clientPath), new(client.KeyPath, clientKeyPath)]);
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
        ).ToLookup(p => p.BundlePath, p => p.Balancer, StringComparer.Ordinal);

    private void AddValues(Agent agent)
    {
        var names = SecretValue
            .NamesIn(agent.Config)
            .Union(agent.Services.SelectMany(s => SecretValue.NamesIn(s.Definition)));
        foreach (var name in names)
        {
            if (agent.Secrets.GetValueOrDefault(name) is not { Source: not SecretSource.Literal } secret)
                continue;
            var reference = _tokenReferences.GetValueOrDefault((agent.BundlePath, name)) ?? AddValue(agent, name);
            if (reference is not null)
                AddCopy(agent, new(reference, secret.Source == SecretSource.File ? secret.Text : null, name));
        }
    }

    /// <returns>The reference. Null if the host must have the secret already.</returns>
    private string? AddValue(Agent agent, string name)
    {
        var secret = DefinitionOf(name);
        foreach (var file in (ReadOnlySpan<string>)[SecretFiles.GossipKey, SecretFiles.ManagementToken])
            if (_values.GetValueOrDefault(file)?.Definition is { } shared && shared.HasSameValue(secret))
                return file;
        var kind =
            agent.Config["encrypt"] is SecretValue key && key.Name == name ? SecretKind.GossipKey
            : secret.Source == SecretSource.Generated ? SecretKind.Token
            : SecretKind.Given;
        if (kind == SecretKind.Given && (secret.Source == SecretSource.File || !agent.IsManaged))
            return null;
        var reference = $"{SecretFiles.Values}#{name}";
        _values.TryAdd(reference, new RequiredValue(kind, reference, secret));
        return reference;
    }

    private void AddVipPassword()
    {
        const string Reference = $"{SecretFiles.Values}#{VipPassword.Name}";
        if (VipPassword.FileOf(_topology) is not { } path)
            return;
        foreach (var balancer in Datacenters.SelectMany(d => d.LoadBalancers))
            if (balancer is { Vip: not null, IsManaged: true })
            {
                _values[Reference] = new RequiredValue(SecretKind.Password, Reference, null);
                AddCopy(balancer, new SecretCopy(Reference, path));
            }
    }

    /// <summary>A file that the inventory's <c>files</c> puts at the same path wins.</summary>
    private void AddCopy(Host host, SecretCopy copy)
    {
        if (!_copies.TryGetValue(host.BundlePath, out var copies))
            _copies[host.BundlePath] = copies = [];
        var isTaken = copy.Path is { } path && copies.Exists(c => c.Path == path);
        if (!isTaken && !host.CustomFiles.Any(f => f.Path == copy.Path))
            copies.Add(copy);
    }
}
