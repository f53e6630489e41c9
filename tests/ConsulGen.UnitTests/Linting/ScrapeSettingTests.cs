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
    public void reports_a_wrong_key_of_a_job_without_its_secret(string setting, string expected)
    {
        using var directory = new ScratchDirectory();
        var yaml = $"prometheus: {{ jobs: {{ a: {{ tag: a, {setting} }} }} }}\n"
            + "datacenters: { dc1: { servers: { hosts: { s: { address: 10.0.0.1 } } } } }";

        var ran = Tool.Run("lint", directory.Write("prod.yml", yaml));

        Assert.Contains(expected, ran.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2000", ran.Out, StringComparison.Ordinal);
    }
}
