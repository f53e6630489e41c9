using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using static ConsulGen.Core.Inventories.UnusedSettings;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Reports settings that have no effect, such as a <c>vip</c> for servers. The resolved hosts say what they run. The
/// levels only say where a setting is written, and which hosts are below it.
/// </summary>
public static class UnusedSettingCheck
{
    /// <summary>
    /// The hosts that use a setting, where its <see cref="LevelKey.UsedBy"/> doesn't say. <c>*</c> is each key.
    /// </summary>
    private static readonly (string Path, HostKinds Users)[] Settings =
    [
        .. from key in LevelKey.All where key.UsedBy is not null select (key.Name, key.UsedBy!.Value),
        ("acl", HostKinds.Agents),
        ("acl.*", HostKinds.WithAcl),
        ("agent.*", HostKinds.Agents),
        ("apps.*.policy", HostKinds.WithAcl),
        ("consul.*", HostKinds.Agents),
        ("consul.sandbox", HostKinds.SystemdAgents),
        ("consul.unit_dir", HostKinds.SystemdAgents | HostKinds.WithFirewall),
        ("firewall", HostKinds.WithFirewall),
        ("firewall.allow.*", HostKinds.WithFirewall),
        ("gossip", HostKinds.Agents),
        ("tls", HostKinds.Agents),
        ("ui.allow", HostKinds.WithFirewall),
    ];

    private static readonly ILookup<string, (string[] Path, HostKinds Users)> SettingsByKey = Settings
        .Select(setting => (Path: setting.Path.Split('.'), setting.Users))
        .ToLookup(setting => setting.Path[0]);

    /// <summary>Keys that <c>*</c> doesn't stand for. Load balancers read the ports and the binary too.</summary>
    private static readonly string[] AlwaysUsed = ["acl.enabled", "agent.ports", "consul.binary"];

    /// <summary>The directives for which <c>null</c> is a word of systemd (systemd.exec(5)).</summary>
    private static readonly string[] StreamDirectives = ["StandardError", "StandardInput", "StandardOutput"];

    public static void Run(Inventory inventory, Topology topology, FindingBag findings)
    {
        var written = ListWrittenSettings(inventory, topology);
        foreach (var setting in written)
        {
            CheckUsers(setting, findings);
            CheckEmptyBlocks(setting, findings);
        }

        CheckNullStreams(inventory, written.FindAll(setting => setting.Entry.Key == "systemd"), findings);
        CheckErrorLogs(topology, findings);
        CheckAllowedPorts(topology, findings);
        CheckPortSets(inventory, topology, findings);
        CheckScrapeCa(inventory, topology, findings);
        CheckExternalNames(topology, findings);
        foreach (var balancer in topology.LoadBalancers)
            if (balancer.Sources.Entry?.NodeId is { Kind: not ScalarKind.Null } id)
                Report(findings, id.Span, "node_id", "a load balancer runs no agent", "Remove it.");
        if (inventory is { Federation.Kind: Federation.MeshGateways, Datacenters: [_] })
            Report(
                findings,
                inventory.Federation.Span,
                "federation",
                "the inventory has only one datacenter",
                "Remove it until you add the second datacenter."
            );
    }

    /// <summary>A trait is a level wherever it is used, so its settings have the hosts of all these levels.</summary>
    private static List<WrittenSetting> ListWrittenSettings(Inventory inventory, Topology topology)
    {
        var settings = new OrderedDictionary<SourceSpan, WrittenSetting>();
        foreach (var host in topology.Hosts)
        {
            var kinds = FindKinds(host, inventory);
            for (var level = host.Sources.Entry?.Level; level is not null; level = level.Parent)
                foreach (var entry in level.Settings.Entries)
                {
                    if (!entry.KeySpan.Exists || !SettingsByKey.Contains(entry.Key))
                        continue;
                    if (!settings.TryGetValue(entry.KeySpan, out var setting))
                        settings.Add(entry.KeySpan, setting = new WrittenSetting(entry));
                    setting.Hosts.Add(host);
                    setting.Kinds |= kinds;
                }
        }

        return [.. settings.Values];
    }

    private static HostKinds FindKinds(Host host, Inventory inventory)
    {
        // An unmanaged host has no firewall of ours, whatever the inventory says.
        var firewall = host is { Firewall: null, IsManaged: true } ? HostKinds.None : HostKinds.WithFirewall;
        if (host is not Agent agent)
            return firewall | ((LoadBalancer)host).Kind.HostKind;
        var hasAcls = agent.Acl.IsOn || (agent is { Security.Acl: null, Declined.Acl: false } && HasObjects());
        var manager = agent.Install switch
        {
            { Systemd: true } => HostKinds.SystemdAgents,
            { Supervisor: true } => HostKinds.SupervisorAgents,
            _ => HostKinds.OtherAgents,
        };
        return firewall | manager | (hasAcls ? HostKinds.WithAcl : HostKinds.None);

        bool HasObjects() => !inventory.AclObjects.IsEmpty;
    }

    private static void CheckUsers(WrittenSetting setting, FindingBag findings)
    {
        HashSet<SourceSpan>? reported = null;
        foreach (var (path, users) in SettingsByKey[setting.Entry.Key])
        {
            // Without agents, the finding for a whole block says enough.
            if ((setting.Kinds & users) != 0 || (users == HostKinds.WithAcl && (setting.Kinds & HostKinds.Agents) == 0))
                continue;
            foreach (var (name, entry) in setting.ListValues().SelectMany(value => Find(value, path)))
                if (AsksForSomething(name, entry, users) && (reported ??= []).Add(entry.KeySpan))
                    ReportWithoutUser(findings, entry.KeySpan, name, users);
        }
    }

    private static void ReportWithoutUser(FindingBag findings, SourceSpan span, string name, HostKinds users)
    {
        const string Move = "Move it to the hosts that need it, or remove it.";
        var (missing, help) = users switch
        {
            HostKinds.Nginx => (
                "is a load balancer with nginx",
                "Remove it. To publish the UI and the API, set `site` on the servers."
            ),
            HostKinds.LoadBalancers => ("is a load balancer", Move),
            HostKinds.Agents => ("runs an agent", Move),
            HostKinds.SupervisorAgents =>
                ("runs an agent under supervisor", "Set `consul: { service_manager: supervisor }`, or remove it."),
            HostKinds.WithFirewall => ("sets `firewall.tool`", "Set `firewall.tool` to nftables, firewalld or ufw."),
            HostKinds.WithAcl =>
                ("runs an agent with ACLs", "Turn on ACLs with `acl: { enabled: true }`, or remove it."),
            _ => ("runs an agent under systemd", Move),
        };
        Report(findings, span, name, $"none of the hosts that it applies to {missing}", help);
    }

    private static bool AsksForSomething(string name, Entry entry, HostKinds users) =>
        entry.Value switch
        {
            _ when AlwaysUsed.Contains(name) || !entry.KeySpan.Exists => false,
            _ when name == "firewall" => entry.Value is MapValue { IsEmpty: true },
            // A list of networks without a firewall is the error restriction-not-enforced. `any` is only superfluous.
            _ when users == HostKinds.WithFirewall => entry.Value.Texts().Contains("any"),
            ScalarValue { Kind: ScalarKind.Null } => false,
            // A switch that is `true` is an empty map here.
            MapValue { IsEmpty: true } => LevelKey.Find(entry.Key) is { IsSwitch: true },
            _ => true,
        };

    /// <summary>The entries at a path that starts with this entry's key, each with its own path.</summary>
    private static IEnumerable<(string Name, Entry Entry)> Find(Entry entry, string[] path)
    {
        if (path is not [_, var next, ..])
            return [(entry.Key, entry)];
        return from inner in (entry.Value as MapValue)?.Entries ?? []
               where next == "*" || inner.Key == next
               from found in Find(inner, path[1..])
               select ($"{entry.Key}.{found.Name}", found.Entry);
    }

    private static void CheckEmptyBlocks(WrittenSetting setting, FindingBag findings)
    {
        if (setting.Entry is not { Key: "agent", Value: var written })
            return;
        // Most hosts with settings of their own have neither block.
        if (written is MapValue map && (map["acl"] ?? map["tls"]) is null)
            return;
        foreach (var (name, span, value) in setting.ListValues().SelectMany(e => (e.Value as MapValue)?.Entries ?? []))
            if (name is "acl" or "tls" && value is MapValue { IsEmpty: true })
                findings.Add(
                    Rule,
                    span,
                    $"An empty `{name}` below `agent` turns nothing on.",
                    $"Write `{name}: true` beside `agent`, not below it."
                );
    }

    private static void CheckErrorLogs(Topology topology, FindingBag findings)
    {
        const string Redirect = Supervisor.RedirectOption;
        var options =
            from agent in topology.Agents
            where !agent.Supervisor.IsEmpty
            from option in Supervisor.ListErrorLogOptions(agent.Supervisor)
            group agent.Supervisor.Text(Redirect)?.ToLowerInvariant() by (option.Key, option.KeySpan);
        foreach (var option in options.Where(redirects => redirects.All(value => value is "true" or "yes" or "on")))
            Report(
                findings,
                option.Key.KeySpan,
                $"supervisor.{option.Key.Key}",
                $"`{Redirect}` sends the errors to the log of the output",
                $"Remove `supervisor.{Redirect}`, or this option."
            );
    }

    /// <summary>Reports a <c>null</c> that removes nothing, where the author may have meant systemd's word.</summary>
    private static void CheckNullStreams(Inventory inventory, List<WrittenSetting> units, FindingBag findings)
    {
        // The built-in unit has none of these directives, but the team's own can.
        if (inventory.Templates["consul.service"] is not null)
            return;
        var directives = (
            from unit in units
            from value in unit.ListValues()
            from entry in (value.Value as MapValue)?.Map("Service").Entries ?? []
            where StreamDirectives.Contains(entry.Key)
            select (Entry: entry, unit.Hosts)
        ).ToLookup(directive => directive.Entry.Value is ScalarValue { Kind: ScalarKind.Null });
        var set = directives[false].SelectMany(d => d.Hosts, (d, host) => (d.Entry.Key, host.BundlePath)).ToHashSet();
        foreach (var ((name, _, value), hosts) in directives[true])
        {
            var isWord = (value.Span.Via?.Span ?? value.Span).Text == "null";
            if (isWord && !hosts.Exists(host => set.Contains((name, host.BundlePath))))
                Report(
                    findings,
                    value.Span,
                    $"{name}: null",
                    "`null` removes a directive, and the unit doesn't have this one",
                    $"For systemd's word, put it in quotes: `{name}: \"null\"`. Otherwise, remove it."
                );
        }
    }

    /// <summary>Reports callers that the firewall admits to a port which only its own host can reach.</summary>
    private static void CheckAllowedPorts(Topology topology, FindingBag findings)
    {
        var lists =
            from host in topology.Hosts
            from entry in host.Firewall?.Source.Map("allow").Entries ?? []
            where entry.Key is "dns" or "http" or "https" && entry.KeySpan.Exists && entry.Value.Texts().Any()
            group host by (Port: entry.Key, entry.KeySpan);
        foreach (var hosts in lists)
        {
            var (port, span) = hosts.Key;
            if (!hosts.All(host => host is Agent agent && IsClosedToOthers(agent, port)))
                continue;
            var help = (Agent)hosts.First() switch
            {
                var agent when !agent.Ports[port].IsOpen => "Remove it, or turn that port on.",
                { Acl.IsOn: true } when port == "http" => "Remove it. Other hosts should send their tokens to `https`.",
                _ => $"Set `agent: {{ addresses: {{ {port}: \"127.0.0.1 ${{address}}\" }} }}`, or remove it.",
            };
            Report(findings, span, $"firewall.allow.{port}", "no agent has that port on the network", help);
        }

        static bool IsClosedToOthers(Agent agent, string port) =>
            !agent.Ports[port].IsOpen || Listening.IsLocalOnly(agent, port);
    }

    private static void CheckPortSets(Inventory inventory, Topology topology, FindingBag findings)
    {
        var chosen = topology.Hosts.Select(host => host.Sources.PortSet?.Text).OfType<string>().ToHashSet();
        // A misspelled name has its own finding.
        if (chosen.Any(name => inventory.PortSets[name] is null))
            return;
        foreach (var set in inventory.PortSets.Entries.Where(set => !chosen.Contains(set.Key)))
            Report(
                findings,
                set.KeySpan,
                $"port_sets.{set.Key}",
                "no host chooses it",
                $"Set `port_set: {set.Key.Truncate()}` on a datacenter, role, group or host. Or remove it."
            );
    }

    private static void CheckExternalNames(Topology topology, FindingBag findings)
    {
        var withNames = topology.Agents.Where(agent => CertificateNames.ListAdded(agent).Any());
        foreach (var agents in withNames.GroupBy(agent => agent.Security.Tls!.Find("names")!.KeySpan))
            if (!agents.Any(UsesNames))
                Report(
                    findings,
                    agents.Key,
                    "tls.names",
                    "another program issues these certificates, and Prometheus verifies none of these names",
                    "Add the names where you issue the certificates, and remove this key."
                );

        bool UsesNames(Agent agent) =>
            !agent.HasExternalCertificates
            || agent.Tls.GetsCertificate
            || (
                topology.Monitoring is not null
                && CertificateNames.ListAdded(agent).Any(name => name.Text == CertificateNames.FindExternalName(agent))
            );
    }

    private static void CheckScrapeCa(Inventory inventory, Topology topology, FindingBag findings)
    {
        if (inventory.Prometheus?.Find("ca_file") is not { Value: ScalarValue { Kind: ScalarKind.String } } ca)
            return;
        if (!topology.Agents.Any(agent => agent.Security.Tls is not null || agent.Ports.Https.IsOpen))
            Report(findings, ca.KeySpan, "prometheus.ca_file", "no agent uses HTTPS", "Set `tls: true`, or remove it.");
    }

    /// <summary>A key of a level, and the hosts below that level.</summary>
    private sealed class WrittenSetting(Entry entry)
    {
        public Entry Entry => entry;

        public List<Host> Hosts { get; } = [];

        /// <summary>What any of the hosts runs.</summary>
        public HostKinds Kinds { get; set; }

        /// <summary>The entry with each host's variables. It leaves out one that is null or missing.</summary>
        public IEnumerable<Entry> ListValues()
        {
            if (!entry.Value.HasPlaceholders)
                return [entry];
            var expansion = new Expansion(new FindingBag());
            return from host in Hosts
                   let value = new Placeholders(null, host.Vars(), null, expansion).InsertVariables(entry)
                   where value is not null && !PendingMerge.HasUnknownShape(value)
                   select entry with { Value = value };
        }
    }
}
