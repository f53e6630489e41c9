using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>Lists all secrets of a cluster, and which machine gets which. See <see cref="ClusterSecrets"/>.</summary>
internal sealed class SecretDistribution
{
    private readonly ClusterSecrets _cluster;
    private readonly Topology _topology;
    private readonly OrderedDictionary<SecretReference, RequiredValue> _values = [];
    private readonly Dictionary<(string Datacenter, string Host), List<SecretCopy>> _copies = [];
    private readonly Dictionary<(string Datacenter, string Host, string Secret), SecretReference> _tokenReferences = [];

    public SecretDistribution(ClusterSecrets cluster, Topology topology)
    {
        _cluster = cluster;
        _topology = topology;
        foreach (var value in cluster.SharedValues)
            _values[value.Reference] = value;
        List<Agent> agents = [.. cluster.Agents];
        if (cluster.Acl is { } acl)
            AddTokens(acl, agents);
        AddCertificates(agents);
        foreach (var agent in agents)
            AddValues(agent);
        AddVipPassword();
        AddCaOfSites();
        if (NeedsCa || _values.Count > 0)
            _values[SecretReference.StateKey] = new RequiredValue(SecretKind.StateKey, SecretReference.StateKey, null);
    }

    public bool NeedsCa { get; private set; }

    public List<RequiredCertificate> Certificates { get; } = [];

    public IEnumerable<RequiredValue> Values => _values.Values;

    public List<SecretCopy> Prometheus { get; } = [];

    public IReadOnlyList<SecretCopy> For(Host host) => _copies.GetValueOrDefault((host.Datacenter, host.Name)) ?? [];

    private void AddTokens(AclObjects acl, List<Agent> agents)
    {
        var tokens = acl.Tokens.Select(t => (t, SecretKind.Token));
        foreach (var (token, kind) in tokens.Concat(acl.GivenTokens.Select(t => (t, SecretKind.Given))))
        {
            if (ClusterSecrets.Locate(token).Reference is not { } reference)
                continue;
            _values[reference] = new RequiredValue(kind, reference, ClusterSecrets.DefinitionOf(token));
            foreach (var (agent, secret) in token.Users)
                _tokenReferences[(agent.Datacenter, agent.Name, secret)] = reference;
            if (token is { App: { } app, Users: [var (host, _)] })
                AddCopy(host, new SecretCopy(reference, null, app.SecretName));
            if (token.Users is [(var pool, Pool.ManagementSecret)])
            {
                AddCopy(pool, new SecretCopy(reference, null, Pool.ManagementSecret));
                // A pool's backups use its management token, because the token for snapshots doesn't exist before the
                // first deployment.
                if (pool.ActiveBackup?.TokenFile is { } file)
                    AddCopy(pool, new SecretCopy(reference, file));
            }

            if (token.Name == AclPolicies.Prometheus && _topology.Monitoring is { } monitoring)
                Prometheus.Add(new SecretCopy(reference, ScrapeToken.FileOf(monitoring, acl.Primary)));
            if (token.Name != AclPolicies.Snapshots)
                continue;
            foreach (var server in agents.Where(a => a.Acl.IsOn))
                if (server.ActiveBackup?.TokenFile is { } path)
                    AddCopy(server, new SecretCopy(reference, path));
        }
    }

    private void AddCertificates(List<Agent> agents)
    {
        foreach (var agent in agents.Where(a => !a.HasExternalCertificates))
        {
            var files = TlsFiles.UsedBy(agent);
            NeedsCa |= !files.Cas.IsEmpty || !files.Certificates.IsEmpty;
            foreach (var path in files.Cas)
                AddCopy(agent, new SecretCopy(SecretReference.Ca, path));
            foreach (var path in agent.Apps.Select(app => app.CaCopyOn(agent)).OfType<string>())
                AddCopy(agent, new SecretCopy(SecretReference.Ca, path));
            if (files.Certificates.IsEmpty)
                continue;
            var certificate = _cluster.CertificateOf(agent);
            Certificates.Add(certificate);
            foreach (var (path, keyPath) in files.Certificates)
            {
                AddCopy(agent, new SecretCopy(certificate.Reference, path));
                AddCopy(agent, new SecretCopy(certificate.KeyReference, keyPath));
            }
        }

        if (!NeedsCa || _topology.Monitoring is not { } monitoring)
            return;
        if (ScrapeTls.Ca(monitoring, agents) is { } ca)
            Prometheus.Add(new SecretCopy(SecretReference.Ca, ca));
        if (ScrapeTls.Client(monitoring, agents) is not var (clientPath, clientKeyPath))
            return;
        var client = new RequiredCertificate(null, []);
        Certificates.Add(client);
        Prometheus.AddRange([new(client.Reference, clientPath), new(client.KeyReference, clientKeyPath)]);
    }

    private void AddValues(Agent agent)
    {
        foreach (var name in SecretSplit.ListNames(agent))
        {
            if (agent.Secrets.GetValueOrDefault(name) is not { Source: not SecretSource.Literal } secret)
                continue;
            var reference =
                _tokenReferences.GetValueOrDefault((agent.Datacenter, agent.Name, name)) ?? AddValue(agent, name);
            if (reference is not null)
                AddCopy(agent, new(reference, secret.Source == SecretSource.File ? secret.Text : null, name));
        }
    }

    /// <returns>The reference. Null if the host must have the secret already.</returns>
    private SecretReference? AddValue(Agent agent, string name)
    {
        var secret = ClusterSecrets.DefinitionOf(name, _topology);
        foreach (var file in new[] { SecretReference.GossipKey, SecretReference.ManagementToken })
            if (_values.GetValueOrDefault(file)?.Definition is { } shared && shared.HasSameValue(secret))
                return file;
        var isGossipKey = agent.Config["encrypt"] is SecretValue key && key.Name == name;
        var otherKind = secret.Source == SecretSource.Generated ? SecretKind.Token : SecretKind.Given;
        var kind = isGossipKey ? SecretKind.GossipKey : otherKind;
        var isOnHost = kind == SecretKind.Given && secret.Source == SecretSource.File;
        if (isOnHost || (kind != SecretKind.GossipKey && !agent.IsManaged))
            return null;
        // Store the recovery token with the other tokens, so that rotating all of them after a theft replaces it too.
        var isRecoveryToken = name == GeneratedSecrets.RecoveryToken && secret.Source == SecretSource.Generated;
        var reference = isRecoveryToken
            ? SecretReference.InGroup(SecretFiles.Tokens, "servers.recovery")
            : SecretReference.InGroup(SecretFiles.Values, name);
        _values.TryAdd(reference, new RequiredValue(kind, reference, secret));
        return reference;
    }

    /// <summary>The load balancers of a machine share their files, so each gets the CA for all their sites.</summary>
    private void AddCaOfSites()
    {
        foreach (var host in _cluster.Datacenters.SelectMany(datacenter => datacenter.Hosts))
        {
            if (!host.IsManaged || SiteUpstream.Find(host) is not { UsesClusterCa: true })
                continue;
            IEnumerable<Host> users = host is LoadBalancer ? _topology.Managed.MachineOf(host).LoadBalancers : [host];
            foreach (var user in users)
                AddCopy(user, new SecretCopy(SecretReference.Ca, SiteUpstream.GetCaPath(host)));
        }
    }

    private void AddVipPassword()
    {
        var reference = SecretReference.InGroup(SecretFiles.Values, VipPassword.Name);
        if (VipPassword.FileOf(_topology) is not { } path)
            return;
        foreach (var balancer in _cluster.Datacenters.SelectMany(d => d.LoadBalancers))
            if (balancer is { Vip: not null, IsManaged: true })
            {
                _values[reference] = new RequiredValue(SecretKind.Password, reference, null);
                AddCopy(balancer, new SecretCopy(reference, path));
            }
    }

    /// <summary>
    /// Gives a host a copy of a secret, unless another secret or one of its <c>files</c> has that path.
    /// </summary>
    private void AddCopy(Host host, SecretCopy copy)
    {
        if (!_copies.TryGetValue((host.Datacenter, host.Name), out var copies))
            _copies[(host.Datacenter, host.Name)] = copies = [];
        var isTaken = copy.Path is { } path && copies.Exists(c => c.Path == path);
        if (!isTaken && !host.CustomFiles.Any(f => f.Path == copy.Path))
            copies.Add(copy);
    }
}
