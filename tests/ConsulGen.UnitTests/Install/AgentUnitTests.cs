namespace ConsulGen.Tests.Install;

/// <summary>A team's own directives don't take away what the lab's <c>service-managers.sh</c> proves.</summary>
public sealed class AgentUnitTests
{
    private const string Variable = "CONSUL_HTTP_ADDR=unix:///run/consul-bind-address.sock";
    private const string Wrapper = $"/bin/sh -c 'export \"$$0\" && exec \"$$@\"' {Variable}";

    [Theory]
    [InlineData("/opt/run-consul")]
    [InlineData("-!/bin/nice consul agent")]
    [InlineData("@/usr/bin/consul a-name agent")]
    [InlineData("/opt/a$b $FLAGS")]
    public void an_own_command_stays_as_it_is_written(string own) =>
        Assert.Equal([own], ReadValues("ExecStart", $"ExecStart: '{own}'"));

    [Fact]
    public void the_built_in_command_gets_the_socket_for_the_bind_address() =>
        Assert.StartsWith(Wrapper, Assert.Single(ReadValues("ExecStart", "Nice: 1")), StringComparison.Ordinal);

    [Fact]
    public void own_commands_run_after_the_wait_and_null_removes_it()
    {
        var wait = Assert.Single(ReadValues("ExecStartPost", "Nice: 1"));
        Assert.Equal([wait, "/bin/true"], ReadValues("ExecStartPost", "ExecStartPost: /bin/true"));
        Assert.Empty(ReadValues("ExecStartPost", "ExecStartPost: null"));
    }

    [Theory]
    [InlineData("TimeoutStartSec: 10", "5")]
    [InlineData("TimeoutSec: 25s", "12.5")]
    [InlineData("TimeoutStartSec: 0", "30")]
    [InlineData("TimeoutStartSec: 2min", "30")]
    public void the_wait_ends_before_systemd_would_stop_the_agent(string directive, string seconds) =>
        Assert.Equal(seconds, ReadValues("ExecStartPost", directive)[0].Split(' ')[1]);

    private static List<string> ReadValues(string key, string directives)
    {
        var inventory = $$"""
            consul: { version: 1.22.7 }
            systemd: { Service: { {{directives}} } }
            datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
            """;
        var bundle = Inputs.Built(Inputs.Compile(inventory));
        var unit = bundle.Text("hosts/dc1/s1/rootfs/etc/systemd/system/consul.service");
        var lines = IniFile.Parse(unit).Find("Service", key).Where(line => !StartGuards.IsGuard(line));
        return [.. lines.Select(line => line.Setting!.Value.Value)];
    }
}
