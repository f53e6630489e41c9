using System.Runtime.Versioning;

namespace ConsulGen.Tests.Commands;

/// <summary>The lab's <c>own-tools.sh</c> installs an export on real machines.</summary>
public sealed class ExportTests : IDisposable
{
    private const string Text = """
        name: prod
        consul: { version: 1.21.4 }
        gossip: true
        tls: true
        acl: true
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients:
              services: { shop: { port: 80 } }
              hosts:
                web1: { address: 10.0.1.1 }
                web2: { address: 10.0.1.2 }

        """;

    private readonly ScratchDirectory _directory = new();

    public ExportTests() => _directory.Write("prod.yml", Text);

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void each_host_gets_its_own_secrets_and_no_others()
    {
        CreateSecrets();
        Assert.Equal(0, Export().ExitCode);

        var web1 = ReadAll("export/web1");
        string[] own = ["dc1.web1.agent", "gossip.key", "hosts/dc1/web1-key.pem"];
        string[] others = ["dc1.web2.agent", "hosts/dc1/s1-key.pem", "ca-key.pem", "management.token", "state.key"];
        Assert.All(own, name => Assert.Contains(Show(name), web1, StringComparison.Ordinal));
        Assert.All(others, name => Assert.DoesNotContain(Show(name), web1, StringComparison.Ordinal));
        Assert.EndsWith("*\n", File.ReadAllText(_directory["export/.gitignore"]), StringComparison.Ordinal);
        if (OperatingSystem.IsWindows())
            return;
        Assert.Equal((UnixFileMode)0b111_000_000, File.GetUnixFileMode(_directory["export"]));
        Assert.Equal((UnixFileMode)0b111_000_000, File.GetUnixFileMode(_directory["export/web1/install.sh"]));
    }

    [Fact]
    public void the_next_export_takes_the_management_token_from_the_servers()
    {
        CreateSecrets();
        Assert.Equal(0, Export("--new-cluster").ExitCode);
        Assert.Contains(Show("management.token"), ReadAll("export/s1"), StringComparison.Ordinal);
        Assert.DoesNotContain(Show("management.token"), ReadAll("export/web1"), StringComparison.Ordinal);

        Assert.Equal(0, Export("web1").ExitCode);
        Assert.DoesNotContain(Show("management.token"), ReadAll("export"), StringComparison.Ordinal);
        Assert.True(File.Exists(_directory["export/s1/install.conf"]));
        var list = File.ReadAllText(_directory["export/s1/export.conf"]);
        Assert.DoesNotContain("management.token", list, StringComparison.Ordinal);
    }

    [ConditionalFact(Needs.Unix)]
    [UnsupportedOSPlatform("windows")]
    public void rootfs_has_the_secrets_and_the_modes_of_a_host()
    {
        CreateSecrets();
        Assert.Equal(0, Export("--new-cluster").ExitCode);

        const string Config = "export/s1/rootfs/etc/consul.d";
        var secrets = File.ReadAllText(_directory[$"{Config}/secrets.json"]);
        Assert.Contains($"\"encrypt\": \"{Show("gossip.key")}\"", secrets, StringComparison.Ordinal);
        Assert.DoesNotContain('@', secrets);
        var first = File.ReadAllText(_directory[$"{Config}/initial-management.json"]);
        Assert.Contains(Show("management.token"), first, StringComparison.Ordinal);
        string[] paths =
        [
            "export/s1",
            "export/s1/rootfs",
            "export/s1/rootfs/etc",
            "export/s1/rootfs/etc/systemd/system/consul.service",
            $"{Config}/secrets.json",
            $"{Config}/tls/agent-key.pem",
        ];
        var modes = paths.Select(path => Convert.ToString((int)File.GetUnixFileMode(_directory[path]), 8));
        Assert.Equal(["700", "755", "755", "644", "600", "600"], modes);
    }

    [Fact]
    public void an_outdated_bundle_stops_the_export()
    {
        string[] bundles = ["--bundles", _directory["bundles"]];
        CreateSecrets();
        Assert.Equal(0, Tool.Run("build", _directory["prod.yml"], "-o", _directory["bundles"]).ExitCode);
        _directory.Write("prod.yml", Text.Replace("port: 80", "port: 81", StringComparison.Ordinal));

        AssertRefused(1, "Run: consulgen build", bundles);
        Assert.False(Directory.Exists(_directory["export"]));

        _directory.Write("prod.yml", Text);
        AssertCompared(true, Export(bundles));
        Directory.Delete(_directory["bundles"], recursive: true);
        AssertCompared(false, Export(bundles));

        static void AssertCompared(bool expected, ProgramResult ran) =>
            Assert.Equal((0, expected), (ran.ExitCode, !ran.Error.Contains("no bundle", StringComparison.Ordinal)));
    }

    [Fact]
    public void a_secret_that_only_the_host_has_needs_install_sh()
    {
        const string OnHost = "secrets: { a: { file: /etc/a } }\nagent: { node_meta: { a: { secret: a } } }\n";
        _directory.Write("prod.yml", OnHost + Text);
        CreateSecrets();

        Assert.Contains("Use install.sh there", Export().Error, StringComparison.Ordinal);
        Assert.False(File.Exists(_directory["export/s1/rootfs/etc/consul.d/secrets.json"]));
    }

    [Fact]
    public void an_export_says_which_agents_stay_in_the_catalog_while_they_restart()
    {
        const string Staying = "web2: { agent: { leave_on_terminate: false },";
        _directory.Write("prod.yml", Text.Replace("web2: {", Staying, StringComparison.Ordinal));
        CreateSecrets();

        Assert.Equal(0, Export().ExitCode);

        Assert.Contains("stays_in_catalog=yes", File.ReadAllLines(_directory["export/s1/export.conf"]));
        Assert.Contains("stays_in_catalog=yes", File.ReadAllLines(_directory["export/web2/export.conf"]));
        Assert.DoesNotContain("stays_in_catalog=yes", File.ReadAllLines(_directory["export/web1/export.conf"]));
    }

    [Fact]
    public void a_second_export_deletes_only_what_the_first_one_wrote()
    {
        CreateSecrets();
        Export();
        var notes = _directory.Write("export/web1/notes.txt", "mine");
        _directory.Write("prod.yml", Regex.Replace(Text, @".*(web2|services):.*\n", ""));

        Assert.Equal(0, Export().ExitCode);
        Assert.False(Directory.Exists(_directory["export/web2"]));
        Assert.DoesNotContain("service-shop", ReadAll("export"), StringComparison.Ordinal);
        Assert.Equal("mine", File.ReadAllText(notes));
        Assert.Contains("0 files written, 0 deleted", Export().Error, StringComparison.Ordinal);
    }

    [Fact]
    public void it_names_a_dropped_host_and_keeps_what_removes_it_until_it_comes_back()
    {
        CreateSecrets();
        Export();
        _directory.Write("prod.yml", Regex.Replace(Text, @".*web2:.*\n", ""));

        Assert.Matches(@"has web2\..*\n  tar .*/\.removed/web2'? .* ssh root@10\.0\.1\.2 .* remove", Export().Error);
        Assert.DoesNotContain("web2", Export().Error, StringComparison.Ordinal);
        Assert.Contains("node=web2", File.ReadAllLines(_directory["export/.removed/web2/install.conf"]));
        Assert.Equal(2, Directory.GetFiles(_directory["export/.removed/web2"]).Length);

        _directory.Write("prod.yml", Text);
        Assert.Equal(0, Export().ExitCode);
        Assert.False(Directory.Exists(_directory["export/.removed/web2"]));
    }

    [Fact]
    public void a_host_that_others_manage_now_is_not_to_be_removed()
    {
        CreateSecrets();
        Export();
        _directory.Write("prod.yml", Text.Replace("web2: {", "web2: { managed: false,", StringComparison.Ordinal));

        var ran = Export();

        Assert.Equal(0, ran.ExitCode);
        Assert.DoesNotContain("remove", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "To deploy, run: consulgen apply ")]
    [InlineData("deploy: { hosts: external, api: 'https://consul.example.org' }", "ansible-playbook -i ")]
    public void its_last_line_leads_to_the_way_of_the_readme(string deploy, string command)
    {
        _directory.Write("prod.yml", Text + deploy);
        CreateSecrets();

        Assert.Contains(command, Export().Error.TrimEnd().Split('\n')[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("web1/install.conf", "someone has edited: web1/install.conf")]
    [InlineData("web2/install.sh", "no export wrote")]
    public void a_file_of_somebody_else_stops_the_export(string path, string error)
    {
        CreateSecrets();
        Export("web1");
        _directory.Write($"export/{path}", "mine");

        AssertRefused(1, error);
        Assert.Equal("mine", File.ReadAllText(_directory[$"export/{path}"]));
        Assert.False(Directory.Exists(_directory["export/s1"]));
    }

    [ConditionalFact(Needs.Unix)]
    public void nothing_is_written_through_a_link_or_beside_other_files()
    {
        CreateSecrets();
        _directory.Write("export/notes.txt", "mine");
        AssertRefused(1, "Choose a new or an empty directory");

        File.Delete(_directory["export/notes.txt"]);
        Export("web1");
        Directory.CreateSymbolicLink(
            _directory["export/web2"],
            Directory.CreateDirectory(_directory["other"]).FullName
        );
        AssertRefused(1, "web2/install.conf");
        Assert.Empty(Directory.GetFileSystemEntries(_directory["other"]));
    }

    [Fact]
    public void missing_secrets_and_unknown_hosts_write_nothing()
    {
        AssertRefused(1, "--new-cluster");
        Assert.False(Directory.Exists(_directory["secrets"]));
        CreateSecrets();
        AssertRefused(2, "has no host \"web7\"", "web1", "web7");
        _directory.Write("prod.yml", Text + "        web3: { address: 10.0.1.3 }");
        AssertRefused(1, "To update the secrets, run: consulgen secrets");
        Assert.False(Directory.Exists(_directory["export"]));
    }

    [ConditionalTheory(Needs.Engine)]
    [InlineData("restart")]
    [InlineData("recover")]
    [InlineData("destroy")]
    public void a_command_that_needs_ssh_says_so(string command)
    {
        var inventory = _directory.Write(
            "prod.yml",
            Text + "deploy: { hosts: external, api: 'https://consul.example.org' }"
        );
        var result = Tool.Run(command, inventory, "-o", _directory["output"]);
        Assert.Equal(2, result.ExitCode);
        Assert.Contains($"{command} needs SSH", result.Error, StringComparison.Ordinal);
    }

    private void AssertRefused(int exitCode, string error, params string[] arguments)
    {
        var result = Export(arguments);
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, result.ExitCode);
    }

    [Fact]
    public void an_export_needs_only_the_secrets_that_it_writes()
    {
        string[] vault = ["--vault-password-file", _directory.Write("password", "harmless")];
        CreateSecrets(vault);
        Assert.Equal(0, Export(vault).ExitCode);
        var first = File.ReadAllText(_directory["export/.manifest-prod.json"]);
        Assert.Contains("0 files written", Export(vault).Error, StringComparison.Ordinal);

        // A lost key comes back, and a changed one isn't taken for the secret.
        var key = Directory.GetFiles(_directory["export/web1"], "*-key.pem", SearchOption.AllDirectories).Single();
        File.WriteAllText(key, "edited\n");
        Assert.Contains("someone has edited: web1/", Export(vault).Error, StringComparison.Ordinal);
        File.Delete(key);
        Assert.Contains("1 file written", Export(vault).Error, StringComparison.Ordinal);
        Assert.Equal(first, File.ReadAllText(_directory["export/.manifest-prod.json"]));

        File.Copy(_directory["secrets/gossip.key"], _directory["secrets/hosts/dc1/web2-key.pem"], overwrite: true);
        Assert.Equal(0, Export(["web1", .. vault]).ExitCode);
        Assert.Contains("web2-key.pem is damaged", Export(vault).Error, StringComparison.Ordinal);
    }

    private ProgramResult Export(params string[] arguments) =>
        Tool.Run([
            "export",
            _directory["prod.yml"],
            .. arguments,
            "-o",
            _directory["export"],
            "--secrets",
            _directory["secrets"],
        ]);

    private void CreateSecrets(params string[] more)
    {
        var ran = Tool.Run(["secrets", _directory["prod.yml"], "-o", _directory["secrets"], "--new-cluster", .. more]);
        Assert.True(ran.ExitCode == 0, ran.Error);
    }

    private string Show(string name)
    {
        var result = Tool.Run("secrets", _directory["prod.yml"], "-o", _directory["secrets"], "--show", name);
        Assert.Equal(0, result.ExitCode);
        return result.Out.Trim();
    }

    private string ReadAll(string directory) =>
        string.Concat(
            Directory.GetFiles(_directory[directory], "*", SearchOption.AllDirectories).Select(File.ReadAllText)
        );
}
