namespace ConsulGen.Tests.Install;

/// <summary>Which directories an agent can own.</summary>
public class StandardDirectoriesTests
{
    [Theory]
    [InlineData("/opt/consul")]
    [InlineData("/opt/nginx/consul")]
    [InlineData("/consul/data")]
    [InlineData("/data")]
    [InlineData("/var/consul")]
    [InlineData("/var/lib/consul/")]
    [InlineData("/var/log/hashicorp/consul")]
    [InlineData("/var/run/consul")]
    [InlineData("/run/consul")]
    [InlineData("/srv/consul")]
    [InlineData("/tmp/consul")]
    [InlineData("/home/consul")]
    [InlineData("/etc/consul.d/data")]
    [InlineData("/etc/consul.d/systemd")]
    [InlineData("/usr/local/consul")]
    [InlineData("/usr/local/var/consul")]
    public void programs_have_directories_of_their_own(string directory) => Assert.Empty(Rules(directory));

    [Theory]
    [InlineData("/etc")]
    [InlineData("/opt/")]
    [InlineData("/var")]
    [InlineData("/var/lib")]
    [InlineData("/var/run")]
    [InlineData("/usr/local")]
    [InlineData("/usr/local/etc")]
    [InlineData("/home")]
    public void parent_directories_belong_to_no_program(string directory) =>
        Assert.Equal(["file-in-system-directory"], Rules(directory));

    [Theory]
    [InlineData("/root")]
    [InlineData("/root/consul")]
    [InlineData("/bin")]
    [InlineData("/usr")]
    [InlineData("/usr/bin")]
    [InlineData("/usr/share/consul")]
    [InlineData("/usr/lib/systemd/system")]
    [InlineData("/usr/local/bin")]
    [InlineData("/usr/local/bin/consul")]
    [InlineData("/usr/local/lib/consul")]
    [InlineData("/lib/systemd/system")]
    [InlineData("/etc/other")]
    [InlineData("/usr/local/etc/consul")]
    [InlineData("/etc/cron.d")]
    [InlineData("/etc/cron.d/consul")]
    [InlineData("/etc/systemd/system")]
    [InlineData("/etc/sudoers.d")]
    [InlineData("/var/spool/cron/crontabs")]
    [InlineData("/var/lib/systemd")]
    [InlineData("/var/lib/dpkg/info")]
    [InlineData("/var/lib/consulgen")]
    [InlineData("/run/systemd/system")]
    [InlineData("/var/run/user/0")]
    [InlineData("/var/log/journal")]
    [InlineData("/dev/shm/consul")]
    [InlineData("/proc/sys")]
    [InlineData("/boot/consul")]
    public void other_directories_belong_to_the_system(string directory) =>
        Assert.Equal(["agent-uses-system-directory"], Rules(directory));

    [Theory]
    [InlineData("/etc/consul.d", true)]
    [InlineData("/opt/consul/conf", true)]
    [InlineData("/usr/local/etc/consul", true)]
    [InlineData("/etc", true)]
    [InlineData("/usr/bin", false)]
    [InlineData("/etc/ssl", false)]
    [InlineData("/etc/systemd/system", false)]
    public void config_dir_must_not_be_a_system_directory(string directory, bool isFine) =>
        Assert.Equal(isFine ? [] : ["agent-uses-system-directory"], Rules("/opt/consul", $"config_dir: {directory}"));

    [Fact]
    public void an_agent_that_runs_as_root_may_use_roots_directories() =>
        Assert.Empty(Rules("/root/consul", "user: root"));

    private static string[] Rules(string data, string consul = "user: consul")
    {
        var text = $$"""
            consulgen: 1
            consul: { version: 1.21.4, {{consul}} }
            agent: { data_dir: {{data}} }
            datacenters: { dc1: { clients: { hosts: { node1: { address: 10.0.0.1 } } } } }
            """;
        return
        [
            .. Inputs
                .Compile(text)
                .Findings.Select(f => f.Rule)
                .Where(r => r is "agent-uses-system-directory" or "file-in-system-directory" or "invalid-path"),
        ];
    }
}
