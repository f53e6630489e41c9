using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the configuration of Prometheus: jobs for agents, and for services that it finds in Consul.
/// </summary>
public sealed class PrometheusEmitter : ITopologyEmitter
{
    /// <summary>They have a target for each host, so a topology keeps them.</summary>
    private static readonly Derived<ScrapeConfig[]> OwnJobs = new(t => ListOwnJobs(t, t.Monitoring!));

    private static readonly string[] CredentialKeys = ["ca_file", "cert_file", "credentials_file", "key_file"];

    /// <summary>
    /// Writes a whole <c>prometheus.yml</c>, and the same in two parts: the jobs, and a main file that loads the jobs
    /// and rules of several inventories. Nothing without <c>prometheus</c>.
    /// </summary>
    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        if (topology.Monitoring is not { } monitoring)
            yield break;
        var configs = ListJobs(topology, monitoring).Select(job => job.Write(monitoring));
        (string, Value) jobs = ("scrape_configs", new ListValue([.. configs]));
        // These patterns fit the files in the bundle, and their copies with the inventory's name.
        (string, Value) ruleFiles = ("rule_files", ListValue.From(["rules/consul*.rules.yml"]));
        (string, Value) jobFiles = ("scrape_config_files", ListValue.From(["consul*.scrape.yml"]));

        var whole = CreateServerSettings(monitoring, monitoring.Global);
        if (monitoring.Alerts)
            whole.Add(ruleFiles);
        yield return Write("prometheus.yml", [.. whole, jobs], "For a Prometheus that watches only this inventory.");

        // One inventory's defaults for jobs must not apply to the jobs of another.
        var jobKeys = ScrapeConfig.FindJobDefaults(monitoring).Entries.Select(entry => entry.Key);
        var shared = CreateServerSettings(monitoring, monitoring.Global.Without([.. jobKeys]));
        yield return Write(
            "prometheus.shared.yml",
            [.. shared, ruleFiles, jobFiles],
            "A prometheus.yml that loads the jobs and rules of all inventories. It requires Prometheus 2.43 or later."
        );
        yield return Write("consul.scrape.yml", [jobs], "For scrape_config_files of Prometheus, or for vmagent.");
    }

    /// <summary>Whether a job finds its targets in Consul's catalog.</summary>
    public static bool UsesDiscovery(Topology topology) =>
        topology.Monitoring is { } monitoring
        && (!monitoring.Jobs.IsEmpty || topology.Pools.Any(monitoring.Scrapes));

    /// <summary>The paths of the certificates, keys and tokens that Prometheus reads, on its own machine.</summary>
    public static IEnumerable<string> ListCredentialFiles(Topology topology)
    {
        if (topology.Monitoring is not { } monitoring)
            return [];
        // Only the generated keys, because the files in a job's own settings aren't for Consul.
        return ListJobs(topology, monitoring).SelectMany(job => FindIn(MapValue.InOrder(job.Keys)));

        static IEnumerable<string> FindIn(Value value) =>
            value is MapValue map
                ? CredentialKeys.Select(map.Text).OfType<string>().Concat(map.Entries.SelectMany(e => FindIn(e.Value)))
                : value.ListItems<MapValue>().SelectMany(FindIn);
    }

    internal static List<ScrapeConfig> ListJobs(Topology topology, Monitoring monitoring)
    {
        // All jobs use the same servers for discovery.
        var asked = monitoring.Jobs.IsEmpty
            ? []
            : topology.Datacenters.SelectMany(d => Discoveries(d, topology)).ToList();
        var ofServices = monitoring.Jobs.Select(job => ServiceJob(job, asked, topology));
        return [.. OwnJobs.For(topology), .. ofServices];
    }

    /// <summary>The names of the jobs that the inventory doesn't define, and the values of their label.</summary>
    public static IEnumerable<string> ListOwnJobNames(Topology topology, Monitoring monitoring) =>
        OwnJobs.For(topology).SelectMany(job => new[] { job.Name, job.JobLabel });

    private static ScrapeConfig[] ListOwnJobs(Topology topology, Monitoring monitoring) =>
        [
            .. AgentJobs(topology, monitoring),
            .. topology.Pools.Where(monitoring.Scrapes).SelectMany(p => PoolJob(p, topology, monitoring)),
            .. ProbeJobs(topology, monitoring),
            .. BackupJob(topology, monitoring),
        ];

    private static BundleFile Write(string name, List<(string, Value)> document, string purpose) =>
        new(
            "prometheus/" + name,
            new Content(YamlWriter.Write(MapValue.InOrder(document), $"{GeneratedComment.Text}\n{purpose}"))
        );

    /// <summary>The keys that a Prometheus has only once, for all inventories.</summary>
    private static List<(string, Value)> CreateServerSettings(Monitoring monitoring, MapValue global)
    {
        var interval = ScalarValue.From(monitoring.ScrapeInterval);
        List<(string, Value)> intervals = [("scrape_interval", interval), ("evaluation_interval", interval)];
        List<(string, Value)> settings = [("global", ScrapeConfig.AddSettings(intervals, global))];
        if (!monitoring.Alertmanagers.IsEmpty)
        {
            var alertmanagers = new ListValue([.. monitoring.Alertmanagers.Select(ExpandAlertmanager)]);
            settings.Add(("alerting", MapValue.InOrder(("alertmanagers", alertmanagers))));
        }

        if (!monitoring.RemoteWrite.IsEmpty)
            settings.Add(("remote_write", new ListValue([.. monitoring.RemoteWrite])));
        return settings;
    }

    private static Value ExpandAlertmanager(Value alertmanager)
    {
        if (alertmanager is not ScalarValue address)
            return alertmanager;
        var group = MapValue.InOrder(("targets", ListValue.From([address.Text])));
        return MapValue.InOrder(("static_configs", new ListValue([group])));
    }

    private static IEnumerable<ScrapeConfig> AgentJobs(Topology topology, Monitoring monitoring)
    {
        var hasCertificatePerCluster =
            monitoring.HasSeparateClusters && ScrapeTls.Client(monitoring, topology.Agents) is not null;
        var agentsWithAddress = topology.Agents.Where(a => a.Address.Length > 0 && a.Pool is null);
        // A scrape job has only one scheme, one token, one client certificate and one name to verify.
        var groups =
            from agent in agentsWithAddress
            where monitoring.Scrapes(agent)
            let cluster = hasCertificatePerCluster ? agent.Acl.Primary : null
            let port = MetricsPort.Find(agent)
            let serverName = port == "https" ? CertificateNames.FindExternalName(agent) : null
            group agent by (Port: port, Token: ScrapeToken.FileFor(monitoring, agent), cluster, ServerName: serverName);
        foreach (var group in groups.OrderBy(g => g.Key.Port, StringComparer.Ordinal))
        {
            if (group.Key.Port is not { } port)
                continue;
            var agents = group.ToList();
            var name = port == "http" ? Monitoring.AgentJob : Monitoring.AgentJob + "-https";
            var hasOwnToken = group.Key.Token is not null && group.Key.Token != monitoring.TokenFile;
            if (hasCertificatePerCluster || hasOwnToken)
                name += "@" + agents[0].Acl.Primary;
            if (group.Key.ServerName is { } verified)
                name += "@" + verified;
            var job = StartAgentJob(port, agents, monitoring);
            job.Add(("static_configs", new ListValue([.. agents.Select(a => Target(a, port, monitoring))])));
            yield return new ScrapeConfig(name, job) { JobLabel = Monitoring.AgentJob };
        }
    }

    private static List<(string, Value)> StartAgentJob(string port, List<Agent> agents, Monitoring monitoring)
    {
        var job = new List<(string, Value)>
        {
            ("metrics_path", "/v1/agent/metrics"),
            ("scheme", port),
            ("params", MapValue.InOrder(("format", ListValue.From(["prometheus"])))),
        };
        if (agents.Exists(agent => agent.IsServer && agent.Version.Has(Feature.LeafCertificateMetrics)))
            job.Add(("metric_relabel_configs", new ListValue([Relabel.DropTestCertificates()])));
        AddToken(job, ScrapeToken.FileFor(monitoring, agents[0]));
        if (port != "https")
            return job;
        var serverName = CertificateNames.FindExternalName(agents[0]);
        // The machines of a pool can share a certificate. It has none of their addresses, so verify its first name.
        if (agents is [{ Pool: not null, Tls.GetsCertificate: false } pool])
            serverName ??= CertificateNames.ForAgent(pool, [])[0]["DNS:".Length..];
        AddTls(job, agents, monitoring, serverName);
        return job;
    }

    private static IEnumerable<ScrapeConfig> PoolJob(Agent pool, Topology topology, Monitoring monitoring)
    {
        if (MetricsPort.Find(pool) is not { } port)
            yield break;
        var name = $"{Monitoring.AgentJob}@{pool.Datacenter}/{pool.Name}";
        yield return new ScrapeConfig(name, [.. StartAgentJob(port, [pool], monitoring), DiscoverPool(pool, topology)])
        {
            JobLabel = Monitoring.AgentJob,
            RelabelRules = [.. RelabelMachines(pool.Ports[port].Number), Relabel.Set("role", pool.Role.Name)],
        };
    }

    /// <summary>
    /// The key of a job with a target for each machine. Prometheus discovers only services, so a machine needs one. It
    /// ignores the duplicates of a machine with several.
    /// </summary>
    private static (string, Value) DiscoverPool(Agent pool, Topology topology)
    {
        var meta = MapValue.InOrder((Pool.MetaKey, ScalarValue.From(pool.Name)));
        var asked = Discoveries(topology.Datacenters.First(d => d.Name == pool.Datacenter), topology);
        return ("consul_sd_configs", new ListValue([.. asked.Select(a => a.For(("node_meta", meta)))]));
    }

    /// <summary>The rules that turn a discovered service into a port of its machine.</summary>
    private static Value[] RelabelMachines(int port) =>
        [
            MapValue.InOrder(
                ("source_labels", ListValue.From(["__meta_consul_address"])),
                ("target_label", "__address__"),
                ("replacement", Address.WithPort("$1", port))
            ),
            Relabel.Copy("__meta_consul_dc", "datacenter"),
            Relabel.Copy("__meta_consul_node", "node"),
        ];

    /// <summary>The jobs with which the blackbox exporter repeats the checks of services.</summary>
    private static IEnumerable<ScrapeConfig> ProbeJobs(Topology topology, Monitoring monitoring)
    {
        var possible = Probe.List(topology).Where(probe => probe.Obstacle is null);
        foreach (var probes in possible.GroupBy(p => p.Kind).OrderBy(kind => kind.Key.Job, StringComparer.Ordinal))
        {
            var groups = probes
                .GroupBy(probe => (probe.Datacenter, probe.Service), probe => probe.Target)
                .OrderBy(targets => targets.Key.Datacenter, StringComparer.Ordinal)
                .ThenBy(targets => targets.Key.Service, StringComparer.Ordinal)
                .Select(targets =>
                    MapValue.InOrder(
                        ("targets", ListValue.From(targets.Distinct())),
                        (
                            "labels",
                            MapValue.InOrder(("datacenter", targets.Key.Datacenter), ("service", targets.Key.Service))
                        )
                    )
                );
            (string, Value)[] keys =
            [
                ("metrics_path", "/probe"),
                ("params", MapValue.InOrder(("module", ListValue.From([probes.Key.Module])))),
                ("static_configs", new ListValue([.. groups])),
            ];
            yield return new ScrapeConfig(probes.Key.Job, keys)
            {
                RelabelRules =
                [
                    Relabel.Copy("__address__", "__param_target"),
                    Relabel.Copy("__param_target", "instance"),
                    Relabel.Set("__address__", monitoring.Blackbox!),
                ],
            };
        }
    }

    /// <summary>
    /// The job for node exporters on servers with backups, which report the age of the last backup. Empty if another
    /// job finds a service on port 9100 there.
    /// </summary>
    private static IEnumerable<ScrapeConfig> BackupJob(Topology topology, Monitoring monitoring)
    {
        const int NodeExporter = 9100;
        if (!monitoring.Alerts)
            yield break;
        var withBackups = topology.Agents.Where(a => a.IsServer && a.ActiveBackup is not null && a.Address.Length > 0);
        var servers = withBackups.Where(server => !HasScrapedNodeExporter(server)).ToList();
        if (servers.Count == 0)
            yield break;
        // The backup script sets the labels datacenter and node too.
        (string, Value) honorLabels = ("honor_labels", true);
        if (servers is [{ Pool: not null } pool])
        {
            yield return new ScrapeConfig(Monitoring.BackupJob, [honorLabels, DiscoverPool(pool, topology)])
            {
                RelabelRules = RelabelMachines(NodeExporter),
            };
            yield break;
        }

        var groups = servers.Select(server =>
            MapValue.InOrder(
                ("targets", ListValue.From([Address.WithPort(server.Address, NodeExporter)])),
                ("labels", MapValue.InOrder(("datacenter", server.Datacenter), ("node", server.NodeName)))
            )
        );
        (string, Value) targets = ("static_configs", new ListValue([.. groups]));
        yield return new ScrapeConfig(Monitoring.BackupJob, [honorLabels, targets]);

        bool HasScrapedNodeExporter(Agent server) =>
            topology
                .Effects.Lookups.Where(job => job.Kind == LookupKind.ScrapeJob && job.Datacenter == server.Datacenter)
                .SelectMany(job => job.Answer.Instances)
                .Any(target => target is { Port: NodeExporter, IsExternal: false } && target.Agent.Name == server.Name);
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

    private static ScrapeConfig ServiceJob(ScrapeJob scrape, List<ConsulEndpoint> asked, Topology topology)
    {
        var job = new List<(string, Value)>();
        if (scrape.MetricsPath is not null)
            AddPathAndQuery(job, scrape.MetricsPath);
        if (scrape.Scheme is not null)
            job.Add(("scheme", scrape.Scheme));
        var filters = new List<(string, Value)>();
        if (!scrape.Selector.Services.IsEmpty)
            filters.Add(("services", ListValue.From(scrape.Selector.Services.Items)));
        if (!scrape.Selector.Tags.IsEmpty)
            filters.Add(("tags", ListValue.From(scrape.Selector.Tags.Items)));
        filters.AddRange(scrape.Discovery.Entries.Select(entry => (entry.Key, entry.Value)));
        var searched = asked.Where(endpoint => scrape.Searches(endpoint.Datacenter));
        job.Add(("consul_sd_configs", new ListValue([.. searched.Select(endpoint => endpoint.For(filters))])));
        return new ScrapeConfig(scrape.Name, job)
        {
            RelabelRules = [.. Relabel.SelectTargets(scrape, topology), .. Relabel.CopyLabels(scrape)],
            FinalRules = scrape.Selector.SelectsAll ? [Relabel.DropRpcPorts(topology)] : [],
            Source = scrape,
        };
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
    /// The endpoints at which Prometheus looks up a datacenter's services. Each names the datacenter, because
    /// Prometheus would otherwise request it from /v1/agent/self, which needs another ACL rule.
    /// </summary>
    private static IEnumerable<ConsulEndpoint> Discoveries(Datacenter datacenter, Topology topology)
    {
        var monitoring = topology.Monitoring!;
        var entrance = ServiceDiscovery.FindAsked(datacenter, topology);
        // Load balancers with a shared address count once.
        var endpoints = ServiceDiscovery.FindEndpoints(entrance, monitoring);
        foreach (var asked in endpoints.DistinctBy(d => (d.Address, d.Port)))
        {
            var access = new List<(string, Value)>(2);
            AddToken(access, ScrapeToken.FileFor(monitoring, datacenter.Agents.FirstOrDefault()));
            if (asked.Scheme == "https")
                AddTls(access, entrance.Agents, monitoring, asked.ServerName);
            yield return new ConsulEndpoint(
                datacenter,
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
    private sealed record ConsulEndpoint(
        Datacenter Datacenter,
        IReadOnlyList<(string, Value)> Server,
        IReadOnlyList<(string, Value)> Access
    )
    {
        public MapValue For(params IEnumerable<(string, Value)> filters) =>
            MapValue.InOrder([.. Server, .. filters, .. Access]);
    }
}
