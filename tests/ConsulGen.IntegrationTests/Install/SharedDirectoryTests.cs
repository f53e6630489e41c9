using System.Runtime.Versioning;

namespace ConsulGen.Tests.Install;

/// <summary><c>install.sh</c> leaves the directories of others alone, and hands over the agent's files.</summary>
[SupportedOSPlatform("linux")]
public sealed class SharedDirectoryTests : IDisposable
{
    private const string LogInData = "log_file: /data/consul.log";

    private readonly ImageHost _host = new();

    public SharedDirectoryTests()
    {
        _host.Write("/etc/passwd", "root:x:0:0::/:\nconsul:x:7777:7777::/:\nnew:x:7778:7778::/:\n");
        _host.Write("/etc/group", "root:x:0:\nconsul:x:7777:\nnew:x:7778:\nshop:x:33:\n");
    }

    public void Dispose() => _host.Dispose();

    [ConditionalTheory(Needs.LinuxHostAsRoot, "setpriv")]
    [InlineData(LogInData, "mkdir data && chown 33 data", "it belongs to")]
    [InlineData(LogInData, "mkdir data && touch data/.shop", "it contains /data/.shop")]
    [InlineData(LogInData, "mkdir data && touch data/consul.conf", "it contains /data/consul.conf")]
    [InlineData(LogInData, "install -d -g 33 -m 775 data", "can write to it")]
    [InlineData(LogInData, "mkdir other && touch other/a && ln -s other data", "it contains /data/a")]
    [InlineData("pid_file: /data/consul.pid", "mkdir -p data/shop", "it contains /data/shop")]
    [InlineData("addresses: { http: \"unix:///data/http.sock\" }", "mkdir -p data/shop", "such as /data/consul")]
    [InlineData("pid_file: /run/shop/consul.pid", "install -d -m 777 run/shop", "systemd would")]
    [InlineData("log_file: /data/consul/", "install -d -o 33 -m 750 data", "can't enter /data")]
    [InlineData(LogInData + "\n  pid_file: /data/run/a.pid", "mkdir -p data/run/shop", "contains /data/run/shop")]
    [InlineData("", "install -d -m 777 opt/consul opt/consul/services", "would use /opt/consul/services")]
    public void refuses_before_any_change(string setting, string preparation, string reason)
    {
        Build(setting);
        InImage(preparation);
        var before = ListAttributes();

        foreach (var subcommand in (string[])["check", "apply"])
        {
            var ran = _host.Call(subcommand);
            Assert.Equal(1, ran.ExitCode);
            Assert.Contains(reason, ran.Error, StringComparison.Ordinal);
        }

        Assert.Equal(before, ListAttributes());
    }

    [ConditionalTheory(Needs.LinuxHostAsRoot, "setpriv")]
    [InlineData("mkdir -p data/lost+found && touch data/consul-17.log data/consul.log.1.gz", "7777:7777 750")]
    [InlineData("install -d -o 33 -g 7777 -m 775 data", "33:7777 775")]
    [InlineData("install -d -m 1777 data", "0:0 1777")]
    [InlineData("install -d -o 7777 -m 755 data && touch data/shop.log", "7777:0 755")]
    public void takes_only_a_directory_that_nobody_else_uses(string preparation, string attributes)
    {
        Build(LogInData);
        InImage(preparation);

        Install();

        Assert.Equal(attributes, InImage("stat -c '%u:%g %a' data"));
        Assert.Equal("web1: nothing to do\n", _host.Install().Out);
    }

    [ConditionalFact(Needs.LinuxHostAsRoot, "setpriv")]
    public void creates_the_suggested_subdirectory_in_the_directory_of_another_user()
    {
        Build("log_file: /data/consul/logs/consul.log");
        InImage("install -d -o 33 -g 33 data");

        Install();

        Assert.Equal("33 755\n0 755\n7777 750", InImage("stat -c '%u %a' data data/consul data/consul/logs"));
    }

    [ConditionalFact(Needs.LinuxHostAsRoot, "setpriv")]
    public void leaves_a_directory_that_it_has_created_once_another_program_uses_it()
    {
        Build(LogInData + "\nfiles: { a: { dest: /srv/shop/a.conf, text: a } }");
        Install();
        InImage("chown 33 srv/shop && chmod 777 data && install -o 33 /dev/null data/b && touch srv/shop/b");

        Assert.Equal("web1: nothing to do\n", _host.Install().Out);
    }

    [ConditionalFact(Needs.LinuxHostAsRoot, "setpriv")]
    public void gives_only_the_agents_files_to_a_new_user_and_takes_them_back()
    {
        const string Owners = "stat -c %u opt/consul opt/consul/raft/raft.db data/consul.log data/shop.log etc/passwd";
        InImage("install -d -m 1777 data");
        Build(LogInData);
        Install();
        InImage(
            "cd opt/consul && mkdir raft serf && touch raft/raft.db ../../data/{consul,shop}.log && "
                + "ln -s ../../../etc/passwd raft/link && chown -Rh 7777:7777 . ../../data/*"
        );

        Build(LogInData, user: "new");
        Install("--keep-rollback");
        Assert.Equal("7778\n7778\n7778\n7777\n0", InImage(Owners));

        Assert.Equal(0, _host.Call("rollback").ExitCode);
        Assert.Equal("7777\n7777\n7777\n7777\n0", InImage(Owners));
    }

    /// <param name="setting">Lines of YAML that follow the agent's other settings.</param>
    private void Build(string setting, string user = "consul") =>
        _host.Build(
            ImageHost
                .Inventory.Replace("1.21.4", $"1.21.4, user: {user}", StringComparison.Ordinal)
                .Replace("\nservices:", $"\n  {setting}\nservices:", StringComparison.Ordinal)
        );

    private void Install(params string[] options)
    {
        var ran = _host.Install(options);
        Assert.True(ran.ExitCode == 0, ran.Error);
    }

    /// <summary>Leaves out /var, where the script has its lock.</summary>
    private string ListAttributes() => InImage("find . -path ./var -prune -o -printf '%p %U:%G %m\\n' | sort");

    private string InImage(string command)
    {
        var ran = Run.Program("bash", ["-c", $"cd \"$0\" && umask 022 && {command}", _host.Root]);
        Assert.True(ran.ExitCode == 0, ran.Error);
        return ran.Out.TrimEnd();
    }
}
