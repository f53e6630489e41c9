namespace ConsulGen.Tests.Linting;

/// <summary>The keys and values here are invented. They stand for what a later Consul adds.</summary>
public sealed class NewerConsulTests
{
    private const string Rest = """
        tls: true
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
        """;

    private const string Config = "hosts/dc1/s1/rootfs/etc/consul.d/consul.hcl";

    [Theory]
    [InlineData("agent: { raft_snapshot_codec: zstd }", Config, "raft_snapshot_codec")]
    [InlineData("agent: { tls: { defaults: { tls_min_version: TLSv1_4 } } }", Config, "TLSv1_4")]
    [InlineData("acl: { policies: { p: { mcp_prefix: { '': read } } } }", "cluster/dc1/policies/p.hcl", "mcp_prefix")]
    [InlineData("acl: { policies: { p: { mcp: read } } }", "cluster/dc1/policies/p.hcl", "mcp = ")]
    [InlineData("config_entries: [{ kind: mcp-gateway, name: a }]", Manifest.FileName, "mcp-gateway")]
    public void an_unknown_word_is_an_error_only_for_a_known_release(string setting, string path, string text)
    {
        Assert.True(Inputs.Compile($"consul: {{ version: {ConsulVersion.Newest} }}\n{setting}\n{Rest}").HasErrors);

        var newer = Inputs.Compile($"consul: {{ version: {FutureRelease.Minor} }}\n{setting}\n{Rest}");
        var finding = Assert.Single(newer.Findings, f => f.Rule == "unknown-to-known-releases");
        Assert.Equal(Severity.Warning, finding.Severity);
        var bundle = Inputs.Built(newer);
        Assert.Contains(text, bundle.Text(path), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("NEXT_MINOR", "1.21.4", true)]
    [InlineData("1.21.4", "NEXT_MINOR", false)]
    public void only_the_version_of_the_agent_that_reads_a_key_counts(string servers, string client, bool isError)
    {
        var compilation = Inputs.Compile(
            $$"""
            consul: { version: {{FutureRelease.Fill(servers)}} }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  hosts:
                    web:
                      address: 10.0.1.1
                      consul: { version: {{FutureRelease.Fill(client)}} }
                      agent: { mcp_gateway: [a] }
            """
        );
        Assert.Equal(isError, compilation.Findings.Any(f => f.Rule == "unknown-agent-key"));
        Assert.Equal(!isError, compilation.Findings.Any(f => f.Rule == "unknown-to-known-releases"));
    }

    [Fact]
    public void the_words_of_the_inventory_itself_stay_errors()
    {
        var inventory = $"consul: {{ version: {FutureRelease.Minor}, config_format: toml }}\n{Rest}";
        Assert.True(Inputs.Compile(inventory).HasErrors);
    }
}
