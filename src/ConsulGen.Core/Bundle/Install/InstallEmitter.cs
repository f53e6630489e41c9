namespace ConsulGen.Core;

/// <summary>
/// Writes <c>install.sh</c>, which is the same for all hosts. Each host's settings are in its <see
/// cref="InstallConf"/>.
/// </summary>
internal sealed class InstallEmitter : ITopologyEmitter
{
    private static readonly Lazy<Content> Script = new(() => ScriptText.Load("install.sh"));

    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        if (topology.Managed.Hosts.Any())
            yield return new BundleFile("install.sh", Script.Value, Executable: true);
    }
}

/// <summary>
/// <c>install.conf</c>: what <c>install.sh</c> must know about a host. One <c>name=value</c> per line; the value is the
/// rest of the line, without quotes or escapes. A name that repeats is a list.
/// </summary>
internal static class InstallConf
{
    /// <param name="hidden">The part of the configuration that <see cref="SecretsTemplate"/> writes.</param>
    public static StringBuilder Create(Agent agent, Topology topology, MapValue hidden, IReadOnlyList<HostFile> files)
    {
        var (install, copies) = (agent.Install, topology.RequiredSecrets.For(agent));
        var text = Head(agent, topology, agent.Role.Name, install.ServiceManager, install.Unit);
        Set(text, "binary", install.Binary);
        Set(text, "version", install.Version.ToString());
        Set(text, "install", install.Method);
        foreach (var checksum in install.Source.Map("sha256").Entries)
            Set(text, "sha256", $"{checksum.Key} {checksum.Value}");
        Set(text, "config_dir", install.ConfigDir);
        Set(text, "data_dir", agent.DataDirectory?.TrimEnd('/'));
        Set(text, "user", install.User);
        Set(text, "group", install.Group);
        if (HttpApi.FromAgent(agent) is { } api)
        {
            Set(text, "api", api.Address);
            Set(text, "ca", api.Ca);
            Set(text, "cert", api.Client?.Certificate);
            Set(text, "key", api.Client?.Key);
        }

        // The API starts last.
        var port = HttpApi.FromAgent(agent) is { Socket: null } tcp ? tcp.Address.Split(':')[^1] : null;
        Set(text, "listens", port ?? $"{agent.Ports.SerfLan.Number}");
        Set(text, "restart_hash", RestartHash(agent));
        Set(text, "backup", files.FirstOrDefault(f => f.Path == $"/usr/local/sbin/{install.Unit}-backup")?.Path);
        Set(text, "backup_dir", agent.ActiveBackup?.Dir);
        SetSecurity(text, agent, topology);
        foreach (var directory in AgentPaths.Directories(agent))
            if (directory.Mode.Length > 0)
                Set(text, "directory", $"{directory.Mode} {directory.Owner} {directory.Group} {directory.Path}");
        Files(text, agent, files);
        foreach (var (app, file, action) in AppFile.ListFor(agent, topology))
            Set(text, "app_file", $"{app.Name} {action} {file.Path}");

        var secrets = SecretValue.NamesIn(hidden).Select(name => agent.Secrets[name]).ToList();
        var needed = AgentFiles
            .RequiredFiles(agent)
            .Select(f => f.Path)
            .Concat(secrets.Where(s => s.Source == SecretSource.File).Select(s => s.Text))
            .Concat(copies.Select(c => c.Path).OfType<string>())
            .Except(files.Select(f => f.Path), StringComparer.Ordinal);
        foreach (var path in needed)
            Set(
                text,
                "secret_file",
                // The token of backups can read every other token, so the agent's user must not read it.
                path == agent.ActiveBackup?.TokenFile && !secrets.Exists(s => s.Text == path)
                    ? $"0600 root root {path}"
                    : agent.Apps.Any(app => app.CaCopyOn(agent) == path) ? $"0644 root root {path}"
                    : $"0640 root {install.Group} {path}"
            );
        foreach (var secret in secrets)
            Set(text, "secret", secret.Source == SecretSource.File ? $"{secret.Name} {secret.Text}" : secret.Name);
        foreach (var name in SecretValue.NamesIn(RestartSettings.Select(agent, hidden.Without("encrypt"))))
            Set(text, "restart_secret", name);
        Sources(text, copies);
        return text;
    }

    private static void SetSecurity(StringBuilder text, Agent agent, Topology topology)
    {
        Set(text, "gossip_secret", (agent.Config["encrypt"] as SecretValue)?.Name);
        Set(text, "gossip_key", agent.Config.Text("encrypt") is { Length: > 0 } key ? key : null);
        Set(text, "ca_file", TlsFiles.UsedBy(agent).Cas.FirstOrDefault());
        if ((agent.Acl.TokenFor("agent") ?? agent.Acl.DefaultToken) is SecretValue token)
            Set(text, "agent_token", topology.RequiredSecrets.Locate(agent, token)?.Reference);
        var createsToken = agent is { IsServer: true, Acl: { IsOn: true, IsInPrimary: true, FirstToken: null } };
        if (createsToken && topology.RequiredSecrets.ClusterOf(agent).Acl is not null)
        {
            var spelling = KeySpellings.For("acl.tokens.initial_management", agent.Version);
            Set(text, "initial_token_key", spelling?.Path.Split('.')[^1] ?? "master");
        }
    }

    public static StringBuilder Create(LoadBalancer balancer, Topology topology, IReadOnlyList<HostFile> files)
    {
        var copies = topology.RequiredSecrets.For(balancer);
        var text = Head(balancer, topology, "load_balancer", balancer.Software, new FirewallUnit(balancer).Unit);
        foreach (var port in balancer.Listeners.Select(l => $"{l.Port}").Distinct())
            Set(text, "listens", port);
        Files(text, balancer, files);
        foreach (var copy in copies)
            Set(text, "secret_file", $"0600 root root {copy.Path}");
        Sources(text, copies);
        return text;
    }

    /// <summary>Each secret's reference, and where <c>install.sh</c> finds it below the host's directory.</summary>
    private static void Sources(StringBuilder text, IReadOnlyList<SecretCopy> copies)
    {
        foreach (var (reference, path, name) in copies)
            Set(text, "source", path is null ? $"{reference} secrets/{name}" : $"{reference} rootfs{path}");
    }

    private static StringBuilder Head(Host host, Topology topology, string role, string manager, string unit)
    {
        var text = new StringBuilder().Line("# Generated by consulgen. Edit the inventory, not this file.");
        Set(text, "cluster", topology.Name);
        Set(text, "datacenter", host.Datacenter);
        Set(text, "node", host.Name);
        Set(text, "address", host.Address);
        Set(text, "role", role);
        Set(text, "service_manager", manager);
        Set(text, "unit", unit);
        return text;
    }

    private static void Files(StringBuilder text, Host host, IReadOnlyList<HostFile> files)
    {
        foreach (var file in files)
            Set(text, "file", $"{file.Mode} {file.Owner} {file.Group} {file.Path}");
        foreach (var file in files)
            if (HelperOf(file.Path, host) is { } helper)
                Set(text, "helper", $"{helper} {file.Path}");
        if (host.Firewall is not { Tool: var tool })
            return;
        var policy = files.FirstOrDefault(f => f.Path.StartsWith("/etc/firewalld/policies/", StringComparison.Ordinal));
        var name = tool switch
        {
            FirewallTool.Firewalld => Path.GetFileNameWithoutExtension(policy?.Path),
            FirewallTool.Ufw => new FirewallUnit(host).UfwMark,
            _ => new FirewallUnit(host).Name,
        };
        Set(text, "firewall", tool.ToString().ToLowerInvariant());
        Set(text, "firewall_name", name);
    }

    /// <summary>The unit beside Consul or the proxy that must restart when the file changes.</summary>
    private static string? HelperOf(string path, Host host)
    {
        var firewall = new FirewallUnit(host);
        if (
            host.Firewall is not null
            && (path == firewall.RulesFile || path == firewall.UfwScript || IsIn("/etc/firewalld/"))
        )
            return firewall.Unit + "-firewall.service";
        if (
            path.EndsWith("-backup.timer", StringComparison.Ordinal)
            || path.EndsWith("-dns.service", StringComparison.Ordinal)
        )
            return path[(path.LastIndexOf('/') + 1)..];
        return IsIn("/etc/sysctl.d/") ? "systemd-sysctl.service"
            : path == "/etc/keepalived/keepalived.conf" ? "keepalived.service"
            : IsIn("/etc/dnsmasq.d/") ? "dnsmasq.service"
            : IsIn("/etc/unbound/") ? "unbound.service"
            : null;

        bool IsIn(string directory) => path.StartsWith(directory, StringComparison.Ordinal);
    }

    private static void Set(StringBuilder text, string name, string? value)
    {
        // A path with a line break cannot be written, so install.sh does not look for that file.
        if (value is not null && !value.Any(char.IsControl))
            text.Append(name).Append('=').Line(value);
    }

    /// <summary>
    /// Stays the same as long as a reload is enough. Turning TLS or gossip encryption on or off needs a restart,
    /// whatever its keys are. Another gossip key needs none, because the keyring is rotated.
    /// </summary>
    private static string RestartHash(Agent agent)
    {
        var config = agent.Config.Without("encrypt");
        var text = JsonWriter.Write(
            (MapValue)SecretsTemplate.ReplaceSecretsWithNames(RestartSettings.Select(agent, config))
        );
        return new Content($"{text}TLS: {agent.Tls.IsOn}, gossip key: {agent.Gossip.HasKey}").Hash;
    }
}

/// <summary>
/// The template of a host's <c>secrets.json</c>. <c>@name@</c> stands for the value of a secret. Any other <c>@</c> is
/// written as <c>\u0040</c>, so <c>install.sh</c> never mistakes it for a secret.
/// </summary>
internal static class SecretsTemplate
{
    public static StringBuilder Create(MapValue secrets) =>
        new StringBuilder().Append(
            JsonWriter
                .Write((MapValue)ReplaceSecretsWithNames(secrets))
                .Replace("@", "\\u0040", StringComparison.Ordinal)
                .Replace(ForbiddenCharacters.Mark, '@')
        );

    /// <summary>Replaces secrets by their names, between two characters that no other value can have.</summary>
    public static Value ReplaceSecretsWithNames(Value value) =>
        value switch
        {
            SecretValue secret => ScalarValue.From(
                $"{ForbiddenCharacters.Mark}{secret.Name}{ForbiddenCharacters.Mark}"
            ),
            ListValue list => new ListValue([.. list.Items.Select(i => ReplaceSecretsWithNames(i))]),
            MapValue map => map.Select(e => ReplaceSecretsWithNames(e.Value)),
            _ => value,
        };
}
