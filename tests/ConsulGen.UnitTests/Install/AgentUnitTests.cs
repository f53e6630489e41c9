namespace ConsulGen.Tests.Install;

/// <summary>A team's own directives don't take away what the lab's <c>service-managers.sh</c> proves.</summary>
public sealed class AgentUnitTests
{
    private const string Variable = "CONSUL_HTTP_ADDR=unix:///run/consul-bind-address.sock";
    private const string Wrapper = $"/bin/sh -c 'export \"$$0\" && exec \"$$@\"' {Variable}";
    private const string Unit = "consul.service";
    private const string DropIn = "consul.service.d/consulgen-bind-address.conf";

    [Theory]
    [InlineData("/opt/run-consul")]
    [InlineData("-!/bin/nice consul agent")]
    [InlineData("@/usr/bin/consul a-name agent")]
    [InlineData("/opt/a$b $FLAGS")]
    public void an_own_command_stays_as_it_is_written_and_gets_the_socket(string own)
    {
        var settings = Directives($"ExecStart: '{own}'");

        Assert.Equal([own], ReadValues(Unit, "ExecStart", settings));
        Assert.Equal([Variable], ReadValues(DropIn, "Environment", settings));
    }

    [Fact]
    public void neither_the_unit_nor_its_drop_ins_have_a_shell()
    {
        var files = Build("gossip: true, tls: true, firewall: firewalld, backup: true, apps: { n: { user: n } }")
            .Files.Where(file => file.Path.Contains("/system/" + Unit, StringComparison.Ordinal));

        Assert.Equal(3, files.Count());
        Assert.All(files, file => Assert.DoesNotContain("sh -c", file.Text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("ExecStop: /usr/local/bin/consul leave", "", "/usr/local/bin/consul agent -config-dir=/etc/consul.d")]
    [InlineData("EnvironmentFile: /etc/default/consul, ExecStart: '-/opt/run $FLAGS'", "-", "/opt/run $FLAGS")]
    public void only_the_agent_gets_the_socket_if_the_unit_has_other_commands(string own, string prefix, string command)
    {
        Assert.Equal(["", $"{prefix}{Wrapper} {command}"], ReadValues(DropIn, "ExecStart", Directives(own)));
        Assert.Empty(ReadValues(DropIn, "Environment", Directives(own)));
    }

    [Theory]
    [InlineData("gossip: true", false)]
    [InlineData("apps: { n: { user: n } }", true)]
    [InlineData("systemd: { Unit: { Before: shop.service } }", true)]
    [InlineData("apps: { n: { user: n } }, systemd: { Service: { ExecStartPost: null } }", false)]
    public void the_unit_waits_for_the_api_only_if_something_needs_it(string settings, bool waits) =>
        Assert.Equal(waits ? 1 : 0, ReadValues(Unit, "ExecStartPost", settings).Count);

    [Theory]
    [InlineData("TimeoutStartSec: 10", 5)]
    [InlineData("TimeoutSec: 25s", 12)]
    [InlineData("TimeoutStartSec: 0", 30)]
    [InlineData("TimeoutStartSec: 2min", 30)]
    public void own_commands_follow_a_wait_that_ends_before_systemd_would_stop_the_agent(string directive, int seconds)
    {
        var commands = ReadValues(Unit, "ExecStartPost", Directives($"ExecStartPost: /bin/true, {directive}"));

        Assert.Contains($" --retry-max-time {seconds} ", commands[0], StringComparison.Ordinal);
        Assert.Equal("/bin/true", commands[1]);
    }

    [Theory]
    [InlineData("nftables")]
    [InlineData("ufw")]
    [InlineData("firewalld")]
    public void the_agent_pulls_in_its_firewall_and_its_backups(string tool)
    {
        const string Check = "consul.service.d/consulgen-firewall.conf";
        var settings = $"firewall: {tool}, backup: true";

        Assert.Contains("consul-backup.timer", ReadValues(Unit, "Wants", settings));
        Assert.Equal(["consul-firewall.service"], ReadValues(Check, "Wants", settings));
        Assert.Equal(
            ["+/bin/systemctl is-active --quiet consul-firewall.service"],
            ReadValues(Check, "ExecStartPre", settings)
        );
        Assert.Equal(["yes"], ReadValues("consul-firewall.service", "RemainAfterExit", settings));
        // With Requires, a restart of the firewall would restart the agent.
        Assert.Empty(ReadValues(Check, "Requires", settings));
    }

    private static string Directives(string directives) => $"systemd: {{ Service: {{ {directives} }} }}";

    private static Bundle Build(string settings) =>
        Inputs.Build(
            $$"""
            consul: { version: 1.22.7 }
            datacenters: { dc1: { {{settings}}, servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
            """
        );

    private static List<string> ReadValues(string file, string key, string settings)
    {
        var unit = IniFile.Parse(Build(settings).Text("hosts/dc1/s1/rootfs/etc/systemd/system/" + file));
        return [.. unit.Directives.Select(line => line.Setting!.Value).Where(s => s.Key == key).Select(s => s.Value)];
    }
}
