using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// A real Prometheus runs the generated jobs and alerts, with the generated policy, against real agents with ACLs. The
/// services register themselves, as those of Nomad do. Everything listens on loopback.
/// </summary>
[SupportedOSPlatform("linux")]
public sealed class ScrapeJobTests : IDisposable
{
    private const string Metrics = "memory_bytes 100\nrequests_total{service=\"backend\"} 1\n";

    private const string DropSidecars =
        "{ source_labels: [__meta_consul_service], regex: .*-sidecar-proxy, action: drop }";

    private const string DropConsul = "{ source_labels: [__meta_consul_service], regex: consul, action: drop }";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private LoopbackAgents _agents = null!;
    private TcpListener? _exporter;
    private Process? _prometheus;

    private string Server => _agents.AddressOf("s1");

    private string Client => _agents.AddressOf("web1");

    private int ExporterPort => ((IPEndPoint)_exporter!.LocalEndpoint).Port;

    private string TokenFile => _agents.Directory["consul.token"];

    public void Dispose()
    {
        _prometheus?.Kill();
        _prometheus?.WaitForExit();
        _prometheus?.Dispose();
        _exporter?.Dispose();
        _agents?.Dispose();
        _http.Dispose();
    }

    [ConditionalTheory("conda-prometheus")]
    [ConsulSince("1.5.0")]
    public void generated_jobs_have_the_targets_and_labels_of_handwritten_ones(string version)
    {
        StartCluster(version);
        Register("web", ExporterPort, ["metrics", "a,b"], hasSidecar: true);
        Register("api", 81, ["metrics"]);
        Register("nomad", 4646, ["http"]);
        Register("nomad", 4647, ["rpc"]);
        Register("nomad-client", 4656, ["http"]);
        var jobs = ListJobs();
        var generated = jobs.Select(job => $"{job.Name}: {{ {job.Keys}, relabel_configs: [{job.Rules}] }}");
        var serversByHand = $$"""
            job_name: consul, metrics_path: /v1/agent/metrics, params: { format: [prometheus] },
                authorization: { credentials_file: {{TokenFile}} },
                static_configs: [{ targets: ["{{Server}}:8500"], labels: { datacenter: dc1, node: s1, role: server } }]
            """;

        StartPrometheus(
            version,
            $"scrape_agents: servers, jobs: {{ {string.Join(", ", generated)} }}",
            [serversByHand, .. jobs.Select(WriteByHand)]
        );

        var expected = jobs.Select(job => (job.Name, job.Targets)).Append((Name: "consul", Targets: 1)).ToList();
        WaitUntil(() => expected.TrueForAll(job => ListTargets(job.Name).Count == job.Targets), "targets");
        WaitUntil(() => expected.TrueForAll(job => ListTargets($"prod/{job.Name}").Count >= job.Targets), "targets");
        foreach (var (name, _) in expected)
            Assert.Equal(ListTargets(name), ListTargets($"prod/{name}"));
        WaitUntilTrue("""up{consul_cluster="prod", job="consul"} == 1""");
        WaitUntilTrue("""sum(memory_bytes{consul_cluster="prod", job="hosts"}) == 100""");
        WaitUntilTrue("""requests_total{consul_cluster="prod", job="own-label", service="backend"}""");
        WaitUntilTrue("""requests_total{consul_cluster="prod", job="all-labels", exported_service="backend"}""");
    }

    [ConditionalTheory("conda-prometheus")]
    [ConsulSince("1.5.0")]
    public void a_job_for_all_services_raises_an_alert_only_for_a_dead_exporter(string version)
    {
        StartCluster(version);
        Register("web", ExporterPort, ["metrics"], hasSidecar: true);
        const string Jobs = """
            jobs: { all: { services: [] }, bare: { services: [], consul_labels: [] }, tagged: { tags: [metrics] } }
            """;

        var prometheus = $"scrape_agents: servers, alerts: true, alertmanagers: [], {Jobs}";
        StartPrometheus(version, prometheus, [WriteByHand(new("plain", "", 3))]);

        // Without the generated rules, the service consul and the sidecar are targets that are down.
        WaitUntilTrue("""count(up{job="plain"} == 0) == 2""");
        WaitUntilTrue("""count(count_over_time(up{consul_cluster="prod"}[1m]) > 5) == 4""");
        WaitUntil(() => ListAlerts() is [], "alerts");
        Assert.Empty(Query("""count_over_time(ALERTS{alertname="ConsulExporterDown"}[1h])"""));

        _exporter!.Stop();

        string[] firing = ["all", "bare", "tagged"];
        WaitUntil(() => ListAlerts().SequenceEqual(firing.Select(job => $"ConsulExporterDown {job} firing")), "alerts");
    }

    private List<Job> ListJobs()
    {
        const string DropNomadRpc = "{ source_labels: [__address__], regex: '.*:4647', action: drop }";
        const string NoLabels = "consul_labels: []";
        const string Nomad = "services: [nomad, nomad-client], tags: [http]";
        const string CopyNode = "{ source_labels: [__meta_consul_node], target_label: node }";
        const string CopyAll = $$"""
            {{CopyNode}}, { source_labels: [__meta_consul_dc], target_label: datacenter },
                { source_labels: [__meta_consul_metadata_role], target_label: role },
                { source_labels: [__meta_consul_service], target_label: service },
                { source_labels: [__meta_consul_service_id], target_label: service_id },
                { regex: "__meta_consul_service_metadata_(.+)", replacement: meta_$1, action: labelmap }
            """;
        const string ToAgentPort =
            "{ source_labels: [__address__], regex: '(.*):8300', target_label: __address__, replacement: '$1:8500' }";
        var toExporter = "{ source_labels: [__meta_consul_address], target_label: __address__, "
            + $"replacement: '$1:{ExporterPort}' }}";
        return
        [
            Plain("names", "services: [web, api]", 2),
            Plain("name-in-capitals", "services: [WEB]", 1),
            Plain("name-in-capitals-and-tag", "services: [WEB, api], tags: [metrics]", 1),
            Plain("name-of-sidecar", "services: [web-sidecar-proxy]", 1),
            Plain("names-and-tag", Nomad, 2),
            Plain("tag", "tags: [metrics]", 2) with { RulesByHand = DropSidecars },
            Plain("two-tags", "tags: [metrics, 'a,b']", 1) with { RulesByHand = DropSidecars },
            Plain("all", "services: []", 4) with { RulesByHand = $"{DropSidecars}, {DropConsul}, {DropNomadRpc}" },
            Plain("all-with-servers", "services: []", 6) with { Rules = ToAgentPort, RulesByHand = DropSidecars },
            Plain("hosts", "services: [web, api]", 1) with { Rules = toExporter },
            new("own-label", "services: [web]", 1, "services: [web], consul_labels: [node]") { RulesByHand = CopyNode },
            new("all-labels", "services: [web]", 1, "services: [web]") { RulesByHand = CopyAll },
        ];

        static Job Plain(string name, string selection, int targets) =>
            new(name, selection, targets, $"{selection}, {NoLabels}");
    }

    private string WriteByHand(Job job)
    {
        var rules = ((string[])[job.RulesByHand, job.Rules]).Where(rule => rule != "");
        return $$"""
            job_name: {{job.Name}}, relabel_configs: [{{string.Join(", ", rules)}}],
                consul_sd_configs: [{ server: "{{Server}}:8500", token: {{LoopbackAgents.Root}}, {{job.Selection}} }]
            """;
    }

    private void StartCluster(string version)
    {
        const string Telemetry = """telemetry { prometheus_retention_time = "60s", disable_hostname = true }""";
        _agents = new LoopbackAgents(version);
        var acl = LoopbackAgents.Acl();
        _agents.Start("s1", $"server = true\nbootstrap_expect = 1\nconnect {{ enabled = true }}\n{Telemetry}\n{acl}");
        var join = $"retry_join = [\"{Server}\"]\nretry_interval = \"1s\"";
        _agents.Start("web1", $"{join}\nnode_meta {{ role = \"a\" }}\n{acl}");
        _exporter = new TcpListener(IPAddress.Parse(Client), 0);
        _exporter.Start();
        new Thread(ServeMetrics) { IsBackground = true }.Start();
    }

    private void ServeMetrics()
    {
        while (true)
        {
            try
            {
                using var connection = _exporter!.AcceptTcpClient();
                using var request = new StreamReader(connection.GetStream());
                while (request.ReadLine() is { Length: > 0 })
                    continue;
                connection.GetStream().Write(Encoding.ASCII.GetBytes($"HTTP/1.0 200 OK\r\n\r\n{Metrics}"));
            }
            catch (IOException)
            {
                // Prometheus has closed this connection.
            }
            catch (Exception e) when (e is SocketException or InvalidOperationException)
            {
                // The test has stopped the exporter.
                return;
            }
        }
    }

    private void Register(string name, int port, string[] tags, bool hasSidecar = false)
    {
        var service = new
        {
            ID = $"{name}-{port}",
            Name = name,
            Port = port,
            Tags = tags,
            Meta = new { team = name },
            Connect = hasSidecar ? new { SidecarService = new { } } : null,
        };
        _agents.Call("web1", "agent/service/register", JsonSerializer.Serialize(service));
    }

    /// <param name="keys">Of the inventory's <c>prometheus</c> block.</param>
    /// <param name="handwritten">The keys of more jobs, in Prometheus's own syntax.</param>
    private void StartPrometheus(string version, string keys, string[] handwritten)
    {
        var compilation = Inputs.Compile(
            $$"""
            consul: { version: {{version}}, config_dir: "/etc/${node_name}" }
            agent: { client_addr: "${address}", data_dir: "/opt/${node_name}" }
            acl: true
            prometheus: { token_file: {{TokenFile}}, scrape_interval: 1s, {{keys}} }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: {{Server}}, consul: { unit: s1 } } } }
                clients:
                  services: { web: { port: {{ExporterPort}}, tags: [metrics] } }
                  hosts: { web1: { address: {{Client}} } }
            """,
            "prod"
        );
        var bundle = Inputs.Built(compilation);
        var policy = compilation.Topology.RequiredSecrets.Acl[0].Policies.Single(p => p.Name == "prometheus");
        _agents.Call("s1", "acl/policy", JsonSerializer.Serialize(new { policy.Name, policy.Rules }));
        var token = _agents.Call("s1", "acl/token", """{ "Policies": [{ "Name": "prometheus" }] }""");
        File.WriteAllText(TokenFile, $"{token!["SecretID"]}");

        // The alerts fire after two seconds here, instead of minutes.
        foreach (var rules in bundle.Files.Where(file => file.Path == "prometheus/rules/consul.rules.yml"))
            _agents.Directory.Write("rules/consul.rules.yml", Regex.Replace(rules.Text, "for: \".*\"", "for: 2s"));
        var jobs = string.Concat(handwritten.Select(job => $"  - {{ {job} }}\n"));
        var config = _agents.Directory.Write("prometheus.yml", bundle.Text("prometheus/prometheus.yml") + jobs);
        string[] command =
        [
            Programs.Path("conda-prometheus"),
            "--config.file=" + config,
            "--storage.tsdb.path=" + _agents.Directory["tsdb"],
            $"--web.listen-address={Server}:19090",
        ];
        var log = Shell.Word(_agents.Directory.Write("prometheus.log", ""));
        _prometheus = Run.Start("sh", ["-c", $"exec \"$@\" >{log} 2>&1", "sh", .. command]);
        WaitUntilTrue("vector(1)");
    }

    /// <summary>The URL and the labels of each target, except <c>consul_cluster</c>.</summary>
    private List<string> ListTargets(string job) =>
        [
            .. from target in Ask("targets")?["activeTargets"]?.AsArray() ?? []
            where $"{target!["scrapePool"]}" == job
            let labels = target!["labels"]!.AsObject().Where(label => label.Key != "consul_cluster")
            let text = $"{target["scrapeUrl"]} {string.Join(' ', labels.Select(l => $"{l.Key}={l.Value}"))}"
            orderby text
            select text,
        ];

    /// <summary>The name, the job and the state of each pending or firing alert.</summary>
    private List<string> ListAlerts() =>
        [
            .. from alert in Ask("alerts")!["alerts"]!.AsArray()
            let text = $"{alert!["labels"]!["alertname"]} {alert["labels"]!["job"]} {alert["state"]}"
            orderby text
            select text,
        ];

    private JsonArray Query(string query) =>
        Ask("query?query=" + Uri.EscapeDataString(query))?["result"]?.AsArray() ?? [];

    private void WaitUntilTrue(string query) => WaitUntil(() => Query(query).Count > 0, "query?query=up", query);

    /// <param name="evidence">The request whose answer a failure shows.</param>
    private void WaitUntil(Func<bool> condition, string evidence, string what = "") =>
        _agents.WaitUntil(
            condition,
            () => $"{what}\n{Ask(evidence)?.ToJsonString()}\n{File.ReadAllText(_agents.Directory["prometheus.log"])}"
        );

    /// <summary>The data of an answer of Prometheus's API. Null while Prometheus is starting.</summary>
    private JsonNode? Ask(string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{Server}:19090/api/v1/{path}");
        try
        {
            using var response = _http.Send(request);
            return response.IsSuccessStatusCode ? JsonNode.Parse(response.Content.ReadAsStream())!["data"] : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>A job that is written twice: in the inventory, and by hand.</summary>
    /// <param name="Selection">The keys of the hand-written discovery.</param>
    /// <param name="Targets">How many targets it has.</param>
    /// <param name="Keys">The keys of the job in the inventory, except its rules.</param>
    private sealed record Job(string Name, string Selection, int Targets, string Keys = "")
    {
        /// <summary>The team's relabel rules, which both jobs have.</summary>
        public string Rules { get; init; } = "";

        /// <summary>The rules that only the hand-written job needs.</summary>
        public string RulesByHand { get; init; } = "";
    }
}
