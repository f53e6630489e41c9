using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Tests.Gates;

/// <summary><c>check</c> is never green about a changed input that it hasn't read.</summary>
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
[Trait("Category", "Process")]
public sealed class UnreadInputTests : IDisposable
{
    private const string Servers =
        "consul: { version: 2.1.1 }\n"
        + """datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }""";

    private const string FromAnsible =
        "consul: { version: 2.1.1 }\ngossip: true\ndeploy: { ansible_inventory: ansible/hosts.ini }\n"
        + "datacenters: { dc1: { servers: { hosts_from: { file: hosts.json, group: consul } } } }";

    private const string Hosts =
        "[consul]\ns1 ansible_host=10.0.0.1\ns2 ansible_host=10.0.0.2\ns3 ansible_host=10.0.0.3\n";

    private readonly ScratchDirectory _repository = new();

    public void Dispose() => _repository.Dispose();

    [ConditionalTheory("git", "ansible-inventory")]
    [InlineData("ansible/hosts.ini", Hosts + "s4 ansible_host=10.0.0.4\ns5 ansible_host=10.0.0.5\n")]
    [InlineData("ansible/host_vars/s1.yml", "ansible_host: 10.0.0.9\n")]
    [InlineData("ansible/group_vars/all/main.yml", "ntp: pool\n")]
    public void a_changed_ansible_inventory_needs_a_new_export(string path, string text)
    {
        _repository.Write("inventory.yml", FromAnsible);
        _repository.Write("ansible/hosts.ini", Hosts);
        Consulgen(0, "prepare --no-secrets");
        Commit();
        _repository.Write("ansible/site.yml", "[]\n");
        Assert.StartsWith("No change", Consulgen(0, "check --base HEAD --fail-on warning"));

        _repository.Write(path, text);

        var report = Consulgen(1, "check --base HEAD");
        Assert.StartsWith("Blocked: The hosts from Ansible are out of date.", report);
        Assert.Contains($"after the change of {path}.", report);
        Consulgen(0, Regex.Match(report, "Run `consulgen ([^`]*)`").Groups[1].Value);
        Assert.DoesNotContain("export-outdated", Consulgen(0, "check --base HEAD"));
        Assert.False(Directory.Exists(_repository["secrets"]));
    }

    [ConditionalFact("git", "ansible-inventory")]
    public void build_and_check_notice_an_old_export_without_a_base()
    {
        const string Unknown = "If ansible/hosts.ini has changed since, run: consulgen prepare inventory.yml";
        const string Warning = "warning export-outdated: The hosts weren't exported again";
        _repository.Write("inventory.yml", FromAnsible);
        _repository.Write("ansible/hosts.ini", Hosts);
        Consulgen(0, "prepare --no-secrets");
        Assert.All(["build", "check"], command => Assert.Contains(Unknown, Consulgen(0, command)));
        Commit();
        Assert.All(["build", "check"], command => Assert.DoesNotContain("prepare", Consulgen(0, command)));

        _repository.Write("ansible/group_vars/all.yml", "workers: 5\n");
        Assert.Contains(Warning, Consulgen(0, "build"));
        Assert.Contains(Warning, Consulgen(1, "build --check --fail-on warning"));
        Commit();
        Assert.Contains(Warning, Consulgen(0, "check"));
        Assert.StartsWith("Not checked: The hosts from Ansible", Consulgen(1, "check --fail-on warning"));

        Consulgen(0, "prepare --no-secrets");
        Assert.All(["build", "check"], command => Assert.DoesNotContain("prepare", Consulgen(0, command)));
    }

    [ConditionalFact("git", "ansible-inventory")]
    public void an_edit_that_changes_no_host_passes_after_prepare()
    {
        const string Gate = "check --base HEAD~ --fail-on warning";
        _repository.Write("inventory.yml", FromAnsible);
        _repository.Write("ansible/hosts.ini", Hosts);
        // The last edit undoes the one before.
        foreach (var workers in new[] { 4, 8, 4 })
        {
            _repository.Write("ansible/group_vars/all.yml", $"workers: {workers}\n");
            Consulgen(0, "prepare --no-secrets");
            Commit();
        }

        Assert.StartsWith("No change", Consulgen(0, Gate));
        var sums = File.ReadAllText(_repository["hosts.json.sum"]);
        Consulgen(0, "prepare --no-secrets");
        Assert.Equal(sums, File.ReadAllText(_repository["hosts.json.sum"]));

        _repository.Write("ansible/group_vars/all.yml", "workers: 5\n");
        Assert.StartsWith("Blocked: The hosts from Ansible", Consulgen(1, Gate));

        _repository.Write("ansible/hosts.ini", Hosts.Replace("10.0.0.3", "10.0.0.4"));
        Consulgen(0, "prepare --no-secrets");
        Assert.False(File.Exists(_repository["hosts.json.sum"]));
    }

    [ConditionalFact("git", "ansible-inventory")]
    public void an_export_does_not_cover_the_later_commits_of_its_branch()
    {
        _repository.Write("inventory.yml", FromAnsible);
        foreach (var hosts in new[] { Hosts, Hosts + "s4 ansible_host=10.0.0.4\ns5 ansible_host=10.0.0.5\n" })
        {
            _repository.Write("ansible/hosts.ini", hosts);
            Consulgen(0, "prepare --no-secrets");
            Commit();
        }

        Assert.StartsWith("Safe", Consulgen(0, "check --base HEAD~"));

        _repository.Write("ansible/hosts.ini", Hosts.Replace("10.0.0.", "10.9.0."));
        Commit();

        Assert.StartsWith("Blocked: The hosts from Ansible", Consulgen(1, "check --base HEAD~2"));
    }

    [ConditionalFact("git")]
    public void without_arguments_it_checks_each_inventory_that_a_bundle_names()
    {
        WriteTwoClusters("production.yml");

        File.AppendAllText(_repository["production.yml"], "\nagent: { bind_adr: x }");
        Assert.Matches("^Blocked: .*`production.yml`", Consulgen(1, "check --base HEAD"));
        Assert.Matches("^Blocked: .*`production.yml`", Consulgen(1, "check"));

        var manifest = _repository["output/production/manifest.json"];
        File.WriteAllLines(manifest, File.ReadAllLines(manifest).Where(line => !line.Contains("\"inventory\":")));
        Assert.Matches("^Blocked: .*`production.yml`", Consulgen(1, "check --base HEAD"));

        File.Delete(_repository["production.yml"]);
        Directory.Delete(_repository["output/production"], recursive: true);
        Assert.StartsWith("Warning: The inventory was deleted", Consulgen(0, "check --base HEAD"));
    }

    [ConditionalFact("git")]
    public void it_names_a_bundle_whose_inventory_it_does_not_find()
    {
        WriteTwoClusters("elsewhere/production.yml");

        Assert.Matches("^Not checked: .*`output/production`", Consulgen(0, "check --base HEAD"));
        Consulgen(1, "check --base HEAD --fail-on warning");
        Assert.StartsWith("No change", Consulgen(0, "check inventory.yml --base HEAD"));
    }

    [ConditionalFact("git")]
    public void a_machine_that_moves_to_another_inventory_needs_an_order_of_deployments()
    {
        static string WithClient(string servers) =>
            servers.Replace("dc1: {", "dc1: { clients: { hosts: { web1: { address: 10.9.0.1 } } },");

        var staging = Servers.Replace("10.0.", "10.2.");
        _repository.Write("inventories/prod.yml", Servers);
        _repository.Write("inventories/staging.yml", WithClient(staging));
        Commit();

        _repository.Write("inventories/staging.yml", staging);
        Assert.StartsWith("Safe", Consulgen(0, "check --no-bundle --base HEAD"));

        _repository.Write("inventories/prod.yml", WithClient(Servers));
        Assert.Matches("^Not checked: .*Deploy staging before prod", Consulgen(0, "check --no-bundle --base HEAD"));
    }

    [Theory]
    [InlineData("policies: { team: { file: SIDE.hcl } }", "policy team")]
    [InlineData("policies: { a: { file: new.hcl }, b: { file: old.hcl } }, roles: { ci: { policies: [OWN] } }", "role")]
    public void rules_in_a_namespace_are_not_checked(string objects, string subject)
    {
        _repository.Write("old.hcl", """namespace "default" { key_prefix "team/" { policy = "read" } }""");
        _repository.Write("new.hcl", """namespace "default" { acl = "write" }""");
        foreach (var (side, policy) in new[] { ("old", "b"), ("new", "a") })
        {
            var acl = objects.Replace("SIDE", side).Replace("OWN", policy);
            var settings = $"\nagent: {{ license_path: /etc/license }}\ngossip: true\ntls: true\nacl: {{ {acl} }}";
            _repository.Write($"{side}.yml", "name: prod\n" + Servers.Replace("2.1.1", "2.1.0+ent") + settings);
        }

        var plan = Tool.Run("plan", _repository["old.yml"], _repository["new.yml"]).Out;

        Assert.StartsWith($"Not checked: Review {subject}", plan);
        Assert.DoesNotContain("the same effective rights", plan);
    }

    private void WriteTwoClusters(string second)
    {
        _repository.Write("inventory.yml", Servers);
        _repository.Write(second, Servers.Replace("10.0.", "10.2."));
        Consulgen(0, $"build inventory.yml {second}");
        Commit();
    }

    private void Commit()
    {
        string[] commit = ["-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-qm", "start"];
        foreach (var arguments in (string[][])[["init", "-q"], ["add", "-A"], commit])
            Assert.Equal(0, Run.Program("git", arguments, directory: _repository.Path).ExitCode);
    }

    private string Consulgen(int exitCode, string line)
    {
        string[] arguments = [.. Tool.Program.Skip(1), .. line.Split(' ')];
        var ran = Run.Program(Tool.Program[0], arguments, directory: _repository.Path);
        Assert.True(ran.ExitCode == exitCode, $"{line}: {ran.ExitCode}\n{ran.Out}{ran.Error}");
        return ran.Out + ran.Error;
    }
}
