namespace ConsulGen.Tests.Linting;

public sealed class ScrapeSettingTests
{
    [Theory]
    [InlineData("basic_auth: { username: a, password: hunter2000 }", "`password_file`")]
    [InlineData("authorization: { credentials: hunter2000 }", "`credentials_file`")]
    [InlineData("bearer_token: hunter2000", "`bearer_token_file`")]
    [InlineData("tls_config: { key: hunter2000 }", "`key_file`")]
    [InlineData("http_headers: { X-A: { secrets: [hunter2000] } }", "`files`")]
    [InlineData("http_headers: { X-Api-Key: { values: [hunter2000] } }", "This credential")]
    [InlineData("params: { token: [hunter2000] }", "This credential")]
    [InlineData("proxy_url: 'http://a:hunter2000@proxy'", "This credential")]
    [InlineData("sample_limt: 5", "`sample_limit`")]
    [InlineData("relabel_configs: [{ replacement: a }]", "requires `target_label`")]
    [InlineData("relabel_configs: [{ action: labeldrop, source_labels: [a] }]", "takes no `source_labels`")]
    [InlineData("metric_relabel_configs: [{ action: drop, regex: '*_total' }]", "RE2")]
    [InlineData("bearer_token_file: /a, basic_auth: { username: a }", "several ways")]
    public void reports_a_wrong_key_of_a_job_without_its_secret(string setting, string expected) =>
        AssertReported($"jobs: {{ a: {{ tags: [a], {setting} }} }}", expected);

    [Theory]
    [InlineData("alertmanagers: ['http://a:hunter2000@am:9093']", "1:31: error invalid-alertmanager")]
    [InlineData("alertmanagers: ['am:9093', am]", "1:42: error invalid-alertmanager")]
    [InlineData("alertmanagers: am:90930", "no port between")]
    [InlineData("alertmanagers: ['10.0.9.256:9093']", "no valid IP address")]
    [InlineData("alertmanagers: ['fd00::1:9093']", "no valid IP address")]
    [InlineData("alertmanagers: [':9093']", "no valid IP address")]
    [InlineData("alertmanagers: ['']", "no valid IP address")]
    [InlineData("alertmanagers: [9093]", "1:31: error")]
    [InlineData("alertmanagers: [{ scheme: https }]", "has no address")]
    [InlineData("alertmanagers: [{ static_configs: [{ targets: [am/a] }] }]", "1:62: error invalid-alertmanager")]
    [InlineData("alertmanagers: [{ consul_sd_configs: [{ server: a }] }]", "`consul_sd_configs`")]
    [InlineData("alertmanagers: [{ dns_sd_configs: [{ names: [am.service.consul] }] }]", "behind-consul")]
    [InlineData("alertmanagers: [{ basic_auth: { username: a, password: hunter2000 } }]", "`password_file`")]
    [InlineData("alertmanagers: [{ alert_relabel_configs: [{ replacement: a }] }]", "requires `target_label`")]
    [InlineData("remote_write: [{ url: 'https://a:hunter2000@store/write' }]", "This credential")]
    [InlineData("remote_write: [{ url: 'https://store/write?token=hunter2000' }]", "This credential")]
    [InlineData("remote_write: [{ url: 'https://store', headers: { X-Api-Key: hunter2000 } }]", "This credential")]
    [InlineData("remote_write: [{ url: 'https://store', headers: { Authorization: hunter2000 } }]", "This credential")]
    [InlineData("remote_write: [{ url: 'https://store', sigv4: { secret_key: hunter2000 } }]", "`secret_key`")]
    [InlineData("remote_write: [{ url: 'store:9090' }]", "a URL")]
    [InlineData("remote_write: [{ name: a }]", "`url`")]
    [InlineData("scrape_agents: server", "`true`, `false` or `servers`")]
    [InlineData("scrape_agents: False", "nothing-to-scrape")]
    [InlineData("scrape_agents: true, jobs: { consul: { tags: [a] } }", "already generates")]
    [InlineData("jobs: { a: { tags: [a], meta_labels: [consul_cluster] } }", "not one of consul_cluster")]
    [InlineData("jobs: { a: { tags: [a], relabel_configs: [{ target_label: consul_cluster }] } }", "label-reserved")]
    public void reports_a_wrong_key_of_prometheus_without_its_secret(string setting, string expected) =>
        AssertReported(setting, expected);

    [Theory]
    [InlineData("__meta_consul_node_meta_env", "__meta_consul_metadata_env")]
    [InlineData("__meta_consul_node_metadata_env", "__meta_consul_metadata_env")]
    [InlineData("__meta_consul_service_meta_env", "__meta_consul_service_metadata_env")]
    [InlineData("__meta_consul_metadata_cost-center", "__meta_consul_metadata_cost_center")]
    [InlineData("__meta_consul_datacenter", "__meta_consul_dc")]
    [InlineData("__meta_consul_servce", "__meta_consul_service")]
    public void suggests_the_label_that_the_discovery_sets(string label, string expected) =>
        AssertReported(
            $"jobs: {{ a: {{ tags: [a], relabel_configs: [{{ source_labels: [{label}], action: keep }}] }} }}",
            $"Did you mean `{expected}`?"
        );

    private static void AssertReported(string setting, string expected)
    {
        using var directory = new ScratchDirectory();
        var yaml = $"prometheus: {{ {setting} }}\n"
            + "datacenters: { dc1: { servers: { hosts: { s: { address: 10.0.0.1 } } } } }";

        var ran = Tool.Run("lint", directory.Write("prod.yml", yaml));

        Assert.Contains(expected, ran.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2000", ran.Out, StringComparison.Ordinal);
    }
}
