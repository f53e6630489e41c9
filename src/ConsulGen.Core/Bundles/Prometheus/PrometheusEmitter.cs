using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the configuration of Prometheus: jobs for agents, and for services that it finds in Consul by tag.
/// </summary>
public sealed class PrometheusEmitter : ITopologyEmitter
{
    /// <summary>The job for agents, which alert rules refer to.</summary>
    public const string AgentJob = "consul";

    private static readonly string[] CredentialKeys = ["ca_file", "cert_file", "credentials_file", "key_file"];

    /// <summary>
    /// Writes a whole <c>prometheus.yml</c>, and a file with only its jobs. Nothing without <c>prometheus</c>.
    /// </summary>
    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        if (topology.Monitoring is not { } monitoring)
            yield break;
        var interval = ScalarValue.From(monitoring.ScrapeInterval ?? "15s");
        var global = AddSettings([("scrape_interval", interval), ("evaluation_interval", interval)], monitoring.Global);
        var document = new List<(string, Value)> { ("global", global) };
        if (monitoring.Alerts)
            document.Add(("rule_files", ListValue.From(["rules/consul.rules.yml"])));
        (string, Value) jobs = ("scrape_configs", CreateJobs(topology, monitoring));
        document.Add(jobs);
        yield return new BundleFile(
            "prometheus/prometheus.yml",
            new Content(YamlWriter.Write(MapValue.InOrder(document), GeneratedComment.Text))
        );
        yield return new BundleFile(
            "prometheus/consul.scrape.yml",
            new Content(
                YamlWriter.Write(
                    MapValue.InOrder(jobs),
                    GeneratedComment.Text + "\nFor scrape_config_files of a Prometheus that has other jobs too."
                )
            )
        );
    }

    /// <summary>Whether a job finds its targets in Consul's catalog.</summary>
    public static bool UsesDiscovery(Topology topology) =>
        topology.Monitoring is { } monitoring
        && (!monitoring.Jobs.IsEmpty || (monitoring.ScrapeAgents && topology.Pools.Any()));

    /// <summary>The paths of the certificates, keys and tokens that Prometheus reads, on its own machine.</summary>
    public static IEnumerable<string> ListCredentialFiles(Topology topology)
    {
        if (topology.Monitoring is not { } monitoring)
            return [];
        // The files in a job's own settings aren't for Consul.
        var plainJobs = monitoring.Jobs.Select(job => job with { Settings = MapValue.Empty });
        return FindIn(CreateJobs(topology, monitoring with { Jobs = [.. plainJobs] }));

        static IEnumerable<string> FindIn(Value value) =>
            value is MapValue map
                ? CredentialKeys.Select(map.Text).OfType<string>().Concat(map.Entries.SelectMany(e => FindIn(e.Value)))
                : value.ListItems<MapValue>().SelectMany(FindIn);
    }

    private static ListValue CreateJobs(Topology topology, Monitoring monitoring)
    {
        // All jobs use the same servers for discovery.
        var asked = monitoring.Jobs.IsEmpty
            ? []
            : topology.Datacenters.SelectMany(d => Discoveries(d, monitoring)).ToList();
        return new ListValue([
            .. AgentJobs(topology, monitoring),
            .. monitoring.ScrapeAgents ? topology.Pools.SelectMany(p => PoolJob(p, topology, monitoring)) : [],
            .. ProbeJobs.Create(topology, monitoring),
            .. BackupJob(topology, monitoring),
            .. monitoring.Jobs.Select(job => ServiceJob(job, asked, HasSidecars(topology, job.Tag))),
        ]);
    }

    public static IEnumerable<Value> AgentJobs(Topology topology, Monitoring monitoring)
    {
        if (!monitoring.ScrapeAgents)
            yield break;
        var hasCertificatePerCluster =
            monitoring.HasSeparateClusters && ScrapeTls.Client(monitoring, topology.Agents) is not null;
        var agentsWithAddress = topology.Agents.Where(a => a.Address.Length > 0 && a.Pool is null);
        // A scrape job has only one scheme, one token and one client certificate.
        var groups =
            from agent in agentsWithAddress
            let cluster = hasCertificatePerCluster ? agent.Acl.Primary : null
            group agent by (Port: MetricsPort.Find(agent), Token: ScrapeToken.FileFor(monitoring, agent), cluster);
        foreach (var group in groups.OrderBy(g => g.Key.Port, StringComparer.Ordinal))
        {
            if (group.Key.Port is not { } port)
                continue;
            var agents = group.ToList();
            var name = port == "http" ? AgentJob : AgentJob + "-https";
            var hasOwnToken = group.Key.Token is not null && group.Key.Token != monitoring.TokenFile;
            if (hasCertificatePerCluster || hasOwnToken)
                name += "@" + agents[0].Acl.Primary;
            var job = StartAgentJob(name, port, agents, monitoring);
            job.Add(("static_configs", new ListValue([.. agents.Select(a => Target(a, port, monitoring))])));
            // Names of jobs must be unique, but the alert rules expect one value of the label `job`, so set that.
            if (name != AgentJob)
                job.Add(("relabel_configs", new ListValue([Relabel.Set("job", AgentJob)])));
            yield return MapValue.InOrder(job);
        }
    }

    private static List<(string, Value)> StartAgentJob(
        string name,
        string port,
        List<Agent> agents,
        Monitoring monitoring
    )
    {
        var job = new List<(string, Value)>
        {
            ("job_name", name),
            ("metrics_path", "/v1/agent/metrics"),
            ("scheme", port),
            ("params", MapValue.InOrder(("format", ListValue.From(["prometheus"])))),
        };
        AddToken(job, ScrapeToken.FileFor(monitoring, agents[0]));
        if (port != "https")
            return job;
        // The machines of a pool can share a certificate. It has none of their addresses, so verify its first name.
        string? serverName = null;
        if (agents is [{ Pool: not null, Tls.GetsCertificate: false } pool])
            serverName = CertificateNames.ForAgent(pool, [])[0]["DNS:".Length..];
        AddTls(job, agents, monitoring, serverName);
        return job;
    }

    private static IEnumerable<Value> PoolJob(Agent pool, Topology topology, Monitoring monitoring)
    {
        if (MetricsPort.Find(pool) is not { } port)
            yield break;
        MapValue[] labels =
        [
            Relabel.Copy("__meta_consul_dc", "datacenter"),
            Relabel.Copy("__meta_consul_node", "node"),
            Relabel.Set("role", pool.Role.Name),
            Relabel.Set("job", AgentJob),
        ];
        yield return MapValue.InOrder([
            .. StartAgentJob($"{AgentJob}@{pool.Datacenter}/{pool.Name}", port, [pool], monitoring),
            .. DiscoverPool(pool, pool.Ports[port].Number, topology, labels),
        ]);
    }

    /// <summary>
    /// The keys of a job with a target for each machine. Prometheus discovers only services, so a machine needs one.
    /// It ignores the duplicates of a machine with several.
    /// </summary>
    private static (string, Value)[] DiscoverPool(Agent pool, int port, Topology topology, params MapValue[] labels)
    {
        var meta = MapValue.InOrder((Pool.MetaKey, ScalarValue.From(pool.Name)));
        var asked = Discoveries(topology.Datacenters.First(d => d.Name == pool.Datacenter), topology.Monitoring!);
        var address = MapValue.InOrder(
            ("source_labels", ListValue.From(["__meta_consul_address"])),
            ("target_label", "__address__"),
            ("replacement", Address.WithPort("$1", port))
        );
        return
        [
            ("consul_sd_configs", new ListValue([.. asked.Select(a => a.For("node_meta", meta))])),
            ("relabel_configs", new ListValue([address, .. labels])),
        ];
    }

    /// <summary>
    /// The job for node exporters on servers with backups, which report the age of the last backup. Empty if another
    /// job finds a service on port 9100 there.
    /// </summary>
    private static IEnumerable<Value> BackupJob(Topology topology, Monitoring monitoring)
    {
        const int NodeExporter = 9100;
        if (!monitoring.Alerts)
            yield break;
        var withBackups = topology.Agents.Where(a => a.IsServer && a.ActiveBackup is not null && a.Address.Length > 0);
        var servers = withBackups.Where(server => !server.Services.Any(IsScrapedNodeExporter)).ToList();
        if (servers.Count == 0)
            yield break;
        var targets = ListValue.From(servers.Select(s => Address.WithPort(s.Address, NodeExporter)));
        yield return MapValue.InOrder([
            ("job_name", "consul-backup"),
            // The backup script sets the labels datacenter and node.
            ("honor_labels", true),
            .. servers is [{ Pool: not null } pool]
                ? DiscoverPool(pool, NodeExporter, topology)
                : [("static_configs", new ListValue([MapValue.InOrder(("targets", targets))]))],
        ]);

        bool IsScrapedNodeExporter(Service service) =>
            service.Definition.Number("port") == NodeExporter
            && monitoring.Jobs.Any(job => DefinitionKeys.HasTag(service.Definition, job.Tag));
    }

    private static string EndpointOf(Agent agent, string port, Monitoring monitoring) =>
        Listening.IsLocalOnly(agent, port) && monitoring.LocalAddressOf(agent, port) is { } local
            ? Address.WithPort(local, agent.Ports[port])
            : Listening.EndpointFromOutside(agent, port);

    private static MapValue Target(Agent agent, string port, Monitoring monitoring) =>
        MapValue.InOrder(
            ("targets", ListValue.From([EndpointOf(agent, port, monitoring)])),
            (
                "labels",
                MapValue.InOrder([
                    ("datacenter", agent.Datacenter),
                    ("node", agent.NodeName),
                    ("role", agent.Role.Name),
                    .. agent.Zone is { } zone
                        ? [("zone", (Value)ScalarValue.From(zone))]
                        : Array.Empty<(string, Value)>(),
                ])
            )
        );

    private static MapValue ServiceJob(ScrapeJob scrape, List<ConsulEndpoint> asked, bool hasSidecars)
    {
        var job = new List<(string, Value)> { ("job_name", scrape.Name) };
        if (scrape.Interval is not null)
            job.Add(("scrape_interval", scrape.Interval));
        if (scrape.MetricsPath is not null)
            AddPathAndQuery(job, scrape.MetricsPath);
        if (scrape.Scheme is not null)
            job.Add(("scheme", scrape.Scheme));
        var tags = ListValue.From([scrape.Tag]);
        job.Add(("consul_sd_configs", new ListValue([.. asked.Select(a => a.For("tags", tags))])));
        job.Add(("relabel_configs", new ListValue([.. Relabel.Steps(scrape, hasSidecars)])));
        return AddSettings(job, scrape.Settings);
    }

    /// <summary>The author's scalars replace generated ones. Lists follow the generated items.</summary>
    private static MapValue AddSettings(List<(string Key, Value Value)> generated, MapValue settings)
    {
        var merged = new OrderedDictionary<string, Value>(generated.Select(e => KeyValuePair.Create(e.Key, e.Value)));
        foreach (var (key, _, value) in settings.Entries)
            merged[key] = (merged.GetValueOrDefault(key), value) switch
            {
                (ListValue first, ListValue own) => new ListValue([.. first.Items, .. own.Items]),
                (MapValue first, MapValue own) => Merge.Maps(MapValue.Sorted(first.Entries), own),
                _ => value,
            };
        return MapValue.InOrder(merged.Select(entry => (entry.Key, entry.Value)));
    }

    /// <summary>
    /// Splits a path into <c>metrics_path</c> and <c>params</c>, because Prometheus would escape a <c>?</c> in the path
    /// (github.com/prometheus/prometheus issue 9418).
    /// </summary>
    private static void AddPathAndQuery(List<(string, Value)> job, string pathAndQuery)
    {
        var parts = pathAndQuery.Split('?', 2);
        job.Add(("metrics_path", parts[0]));
        if (parts is not [_, { Length: > 0 } query])
            return;
        var parameters = query
            .Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(pair => pair.Split('=', 2))
            .GroupBy(pair => Unescape(pair[0]), pair => pair is [_, var value] ? Unescape(value) : "")
            .Select(values => (values.Key, (Value)ListValue.From([.. values])));
        job.Add(("params", MapValue.InOrder([.. parameters])));

        static string Unescape(string text) => Uri.UnescapeDataString(text.Replace('+', ' '));
    }

    /// <summary>
    /// Whether a service with the tag has a sidecar, which inherits the tag (agent/sidecar_service.go).
    /// </summary>
    private static bool HasSidecars(Topology topology, string tag)
    {
        var tagged = topology.Definitions.SelectMany(d => d.Services).Where(s => DefinitionKeys.HasTag(s, tag));
        return tagged.Any(service => service.At("connect", "sidecar_service") is MapValue or ListValue);
    }

    /// <summary>
    /// The endpoints at which Prometheus looks up a datacenter's services. Each names the datacenter, because
    /// Prometheus would otherwise request it from /v1/agent/self, which needs another ACL rule.
    /// </summary>
    private static IEnumerable<ConsulEndpoint> Discoveries(Datacenter datacenter, Monitoring monitoring)
    {
        // Load balancers with a shared address count once.
        var endpoints = ServiceDiscovery.FindEndpoints(datacenter, monitoring);
        foreach (var asked in endpoints.DistinctBy(d => (d.Address, d.Port)))
        {
            var access = new List<(string, Value)>(2);
            AddToken(access, ScrapeToken.FileFor(monitoring, datacenter.Agents.FirstOrDefault()));
            if (asked.Scheme == "https")
                AddTls(access, datacenter.Agents, monitoring);
            yield return new ConsulEndpoint(
                [
                    ("server", Address.WithPort(asked.Address, asked.Port)),
                    ("scheme", asked.Scheme),
                    ("datacenter", datacenter.Name),
                ],
                access
            );
        }
    }

    /// <summary>Adds <c>tls_config</c> with the CA and the client certificate, if the agents need them.</summary>
    private static void AddTls(
        List<(string, Value)> section,
        IEnumerable<Agent> asked,
        Monitoring monitoring,
        string? serverName = null
    )
    {
        var tls = new List<(string, Value)>(3);
        if (ScrapeTls.Ca(monitoring, asked) is { } ca)
            tls.Add(("ca_file", ca));
        if (ScrapeTls.Client(monitoring, asked) is var (certificate, key))
            tls.AddRange([("cert_file", certificate), ("key_file", key)]);
        if (serverName is not null)
            tls.Add(("server_name", serverName));
        if (tls.Count > 0)
            section.Add(("tls_config", MapValue.InOrder(tls)));
    }

    private static void AddToken(List<(string, Value)> section, string? file)
    {
        if (file is not null)
            section.Add(("authorization", MapValue.InOrder(("credentials_file", file))));
    }

    /// <summary>A server for service discovery, with its access settings.</summary>
    private sealed record ConsulEndpoint(IReadOnlyList<(string, Value)> Server, IReadOnlyList<(string, Value)> Access)
    {
        public MapValue For(string filter, Value value) => MapValue.InOrder([.. Server, (filter, value), .. Access]);
    }
}

/// <summary>
/// Scrape jobs with which the blackbox exporter repeats the checks of services over the network, because agents only
/// check their own machine. They use the exporter's default modules.
/// </summary>
internal static class ProbeJobs
{
    private static readonly ImmutableArray<(string Key, string Module)> Kinds =
    [
        ("http", "http_2xx"),
        ("tcp", "tcp_connect"),
    ];

    public static IEnumerable<Value> Create(Topology topology, Monitoring monitoring)
    {
        if (monitoring.Blackbox is not { } exporter)
            yield break;
        var services = topology
            .AsRegistered()
            .Agents.SelectMany(a => a.Services.Select(s => (a.Datacenter, s.Name, s.Definition)))
            .GroupBy(s => (s.Datacenter, s.Name), s => s.Definition)
            .OrderBy(service => service.Key.Datacenter, StringComparer.Ordinal)
            .ThenBy(service => service.Key.Name, StringComparer.Ordinal)
            .ToList();
        foreach (var (key, module) in Kinds)
        {
            var groups = new List<Value>();
            foreach (var service in services)
            {
                var targets = service.SelectMany(definition => TargetsOf(definition, key)).Distinct().ToList();
                if (targets.Count == 0)
                    continue;
                var labels = MapValue.InOrder(("datacenter", service.Key.Datacenter), ("service", service.Key.Name));
                groups.Add(MapValue.InOrder(("targets", ListValue.From(targets)), ("labels", labels)));
            }

            if (groups.Count == 0)
                continue;
            yield return MapValue.InOrder(
                ("job_name", "probe-" + key),
                ("metrics_path", "/probe"),
                ("params", MapValue.InOrder(("module", ListValue.From([module])))),
                ("static_configs", new ListValue([.. groups])),
                (
                    "relabel_configs",
                    new ListValue([
                        Relabel.Copy("__address__", "__param_target"),
                        Relabel.Copy("__param_target", "instance"),
                        Relabel.Set("__address__", exporter),
                    ])
                )
            );
        }
    }

    /// <summary>Skips targets that only the agent's own machine can reach.</summary>
    private static IEnumerable<string> TargetsOf(MapValue service, string key)
    {
        foreach (var check in AgentDefinitions.ChecksOf(service))
        {
            if (check.Text(key) is not { Length: > 0 } target || check.Text("method") is not (null or "GET"))
                continue;
            var host = HostOf(target);
            if (!Address.IsLoopback(host) && host != Pool.Address)
                yield return target;
        }
    }

    private static string HostOf(string target)
    {
        var withoutScheme = target.Split("://", 2)[^1];
        var place = withoutScheme.Split('/')[0];
        return place.StartsWith('[') ? place[1..].Split(']')[0] : place.Split(':')[0];
    }
}

/// <summary>
/// Relabeling of discovered services. Anyone who can register a service can set its <c>meta</c>, where
/// <c>__address__</c> or <c>job</c> would redirect the scrape. So only listed keys become labels, or all with a prefix,
/// and our own labels are set afterwards.
/// </summary>
internal static class Relabel
{
    /// <param name="hasSidecars">Whether sidecars have the same tag. They only accept connections of the mesh.</param>
    public static IEnumerable<Value> Steps(ScrapeJob scrape, bool hasSidecars)
    {
        yield return MapValue.InOrder(
            ("source_labels", ListValue.From(["__meta_consul_tags"])),
            // Prometheus joins tags with commas, also at both ends.
            ("regex", $"(?s).*,{Escape(scrape.Tag)},.*"),
            ("action", "keep")
        );
        // Drop sidecars by their name, because no label contains the kind of a service.
        if (hasSidecars)
            yield return MapValue.InOrder(
                ("source_labels", ListValue.From(["__meta_consul_service"])),
                ("regex", ".+-sidecar-proxy"),
                ("action", "drop")
            );
        var metaKeys = scrape.MetaLabels.IsEmpty
            ? ".+"
            : string.Join('|', scrape.MetaLabels.Order(StringComparer.Ordinal));
        yield return MapValue.InOrder(
            ("regex", $"__meta_consul_service_metadata_({metaKeys})"),
            ("replacement", scrape.MetaLabels.IsEmpty ? "meta_$1" : "$1"),
            ("action", "labelmap")
        );
        yield return Copy("__meta_consul_dc", "datacenter");
        yield return Copy("__meta_consul_node", "node");
        // Nodes can have their role in node_meta.
        yield return Copy("__meta_consul_metadata_role", "role");
        yield return Copy("__meta_consul_service", "service");
        yield return Copy("__meta_consul_service_id", "service_id");
    }

    public static MapValue Set(string to, string text) => MapValue.InOrder(("target_label", to), ("replacement", text));

    public static MapValue Copy(string from, string to) =>
        MapValue.InOrder(("source_labels", ListValue.From([from])), ("target_label", to));

    private static string Escape(string literal)
    {
        var text = new StringBuilder();
        foreach (var c in literal)
        {
            if (@"\.+*?()|[]{}^$".Contains(c, StringComparison.Ordinal))
                text.Append('\\');
            text.Append(c);
        }

        return text.ToString();
    }
}
