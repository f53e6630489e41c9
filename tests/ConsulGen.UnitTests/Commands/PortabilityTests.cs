using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace ConsulGen.Tests.Commands;

/// <summary>Commands have the same results with the shells, disks and desktops of Linux, macOS and Windows.</summary>
public sealed class PortabilityTests : IDisposable
{
    private const string Inventory = """
        datacenters:
          dc1: { consul: { version: 2.1.0 }, servers: { hosts: { "web[1:3]": { address: "10.0.0.[1:3]" } } } }

        """;

    private readonly ScratchDirectory _scratch = new();
    private readonly string _path;

    public PortabilityTests() => _path = _scratch.Write("inventories/prod.yml", Inventory);

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void commands_expand_patterns_themselves()
    {
        _scratch.Write("inventories/test.yml", Inventory.Replace("10.0.0", "10.0.1", StringComparison.Ordinal));
        _scratch.Write("inventories/._prod.yml", "\0");
        _scratch.Write("inventories/Thumbs.db", "\0");

        Says("OK: 6 hosts", Expect(0, "lint", _scratch["inv*/*"]));
        Build(_scratch["inventories/*.yml"]);
        Assert.Equal(2, Directory.GetDirectories(_scratch["out"]).Length);
        Says("10.0.1.1", Expect(0, "inspect", _scratch["inventories/t???.yml"]));
        Says("matches 2 paths", Expect(2, "inspect", _scratch["inventories/*.yml"]));
        Says("There is no file", Expect(2, "lint", _scratch["inventories/*.yaml"]));
    }

    [Theory]
    [InlineData(".DS_Store")]
    [InlineData("._consul.hcl")]
    [InlineData("Thumbs.db")]
    [InlineData("desktop.ini")]
    public void a_file_of_a_desktop_stops_nothing_and_stays(string name)
    {
        Build(_path);
        var file = _scratch.Write("out/prod/hosts/dc1/web1/" + name, "icons");
        _scratch.Write("export/" + name, "icons");

        Build(_path, "--check");
        Build(_path, "--force");
        Expect(0, "prepare", _path, "-o", _scratch["out"]);
        Expect(0, "export", _path, "-o", _scratch["export"]);
        Assert.True(File.Exists(file));
    }

    [Theory]
    [InlineData("files: { a: { dest: '/etc/a:b', text: x } }", "a:b")]
    [InlineData("files: { a: { dest: /etc/aux.conf, text: x } }", "aux.conf")]
    [InlineData("files: { a: { dest: /etc/a./b, text: x } }", "a.")]
    [InlineData("files: { a: { dest: '/etc/a /b', text: x } }", "a ")]
    [InlineData("files: { a: { dest: /srv/.git/config, text: x } }", ".git")]
    [InlineData("files: { a: { dest: /etc/App/a, text: x }, b: { dest: /etc/app/b, text: x } }", "/etc/App")]
    [InlineData("consul: { config_dir: '/etc/consul:1' }", "consul:1")]
    [InlineData("consul: { config_dir: /etc/Systemd/consul }", "/etc/Systemd")]
    [InlineData("consul: { binary: /opt/con/consul }", "con")]
    [InlineData("consul: { unit: aux }", "aux.service")]
    public void a_bundle_has_no_name_that_another_system_refuses(string settings, string name)
    {
        var compilation = Inputs.Compile(Inventory + settings);

        Says($"`{name}`", compilation.Findings.First(finding => finding.Rule == "invalid-path").Message);
        Assert.Null(compilation.Build());
    }

    [Fact]
    public void a_path_that_is_only_on_the_host_can_have_any_name() =>
        Assert.NotNull(Inputs.Compile(Inventory + "agent: { data_dir: '/srv/aux/consul:1' }").Build());

    [Fact]
    public void a_plan_warns_about_converted_line_ends()
    {
        const string WithKey = Inventory + "kv: { a: { file: my values.txt } }\n";
        _scratch.Write("old/my values.txt", "1\n");
        _scratch.Write("new/my values.txt", "1\r\n");
        var old = _scratch.Write("old/prod.yml", WithKey);
        var next = _scratch.Write("new/prod.yml", WithKey);

        Says("`/my?values.txt text eol=lf`", Expect(1, "plan", old, next, "--fail-on", "warning"));
    }

    [Fact]
    public void a_base_in_another_case_is_an_error_on_any_disk()
    {
        var lint = Tool.Run("lint", _scratch.Write("inventories/test.yml", "extends: Prod.yml\n"));

        Says("The file `Prod.yml` can't be read.", lint.Out);
    }

    [Fact]
    public void a_host_can_change_the_case_of_its_name()
    {
        _scratch.Write(_path, Inventory.Replace("web", "WEB", StringComparison.Ordinal));
        Build(_path);
        _scratch.Write("out/prod/hosts/dc1/WEB1/.DS_Store", "icons");
        _scratch.Write(_path, Inventory);

        Build(_path);
        Build(_path, "--check");
    }

    [ConditionalFact(Needs.IgnoredCase)]
    public void an_argument_gets_the_spelling_of_the_disk()
    {
        Build(_path);

        Says("out/prod is up to date.", Build(_scratch["Inventories/PROD.yml"], "--check"));
    }

    [ConditionalFact(Needs.Windows)]
    public void backslashes_are_printed_as_slashes()
    {
        File.AppendAllText(_path, "gosip: true\n");

        Says(_path + ":3:1", Expect(1, "lint", _path.Replace('/', '\\')));
    }

    [ConditionalFact(Needs.Windows)]
    public void a_base_is_read_from_the_share_of_its_inventory()
    {
        var asked = new List<string>();
        Inputs.CompileFiles([new SourceText("//server/share/a/test.yml", "extends: ../b.yml")], "test", read: Read);

        Assert.Equal(["//server/share/b.yml"], asked);

        FileResult Read(string path, string? directory)
        {
            asked.Add(path);
            return new FileResult(new SourceText(path, Inventory));
        }
    }

    [ConditionalTheory(Needs.Windows)]
    [InlineData("apply", "--yes")]
    [InlineData("status", "--quiet")]
    [InlineData("import", "--hosts")]
    public void a_command_that_needs_the_engine_says_to_use_wsl(string command, string option)
    {
        Says("WSL", Expect(2, command, option, _path, "-o", _scratch["out"]));
        Assert.False(Path.Exists(_scratch["out"]));
    }

    [ConditionalTheory(Needs.Windows)]
    [InlineData("secrets", "gossip: true\n")]
    [InlineData("export", "")]
    [SupportedOSPlatform("windows")]
    public void other_users_have_no_access_to_secrets(string command, string settings)
    {
        File.AppendAllText(_path, settings);
        Expect(0, command, _path, "--new-cluster", "-o", _scratch["private"]);

        var accounts = new DirectoryInfo(_scratch["private"])
            .GetAccessControl()
            .GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier))
            .Cast<FileSystemAccessRule>()
            .Select(rule => (SecurityIdentifier)rule.IdentityReference);
        using var identity = WindowsIdentity.GetCurrent();
        // Wine adds the system's own account to each list.
        Assert.Equal(identity.User, Assert.Single(accounts, one => !one.IsWellKnown(WellKnownSidType.LocalSystemSid)));
    }

    private string Build(params string[] arguments) => Expect(0, ["build", .. arguments, "-o", _scratch["out"]]);

    private static string Expect(int exitCode, params string[] arguments)
    {
        var ran = Tool.Run(arguments);
        Assert.True(ran.ExitCode == exitCode, ran.ToString());
        return ran.Out + ran.Error;
    }

    private static void Says(string expected, string text) => Assert.Contains(expected, text, StringComparison.Ordinal);
}
