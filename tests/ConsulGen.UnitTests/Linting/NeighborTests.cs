namespace ConsulGen.Tests.Linting;

/// <summary>What Prometheus, nginx and keepalived make of a bundle, and what other inventories do to it.</summary>
public sealed class NeighborTests
{
    private const string Federated = """
        consul: { version: 2.1.1 }
        agent: { primary_datacenter: dc1 }
        services: { node: { port: 9100 } }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { mon1: { address: 10.0.1.1 } } }
          dc2: { servers: { hosts: { "e[1:3]": { address: "10.1.0.[1:3]" } } } }

        """;

    private static string WithJobs(string jobs, string more = "") =>
        $"{Federated}prometheus: {{ address: 10.0.1.1, {more} jobs: {{ {jobs} }} }}";

    private static string WithAgent(string keys) =>
        Federated.Replace("agent: {", $"agent: {{ {keys},", StringComparison.Ordinal);

    private static bool Reports(string keys, string rule) => Inputs.Findings(WithAgent(keys)).Any(f => f.Rule == rule);

    [Theory]
    [InlineData("", "dc1 dc2")]
    [InlineData(", datacenters: [dc2]", "dc2")]
    public void prometheus_asks_its_own_agent_for_each_datacenter(string more, string datacenters)
    {
        var yaml = WithJobs($"consul: {{ services: [node]{more} }}");
        var jobs = Inputs.Build(yaml).Text("prometheus/consul.scrape.yml");

        Assert.Empty(Inputs.Findings(yaml));
        Assert.Equal(datacenters, string.Join(' ', ListValues("datacenter")));
        Assert.Equal(["127.0.0.1:8500"], ListValues("server").Distinct());

        IEnumerable<string> ListValues(string key) =>
            Regex.Matches(jobs, $" {key}: \"?([^\"\n]+)").Select(match => match.Groups[1].Value);
    }

    [Theory]
    [InlineData("consul: { services: [node] }", "scrape_agents: true,", "invalid-scrape-job")]
    [InlineData("nomad: { services: [nomad, nomad-client], tags: [http] }", "", "target-scraped-twice")]
    [InlineData("web: { services: [node], datacenters: [] }", "", "missing-key")]
    public void a_job_that_goes_wrong_is_reported(string job, string more, string rule) =>
        Assert.Contains(Inputs.Findings(WithJobs(job, more)), finding => finding.Rule == rule);

    [Theory]
    [InlineData("services: [nomad]", "", true)]
    [InlineData("services: [nomad], tags: [rpc]", "", true)]
    [InlineData("services: [nomad], tags: [http]", "", false)]
    [InlineData("services: [nomad]", "{ target_label: team, replacement: ops }", true)]
    [InlineData("services: [nomad]", "{ action: keep, source_labels: [__meta_consul_tags], regex: .*http.* }", false)]
    [InlineData("services: [consul, node]", "{ action: drop, source_labels: [service], regex: consul }", false)]
    [InlineData("services: [consul, node]", "{ action: drop, source_labels: [service], regex: node }", true)]
    public void an_rpc_port_is_reported_if_the_job_keeps_it(string selection, string rule, bool isReported)
    {
        var findings = Inputs.Findings(WithJobs($"m: {{ {selection}, relabel_configs: [{rule}] }}"));
        Assert.Equal(isReported, findings.Any(finding => finding.Rule == "rpc-port-scraped"));
    }

    [Theory]
    [InlineData("tags: [metrics]", "hosts/dc1/mon1/rootfs/etc/consul.d/consul.hcl", "http_max_conns_per_client = 1000")]
    [InlineData("services: []", "prometheus/consul.scrape.yml", "nomad;.*,(rpc|serf),.*")]
    public void a_job_without_names_expects_undeclared_services(string selection, string file, string text) =>
        Assert.Contains(text, Inputs.Build(WithJobs($"m: {{ {selection} }}")).Text(file), StringComparison.Ordinal);

    [Theory]
    [InlineData(200, "nomad-client: {}", true)]
    [InlineData(500, "nomad-client: {}", false)]
    [InlineData(200, "", false)]
    public void the_jobs_of_nomad_can_exceed_a_low_limit(int limit, string apps, bool isReported)
    {
        var yaml = WithAgent($"limits: {{ http_max_conns_per_client: {limit} }}")
            + $"apps: {{ {apps} }}\nprometheus: {{ address: 10.0.1.1, jobs: {{ m: {{ services: [] }} }} }}";
        Assert.Equal(isReported, Inputs.Findings(yaml).Any(finding => finding.Rule == "discovery-exceeds-connections"));
    }

    [Fact]
    public void prometheus_without_an_agent_should_get_one()
    {
        var yaml = Federated + "prometheus: { address: 10.9.9.9, jobs: { m: { services: [node] } } }";
        var finding = Inputs.Findings(yaml).Single(finding => finding.Rule == "scrape-unreachable-agent");
        Assert.StartsWith("Add each Prometheus machine as a client", finding.Help, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("enabled: true, static: { jwks_url: 'http://vault.service.consul:8200/keys' }", true)]
    [InlineData("enabled: true, static: { oidc_discovery_url: 'http://vault.service.consul/oidc' }", true)]
    [InlineData("enabled: true, static: { oidc_discovery_url: 'http://vault.example.org/a.consul' }", false)]
    [InlineData("enabled: false, static: { jwks_url: 'http://vault.service.consul:8200/keys' }", false)]
    public void a_server_reads_the_keys_of_auto_config_at_its_start(string authorization, bool isReported) =>
        Assert.Equal(
            isReported,
            Reports($"auto_config: {{ authorization: {{ {authorization} }} }}", "start-needs-consul-dns")
        );

    [Theory]
    [InlineData("auto_encrypt: { allow_tls: true }", "/run/secrets/role", "start-needs-consul-dns", true)]
    [InlineData("auto_encrypt: { allow_tls: false }", "/run/secrets/role", "start-needs-consul-dns", false)]
    [InlineData("token_dirs: /opt/other", "/run/secrets/role", "vault-credential-unreadable", true)]
    [InlineData("token_dirs: /opt/other", "/opt/otherwise/role", "vault-credential-unreadable", true)]
    [InlineData("token_dirs: '/a, /opt/other/'", "/opt/other/role", "vault-credential-unreadable", false)]
    [InlineData("token_dirs: ''", "/var/run/secrets/role", "vault-credential-unreadable", false)]
    public void a_vault_ca_needs_its_address_and_its_file(string more, string file, string rule, bool isReported)
    {
        var login = $"auth_method: {{ type: approle, params: {{ role_id_file_path: {file} }} }}";
        var config = $"ca_config: {{ address: 'https://active.vault.service.consul:8200', {login} }}";
        Assert.Equal(isReported, Reports($"{more}, connect: {{ enabled: true, ca_provider: vault, {config} }}", rule));
    }

    [Theory]
    [InlineData("jwt", "path: /run/secrets/jwt", true)]
    [InlineData("jwt", "path: /opt/vault/jwt", false)]
    [InlineData("kubernetes", "token_path: /run/secrets/kubernetes.io/serviceaccount/token", true)]
    [InlineData("kubernetes", "token_path: /opt/vault/token", false)]
    public void token_dirs_replaces_the_directories_of_each_auth_method(string type, string file, bool isReported)
    {
        var login = $"auth_method: {{ type: {type}, params: {{ role: consul, {file} }} }}";
        var mesh = $"connect: {{ enabled: true, ca_provider: vault, ca_config: {{ {login} }} }}";
        Assert.Equal(isReported, Reports($"token_dirs: /opt/vault, {mesh}", "vault-credential-unreadable"));
    }

    [Theory]
    [InlineData("127.0.0.53", true)]
    [InlineData("127.0.0.1", false)]
    public void systemd_resolved_holds_port_53_on_its_address(string address, bool isReported) =>
        Assert.Equal(isReported, Reports($"addresses: {{ dns: {address} }}, ports: {{ dns: 53 }}", "dns-port-taken"));

    [Theory]
    [InlineData("access_log: true", true)]
    [InlineData("access_log: false", false)]
    [InlineData("limit_conn: 5", true)]
    [InlineData("proxy_timeout: 5, proxy_protocol: true", false)]
    [InlineData("upstream: { hash: true }", true)]
    [InlineData("upstream: { hash: false, random: true }", false)]
    public void nginx_also_reads_numbers_and_booleans(string directives, bool isReported)
    {
        var yaml = $$"""
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                load_balancers:
                  { nginx: { {{directives}} }, listeners: { servers: [http] }, hosts: { lb1: { address: 10.0.2.1 } } }
            """;
        Assert.Equal(isReported, Inputs.Findings(yaml).Any(finding => finding.Rule == "nginx-refuses-directive"));
    }

    [Theory]
    [InlineData("access_log", "/var/log/nginx/consul.log", false)]
    [InlineData("access_log", "/var/log/nginx/consul.log buffer=32k", false)]
    [InlineData("allow", "10.0.0.0/33", false)]
    [InlineData("allow", "10.0.0.1/08", true)]
    [InlineData("deny", "fd00::/8", true)]
    [InlineData("error_log", "/x.log verbose", false)]
    [InlineData("error_log", "/x.log debug_stream debug_core", true)]
    [InlineData("hash", "$request_uri", false)]
    [InlineData("hash", "$remote_addr consistent", true)]
    [InlineData("proxy_buffer_size", "16kb", false)]
    [InlineData("proxy_next_upstream", "error", false)]
    [InlineData("proxy_next_upstream_tries", "off", false)]
    [InlineData("proxy_protocol", "v3", false)]
    [InlineData("proxy_protocol", "ON", true)]
    [InlineData("proxy_timeout", "5min", false)]
    [InlineData("proxy_timeout", "\"1h 30m\"", true)]
    [InlineData("access_log", "/var/log/nginx/consul.log basic", true)]
    [InlineData("access_log", "off", true)]
    [InlineData("return", "two words", false)]
    [InlineData("return", "\"two words\"", true)]
    [InlineData("limit_conn", "addr", false)]
    [InlineData("proxy_timeout", "1m 2m", false)]
    [InlineData("ssl_protocols", "TLSv1.2 TLSv1.3", true)]
    public void nginx_accepts_only_some_arguments(string directive, string arguments, bool isValid) =>
        Assert.Equal(isValid, NginxArguments.FindProblem(directive, arguments) is null);

    [Fact]
    public void a_path_with_a_space_stays_one_word_in_the_check_of_keepalived()
    {
        var bundle = Inputs.Build(
            """
            consul: { version: 2.1.1, binary: /opt/my consul/consul }
            agent: { addresses: { dns: "${address}" } }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                load_balancers:
                  { vip: 10.0.2.100, listeners: { servers: [dns] }, hosts: { "lb[1:2]": { address: "10.0.2.[1:2]" } } }
            """
        );
        var text = bundle.Text("hosts/dc1/lb1/rootfs/etc/keepalived/consul/keepalived.conf");
        Assert.Contains("script \"'/opt/my consul/consul-vip' check", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("provider=aws tag_key=role tag_value=consul", "", true)]
    [InlineData("consul.example.org", "", true)]
    [InlineData("provider=aws tag_key=role tag_value=${name}", "", false)]
    [InlineData("consul.example.org", "gossip: true", false)]
    [InlineData("consul.example.org", "gossip: { key: { secret: k } }\nsecrets: { k: { env: KEY } }", true)]
    public void two_inventories_that_join_each_other_are_reported(string join, string gossip, bool isReported)
    {
        Compilation Compile(string name, int network) =>
            Inputs.Compile(
                $"agent: {{ retry_join: ['{join}'] }}\n{gossip}\n"
                    + $"datacenters:\n  dc1:\n    servers:\n      hosts:\n        s1: {{ address: 10.{network}.0.1 }}",
                name
            );

        var findings = Compile("prod", 1).CompareWith([Compile("staging", 2)]).Findings;

        Assert.Equal(isReported, findings.Any(finding => finding.Rule == "inventories-overlap"));
    }

    [Theory]
    [InlineData("", "", "retry_join: [10.2.0.1, 10.1.0.1]", true)]
    [InlineData("", "", "retry_join: ['10.1.0.1:9301']", false)]
    [InlineData("retry_join: [provider=aws tag_key=a]", "retry_join: [tag_key=a provider=aws]", "", true)]
    [InlineData("retry_join: [consul.example.org]", "start_join: ['Consul.example.org:8301']", "", true)]
    [InlineData("retry_join: [consul.example.org]", "retry_join: ['consul.example.org:9301']", "", false)]
    [InlineData("retry_join_wan: [provider=aws tag_key=a]", "retry_join_wan: [provider=aws tag_key=a]", "", true)]
    public void each_join_list_can_find_another_inventory(string prod, string staging, string client, bool isReported)
    {
        static Compilation Compile(string name, int network, string ofServer, string ofClient) =>
            Inputs.Compile(
                $$"""
                consul: { version: 1.22.7 }
                datacenters:
                  dc1:
                    servers: { agent: { {{ofServer}} }, hosts: { s1: { address: 10.{{network}}.0.1 } } }
                    clients: { agent: { {{ofClient}} }, hosts: { c1: { address: 10.{{network}}.1.1 } } }
                """,
                name
            );

        var findings = Compile("staging", 2, staging, client).CompareWith([Compile("prod", 1, prod, "")]).Findings;

        Assert.Equal(isReported, findings.Any(finding => finding.Rule == "inventories-overlap"));
    }

    [Theory]
    [InlineData("2.0.2", "token_dirs: /a", false)]
    [InlineData("2.0.3", "token_dirs: /a", true)]
    [InlineData("2.0.3", "limits: { rpc_max_header_bytes: 1024 }", false)]
    [InlineData("2.0.4", "limits: { rpc_max_header_bytes: 1024 }", true)]
    [InlineData("2.1.1", "limits: { http_max_request_body_size: 2097152 }", true)]
    [InlineData("2.1.1", "global_registry: { enabled: true }", false)]
    public void a_key_of_consul_2_starts_with_its_release(string version, string key, bool isKnown)
    {
        var findings = Inputs.Findings(WithAgent(key).Replace("2.1.1", version, StringComparison.Ordinal));
        Assert.Equal(isKnown, findings.All(finding => finding.Rule != "agent-key-version"));
    }
}
