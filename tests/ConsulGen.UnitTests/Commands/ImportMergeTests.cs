namespace ConsulGen.Tests.Commands;

/// <summary>What several files and flags mean together. <c>AgentFilesTests</c> asks real agents for the same.</summary>
public sealed class ImportMergeTests
{
    private const string Replicates = "acl_replication_token = \"planted\"";
    private const string Allow = "acl { enabled = true default_policy = \"allow\" }";
    private const string Sidecar = "port = 80 connect { sidecar_service {} } }";

    [Theory]
    [InlineData("1.22.7", Allow, "acl_default_policy = \"deny\"", "", "acl.default_policy", "deny")]
    [InlineData("1.7.3", Allow, "acl_default_policy = \"deny\"", "", "acl.default_policy", "allow")]
    [InlineData("1.22.7", "acl_datacenter = \"dc1\"", "acl { enabled = false }", "", "acl_datacenter", null)]
    [InlineData("1.22.7", Replicates, "enable_acl_replication = false", "", "acl.enable_token_replication", null)]
    [InlineData("1.22.7", "ui_config { enabled = false }", "", "-ui", "ui_config.enabled", "true")]
    [InlineData("1.22.7", "", "", "-hcl 'log_level=\"trace\"' -log-level debug", "log_level", "trace")]
    [InlineData("1.22.7", "locality { zone = \"a\" }", "locality { region = \"b\" }", "", "locality.zone", null)]
    [InlineData("1.22.7", "node_meta { secret = \"no\" }", "", "", "node_meta.secret", "no")]
    [InlineData("1.22.7", "log_level = \"INFO\"", "", "", "log_level", null)]
    [InlineData("1.22.7", "use_streaming_backend = true", "", "", "use_streaming_backend", "true")]
    public void the_inventory_has(string version, string first, string second, string flags, string key, string? value)
    {
        var agent = Compile(Import(version, first, second, flags)).Agents[0];
        Assert.Equal(value, agent.Config.At(key.Split('.'))?.ToString());
    }

    [Fact]
    public void a_merge_that_depends_on_the_unknown_version_is_a_todo() =>
        Assert.Matches("todo .*`acl_default_policy`", Import("", Allow, "acl_default_policy = \"deny\"").Inventory);

    [Fact]
    public void json_in_an_hcl_file_can_repeat_a_block()
    {
        var import = Import("1.22.7", """{ "tls": { "grpc": {}, "https": {} } }""", "");
        Assert.Contains(import.Notes, n => n.Finding.Message.Contains("blocks `tls`", StringComparison.Ordinal));
    }

    [Fact]
    public void sidecars_keep_their_ports()
    {
        var import = Import("1.22.7", "service { name = \"web\" " + Sidecar, "service { name = \"api\" " + Sidecar);
        var services = Compile(import).Agents[0].Services;
        var ports = services.Select(s => $"{s.Id} {s.Definition.At("connect", "sidecar_service", "port")}");
        Assert.Equal(["api 21001", "web 21000"], ports);
    }

    [Fact]
    public void claim_assertions_keep_the_variables_of_consul()
    {
        const string Text = "auto_config { authorization { static { claim_assertions = [\"a == ${node}\"] } } }";
        Assert.Contains("a == $${node}", Import("1.22.7", Text, "").Inventory, StringComparison.Ordinal);
    }

    [Fact]
    public void the_running_agent_counts_although_the_files_agree()
    {
        using var consul = new RecordedConsul();
        var import = Import("1.21.4", Allow, "");
        var answers = import.Agents.ToDictionary(host => host, _ => new Observation<JsonNode>(consul["agent/self"]));

        var differences = ImportVerification.Run(import, Compile(import), answers).Differences;

        var policy = Assert.Single(differences, d => d.Key == "agent.acl.default_policy");
        Assert.Equal(("deny", "allow", true), ($"{policy.Before}", $"{policy.After}", policy.IsRunning));
    }

    private static ImportResult Import(string version, string first, string second, string flags = "")
    {
        const string Command = "consul agent -server -node s1 -bind 10.0.0.1 -data-dir /srv/a -config-dir /etc/agent ";
        SourceText[] files =
            [new("s1/etc/agent/a.hcl", first), new("s1/etc/agent/nomad.hcl", second), new("s1/run", Command + flags)];
        return ImportResult.FromFiles(files, ConsulVersion.Parse(version));
    }

    private static Topology Compile(ImportResult import) => Inputs.Compile(import.Inventory).Topology;
}
