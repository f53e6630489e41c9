namespace ConsulGen.Tests.Commands;

/// <summary><c>import</c> keeps what surrounds an agent, or writes a to-do. <c>lint</c> invents none of it.</summary>
[Collection(CurrentDirectory.Name)]
public sealed class ImportSurroundingsTests : IDisposable
{
    private const string Start = "/usr/bin/consul agent -config-dir=/etc/consul.d";
    private const string Unit = "etc/systemd/system/consul.service";
    private const string Program = "etc/supervisor/conf.d/consul.conf";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(Unit, "KillSignal=SIGINT", "leave_on_terminate = true", false)]
    [InlineData(Unit, "KillSignal=SIGINT", "skip_leave_on_interrupt = false", true)]
    [InlineData(Unit, "KillSignal=SIGINT", "", false)]
    [InlineData(Unit, "", "leave_on_terminate = true", true)]
    [InlineData(Program, "stopsignal=INT", "leave_on_terminate = true", false)]
    public void a_server_leaves_at_a_stop_only_if_it_did_before(string path, string signal, string key, bool leaves)
    {
        WriteServer(path, signal, key);

        var inventory = Inputs.CompileFiles([new SourceText("new.yml", Import())], "new");

        Assert.Equal(leaves, Assert.Single(inventory.Topology.Agents).Stop.Leaves);
    }

    [Theory]
    [InlineData(Unit, "KillSignal=SIGKILL", "SIGTERM instead of SIGKILL")]
    [InlineData(Unit, "ExecStart=\nExecStart=consul agent -config-dir=/etc/consul.d", "path of the Consul binary")]
    [InlineData(Unit, "ExecStart=\nExecStart=/usr/bin/env GOMAXPROCS=2 " + Start, "without `env`")]
    [InlineData(Unit, "ExecStart=\nExecStart=/usr/bin/nice -n -5 " + Start, "without `nice`")]
    [InlineData(Program, "[group:discovery]\nprograms=dns, consul", "from `discovery:consul` to `consul`")]
    public void what_the_inventory_lacks_is_a_todo(string path, string line, string todo)
    {
        WriteServer(path, line, "leave_on_terminate = true");

        Assert.Matches($"# consulgen:todo .*{todo}", Import());
    }

    [Theory]
    [InlineData("old/ash/usr/local/consul/config", "old/ash", null)]
    [InlineData("old/ash/opt/hashicorp/consul/conf", "old/ash", null)]
    [InlineData("old/ash/usr/local/etc/consul.d", "old/ash", "/usr/local/etc/consul.d")]
    [InlineData("old/ash/opt/consul/etc", "old/ash", "/opt/consul/etc")]
    [InlineData("old/local/consul.d", "old/local", null)]
    [InlineData("old/consul/etc/consul.d", "old/consul", "/etc/consul.d")]
    [InlineData("/usr/local/src/ash/etc/consul.d", "/usr/local/src/ash", "/etc/consul.d")]
    public void a_host_is_the_directory_above_those_of_the_system(string directory, string host, string? onHost) =>
        Assert.Equal(new ImportPath(host, onHost), ImportPath.FromPath(directory));

    [Theory]
    [InlineData("etc/supervisor/conf.d/groups.conf")]
    [InlineData("etc/supervisor/supervisord.conf")]
    public void a_group_in_another_file_is_a_todo(string path)
    {
        WriteServer(Program, "", "");
        _scratch.Write($"old/s1/{path}", "[group:discovery]\nprograms=consul\n");

        Assert.Matches("# consulgen:todo .*from `discovery:consul` to `consul`", Import());
    }

    [Theory]
    [InlineData("stopsignal=KILL", "override-impairs-agent")]
    [InlineData("stopsignal=INT", "leave-on-terminate-server")]
    public void lint_reads_the_stop_signal_of_supervisor(string option, string rule)
    {
        WriteServer(Program, option, "skip_leave_on_interrupt = false");

        Assert.Contains(rule, Lint().Out, StringComparison.Ordinal);
    }

    [Fact]
    public void lint_reports_no_setting_of_systemd_for_supervisor()
    {
        WriteServer(Program, "", "");

        Assert.Equal("", Lint().Out);
    }

    [Fact]
    public void lint_does_not_call_a_file_with_misspelled_keys_a_script()
    {
        _scratch.Write("old/consul.d/a.json", """{ "data_dir": "/srv/a", "server ": true, "bootstrap_expect ": 1 }""");

        var result = Lint();

        Assert.Contains("unknown-agent-key", result.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("scripts", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void lint_judges_the_version_that_the_user_names()
    {
        var hosts = Repository.PathOf("output/one-host/hosts");

        Assert.Contains("Consul 1.6.5", Tool.Run("lint", hosts).Out, StringComparison.Ordinal);
        Assert.DoesNotContain("Consul 1.6.5", Tool.Run("lint", hosts, "--consul-version", "1.7.3").Out);
    }

    private string Import() => CurrentDirectory.Run(_scratch.Path, "import", "old").Out;

    private ProgramResult Lint() => CurrentDirectory.Run(_scratch.Path, "lint", "old", "--consul-version", "2.1.1");

    private void WriteServer(string path, string line, string key)
    {
        _scratch.Write(
            "old/s1/etc/consul.d/consul.hcl",
            $"node_name = \"s1\" bind_addr = \"10.0.0.1\" data_dir = \"/srv/a\" server = true bootstrap = true {key}"
        );
        var start = path == Unit ? $"[Service]\nExecStart={Start}" : $"[program:consul]\ncommand={Start}";
        _scratch.Write($"old/s1/{path}", $"{start}\n{line}\n");
    }
}
