using System.Runtime.Versioning;

namespace ConsulGen.Tests.Install;

/// <summary><c>install.sh</c> on an image that a copy has set up. The lab has running agents.</summary>
[SupportedOSPlatform("linux")]
public sealed class CopiedHostTests : IDisposable
{
    private const string Service = "/etc/consul.d/service-web.hcl";
    private const string OwnService = "/etc/consul.d/service-own.hcl";
    private const string Header = $"# {GeneratedComment.Text}\n";

    private readonly ImageHost _host = new();

    public CopiedHostTests()
    {
        Run.Program("cp", ["-R", _host.HostDirectory + "/rootfs/.", _host.Root]);
        _host.Write("/opt/consul/serf/local.snapshot", "");
        _host.Write(OwnService, "service { name = \"own\" }\n");
    }

    public void Dispose() => _host.Dispose();

    [ConditionalFact(Needs.LinuxHost)]
    public void it_removes_the_copied_files_that_the_bundle_has_lost_and_no_others()
    {
        NoteCopiedFiles();
        _host.Build(ImageHost.Inventory.Replace("web: {", "shop: {", StringComparison.Ordinal));

        var ran = _host.Install("--porcelain");

        Assert.Equal(["remove " + Service], ListLines(ran, "remove", "takeover", "drift", "old_files"));
        Assert.True(File.Exists(_host.Root + OwnService));
        Assert.Equal(0, _host.Call("check").ExitCode);
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void it_moves_the_data_to_a_new_data_dir()
    {
        NoteCopiedFiles();
        _host.Build(ImageHost.Inventory.Replace("/opt/consul", "/srv/consul", StringComparison.Ordinal));

        Assert.Equal(0, _host.Install().ExitCode);
        Assert.True(File.Exists(_host.Root + "/srv/consul/serf/local.snapshot"));
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void a_copy_without_setup_loses_the_files_that_the_script_has_replaced()
    {
        string[] old =
        [
            "/etc/consul.d/service-old.hcl",
            "/etc/systemd/system/consul-directories.service",
            "/etc/sysusers.d/consulgen-consul.conf",
            "/etc/tmpfiles.d/consulgen-consul.conf",
        ];
        foreach (var path in old)
            _host.Write(path, Header);

        var ran = _host.Install("--porcelain");

        Assert.Equal(old.Select(path => "remove " + path), ListLines(ran, "remove", "takeover"));
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void a_copy_without_setup_loses_the_json_file_of_a_service_that_is_now_in_hcl()
    {
        const string Modes = "/etc/tmpfiles.d/consulgen-consul.conf";
        _host.Write(Modes, Header + "z /etc/consul.d/service-*.json 0640 - consul\n");
        _host.Write("/etc/consul.d/service-web.json", "{}\n");
        _host.Write("/etc/consul.d/service-of-others.json", "{}\n");

        var ran = _host.Install("--porcelain");

        Assert.Equal(["remove /etc/consul.d/service-web.json", "remove " + Modes], ListLines(ran, "remove"));
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void a_host_is_standalone_until_the_engine_changes_it()
    {
        NoteCopiedFiles();

        Assert.True(IsStandaloneAfter(port: 81));
        Assert.True(IsStandaloneAfter(port: 82));
        Assert.False(IsStandaloneAfter(port: 83, "--porcelain"));
        Assert.False(IsStandaloneAfter(port: 84));

        bool IsStandaloneAfter(int port, params string[] options)
        {
            _host.Build(ImageHost.Inventory.Replace("port: 80", $"port: {port}", StringComparison.Ordinal));
            Assert.Equal(0, _host.Install(options).ExitCode);
            return ListLines(_host.Call("check", "--porcelain"), "standalone").Any();
        }
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void remove_does_not_call_a_host_without_a_record_uninstalled()
    {
        _host.Write("/var/lib/consulgen/consul.started", "");

        var ran = _host.Call("remove");

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("only setup.sh has set up this host", ran.Error, StringComparison.Ordinal);
    }

    private static IEnumerable<string> ListLines(ProgramResult ran, params string[] keys)
    {
        Assert.True(ran.ExitCode == 0, ran.Error);
        return ran.Out.Split('\n').Where(line => keys.Contains(line.Split(' ')[0])).Order(StringComparer.Ordinal);
    }

    /// <summary>Notes the files that <c>setup.sh</c> lists, as it does.</summary>
    private void NoteCopiedFiles()
    {
        var lines = Regex.Matches(File.ReadAllText(_host.HostDirectory + "/setup.sh"), @"(?m)^0\d+ \S+ (.*\n)");
        _host.Write("/var/lib/consulgen/consul.copied", string.Concat(lines.Select(line => line.Groups[1].Value)));
    }
}
