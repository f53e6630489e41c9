namespace ConsulGen.Import;

/// <summary>
/// Converts the variables of Ansible roles that install Consul. Most are Consul's keys with the prefix <c>consul_</c>.
/// The others and the defaults are from ansible-collections/ansible-consul (defaults/main.yml,
/// templates/config.json.j2), formerly brianshumate.consul.
/// </summary>
/// <param name="installsServers">Whether the role's template makes every host a server.</param>
internal sealed class ConsulRole(FindingBag findings, bool installsServers)
{
    private const string Prefix = "consul_";

    private static readonly Dictionary<string, string> Keys = new(StringComparer.Ordinal)
    {
        ["acl_enable"] = "acl.enabled",
        ["advertise_address"] = "advertise_addr",
        ["advertise_address_wan"] = "advertise_addr_wan",
        ["bind_address"] = "bind_addr",
        ["client_address"] = "client_addr",
        ["data_path"] = "data_dir",
        ["dc"] = "datacenter",
        ["enable_ui"] = "ui",
        ["encrypt_key"] = "encrypt",
        ["encryption_key"] = "encrypt",
        ["gossip_key"] = "encrypt",
        ["join"] = "retry_join",
        ["join_wan"] = "retry_join_wan",
        ["raw_key"] = "encrypt",
        ["syslog_enable"] = "enable_syslog",
        ["tls_ca_file"] = "ca_file",
        ["tls_cert_file"] = "cert_file",
        ["tls_key_file"] = "key_file",
        ["tls_verify_incoming"] = "verify_incoming",
        ["tls_verify_outgoing"] = "verify_outgoing",
        ["tls_verify_server_hostname"] = "verify_server_hostname",
        ["translate_wan_address"] = "translate_wan_addrs",
    };

    /// <summary>Variables that contain a map of agent keys.</summary>
    private static readonly ImmutableHashSet<string> ConfigVariables =
    [
        "agent_config",
        "config",
        "config_custom",
        "configuration",
        "extra_config",
        "options",
    ];

    /// <summary>Variables that control the role itself and not Consul.</summary>
    private static readonly ImmutableHashSet<string> RoleVariables =
    [
        "acl_policy",
        "bootstrap_expect",
        "bootstrap_expect_value",
        "bootstrap_state",
        "encrypt_enable",
        "group_name",
        "log_file",
        "log_path",
        "node_role",
        "run_path",
        "servers_group",
        "tls_ca_crt",
        "tls_dir",
        "tls_enable",
        "tls_server_crt",
        "tls_server_key",
    ];

    /// <summary>They become keys of <c>consul</c> in the inventory.</summary>
    private static readonly ImmutableHashSet<string> InstallVariables =
    [
        "bin_dir",
        "bin_path",
        "binary",
        "config_dir",
        "config_path",
        "configd_path",
        "group",
        "install_dir",
        "user",
        "version",
    ];

    /// <summary>Words in the names of other such variables.</summary>
    private static readonly ImmutableHashSet<string> InstallWords =
    [
        "architecture",
        "checksum",
        "configure",
        "copy",
        "debug",
        "download",
        "gather",
        "install",
        "manage",
        "os",
        "pkg",
        "src",
        "upgrade",
        "url",
        "zip",
    ];

    /// <summary>The template of an unknown role probably sets TLS from these.</summary>
    private static readonly ImmutableHashSet<string> TlsWords = ["ca", "cert", "key", "tls"];

    /// <summary>The role's defaults.</summary>
    private static readonly MapValue Defaults = MapValue.Derived(
        ("data_dir", ScalarValue.From("/opt/consul")),
        ("log_level", ScalarValue.From("INFO")),
        (
            "performance",
            MapValue.Derived(
                ("leave_drain_time", ScalarValue.From("5s")),
                ("raft_multiplier", ScalarValue.From(1)),
                ("rpc_hold_timeout", ScalarValue.From("7s"))
            )
        ),
        ("ui", ScalarValue.From(true))
    );

    /// <summary>The variables that the inventory doesn't have. They count as settings to check.</summary>
    private readonly HashSet<string> _lost = new(StringComparer.Ordinal);

    /// <summary>The hosts in a group for Consul, or all hosts with one of its variables.</summary>
    public IEnumerable<(Launch Launch, ConfigFile Config)> Agents(ImmutableArray<AnsibleHost> hosts)
    {
        // This is the machine that runs Ansible.
        hosts = hosts.RemoveAll(h => h.Name is "localhost" or "127.0.0.1");
        var named = hosts
            .Select(h => h.Variables.Text(Prefix + "group_name"))
            .OfType<string>()
            .ToHashSet(StringComparer.Ordinal);
        var agents = hosts.Where(h => h.Groups.Any(IsAboutConsul)).ToList();
        if (agents.Count == 0)
            agents = [.. hosts.Where(h => h.Variables.Entries.Any(IsConsulVariable))];
        // Clients usually leave consul_node_role at its default.
        var isKnownRole = agents.Exists(h => h.Variables[Prefix + "node_role"] is not null);
        if (agents.Count > 0)
            ReportDoubts(hosts, agents, isKnownRole);
        var servers = agents.Where(IsServer).ToList();
        if (servers.Count == 0 && agents.Count > 0)
            findings.Add(
                ImportRules.Todo,
                agents[0].Span,
                $"No group or variable says which of these {Quantity.Format(agents.Count, "host")} are servers. The "
                    + "inventory has them as clients.",
                "Move the servers below `servers`."
            );
        var datacenters = servers
            .ToLookup(DatacenterOf, StringComparer.Ordinal)
            .ToDictionary(
                d => d.Key,
                d => (d.Select(s => new JinjaEvaluator(s).Address).ToImmutableArray(), d.Any(IsFirst)),
                StringComparer.Ordinal
            );
        return agents.Select(host =>
            Agent(host, isKnownRole, datacenters.GetValueOrDefault(DatacenterOf(host), ([], false)))
        );

        bool IsAboutConsul(string group) =>
            group != "all" && (named.Contains(group) || group.Contains("consul", StringComparison.OrdinalIgnoreCase));
    }

    private void ReportDoubts(ImmutableArray<AnsibleHost> hosts, List<AnsibleHost> agents, bool isKnownRole)
    {
        if (!isKnownRole)
            findings.Add(
                ImportRules.Todo,
                agents[0].Span,
                "Import doesn't know the Ansible role of these hosts. The inventory lacks its defaults and templates.",
                UnreadFiles.CopyFromHosts
            );
        else if (agents.Select(DatacenterOf).Distinct(StringComparer.Ordinal).Skip(1).Any())
            findings.Add(
                ImportRules.Todo,
                agents[0].Span,
                "The Ansible role joins these datacenters over the WAN, but the inventory may not.",
                "Compare `federation` and `retry_join_wan` with `consul members -wan`."
            );
        var others = hosts.Select(h => h.Name).Except(agents.Select(a => a.Name), StringComparer.Ordinal).ToList();
        if (others.Count > 0)
            findings.Add(
                ImportRules.Assumed,
                agents[0].Span,
                $"Import skipped the hosts that are in no Consul group: {HostNames.Short(others)}.",
                "If a playbook installs Consul there, add the hosts below `clients`."
            );
    }

    private static bool IsConsulVariable(Entry variable) => variable.Key.StartsWith(Prefix, StringComparison.Ordinal);

    private static string DatacenterOf(AnsibleHost host) => host.Variables.Text(Prefix + "datacenter") ?? "dc1";

    private bool IsServer(AnsibleHost host)
    {
        if ((host.Variables.Text(Prefix + "node_role") ?? host.Variables.Text(Prefix + "role")) is { } role)
            return role is "server" or "bootstrap";
        foreach (var key in new[] { "server", "is_server", "server_mode" })
            if (host.Variables.Flag(Prefix + key) is { } flag)
                return flag;
        if (host.Variables.Text(Prefix + "servers_group") is { } group)
            return host.Groups.Contains(group);
        var jinja = new JinjaEvaluator(host);
        var configs = ConfigVariables.Select(name => jinja.Variable(Prefix + name)).OfType<MapValue>();
        if (configs.Max(c => c.Flag("server")) is { } inConfig)
            return inConfig;
        if (installsServers)
            return true;
        return host.Groups.Any(g =>
            g.Contains("server", StringComparison.OrdinalIgnoreCase)
            && g.Contains("consul", StringComparison.OrdinalIgnoreCase)
        );
    }

    /// <summary>The server that bootstraps the cluster.</summary>
    private static bool IsFirst(AnsibleHost host) => host.Variables.Text(Prefix + "node_role") == "bootstrap";

    /// <param name="servers">The addresses of the datacenter's servers, and whether one of them bootstraps.</param>
    private (Launch Launch, ConfigFile Config) Agent(
        AnsibleHost host,
        bool isKnownRole,
        (ImmutableArray<string> Addresses, bool HaveFirst) servers
    )
    {
        var jinja = new JinjaEvaluator(host);
        var isServer = IsServer(host);
        var configs = new List<MapValue> { isKnownRole ? Defaults : MapValue.Empty };
        var install = new Dictionary<string, Value>(StringComparer.Ordinal);
        if (isKnownRole)
            install["config_dir"] = ScalarValue.From("/etc/consul");
        var decoder = new ConfigDecoder(findings);
        var variables = host.Variables.Entries.Where(IsConsulVariable).ToList();
        var values = variables.ToDictionary(v => v.Key, v => jinja.Evaluate(v.Value), StringComparer.Ordinal);
        var services = ConvertVariables(variables, values, jinja, (isServer, isKnownRole), configs, install);
        if (jinja.HasAssumedAddress)
            ReportAddress(host.Span);
        if (isKnownRole)
            AddRoleDefaults(host, configs);
        if (services.Count > 0)
            configs.Add(decoder.Decode(MapValue.Derived(("services", new ListValue([.. services]))), ""));
        var config = ConfigMerge.Merge(configs);
        var settings = variables
            .Where(v => _lost.Contains(v.Key) || IsSetting(v.Key[Prefix.Length..], isServer))
            .Select(v => v with { Value = values[v.Key] ?? v.Value });
        var command = new AgentCommand("", MapValue.Empty, MapValue.Empty, []);
        return (
            new Launch(host.Span, Address.IsIP(host.Name) ? host.Name : host.Name.Split('.')[0], command)
            {
                IsNamed = true,
                Address = jinja.Address,
                Consul = MapValue.Derived(install.Select(i => (i.Key, i.Value))),
            },
            new ConfigFile(
                host.Span.Source ?? new SourceText("", ""),
                ConfigMerge.Merge([config, DeriveClusterSettings(host, config, isKnownRole, servers)])
            )
            {
                IsFromVariables = true,
                Settings = [.. Setting.FindAll(MapValue.Sorted(settings))],
            }
        );
    }

    /// <summary>Adds agent keys to <paramref name="configs"/>, and others to <paramref name="install"/>.</summary>
    /// <returns>The service definitions.</returns>
    private List<Value> ConvertVariables(
        List<Entry> variables,
        Dictionary<string, Value?> values,
        JinjaEvaluator jinja,
        (bool IsServer, bool IsKnownRole) host,
        List<MapValue> configs,
        Dictionary<string, Value> install
    )
    {
        var (isServer, isKnownRole) = host;
        var decoder = new ConfigDecoder(findings);
        var services = new List<Value>();
        foreach (var variable in variables)
        {
            var name = variable.Key[Prefix.Length..];
            var value = values[variable.Key];
            if (value is null)
            {
                AddUnknownValue(variable, jinja, configs);
                continue;
            }

            if ((isKnownRole && RoleVariables.Contains(name)) || AddTo(install, name, value))
                continue;
            if (name == "services" && value is ListValue list)
                services.AddRange(list.Items);
            // Some roles write a file for each key.
            else if (name == "services" && value is MapValue files)
                services.AddRange(files.Entries.Select(f => (f.Value as MapValue)?["service"] ?? f.Value));
            else if (ConfigVariables.Contains(name) && value is MapValue whole)
                configs.Add(decoder.Decode(whole, ""));
            // The role's template writes these only for servers.
            else if (KeyOf(name) is { } key && (isServer || !IsForServers(key)))
                configs.Add(decoder.Decode(At(key, value, variable.KeySpan), ""));
            else if (KeyOf(name) is not null || jinja.UsedVariables.Contains(variable.Key))
                continue;
            else if (name is "group_name" or "servers_group" or "role" or "is_server" or "server_mode")
                continue;
            else if (
                !name.Split('_').Any(InstallWords.Contains) || (!isKnownRole && name.Split('_').Any(TlsWords.Contains))
            )
                Report(ImportRules.NotCarriedOver, variable, "is lost, because Consul has no key with this name");
            else
                findings.Add(
                    ImportRules.OtherFile,
                    variable.KeySpan,
                    "This variable tells the Ansible role how to install Consul. The inventory doesn't need it."
                );
        }

        return services;
    }

    private void AddUnknownValue(Entry variable, JinjaEvaluator jinja, List<MapValue> configs)
    {
        var name = variable.Key[Prefix.Length..];
        if (KeyOf(name) is { IsSecret: true } secret)
            configs.Add(At(secret, variable.Value, variable.KeySpan));
        // The variable is one of the host's addresses, and Ansible uses one of them too.
        else if (KeyOf(name) is { Path: "advertise_addr" or "bind_addr" } own && Address.IsIP(jinja.Address))
        {
            configs.Add(At(own, ScalarValue.From(jinja.Address), variable.KeySpan));
            ReportAddress(variable.KeySpan);
        }
        else if (KeyOf(name) is not null || !name.Split('_').Any(InstallWords.Contains))
            Report(ImportRules.Todo, variable, "has a value that only Ansible knows");
    }

    /// <summary>The role joins agents to the servers, even if no variable says so.</summary>
    private MapValue DeriveClusterSettings(
        AnsibleHost host,
        MapValue config,
        bool isKnownRole,
        (ImmutableArray<string> Addresses, bool HaveFirst) servers
    )
    {
        var isServer = IsServer(host);
        var settings = new List<(string, Value)>();
        if (config.Flag("server") != isServer)
            settings.Add(("server", ScalarValue.From(isServer)));
        if (isKnownRole || (config["retry_join"] ?? config["start_join"]) is null)
            settings.Add(("retry_join", ListValue.From(servers.Addresses)));
        if (IsFirst(host))
            settings.Add(("bootstrap", ScalarValue.From(true)));
        else if (isServer && !servers.HaveFirst && config.Number("bootstrap_expect") is null)
            settings.Add(
                (
                    "bootstrap_expect",
                    ScalarValue.From(
                        host.Variables.Number(Prefix + "bootstrap_expect_value")
                            ?? host.Variables.Number(Prefix + "bootstrap_expect")
                            ?? servers.Addresses.Length
                    )
                )
            );
        return MapValue.Derived(settings);
    }

    private static bool IsSetting(string name, bool isServer) =>
        !InstallVariables.Contains(name)
        && !RoleVariables.Contains(name)
        && (
            name == "services"
            || ConfigVariables.Contains(name)
            || (KeyOf(name) is { } key && (isServer || !IsForServers(key)))
        );

    private static bool IsForServers(AgentKey key) =>
        key.IsForServers || key.Path is "acl_master_token" or "acl_replication_token";

    /// <summary>
    /// Adds the address, gossip key and TLS settings that the role creates (defaults/main.yml and
    /// templates/config.json.j2).
    /// </summary>
    private void AddRoleDefaults(AnsibleHost host, List<MapValue> configs)
    {
        var jinja = new JinjaEvaluator(host);
        if (!configs.Exists(c => c["bind_addr"] is not null))
        {
            ReportAddress(host.Span);
            if (Address.IsIP(jinja.Address))
                configs.Insert(0, MapValue.Derived(("bind_addr", ScalarValue.From(jinja.Address))));
        }

        if (host.Variables[Prefix + "data_path"] is null)
            findings.Add(
                ImportRules.Todo,
                SourceSpan.None,
                "The Ansible role's data directory is /opt/consul, but was /var/consul until June 2021.",
                "Check which one your hosts have, and set `agent.data_dir`."
            );
        if (host.Variables.Flag(Prefix + "syslog_enable") is not true)
        {
            var directory = ReadText(jinja, "log_path", "/var/log/consul");
            var logFile = $"{directory}/{ReadText(jinja, "log_file", "consul.log")}";
            configs.Insert(0, MapValue.Derived(("log_file", ScalarValue.From(logFile))));
        }

        if (
            host.Variables.Flag(Prefix + "encrypt_enable") is not false
            && !configs.Exists(c => c["encrypt"] is not null)
        )
        {
            configs.Add(MapValue.Derived(("encrypt", ScalarValue.From("generated by the role"))));
            findings.Add(
                ImportRules.Assumed,
                SourceSpan.None,
                "The Ansible role generated a gossip key, which isn't in its variables.",
                "Run `consul keyring -list` on a host, and keep the key as the secret gossip_key."
            );
        }

        if (host.Variables.Flag(Prefix + "tls_enable") is true)
            AddTlsDefaults(host, jinja, configs);
    }

    private void AddTlsDefaults(AnsibleHost host, JinjaEvaluator jinja, List<MapValue> configs)
    {
        var directory = ReadText(jinja, "tls_dir", "/etc/consul/ssl");
        if (host.Variables["auto_encrypt"] is { } autoEncrypt)
            findings.Add(
                ImportRules.Todo,
                autoEncrypt.Span,
                "Import doesn't convert the role's variable auto_encrypt.",
                "If it is enabled, set `agent.auto_encrypt`, and remove the clients' certificates."
            );
        configs.Insert(
            0,
            MapValue.Derived(
                ("ca_file", TlsFile("tls_ca_crt", "ca.crt")),
                ("cert_file", TlsFile("tls_server_crt", "server.crt")),
                ("key_file", TlsFile("tls_server_key", "server.key")),
                ("verify_incoming", ScalarValue.From(false)),
                ("verify_outgoing", ScalarValue.From(true)),
                ("verify_server_hostname", ScalarValue.From(false))
            )
        );

        ScalarValue TlsFile(string name, string fallback) =>
            ScalarValue.From($"{directory}/{Path.GetFileName(ReadText(jinja, name, fallback))}");
    }

    private static string ReadText(JinjaEvaluator jinja, string name, string fallback) =>
        jinja.Variable(Prefix + name) is ScalarValue known ? known.Text : fallback;

    private static bool AddTo(Dictionary<string, Value> install, string name, Value value)
    {
        if (value is not ScalarValue { Text: var text })
            return false;
        switch (name)
        {
            case "version" when ConsulVersion.Parse(text.Split('-')[0]) is { } version:
                install["version"] = ScalarValue.From(version.ToString());
                return true;
            case "user" or "group":
                install[name] = ScalarValue.From(text);
                return true;
            case "binary" or "bin_path" or "bin_dir" or "install_dir" when text.StartsWith('/'):
                install["binary"] = ScalarValue.From(
                    text.EndsWith("/consul", StringComparison.Ordinal) ? text : text.TrimEnd('/') + "/consul"
                );
                return true;
            case "config_path" or "config_dir" or "configd_path" when text.StartsWith('/'):
                if (name != "configd_path")
                    install["config_dir"] = ScalarValue.From(text.TrimEnd('/'));
                return true;
            default:
                return name == "version";
        }
    }

    /// <summary><c>ports_http</c> means <c>ports.http</c>.</summary>
    private static AgentKey? KeyOf(string name)
    {
        if (AgentKeys.Instance.Find(Keys.GetValueOrDefault(name, name)) is { } key)
            return key;
        for (var at = name.IndexOf('_', StringComparison.Ordinal); at > 0; at = name.IndexOf('_', at + 1))
            if (AgentKeys.Instance.Find(name[..at] + ".", name[(at + 1)..]) is { } inner)
                return inner;
        return null;
    }

    /// <param name="place">Of the variable, whose value may be that of another one.</param>
    private static MapValue At(AgentKey key, Value value, SourceSpan place) =>
        (MapValue)
            key
                .Path.Split('.')
                .Reverse()
                .Aggregate(value, (inner, part) => MapValue.Sorted([new Entry(part, place, inner)], inner.Origin));

    private void ReportAddress(SourceSpan span) =>
        findings.Add(
            ImportRules.Assumed,
            span,
            "Ansible detects the agent's address on the host. The inventory has the address that Ansible connects to.",
            "If Consul uses another network, correct the addresses."
        );

    private void Report(string rule, Entry variable, string what)
    {
        _lost.Add(variable.Key);
        findings.Add(
            rule,
            variable.KeySpan,
            $"The variable {TruncatedText.Truncate(variable.Key)} {what}.",
            "If the role's template uses it, add that setting to the inventory."
        );
    }
}
