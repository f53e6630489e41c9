using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the bundle's <c>README.md</c> and its diagram. It has only what depends on the inventory: ConsulGen's own
/// documentation has the rest, in <c>docs/</c>.
/// </summary>
internal sealed class ReadmeEmitter : ITopologyEmitter
{
    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        if (topology.Templates.IsLeftOut("README.md"))
            yield break;
        var model = new ReadmeModel(topology);
        yield return new("README.md", Render("README.md"));
        if (model.HasPrometheus)
            yield return new("prometheus/README.md", Render("prometheus.md"));

        string Render(string name) => topology.Templates.Render(name, Escapes.Markdown, model);
    }
}

/// <summary>The variables of <c>README.md.liquid</c> and <c>prometheus.md.liquid</c>.</summary>
internal sealed class ReadmeModel(Topology topology) : ITemplateModel
{
    private readonly Topology _managed = topology.Managed;
    private readonly RequiredSecrets _secrets = topology.RequiredSecrets;

    /// <summary>The agents that register external services, by their paths in the bundle.</summary>
    private readonly HashSet<string> _registrars = [.. topology.ExternalServices.Select(one => one.Agent.BundlePath)];

    /// <summary>A package of the operating system, and the hosts that require it.</summary>
    public sealed record Package(string Name, string Hosts) : ITemplateModel;

    /// <summary>A file with secrets on the machine of Prometheus.</summary>
    /// <param name="Names">Its secrets, for <c>secrets --show</c>.</param>
    public sealed record SecretFile(string Path, string[] Names) : ITemplateModel;

    /// <summary>An environment variable.</summary>
    public sealed record Variable(string Name, string Value) : ITemplateModel;

    /// <summary>The commands that verify a datacenter, on one of its hosts.</summary>
    /// <param name="Voters">Such as "3 voters". Null without servers.</param>
    /// <param name="TokenFile">Null without ACLs. The token is piped, so that `ps` doesn't show it.</param>
    public sealed record Check(string Address, string ListMembers, string ListPeers, string? Voters, string? TokenFile)
        : ITemplateModel;

    public string Name => topology.Name;

    public bool IsEmpty => !topology.Hosts.Any();

    public IEnumerable<string> Versions =>
        _managed.Agents.Select(a => a.Version).Distinct().Order().Select(v => $"{v}");

    public bool HasDatacenters => topology.Datacenters.Length > 1;

    public bool HasZones => topology.Agents.Any(a => a.Zone is not null);

    public IEnumerable<MemberRow> Members => topology.Datacenters.SelectMany(MemberRow.ForDatacenter);

    /// <summary>A Mermaid flowchart, without its last line break.</summary>
    public string Diagram => TopologyDiagram.Draw(topology).TrimEnd();

    public IEnumerable<string> Tolerances => topology.Datacenters.Select(FailureTolerance.Describe).OfType<string>();

    /// <summary>The directory of each pool, which is also the name of its secrets.</summary>
    public IEnumerable<string> Pools => topology.Pools.Select(pool => pool.BundlePath);

    public bool HasServerPool => topology.Pools.Any(pool => pool.IsServer);

    public IEnumerable<Package> Packages =>
        from host in _managed.Hosts
        from package in ListPackages(host)
        group host by package into hosts
        select new Package(hosts.Key, HostSelection.Describe(hosts, topology));

    /// <summary>Whether something else manages the servers, so that their cluster and its secrets exist.</summary>
    public bool ServersExist =>
        topology.IsImported
        || !_managed.Agents.Any(a => a.IsServer)
        || topology.Agents.Any(a => a.IsServer && !a.IsManaged);

    public bool HasSecrets => !_secrets.IsEmpty;

    /// <summary>The directory of secrets.</summary>
    public string Secrets => topology.Deploy.Secrets is { } path ? Locate(path.Text) : $"secrets/{Name}";

    /// <summary>Whether the commands run in the parent of <c>inventories</c>.</summary>
    public bool IsBelowInventories => Inventory.Contains('/', StringComparison.Ordinal);

    /// <summary>The users and groups that own files of the bundle, and that it doesn't create.</summary>
    public IEnumerable<string> Accounts =>
        (
            from host in topology.DeployedHosts
            let agent = host as Agent
            let ofFiles = host.CustomFiles.SelectMany(file => new[] { file.Owner, file.Group })
            let withPrivateFiles = agent?.Apps.Where(app => agent.Acl.IsOn || app.HasOwnFiles) ?? []
            from name in ofFiles.Concat(withPrivateFiles.Select(app => app.User))
            where name != "root" && name != agent?.Install.User && name != agent?.Install.Group
            select name
        )
            .Distinct()
            .Order(StringComparer.Ordinal);

    public bool IsDeployable => topology.IsDeployable;

    /// <summary>Whether the bundle contains the playbook and <c>install.sh</c>.</summary>
    public bool HasPlaybook => topology.Deploy.Vendor && HasSshHosts;

    /// <summary>Whether the bundle has the directory <c>hosts</c>.</summary>
    public bool HasHosts => topology.DeployedHosts.Any();

    /// <summary>Whether <c>consulgen apply</c> installs those hosts.</summary>
    public bool HasSshHosts { get; } = topology.SshHosts.Any();

    /// <summary>The team's own Ansible inventory, which has its users, ports and bastions. Empty without one.</summary>
    public IEnumerable<string> AnsibleSources => topology.Deploy.Ansible?.WrittenSources.Select(Locate) ?? [];

    /// <summary>Null if a copy of <c>rootfs</c> can't start the hosts.</summary>
    public ExampleCopy? ExampleCopy => field ??= ExampleCopy.Find(topology);

    /// <summary>Where the units expect Consul, on the hosts on which no deployment installs it.</summary>
    public IEnumerable<string> Binaries =>
        _managed
            .DistinctConfigs.Where(a => a.IsDeployed && (!HasSshHosts || a.Install.Method == InstallMethod.External))
            .Select(a => a.Install.Binary)
            .Distinct();

    /// <summary>Whether <c>apply</c> needs a directory with Consul's binaries.</summary>
    public bool HasLocalBinaries => topology.SshHosts.Any(h => h is Agent { Install.Method: InstallMethod.Local });

    /// <summary>
    /// The hosts to install before the first tokens exist, because clients need theirs to get a certificate. Empty if
    /// all hosts can start together.
    /// </summary>
    public IEnumerable<string> FirstHosts =>
        HasAcls && _managed.DistinctConfigs.Any(agent => agent.IsDeployed && agent.Automatic.RequestsCertificate)
            ? topology.DeployedHosts.Where(h => h.Role != Role.Client).Select(new ExportNames(topology).DirectoryOf)
            : [];

    /// <inheritdoc cref="HostExport.RemoveCommand"/>
    public string RemoveCommand { get; } = HostExport.RemoveCommand;

    /// <summary>The directories whose files nginx.conf must include at its top.</summary>
    public IEnumerable<string> NginxIncludes =>
        topology
            .DeployedHosts.OfType<LoadBalancer>()
            .Where(balancer => balancer.Kind == BalancerSoftware.Nginx && !balancer.Listeners.IsEmpty)
            .Select(NginxEmitter.IncludeFile)
            .Select(file => file[..file.LastIndexOf('/')])
            .Distinct();

    public bool HasAcls => _secrets.Clusters.Any(c => c.ManagementToken is not null);

    /// <summary>The name of a token with which a person can log in. Null if the inventory has none.</summary>
    public string? ApiToken => topology.AclDefinitions.ApiTokens.FirstOrDefault()?.Name;

    /// <summary>The paths that the README explains, as far as this bundle has them.</summary>
    public List<string> Parts => field ??= [.. ListParts()];

    public IEnumerable<HostProgram> Programs => HostProgram.List(topology);

    /// <inheritdoc cref="Inventories.Inventory.Path"/>
    public string Inventory => topology.InventoryPath;

    public IEnumerable<string> UiUrls => WebUi.ListUrls(topology);

    /// <summary>The value of <c>--output</c> for commands that write the bundle. Null for the default.</summary>
    public string? Output => topology.OutputPath == Inventories.Inventory.UsualOutput ? null : topology.OutputPath;

    /// <summary>The directory of the playbook.</summary>
    public string Deploy => $"{topology.OutputPath}/{Name}/deploy";

    public bool HasCertificates => _secrets.Clusters.Any(c => c.Certificates.Count > 0);

    /// <summary>The environment variables with secrets that only the user knows.</summary>
    public IEnumerable<string> Variables =>
        _secrets
            .Clusters.SelectMany(c => c.Values)
            .Where(v => v is { Kind: SecretKind.Given, Definition.Source: SecretSource.Environment })
            .Select(v => v.Definition!.Text)
            .Distinct();

    /// <summary>The hosts that run Envoy, or null if none does.</summary>
    public string? EnvoyHosts => ListNames(_managed.Agents.Where(HostRequirements.RunsEnvoy));

    /// <summary>The hosts whose sidecars or gateways have no unit, or null if there are none.</summary>
    public string? HostsWithoutEnvoy =>
        ListNames(
            _managed.Agents.Where(a => !a.HasEnvoy && a.Services.Any(s => DefinitionKeys.HasProxy(s.Definition)))
        );

    public string? ApiHost => FindEncryptedApi().Agent?.Name;

    /// <summary>What the <c>consul</c> command needs on <see cref="ApiHost"/>.</summary>
    public IEnumerable<Variable> ApiVariables =>
        FindEncryptedApi().Api?.Environment().Select(v => new Variable(v.Name, v.Value)) ?? [];

    public bool HasPrometheus => topology.Monitoring is not null;

    public bool HasAlertmanagers => topology.Monitoring is { Alertmanagers.IsEmpty: false };

    /// <summary>The name that tells this inventory's files on the Prometheus machine from those of others.</summary>
    public string? PrometheusCluster => topology.Monitoring?.Cluster;

    public bool PrometheusUsesDiscovery => PrometheusEmitter.UsesDiscovery(topology);

    /// <summary>Prometheus's secret files. If separate clusters name the same CA file, it gets all their CAs.</summary>
    public IEnumerable<SecretFile> PrometheusFiles =>
        from cluster in _secrets.Clusters
        from copy in cluster.Prometheus
        group cluster.PathOf(copy.Reference.Text) by copy.Path! into file
        select new SecretFile(file.Key, [.. file]);

    /// <summary>Prometheus's CA file, if it needs the CA of certificates that another program issues.</summary>
    public string? ExternalCaFile =>
        topology.Monitoring is { } monitoring
            ? FindExternalFile(ScrapeTls.Ca(monitoring, topology.Agents.Where(a => a.HasExternalCertificates)))
            : null;

    /// <summary>Where the agents with such certificates have their CA.</summary>
    public IEnumerable<string> ExternalCaSources =>
        topology
            .DistinctConfigs.Where(agent => agent.HasExternalCertificates)
            .Select(agent => agent.Tls.Find(TlsSettings.Https, "ca_file")?.Value.ToString())
            .OfType<string>()
            .Distinct();

    /// <summary>Prometheus's client certificate and key, if the user must issue them. Otherwise empty.</summary>
    public IEnumerable<string> ExternalClientFiles =>
        topology.Monitoring is { } monitoring
        && ScrapeTls.Client(monitoring, topology.Agents.Where(a => a.HasExternalCertificates)) is var (file, key)
        && FindExternalFile(file) is not null
            ? [file, key]
            : [];

    /// <summary>Whether Prometheus verifies an external certificate by the address of its agent.</summary>
    public bool VerifiesExternalAddresses =>
        topology.Agents.Any(agent =>
            agent is { HasExternalCertificates: true, Pool: null, Tls.GetsCertificate: false }
            && topology.Monitoring?.Scrapes(agent) is true
            && MetricsPort.Find(agent) == "https"
            && CertificateNames.FindExternalName(agent) is null
        );

    /// <summary>Prometheus's CA file, if it also needs the roots of the mesh.</summary>
    public string? MeshRootsFile =>
        topology.Monitoring is { } monitoring && ScrapeTls.NeedsRoots(topology)
            ? ScrapeTls.Ca(monitoring, topology.Agents)
            : null;

    public IEnumerable<Check> Checks => _managed.Datacenters.Select(CreateCheck).OfType<Check>();

    private string? FindExternalFile(string? path) =>
        topology.DistinctConfigs.Any(agent => agent.HasExternalCertificates)
        && PrometheusEmitter.ListCredentialFiles(topology).Contains(path)
            ? path
            : null;

    private IEnumerable<string> ListParts()
    {
        (string Path, bool Exists)[] parts =
        [
            ("secrets.json", _managed.DistinctAgents.Any(a => a.IsDeployed && SecretSplit.HasSecretService(a))),
            (HostFile.TemplateDirectory, _managed.DistinctAgents.Any(HasPlaceholders)),
            ("cluster", ClusterEmitter.HasFiles(topology)),
            ("prometheus/rules", topology.Monitoring is { Alerts: true }),
            ("grafana", topology.Monitoring is { Dashboard: true }),
        ];
        return parts.Where(part => part.Exists).Select(part => part.Path);

        bool HasPlaceholders(Agent agent) =>
            agent.IsDeployed && agent.Acl.IsOn && AppFile.ListFor(agent, topology).Any(app => app.File.HasPlaceholder);
    }

    /// <summary>A path that the inventory has, from the directory in which the commands run.</summary>
    private string Locate(string path)
    {
        if (!IsBelowInventories || path.StartsWith('/') || path.StartsWith('~'))
            return path;
        var isFile = Path.GetExtension(Inventory) is ".yml" or ".yaml";
        return PortablePath.Normalize(isFile ? $"{Inventory}/../{path}" : $"{Inventory}/{path}");
    }

    private Check? CreateCheck(Datacenter datacenter)
    {
        var agent = ConsulCommand.FirstWithApi(datacenter.Agents);
        if (agent is null || datacenter.Agents.Any(a => a.Pool is not null))
            return null;
        var voters = Voters.QuorumOf(datacenter.Whole).Voters;
        var cluster = _secrets.ClusterOf(agent);
        return new Check(
            agent.SshHost ?? agent.Address,
            ConsulCommand.Create(agent, "members")!,
            ConsulCommand.Create(agent, "operator", "raft", "list-peers")!,
            voters > 0 ? Quantity.Format(voters, "voter", "voters") : null,
            cluster.ManagementToken?.Reference?.Text is { } file ? $"{Secrets}/{cluster.PathOf(file)}" : null
        );
    }

    private IEnumerable<string> ListPackages(Host host)
    {
        if (host is LoadBalancer balancer)
            yield return balancer.Listeners.IsEmpty ? balancer.Software : balancer.Kind.Packages;
        if (host is Agent { Site: not null })
            yield return "nginx";
        if (host.Site is { HasTls: true })
            yield return "openssl";
        if (host is LoadBalancer { Vip: not null })
            yield return "keepalived";
        // Without SSH, the engine runs on no host.
        var runsEngine = HasSshHosts && (host.Role == Role.Server || _registrars.Contains(host.BundlePath));
        if (runsEngine || host.Pool is not null)
            yield return "Python 3";
        if (host is Agent waiting && ApiWait.IsRequired(waiting))
            yield return "curl";
        if (host is Agent { Install.Supervisor: true })
            yield return "supervisor";
        if (host.Firewall is { } firewall)
            yield return firewall.Tool.ToString().ToLowerInvariant();
        if (host is Agent agent && HostRequirements.RunsEnvoy(agent))
            yield return $"Envoy {EnvoyVersions.For(agent.Version)}".TrimEnd();
        if (host is Agent { Resolver: { } resolver })
            yield return resolver == DnsResolver.SystemdResolved ? "systemd-resolved 247 or later" : resolver.ToWord();
    }

    private string? ListNames(IEnumerable<Agent> agents)
    {
        var names = HostSelection.Describe(agents, topology);
        return names.Length > 0 ? names : null;
    }

    /// <summary>Returns an agent whose API requires TLS, preferably a client.</summary>
    private (Agent? Agent, HttpApi? Api) FindEncryptedApi()
    {
        foreach (var agent in _managed.DistinctConfigs.OrderBy(a => a.IsServer))
        {
            var api = HttpApi.FromAgent(agent);
            if (api is { Socket: null } && (api.Client is not null || api.Ca is not null))
                return (agent, api);
        }

        return (null, null);
    }
}
