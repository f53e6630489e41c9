using System.Runtime.CompilerServices;

namespace ConsulGen.Core;

/// <summary>
/// Everything secret that the hosts of a topology need before they start, and where <c>consulgen secrets</c> writes it.
/// Paths are relative to the directory of secrets.
/// </summary>
public sealed class RequiredSecrets
{
    private static readonly ConditionalWeakTable<Topology, RequiredSecrets> Known = [];

    private readonly List<RequiredCertificate> _certificates = [];
    private readonly List<string> _caCopies = [];
    private readonly OrderedDictionary<string, RequiredValue> _values = new(StringComparer.Ordinal);

    private RequiredSecrets(Topology topology)
    {
        Acl = AclObjects.In(topology);
        AddTls(topology);
        AddManagementTokens(topology);
        AddTokens(topology);
        AddOthers(topology);
    }

    /// <summary>Copies of the CA's certificate.</summary>
    public IReadOnlyList<string> CaCopies => _caCopies;

    public IReadOnlyList<RequiredCertificate> Certificates => _certificates;

    public IEnumerable<RequiredValue> Values => _values.Values;

    /// <summary>
    /// Servers create the management token from these files when they elect their first leader. Afterwards the files
    /// have to go: a later leader would create the token again, even if somebody has revoked it.
    /// </summary>
    public ImmutableArray<InitialManagementFile> InitialManagementFiles { get; private set; } = [];

    public ImmutableArray<AclObjects> Acl { get; }

    public bool IsEmpty => _caCopies.Count + _certificates.Count + _values.Count == 0;

    /// <summary>
    /// The hosts that have a directory in the directory of secrets, by <see cref="Host.BundlePath"/>.
    /// </summary>
    public IReadOnlySet<string> HostDirectories =>
        _caCopies
            .Concat(_certificates.Select(c => c.Path))
            .Concat(Values.SelectMany(v => v.Files).Select(f => f.Path))
            .Concat(InitialManagementFiles.Select(f => f.File.Path))
            .Where(p => p.StartsWith("hosts/", StringComparison.Ordinal))
            .Select(p => string.Join('/', p.Split('/', 4)[..3]))
            .ToHashSet(StringComparer.Ordinal);

    /// <param name="ManagementToken">Name of the value.</param>
    public sealed record InitialManagementFile(string ManagementToken, SecretFile File);

    public static RequiredSecrets ForTopology(Topology topology) => Known.GetValue(topology, t => new(t));

    /// <summary>Where a host's file lies, and so what <c>install.sh</c> copies to the host.</summary>
    public static string PathOn(Host host, string path) => $"{host.BundlePath}/rootfs{path}";

    /// <summary>Where a file of the Prometheus machine lies.</summary>
    public static string PathForPrometheus(string path) => "prometheus/rootfs" + path;

    private void AddTls(Topology topology)
    {
        var loadBalancers = LoadBalancersOf(topology);
        foreach (var agent in topology.Agents)
        {
            var files = TlsFiles.UsedBy(agent);
            _caCopies.AddRange(files.Cas.Select(f => PathOn(agent, f)));
            if (files.Certificates.IsEmpty)
                continue;
            var names = CertificateNames.ForAgent(agent, loadBalancers[agent]);
            foreach (var (certificate, key) in files.Certificates)
                _certificates.Add(
                    new RequiredCertificate(agent.Name, PathOn(agent, certificate), PathOn(agent, key), names)
                );
        }

        if (topology.Monitoring is not { } monitoring)
            return;
        if (ScrapeTls.Ca(monitoring, topology.Agents) is { } ca)
            _caCopies.Add(PathForPrometheus(ca));
        if (ScrapeTls.Client(monitoring, topology.Agents) is var (clientCertificate, clientKey))
            _certificates.Add(
                new RequiredCertificate(
                    "Prometheus",
                    PathForPrometheus(clientCertificate),
                    PathForPrometheus(clientKey),
                    ["DNS:prometheus"],
                    IsForServers: false
                )
            );
    }

    /// <summary>
    /// Load balancers that pass encrypted connections on to an agent: callers look for their names in its certificate.
    /// </summary>
    private static ILookup<Agent, LoadBalancer> LoadBalancersOf(Topology topology)
    {
        var pairs =
            from balancer in topology.LoadBalancers
            from listener in balancer.Listeners
            where listener.Name.Name is "https" or "grpc" or "grpc_tls"
            from agent in listener.Backends
            select (Agent: agent, Balancer: balancer);
        return pairs.ToLookup<(Agent Agent, LoadBalancer Balancer), Agent, LoadBalancer>(
            p => p.Agent,
            p => p.Balancer,
            ReferenceEqualityComparer.Instance
        );
    }

    private void AddManagementTokens(Topology topology)
    {
        var initial = ImmutableArray.CreateBuilder<InitialManagementFile>();
        foreach (var primary in Acl.Select(o => o.Primary))
        {
            var servers = topology
                .Agents.Where(a => a.IsServer && PrimaryDatacenter.IsPrimary(a.Datacenter, primary))
                .ToList();
            var written = AclDomain.FirstToken(primary, topology);
            // Separate clusters may share a secret of the inventory.
            var name = written is SecretValue secret ? secret.Name : $"management token of {primary}";
            if (!_values.TryGetValue(name, out var token))
                _values[name] = token = new RequiredValue(SecretKind.ManagementToken, name)
                {
                    FormerFiles = [$"{primary}/management.token"],
                    Variable = servers.Select(s => VariableOf(s, name)).FirstOrDefault(),
                    Literal = written is ScalarValue literal ? literal.Text : LiteralOf(topology, name),
                };
            token.Files.Add(SecretFile.Line($"acl/{primary}/management.token"));
            token.Files.Add(new SecretFile($"acl/{primary}/header", value => $"X-Consul-Token: {value}\n", _ => null));
            if (written is null)
                initial.AddRange(servers.Select(s => new InitialManagementFile(name, InitialManagement(s))));
        }

        InitialManagementFiles = initial.ToImmutable();
    }

    private static SecretFile InitialManagement(Agent server)
    {
        var key = KeySpellings.For("acl.tokens.initial_management", server.Version)?.Path.Split('.')[^1] ?? "master";
        return new SecretFile(
            PathOn(server, server.Install.ConfigDir.TrimEnd('/') + "/initial-management.json"),
            value =>
                JsonWriter
                    .Write(
                        MapValue.InOrder(
                            ("acl", MapValue.InOrder(("tokens", MapValue.InOrder((key, ScalarValue.From(value))))))
                        )
                    )
                    .ToString(),
            text => Parse(text)?["acl"]?["tokens"]?[key]?.GetValue<string>()
        );
    }

    private void AddTokens(Topology topology)
    {
        foreach (var acl in Acl)
            foreach (var token in acl.Tokens)
            {
                var value = new RequiredValue(SecretKind.Token, $"token {token.Name}")
                {
                    ShortName = token.Name,
                    FormerFiles = FormerFilesOf(acl.Primary, token),
                    Variable = token.Users.Select(u => VariableOf(u.Agent, u.Secret)).FirstOrDefault(),
                    Literal = token.Users.Select(u => LiteralOf(topology, u.Secret)).FirstOrDefault(),
                };
                var json = $"acl/{acl.Primary}/tokens/{token.Name}.json";
                value.Files.Add(new SecretFile(json, token.ToJson, SecretIdIn));
                foreach (var file in FilesOf(acl.Primary, token, topology))
                    value.Files.Add(file);
                _values[$"{acl.Primary}/{token.Name}"] = value;
            }
    }

    private static IEnumerable<SecretFile> FilesOf(string primary, AclToken token, Topology topology)
    {
        foreach (var (agent, secret) in token.Users)
            if (FileOn(agent, secret) is { } file)
                yield return file;
        if (token.Name == AclPolicies.Prometheus && topology.Monitoring is { } monitoring)
            if (ScrapeToken.FileOf(monitoring, primary) is { } path)
                yield return SecretFile.Line(PathForPrometheus(path));
        if (token.Name != AclPolicies.Snapshots)
            yield break;
        foreach (var server in topology.Agents.Where(a => a.Acl.IsOn && a.Acl.Primary == primary))
            if (server.ActiveBackup?.TokenFile is { } snapshots)
                yield return SecretFile.Line(PathOn(server, snapshots));
    }

    private static ImmutableArray<string> FormerFilesOf(string primary, AclToken token)
    {
        if (token.Users.IsEmpty)
            return [$"{primary}/{token.Name}.token"];
        var (agent, _) = token.Users[0];
        var prefix = $"{agent.Datacenter}.{agent.Name}.";
        return token.Name.StartsWith(prefix, StringComparison.Ordinal)
            ? [$"tokens/{agent.Datacenter}/{agent.Name}/{token.Name[prefix.Length..]}.token"]
            : [];
    }

    /// <summary>
    /// Gossip keys, passwords of load balancers, copies of management tokens, and what only users know.
    /// </summary>
    private void AddOthers(Topology topology)
    {
        var users = Acl.SelectMany(a => a.Tokens).SelectMany(t => t.Users);
        var tokens = users.Select(u => (u.Agent.BundlePath, u.Secret)).ToHashSet();
        foreach (var agent in topology.Agents)
            foreach (var secret in SecretsOf(agent).Where(s => !tokens.Contains((agent.BundlePath, s))))
                if (FileOn(agent, secret) is { } file)
                    ValueOf(agent, secret)?.Files.Add(file);

        if (VipPassword.FileOf(topology) is not { } path)
            return;
        var password = new RequiredValue(SecretKind.Password, VipPassword.Name);
        foreach (var balancer in topology.LoadBalancers.Where(b => b is { Vip: not null, IsManaged: true }))
            password.Files.Add(SecretFile.Line(PathOn(balancer, path)));
        if (password.Files.Count > 0)
            _values[VipPassword.Name] = password;
    }

    /// <summary>Null if <c>consulgen secrets</c> leaves the secret to the host.</summary>
    private RequiredValue? ValueOf(Agent agent, string secret)
    {
        if (_values.TryGetValue(secret, out var known))
            return known;
        var source = agent.Secrets[secret].Source;
        var kind =
            agent.Config["encrypt"] is SecretValue key && key.Name == secret ? SecretKind.GossipKey
            : source == SecretSource.Generated ? SecretKind.Token
            : SecretKind.Given;
        if (kind == SecretKind.Given && (source == SecretSource.File || !agent.IsManaged))
            return null;
        var value = new RequiredValue(kind, secret)
        {
            FormerFiles = ["secrets/" + secret],
            Variable = VariableOf(agent, secret),
        };
        if (kind == SecretKind.GossipKey)
            value.Files.Add(SecretFile.Line(secret));
        return _values[secret] = value;
    }

    private static ImmutableSortedSet<string> SecretsOf(Agent agent) =>
        SecretValue.NamesIn(agent.Config).Union(agent.Services.SelectMany(s => SecretValue.NamesIn(s.Definition)));

    private static string? VariableOf(Agent agent, string secret) =>
        agent.Secrets.GetValueOrDefault(secret) is { Source: SecretSource.Environment, Text.Length: > 0 } definition
            ? definition.Text
            : null;

    /// <summary>Null if the value is not in the inventory.</summary>
    private static string? LiteralOf(Topology topology, string secret) =>
        topology.Secrets.GetValueOrDefault(secret) is { Source: SecretSource.Literal } literal ? literal.Text : null;

    /// <summary>Null if the inventory contains the secret, so that the bundle has it.</summary>
    private static SecretFile? FileOn(Agent agent, string secret) =>
        agent.Secrets.GetValueOrDefault(secret) switch
        {
            null or { Source: SecretSource.Literal } => null,
            { Source: SecretSource.File, Text: var path } => SecretFile.Line(PathOn(agent, path)),
            _ => SecretFile.Line($"{agent.BundlePath}/secrets/{secret}"),
        };

    private static string? SecretIdIn(string json) => Parse(json)?["SecretID"]?.GetValue<string>();

    private static JsonNode? Parse(string json)
    {
        try
        {
            return JsonNode.Parse(json);
        }
        catch (System.Text.Json.JsonException)
        {
            return null;
        }
    }
}

/// <summary>A certificate with its key. Paths are relative to the directory of secrets.</summary>
/// <param name="Holder">The host that uses it, or <c>Prometheus</c>.</param>
/// <param name="Names">Subject alternative names in openssl's format, such as <c>DNS:server.dc1.consul</c> or
/// <c>IP:10.0.0.1</c>. The first one is also the common name.</param>
/// <param name="IsForServers">Whether others connect to its holder. Otherwise, it is a client
/// certificate.</param>
public sealed record RequiredCertificate(
    string Holder,
    string Path,
    string KeyPath,
    ImmutableArray<string> Names,
    bool IsForServers = true
);

public enum SecretKind
{
    /// <summary>32 random bytes in Base64. A running cluster keeps the one that it has.</summary>
    GossipKey,

    /// <summary>A UUID that can do everything. A running cluster keeps the one that it has.</summary>
    ManagementToken,

    /// <summary>A UUID for which the playbook creates a token.</summary>
    Token,

    /// <summary>
    /// Eight characters: keepalived ignores the rest. Running load balancers keep the one that they have.
    /// </summary>
    Password,

    /// <summary>Only the user knows it.</summary>
    Given,
}

/// <summary>A secret that is one line of text, with all files that contain it.</summary>
/// <param name="name">For messages: <c>gossip_key</c>, <c>management token of dc1</c>.</param>
public sealed class RequiredValue(SecretKind kind, string name)
{
    public SecretKind Kind { get; } = kind;

    public string Name { get; } = name;

    /// <summary>For lists that already say the kind: <c>dc1.web1.agent</c> for <c>token dc1.web1.agent</c>.</summary>
    public string ShortName { get; init; } = name;

    /// <summary>The first one has the value; the others are copies for hosts.</summary>
    public IList<SecretFile> Files { get; } = [];

    /// <summary>Where ca.sh and bootstrap.sh of earlier bundles kept it.</summary>
    public ImmutableArray<string> FormerFiles { get; init; } = [];

    /// <summary>The environment variable that the inventory names.</summary>
    public string? Variable { get; init; }

    /// <summary>The value, if the inventory contains it.</summary>
    public string? Literal { get; init; }
}

/// <summary>A file in the directory of secrets.</summary>
/// <param name="Path">Relative to the directory, with <c>/</c>.</param>
/// <param name="ToText">The file's content for a value.</param>
/// <param name="Read">The value in a file's content; null if that is damaged.</param>
public sealed record SecretFile(string Path, Func<string, string> ToText, Func<string, string?> Read)
{
    /// <summary>The value and a line feed.</summary>
    public static SecretFile Line(string path) => new(path, value => value + "\n", FirstLine);

    /// <summary>Null if it is empty.</summary>
    public static string? FirstLine(string text) =>
        text.Split('\n')[0].TrimEnd('\r') is { Length: > 0 } line ? line : null;
}
