using System.Buffers;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// <c>install.conf</c>: what <c>install.sh</c> and the engine must know about a host. <c>install-conf.tsv</c> describes
/// its format and each key.
/// </summary>
internal static class InstallConf
{
    public const string FileName = "install.conf";

    private static readonly SearchValues<char> Controls = SearchValues.Create([
        .. Enumerable.Range(0, 0xa0).Select(c => (char)c).Where(char.IsControl),
    ]);

    public static string Create(Host host, Topology topology, List<HostFile> files) =>
        (host is Agent agent ? Create(agent, topology, files) : Create((LoadBalancer)host, topology, files)).ToString();

    private static StringBuilder Create(Agent agent, Topology topology, List<HostFile> files)
    {
        var secretsTemplate = SecretsTemplate.For(agent, topology);
        var install = agent.Install;
        var copies = topology.RequiredSecrets.For(agent);
        var common = topology.Alike.Share(agent, a => new CommonLines(a));
        var text = AppendHead(agent, topology, agent.Role.Name, install.ServiceManager.ToWord(), install.Unit);
        text.Append(common.Installation);
        var api = HttpApi.FromAgent(agent);
        Set(text, "api", api?.Address);
        Set(text, "ca", api?.Ca);
        Set(text, "cert", api?.Client?.Certificate);
        Set(text, "key", api?.Client?.Key);
        // An agent opens its API last, so that port shows that it has started. Without one, use the gossip port.
        Set(text, "listens", api?.Port ?? $"{agent.Ports.SerfLan.Number}");
        Set(text, "restart_hash", RestartHash.Compute(agent, topology));
        var unit = files.Find(f => f.Directives is not null);
        Set(text, "unit_file", unit?.Path);
        Set(text, "unit_hash", unit?.UnitHash);
        Set(text, "backup", files.Exists(f => f.Path == install.BackupScript) ? install.BackupScript : null);
        Set(text, "backup_dir", agent.ActiveBackup?.Dir);
        Set(text, "backup_metric", agent.ActiveBackup is { } b ? $"{b.TextfileDir}/{install.Unit}-backup.prom" : null);
        Set(text, "backup_max_age", agent.ActiveBackup?.MaxAgeSeconds.ToString(CultureInfo.InvariantCulture));
        text.Append(common.Encryption);
        SetTokens(text, agent, topology);
        text.Append(common.Directories);
        if (DnsService.FromAgent(agent) is { } dns && agent.Resolver is { } resolver)
        {
            var name = "consul.service." + DnsService.DomainOf(agent);
            Set(text, "dns_forward", $"{resolver.ToWord()} {name} {dns.Address} {dns.Port}");
        }

        AppendFiles(text, agent, topology, files);
        foreach (var (app, file, action) in AppFile.ListFor(agent, topology))
            Set(text, "app_file", $"{app.Name} {action} {file.Path}");
        foreach (var app in agent.Apps.Where(app => app.Preset == AppPreset.Envoy))
            Set(text, "proxy", DescribeProxy(app, agent, topology));

        var secrets = secretsTemplate.Names.ConvertAll(name => agent.Secrets[name]);
        // The files that the agent reads and the bundle doesn't have.
        var paths = common
            .RequiredFiles.Union(secrets.Where(s => s.Source == SecretSource.File).Select(s => s.Text))
            .Union(copies.Select(copy => copy.Path).OfType<string>())
            .Except([SiteUpstream.GetCaPath(agent)]);
        foreach (var path in paths.Where(path => !files.Exists(f => f.Path == agent.ResolveLinks(path))))
        {
            var (mode, group, isForApp) = AgentPaths.AccessOfSecret(agent, path, secrets.Exists(s => s.Text == path));
            var effect = isForApp ? "none" : "reload";
            Set(text, "secret_file", $"{mode} root {group} {effect} {agent.ResolveLinks(path)}");
        }

        foreach (var secret in secrets)
        {
            var path = secret.Source == SecretSource.File ? " " + agent.ResolveLinks(secret.Text) : "";
            Set(text, "secret", secret.Name + path);
        }

        foreach (var name in secretsTemplate.RestartNames)
            Set(text, "restart_secret", name);
        AppendSources(text, agent, copies);
        return text;
    }

    /// <summary>Where <c>install.sh</c> finds a secret, below the host's directory.</summary>
    public static string PathOf(Host host, SecretCopy copy) =>
        copy.Path is null ? $"secrets/{copy.Name}" : $"rootfs{host.ResolveLinks(copy.Path)}";

    /// <summary>What the agent's version of Consul calls the first management token.</summary>
    public static string GetInitialTokenKey(Agent agent) =>
        KeySpellings.For("acl.tokens.initial_management", agent.Version)?.Path.Split('.')[^1] ?? "master";

    private static string DescribeProxy(App app, Agent agent, Topology topology)
    {
        var envoy = new EnvoyModel(agent, app);
        var ports = string.Join(',', ServiceMesh.ForTopology(topology).ListRequiredPorts(agent, envoy.ProxyId));
        return $"{ExtraUnit.ForApp(app, agent)!.Name} {envoy.AdminPort} [{ports}] {envoy.ProxyId}";
    }

    private static void SetTokens(StringBuilder text, Agent agent, Topology topology)
    {
        if ((agent.Acl.TokenFor("agent") ?? agent.Acl.DefaultToken) is SecretValue token)
            Set(text, "agent_token", topology.RequiredSecrets.Locate(agent, token)?.Reference?.Text);
        if (agent is { IsServer: true, Acl.RecoveryToken: SecretValue recovery })
            Set(text, "recovery_token", topology.RequiredSecrets.Locate(agent, recovery)?.Reference?.Text);
        if (topology.RequiredSecrets.TakesManagementToken(agent))
            Set(text, "initial_token_key", GetInitialTokenKey(agent));
    }

    /// <summary>For an image. Its machines create the agent's user, directories and secrets at boot.</summary>
    public static StringBuilder CreateForPool(Agent pool, Topology topology, List<HostFile> files)
    {
        var text = AppendHead(pool, topology, pool.Role.Name, pool.Install.ServiceManager.ToWord(), pool.Install.Unit);
        Set(text, "pool", "yes");
        Set(text, "binary", pool.Install.Binary);
        Set(text, "version", pool.Version.ToString());
        Set(text, "install", pool.Install.Method.ToWord());
        Set(text, "program", "python3 python3");
        AppendFiles(text, pool, topology, files);
        return text;
    }

    private static StringBuilder Create(LoadBalancer balancer, Topology topology, List<HostFile> files)
    {
        var copies = topology.RequiredSecrets.For(balancer);
        var text = AppendHead(balancer, topology, "load_balancer", balancer.Software, balancer.Unit);
        var listeners = topology.Managed.MachineOf(balancer).LoadBalancers.SelectMany(other => other.Listeners);
        foreach (var port in listeners.Select(listener => $"{listener.Port}").Distinct())
            Set(text, "listens", port);
        AppendFiles(text, balancer, topology, files);
        // Besides the CA of a site, the only secret of a load balancer is the password of keepalived.
        foreach (var copy in copies.Where(copy => copy.Reference != SecretReference.Ca))
            Set(text, "secret_file", $"0600 root root {ExtraUnit.Keepalived.Name} {balancer.ResolveLinks(copy.Path!)}");
        AppendSources(text, balancer, copies);
        return text;
    }

    private static void AppendSources(StringBuilder text, Host host, IReadOnlyList<SecretCopy> copies)
    {
        foreach (var copy in copies)
            Set(text, "source", $"{copy.Reference} {PathOf(host, copy)}");
    }

    private static StringBuilder AppendHead(Host host, Topology topology, string role, string manager, string unit)
    {
        var text = new StringBuilder(capacity: 2048);
        text.Line("# Generated by consulgen. Edit the inventory, not this file.");
        Set(text, "cluster", topology.Name);
        Set(text, "datacenter", host.Datacenter);
        Set(text, "node", host.Name);
        Set(text, "address", host.Pool is null ? host.Address : null);
        Set(text, "role", role);
        Set(text, "identity", HostIdentity.FromHost(host).ToString());
        Set(text, "service_manager", manager);
        Set(text, "unit", unit);
        return text;
    }

    private static void AppendFiles(StringBuilder text, Host host, Topology topology, List<HostFile> files)
    {
        foreach (var file in files)
        {
            var effect = file.ExtraUnit?.Name ?? file.Effect.ToString().ToLowerInvariant();
            Set(text, "file", string.Join(' ', file.Mode, file.Owner, file.Group, effect, file.Path));
        }

        foreach (var (name, kind) in files.Select(f => f.ExtraUnit).OfType<ExtraUnit>().Distinct())
            Set(text, "extra_unit", $"{name} {kind.ToString().ToLowerInvariant()}");
        foreach (var (name, value) in HostRequirements.List(host, files).Concat(ProxyConf.List(host, topology, files)))
            Set(text, name, value);
        if (host.Firewall is not { Tool: var tool })
            return;
        var firewall = FirewallEmitter.Describe(host);
        Set(text, "firewall", tool.ToString().ToLowerInvariant());
        Set(text, "firewall_name", firewall.Name);
        Set(text, "firewall_rules", firewall.RulesFile);
        Set(text, "firewall_script", new FirewallUnit(host).Script);
    }

    private static void Set(StringBuilder text, string name, string? value)
    {
        // A path with a line break cannot be written, so install.sh does not look for that file.
        if (value is not null && !value.ContainsAny(Controls))
            text.Append(name).Append('=').Line(value);
    }

    /// <summary>What is the same for <see cref="AlikeAgents"/>.</summary>
    private sealed class CommonLines
    {
        public CommonLines(Agent agent)
        {
            var install = agent.Install;
            foreach (var (name, line) in install.ServiceCommands)
                Set(Installation, $"{name}_command", line);
            Set(Installation, "binary", install.Binary);
            Set(Installation, "version", install.Version.ToString());
            Set(Installation, "install", install.Method.ToWord());
            foreach (var checksum in install.Checksums)
                Set(Installation, "sha256", $"{checksum.Architecture} {checksum.Sha256}");
            Set(Installation, "config_dir", agent.ResolveLinks(install.ConfigDir));
            foreach (var name in agent.Services.Where(s => !s.IsManaged).Select(s => s.Name).Distinct())
                Set(Installation, "foreign_service", name.ReplaceLineEndings(" "));
            Set(Installation, "data_dir", agent.DataDirectory?.TrimEnd('/'));
            Set(Installation, "log_file", agent.Config.Text("log_file") is { Length: > 0 } log ? log : null);
            Set(Installation, "user", install.User);
            Set(Installation, "group", install.Group);
            Set(Installation, "reloadable", string.Join(' ', RestartHash.ListReloadableKeys(agent)));
            Set(Encryption, "gossip_secret", (agent.Config["encrypt"] as SecretValue)?.Name);
            Set(Encryption, "gossip_key", agent.Config.Text("encrypt") is { Length: > 0 } key ? key : null);
            Set(Encryption, "ca_file", TlsFiles.UsedBy(agent).Cas.Select(agent.ResolveLinks).FirstOrDefault());
            SetRpcTls(agent);
            foreach (var (name, value) in HostRequirements.ListSecuritySettings(agent))
                Set(Encryption, name, value);
            foreach (var (path, mode, owner, group) in AgentPaths.Directories(agent).Where(d => d.Mode.Length > 0))
                Set(Directories, "directory", $"{mode} {owner} {group} {agent.ResolveLinks(path)}");
            foreach (var path in AgentPaths.WrittenFiles(agent))
                Set(Directories, "agent_file", path);
            foreach (var (name, value) in HostRequirements.ListUnitNeeds(agent))
                Set(Directories, name, value);
            RequiredFiles = [.. AgentFiles.RequiredFiles(agent).Select(f => f.Path)];
        }

        public StringBuilder Installation { get; } = new();

        public StringBuilder Encryption { get; } = new();

        public StringBuilder Directories { get; } = new();

        public string[] RequiredFiles { get; }

        /// <summary>The engine opens a connection to a server with these, to prove new certificates.</summary>
        private void SetRpcTls(Agent agent)
        {
            var tls = agent.Tls;
            if (tls.VerifyOutgoing(TlsSettings.Rpc) is null || tls.GetsCertificate)
                return;
            foreach (var name in (string[])["ca", "cert", "key"])
                Set(Encryption, $"rpc_{name}", FindFile($"{name}_file") ?? FindFile($"{name}_path"));
            var domain = DnsService.DomainOf(agent);
            if (tls.VerifyServerHostname is not null)
                Set(Encryption, "rpc_server_name", $"server.{agent.Datacenter.ToLowerInvariant()}.{domain}");

            string? FindFile(string key) =>
                tls.Find(TlsSettings.Rpc, key)?.Value is ScalarValue path ? agent.ResolveLinks(path.Text) : null;
        }
    }
}
