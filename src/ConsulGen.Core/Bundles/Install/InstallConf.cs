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

    public static string Create(Agent agent, ClusterFacts cluster, TemplateSet templates, List<HostFile> files)
    {
        var install = agent.Install;
        var text = AppendHead(agent, cluster.Name, agent.Role.Name, install.ServiceManager.ToWord(), install.Unit);
        AppendInstallation(text, agent);
        var api = HttpApi.FromAgent(agent);
        Set(text, "api", api?.Address);
        Set(text, "ca", api?.Ca);
        Set(text, "cert", api?.Client?.Certificate);
        Set(text, "key", api?.Client?.Key);
        Set(text, "listens", GetLastPort(agent, api));
        Set(text, "restart_hash", RestartHash.Compute(agent));
        var unit = files.Find(f => f.Directives is not null);
        Set(text, "unit_file", unit?.Path);
        Set(text, "unit_hash", unit?.UnitHash);
        Set(text, "backup", files.Exists(f => f.Path == install.BackupScript) ? install.BackupScript : null);
        Set(text, "backup_dir", agent.ActiveBackup?.Dir);
        Set(text, "backup_metric", agent.ActiveBackup is { } b ? $"{b.TextfileDir}/{install.Unit}-backup.prom" : null);
        Set(text, "backup_max_age", agent.ActiveBackup?.MaxAgeSeconds.ToString(CultureInfo.InvariantCulture));
        AppendEncryption(text, agent);
        Set(text, "agent_token", cluster.AgentToken);
        Set(text, "recovery_token", cluster.RecoveryToken);
        Set(text, "initial_token_key", cluster.TakesManagementToken ? GetInitialTokenKey(agent) : null);
        AppendDirectories(text, agent);
        if (DnsService.FromAgent(agent) is { } dns && agent.Resolver is { } resolver)
        {
            var name = "consul.service." + DnsService.DomainOf(agent);
            Set(text, "dns_forward", $"{resolver.ToWord()} {name} {dns.Address} {dns.Port}");
        }

        AppendFiles(text, agent, ProxyConf.List(agent, files), files);
        foreach (var (app, file, action) in AppFile.ListFor(agent, cluster.Secrets, templates))
            Set(text, "app_file", $"{app.Name} {action} {file.Path}");
        foreach (var proxy in cluster.Proxies)
            Set(text, "proxy", proxy);
        AppendSecrets(text, agent, cluster.Secrets, files);
        return text.ToString();
    }

    private static void AppendSecrets(
        StringBuilder text,
        Agent agent,
        IReadOnlyList<SecretCopy> copies,
        List<HostFile> files
    )
    {
        var secrets = SecretSplit.ListNames(agent).Select(name => agent.Secrets[name]).ToList();
        // The files that the agent reads and the bundle doesn't have.
        var paths = AgentFiles
            .RequiredFiles(agent)
            .Select(file => file.Path)
            .Union(secrets.Where(s => s.Source == SecretSource.File).Select(s => s.Text))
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

        foreach (var name in SecretsTemplate.ListRestartNames(agent))
            Set(text, "restart_secret", name);
        AppendSources(text, agent, copies);
    }

    /// <summary>The port that shows that an agent has started: its API, which it opens last, or else gossip.</summary>
    public static string GetLastPort(Agent agent, HttpApi? api) => api?.Port ?? $"{agent.Ports.SerfLan.Number}";

    /// <summary>Where <c>install.sh</c> finds a secret, below the host's directory.</summary>
    public static string PathOf(Host host, SecretCopy copy) =>
        copy.Path is null ? $"secrets/{copy.Name}" : $"rootfs{host.ResolveLinks(copy.Path)}";

    /// <summary>What the agent's version of Consul calls the first management token.</summary>
    public static string GetInitialTokenKey(Agent agent) =>
        KeySpellings.For("acl.tokens.initial_management", agent.Version)?.Path.Split('.')[^1] ?? "master";

    /// <summary>For an image. Its machines create the agent's user, directories and secrets at boot.</summary>
    public static StringBuilder CreateForPool(Agent pool, string cluster, List<HostFile> files)
    {
        var text = AppendHead(pool, cluster, pool.Role.Name, pool.Install.ServiceManager.ToWord(), pool.Install.Unit);
        Set(text, "pool", "yes");
        Set(text, "binary", pool.Install.Binary);
        Set(text, "version", pool.Version.ToString());
        Set(text, "install", pool.Install.Method.ToWord());
        Set(text, "program", "python3 python3");
        AppendFiles(text, pool, ProxyConf.List(pool, files), files);
        return text;
    }

    public static string Create(LoadBalancer balancer, Topology topology, List<HostFile> files)
    {
        var copies = topology.RequiredSecrets.For(balancer);
        var text = AppendHead(balancer, topology.Name, "load_balancer", balancer.Software, balancer.Unit);
        var listeners = topology.Managed.MachineOf(balancer).LoadBalancers.SelectMany(other => other.Listeners);
        foreach (var port in listeners.Select(listener => $"{listener.Port}").Distinct())
            Set(text, "listens", port);
        AppendFiles(text, balancer, ProxyConf.List(balancer, topology, files), files);
        // Besides the CA of a site, the only secret of a load balancer is the password of keepalived.
        foreach (var copy in copies.Where(copy => copy.Reference != SecretReference.Ca))
            Set(text, "secret_file", $"0600 root root {ExtraUnit.Keepalived.Name} {balancer.ResolveLinks(copy.Path!)}");
        AppendSources(text, balancer, copies);
        return text.ToString();
    }

    private static void AppendSources(StringBuilder text, Host host, IReadOnlyList<SecretCopy> copies)
    {
        foreach (var copy in copies)
            Set(text, "source", $"{copy.Reference} {PathOf(host, copy)}");
    }

    private static StringBuilder AppendHead(Host host, string cluster, string role, string manager, string unit)
    {
        var text = new StringBuilder(capacity: 2048);
        text.Line("# Generated by consulgen. Edit the inventory, not this file.");
        Set(text, "cluster", cluster);
        Set(text, "datacenter", host.Datacenter);
        Set(text, "node", host.Name);
        Set(text, "address", host.Pool is null ? host.Address : null);
        Set(text, "role", role);
        Set(text, "identity", HostIdentity.FromHost(host).ToString());
        Set(text, "service_manager", manager);
        Set(text, "unit", unit);
        return text;
    }

    private static void AppendFiles(
        StringBuilder text,
        Host host,
        IEnumerable<(string Name, string? Value)> ofProxy,
        List<HostFile> files
    )
    {
        foreach (var file in files)
        {
            var effect = file.ExtraUnit?.Name ?? file.Effect.ToString().ToLowerInvariant();
            Set(text, "file", string.Join(' ', file.Mode, file.Owner, file.Group, effect, file.Path));
        }

        foreach (var (name, kind) in files.Select(f => f.ExtraUnit).OfType<ExtraUnit>().Distinct())
            Set(text, "extra_unit", $"{name} {kind.ToString().ToLowerInvariant()}");
        foreach (var (name, value) in HostRequirements.List(host, files).Concat(ofProxy))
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

    private static void AppendInstallation(StringBuilder text, Agent agent)
    {
        var install = agent.Install;
        foreach (var (name, line) in install.ServiceCommands)
            Set(text, $"{name}_command", line);
        Set(text, "binary", install.Binary);
        Set(text, "version", install.Version.ToString());
        Set(text, "install", install.Method.ToWord());
        foreach (var checksum in install.Checksums)
            Set(text, "sha256", $"{checksum.Architecture} {checksum.Sha256}");
        Set(text, "config_dir", agent.ResolveLinks(install.ConfigDir));
        foreach (var name in agent.Services.Where(s => !s.IsManaged).Select(s => s.Name).Distinct())
            Set(text, "foreign_service", name.ReplaceLineEndings(" "));
        Set(text, "data_dir", agent.DataDirectory?.TrimEnd('/'));
        Set(text, "log_file", agent.Config.Text("log_file") is { Length: > 0 } log ? log : null);
        Set(text, "user", install.User);
        Set(text, "group", install.Group);
        Set(text, "reloadable", new ReloadableKeys(agent.Version, agent.IsServer).Format());
    }

    private static void AppendEncryption(StringBuilder text, Agent agent)
    {
        Set(text, "gossip_secret", (agent.Config["encrypt"] as SecretValue)?.Name);
        Set(text, "gossip_key", agent.Config.Text("encrypt") is { Length: > 0 } key ? key : null);
        Set(text, "ca_file", TlsFiles.UsedBy(agent).Cas.Select(agent.ResolveLinks).FirstOrDefault());
        AppendRpcTls(text, agent);
        foreach (var (name, value) in HostRequirements.ListSecuritySettings(agent))
            Set(text, name, value);
    }

    /// <summary>The engine opens a connection to a server with these, to prove new certificates.</summary>
    private static void AppendRpcTls(StringBuilder text, Agent agent)
    {
        var tls = agent.Tls;
        if (tls.VerifyOutgoing(TlsSettings.Rpc) is null || tls.GetsCertificate)
            return;
        foreach (var name in (string[])["ca", "cert", "key"])
            Set(text, $"rpc_{name}", FindFile($"{name}_file") ?? FindFile($"{name}_path"));
        var domain = DnsService.DomainOf(agent);
        if (tls.VerifyServerHostname is not null)
            Set(text, "rpc_server_name", $"server.{agent.Datacenter.ToLowerInvariant()}.{domain}");

        string? FindFile(string key) =>
            tls.Find(TlsSettings.Rpc, key)?.Value is ScalarValue path ? agent.ResolveLinks(path.Text) : null;
    }

    private static void AppendDirectories(StringBuilder text, Agent agent)
    {
        foreach (var (path, mode, owner, group) in AgentPaths.Directories(agent).Where(d => d.Mode.Length > 0))
            Set(text, "directory", $"{mode} {owner} {group} {agent.ResolveLinks(path)}");
        foreach (var path in AgentPaths.WrittenFiles(agent))
            Set(text, "agent_file", path);
        foreach (var (name, value) in HostRequirements.ListUnitNeeds(agent))
            Set(text, name, value);
    }
}
