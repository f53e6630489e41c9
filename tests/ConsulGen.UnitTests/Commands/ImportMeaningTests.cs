using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Tests.Commands;

/// <summary><c>import</c> and <c>lint</c> judge agents' files as their owner runs them.</summary>
[Collection(CurrentDirectory.Name)]
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
public sealed class ImportMeaningTests : IDisposable
{
    private const string Server = "server = true\nbootstrap_expect = 3";
    private const string Token = "\"11111111-2222-4333-8444-555555555555\"";
    private const string Check = "{ id = \"a\", tcp = \"127.0.0.1:80\", interval = \"10s\" }";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("consul-snapshot.d/a.json", """{ "snapshot_agent": { "log": {} } }""", "consul snapshot agent")]
    [InlineData("consul-esm.d/a.hcl", "datacenter = \"dc1\"\nlog_level = \"INFO\"\nping_type = \"udp\"", "consul-esm")]
    [InlineData("vault.d/a.hcl", "ui = true\nlog_level = \"info\"\nstorage \"raft\" {}", "vault server")]
    public void another_program_is_no_host_and_no_todo(string path, string text, string command)
    {
        WriteHosts(3, Server);
        var expected = Run("import", "old").Out;
        for (var i = 1; i <= 3; i++)
        {
            _scratch.Write($"old/node{i}/etc/{path}", text);
            _scratch.Write(
                $"old/node{i}/etc/systemd/system/other.service",
                $"[Service]\nExecStart=/usr/bin/{command} -config-dir=/etc/{path.Split('/')[0]}\n"
            );
        }

        Assert.Equal(expected, Run("import", "old").Out);
        Assert.Equal(0, Run("lint", "old").ExitCode);
    }

    [Theory]
    [InlineData("license_path = \"/etc/consul.d/license\"", "")]
    [InlineData("", "Environment=CONSUL_LICENSE_PATH=/etc/consul.d/license")]
    public void a_license_means_enterprise(string key, string directive)
    {
        const string Zones = "autopilot { redundancy_zone_tag = \"zone\" }\nnode_meta { zone = \"z%\" }";
        WriteHosts(6, $"server = true\nbootstrap_expect = 6\n{Zones}\n{key}", directive);

        Assert.DoesNotMatch("even-server-count|enterprise-key", Run("lint", "old").Out);
        Assert.Matches(@"version: \S+\+ent", Run("import", "old").Out);
    }

    [Fact]
    public void an_empty_variable_is_no_license()
    {
        WriteHosts(3, Server, "Environment=CONSUL_LICENSE=");

        Assert.DoesNotContain("+ent", Run("import", "old").Out);
    }

    [Theory]
    [InlineData("http_addr = \"0.0.0.0\"")]
    [InlineData("storage \"raft\" {}")]
    public void a_key_of_another_program_does_not_hide_an_agent(string key)
    {
        WriteHosts(3, $"{Server}\n{key}");

        Assert.Contains("error unknown-agent-key", Run("lint", "old").Out);
        Assert.Contains("Imported 3 hosts", Run("import", "old").Error);
    }

    [Fact]
    public void the_files_of_two_hosts_in_one_directory_are_a_todo()
    {
        for (var i = 1; i <= 2; i++)
            _scratch.Write(
                $"old/consul.d/web{i}.hcl",
                $"node_name = \"web{i}\"\ndata_dir = \"/opt/consul\"\nbind_addr = \"10.0.1.{i}\"\n"
            );

        Assert.Matches("consulgen:todo.*different values for `node_name`", Run("import", "old").Out);
    }

    [Theory]
    [InlineData("/opt/consul", 0)]
    [InlineData("/srv/consul", 1)]
    public void only_different_values_are_a_todo_and_hosts_share_it(string directory, int todos)
    {
        for (var i = 1; i <= 3; i++)
        {
            _scratch.Write($"old/s{i}/a.hcl", $"data_dir = \"{directory}\"\nclient_addr = \"127.0.0.1\"\n");
            _scratch.Write($"old/s{i}/b.hcl", $"data_dir = \"/opt/consul\"\nbind_addr = \"10.0.0.{i}\"\n{Server}\n");
        }

        Assert.Equal(todos, Regex.Count(Run("import", "old").Out, "consulgen:todo.*`data_dir`"));
    }

    [Theory]
    [InlineData("bind_addr = \"0.0.0.0\"", "0.0.0.0")]
    [InlineData("", null)]
    public void an_agent_keeps_listening_everywhere_once_its_address_is_known(string key, string? expected)
    {
        _scratch.Write("old/consul.hcl", $"node_name = \"w1\"\ndata_dir = \"/c\"\nretry_join = [\"10.0.0.1\"]\n{key}");

        var inventory = Inputs.Compile(Run("import", "old").Out.Replace("address: w1", "address: 10.0.1.1"));

        var agent = Assert.Single(inventory.Topology.Agents);
        Assert.Equal(("10.0.1.1", expected), (agent.Address, agent.Config.Text("bind_addr")));
    }

    [Theory]
    [InlineData("{{Service.Name}}&dc={{Datacenter}}", false)]
    [InlineData("{{Service.Name}}&org={{ grafana_org }}", true)]
    public void the_placeholders_of_consuls_ui_need_no_check(string query, bool hasNote)
    {
        WriteHosts(1, $"ui_config {{ dashboard_url_templates {{ service = \"https://example.org/?a={query}\" }} }}");

        Assert.Equal(hasNote, Run("import", "old").Error.Contains("dashboard_url_templates"));
    }

    [Theory]
    [InlineData("checks = [%]", "", "", null)]
    [InlineData("check = %", "", "", null)]
    [InlineData("connect { sidecar_service { checks = [%] } }", "", "", null)]
    [InlineData("#enable_tag_override = false", "#", "", null)]
    [InlineData("#enable_tag_override = true", "#", "", "services.shop.enable_tag_override is")]
    [InlineData("check = %", "id = ", "timeout = \"10s\", id = ", null)]
    [InlineData("check = %", "id = ", "timeout = \"2s\", id = ", "services.shop.checks[0].timeout is")]
    [InlineData("check = %", "10s", "20s", "services.shop.checks[0].interval is \"20s\" in the files")]
    [InlineData("#connect { sidecar_service {} }", "#", "", "services.shop.connect is")]
    public void verify_reports_only_what_consul_would_see(string keys, string old, string next, string? difference)
    {
        var service = $"service {{\nname = \"shop\"\nport = 80\n{keys.Replace("%", Check)}\n}}";
        WriteHosts(1, service);
        Import();
        WriteHosts(1, old == "" ? service : service.Replace(old, next));

        var lines = Run("import", "old", "--verify", "-o", "new.yml").Lines.Where(line => line.Contains("services."));

        if (difference is null)
            Assert.Empty(lines);
        else
            Assert.Contains(difference, Assert.Single(lines));
    }

    [Fact]
    public void clients_with_their_own_tokens_need_no_management_token_and_keep_their_settings()
    {
        WriteHosts(2, $"acl {{\nenabled = true\ntokens {{ agent = {Token} }}\n}}");

        var command = Import().Split("secrets: consulgen ")[1].Trim().Split(' ');

        var secrets = Run(command);
        Assert.True(secrets.ExitCode == 0, secrets.Out + secrets.Error);
        Assert.DoesNotContain("agent.acl", Run("import", "old", "--verify", "-o", "new.yml").Out);
    }

    [Theory]
    [InlineData("agent", true)]
    [InlineData("initial_management", false)]
    public void the_next_step_asks_for_a_management_token_that_the_files_lack(string token, bool asks)
    {
        WriteHosts(3, $"{Server}\nacl {{\nenabled = true\ntokens {{ {token} = {Token} }}\n}}");

        Assert.Equal(asks, Import().Contains("set CONSUL_HTTP_TOKEN to a management token, and take over"));
    }

    [Theory]
    [InlineData("dc1.consul.example.org", false)]
    [InlineData("consul.service.dc1.consul.example.org", true)]
    public void only_a_lookup_depends_on_consuls_dns(string name, bool isReported)
    {
        _scratch.Write(
            "old/consul.hcl",
            $"data_dir = \"/c\"\ndomain = \"consul.example.org\"\nretry_join = [\"{name}\"]\n"
        );

        Assert.Equal(isReported, Run("lint", "old").Out.Contains("only Consul resolves"));
    }

    [Fact]
    public void an_unknown_key_is_not_blamed_on_another_release()
    {
        WriteHosts(1, "log_colour = \"red\"");

        Assert.Contains(": Consul has no key `log_colour`.", Run("lint", "old", "--consul-version", "1.9.3").Out);
    }

    [Fact]
    public void servers_that_each_bootstrap_get_a_help_that_elects_a_leader()
    {
        WriteHosts(3, "server = true\nbootstrap_expect = 1");

        Assert.Matches("role-conflict.*\n(.*\\|.*\n)+  help: Set `bootstrap_expect` to the", Run("lint", "old").Out);
    }

    /// <summary>Writes new.yml without its to-dos, and returns what the import has said.</summary>
    private string Import()
    {
        var said = Run("import", "old", "-o", "new.yml").Error;
        _scratch.Write("new.yml", Regex.Replace(File.ReadAllText(_scratch["new.yml"]), "# consulgen:todo.*\n", ""));
        return said;
    }

    private ProgramResult Run(params string[] words) => CurrentDirectory.Run(_scratch.Path, words);

    /// <param name="keys">A percent sign stands for one of three zones.</param>
    private void WriteHosts(int count, string keys, string directive = "")
    {
        for (var i = 1; i <= count; i++)
        {
            _scratch.Write(
                $"old/node{i}/etc/consul.d/consul.hcl",
                $"node_name = \"node{i}\"\ndata_dir = \"/opt/consul\"\nbind_addr = \"10.0.1.{i}\"\n"
                    + $"retry_join = [\"10.0.1.1\", \"10.0.1.2\", \"10.0.1.3\"]\n{keys.Replace("%", $"{i % 3}")}\n"
            );
            _scratch.Write(
                $"old/node{i}/etc/systemd/system/consul.service",
                $"[Service]\nUser=consul\nExecStart=/usr/bin/consul agent -config-dir=/etc/consul.d\n{directive}\n"
            );
        }
    }
}
