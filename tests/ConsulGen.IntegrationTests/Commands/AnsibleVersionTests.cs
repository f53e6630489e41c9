using System.Diagnostics.CodeAnalysis;
using System.Runtime.Versioning;

namespace ConsulGen.Tests.Commands;

/// <summary>
/// <c>consulgen</c> with the real Ansible, and an <c>ssh</c> that records its calls and fails. Where a behavior came
/// with a newer Ansible than CI has, the test patches it into the installed one.
/// </summary>
[SupportedOSPlatform("linux")]
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
[Trait("Category", "Process")]
public sealed class AnsibleVersionTests : IDisposable
{
    private const string Playbook = "ansible-playbook";

    /// <summary>From <c>.ci/install</c>. It has the templating that came with 2.19.</summary>
    private const string RecentPlaybook = "ansible-playbook-2.20";

    private const string Refusal = "would run this host's commands on your own machine";

    private readonly ScratchDirectory _scratch = new();

    public AnsibleVersionTests()
    {
        var ssh = _scratch.Write(
            "bin/ssh",
            """
            #!/bin/sh
            echo "$*" >>"$HOME/calls"
            echo 'deploy@192.0.2.1: Permission denied (publickey).' >&2
            exit 255
            """
        );
        File.SetUnixFileMode(ssh, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        _scratch.Write("calls", "");
        _scratch.Write("hosts.ini", "[consul_servers]\ns1 ansible_host=192.0.2.1 zone=eu-west-1a\n");
        WriteInventory("hosts: { s1: { address: 192.0.2.1 } }");
    }

    private string SshCalls => File.ReadAllText(_scratch["calls"]);

    public void Dispose() => _scratch.Dispose();

    [ConditionalFact(Playbook)]
    public void hosts_do_not_get_the_connection_that_ansible_writes_into_the_task()
    {
        BeforeEachAction("self._task.connection = 'ansible.builtin.local'");
        Launch("status", "prod.yml");
        Assert.Contains("192.0.2.1", SshCalls);
    }

    [ConditionalFact(Playbook)]
    public void a_local_connection_that_nobody_chose_is_refused()
    {
        BeforeEachAction("self._task._parent._play.connection = 'ansible.builtin.local'");
        Assert.Contains(Refusal, Launch("status", "prod.yml").Error);
    }

    [ConditionalTheory(Playbook)]
    [InlineData("--connection=local")]
    [InlineData("--extra-vars=ansible_connection=ansible.builtin.local")]
    public void the_user_can_choose_a_local_connection(string option)
    {
        var python = _scratch.Write("python", "#!/bin/sh\ntouch \"$HOME/ran-here\"\n");
        File.SetUnixFileMode(python, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        _scratch.Write("host_vars/s1.yml", $"{{ ansible_become: false, ansible_python_interpreter: {python} }}");
        var ran = Launch("status", "prod.yml", "--", option);
        Assert.True(File.Exists(_scratch["ran-here"]), ran.Error);
    }

    [ConditionalTheory(Playbook, RecentPlaybook)]
    [InlineData(Playbook)]
    [InlineData(RecentPlaybook)]
    public void omitted_variables_are_ignored(string program)
    {
        File.CreateSymbolicLink(_scratch["bin/" + Playbook], Programs.Path(program));
        _scratch.Write(
            "group_vars/all.yml",
            """
            ansible_become_password: "{{ sudo_password | default(omit) }}"
            ansible_ssh_private_key_file: "{{ deploy_key | default(omit) }}"
            ansible_python_interpreter: "{{ python | default(omit) }}"
            ansible_user: "{{ 'deploy' | default(omit) }}"
            consulgen_timeout: "{{ seconds | default(omit) }}"
            """
        );
        Launch("status", "prod.yml");
        Assert.Contains("User=\"deploy\"", SshCalls);
        Assert.DoesNotMatch("IdentityFile|__omit", SshCalls);
    }

    [ConditionalFact("ansible-inventory", "ansible-vault")]
    public void the_export_does_not_depend_on_what_ansible_displays()
    {
        _scratch.Write("ansible.cfg", "[defaults]\nvault_password_file = password\nverbosity = 3\n");
        _scratch.Write("password", "correct horse\n");
        _scratch.Write("group_vars/all.yml", "{ region: eu-west-1, db_user: consul, db_port: 5432 }");
        Assert.Equal(0, Execute("ansible-vault", "encrypt", "group_vars/all.yml").ExitCode);
        PatchAnsible(
            """
            from ansible.utils.display import Display
            def display(self, msg, *args, original=Display.display, **kwargs):
                return original(self, msg.replace("eu-west-1", "$REDACTED$"), *args, **kwargs)
            Display.display = display
            """
        );
        WriteInventory("hosts_from: { file: hosts.json, group: consul_servers, zone: zone }");

        var ran = Launch("prepare", "prod.yml");

        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        var variables = JsonNode.Parse(File.ReadAllText(_scratch["hosts.json"]))!["_meta"]!["hostvars"]!;
        Assert.Equal("""{"s1":{"ansible_host":"192.0.2.1","zone":"eu-west-1a"}}""", variables.ToJsonString());
    }

    [ConditionalFact("ansible-inventory", "ansible-vault")]
    public void a_variable_of_an_encrypted_file_is_exported_only_if_it_is_allowed()
    {
        _scratch.Write("ansible.cfg", "[defaults]\nvault_password_file = password\n");
        _scratch.Write("password", "correct horse\n");
        _scratch.Write("group_vars/all.yml", "{ region: eu-west-1, motto: [carpe-diem], other: unused-value }");
        Assert.Equal(0, Execute("ansible-vault", "encrypt", "group_vars/all.yml").ExitCode);
        WriteInventory("hosts_from: { file: hosts.json, group: consul_servers, vars: [motto] }");

        var refused = Launch("prepare", "prod.yml");
        Assert.Contains("error encrypted-variable: `motto`", refused.Out);
        Assert.False(File.Exists(_scratch["hosts.json"]));

        const string Allowed = "# consulgen:ignore encrypted-variable it is public\ndatacenters:";
        _scratch.WriteExactly("prod.yml", File.ReadAllText(_scratch["prod.yml"]).Replace("datacenters:", Allowed));
        Assert.Equal(0, Launch("prepare", "prod.yml").ExitCode);
        Assert.DoesNotContain("other", File.ReadAllText(_scratch["hosts.json"]));
        Assert.DoesNotContain("unused-suppression", Launch("lint", "prod.yml").Out);
    }

    [ConditionalTheory("ansible-inventory", "git")]
    [InlineData(".gitignore", "")]
    [InlineData(".gitattributes", " filter=git-crypt")]
    public void a_variable_that_git_protects_is_exported_only_to_a_protected_file(string file, string attribute)
    {
        Assert.Equal(0, Execute("git", "init", "-q").ExitCode);
        _scratch.Write("group_vars/all.yml", "motto: carpe-diem");
        _scratch.Write(file, $"all.yml{attribute}\n");
        WriteInventory("hosts_from: { file: hosts.json, group: consul_servers, vars: [motto] }");

        Assert.Matches("error encrypted-variable: .* group_vars/all.yml.* `motto`", Launch("prepare", "prod.yml").Out);
        Assert.False(File.Exists(_scratch["hosts.json"]));

        _scratch.Write(file, $"all.yml{attribute}\nhosts.json{attribute}\noutput/**{attribute}\n");
        Assert.Equal(0, Launch("prepare", "prod.yml").ExitCode);

        // The export remembers the origin.
        _scratch.Write(file, "");
        Assert.Contains("error encrypted-variable", Launch("lint", "prod.yml").Out);
    }

    [ConditionalFact("ansible-inventory", "git")]
    public void an_address_may_come_from_an_ignored_file()
    {
        Assert.Equal(0, Execute("git", "init", "-q").ExitCode);
        _scratch.Write("host_vars/s1.yml", "{ lan: 192.0.2.1, ansible_host: '{{ lan }}' }");
        _scratch.Write(".gitignore", "host_vars\n");
        WriteInventory("hosts_from: { file: hosts.json, group: consul_servers }");

        var ran = Launch("prepare", "prod.yml");
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
    }

    [ConditionalFact(Playbook)]
    public void a_rejected_key_suggests_ssh_add_and_does_not_blame_a_tested_ansible()
    {
        PretendVersion($"{AnsibleVersion.NewestTested}.9");
        var error = Launch("status", "prod.yml").Error;
        Assert.Contains("run `ssh-add` first", error);
        Assert.DoesNotContain("pipx", error);
    }

    [ConditionalFact(Playbook, "ansible-inventory")]
    public void each_kind_of_failure_names_a_newer_ansible_once()
    {
        var next = $"2.{AnsibleVersion.NewestTested.Minor + 1}";
        PretendVersion(next + ".0b1");
        AssertAdvice(Launch("status", "prod.yml"));

        BeforeEachAction("self._templar = None");
        AssertAdvice(Launch("status", "prod.yml"));
        Assert.Equal(0, Launch("build", "prod.yml").ExitCode);
        var playbook = Execute(Playbook, "-i", "hosts.ini", "output/prod/deploy/site.yml");
        Assert.Contains($"'ansible-core<{next}'", playbook.Out + playbook.Error);

        _scratch.Write("hosts.ini", "[broken");
        WriteInventory("hosts_from: { file: hosts.json, group: consul_servers }");
        AssertAdvice(Launch("prepare", "prod.yml"));

        void AssertAdvice(ProgramResult ran)
        {
            var advice = $"You have ansible-core {next}.0b1, .* pipx install --force 'ansible-core<{next}'";
            Assert.True(ran.ExitCode == 1 && Regex.Count(ran.Error, advice) == 1, ran.Out + ran.Error);
        }
    }

    private void WriteInventory(string servers) =>
        _scratch.Write(
            "prod.yml",
            $$"""
            consul: { version: 1.22.7 }
            deploy: { ansible_inventory: hosts.ini, vendor: true }
            datacenters: { dc1: { servers: { {{servers}} } } }
            """
        );

    private void PretendVersion(string version) =>
        _scratch.Write("modules/sitecustomize.py", $"from ansible import release\nrelease.__version__ = '{version}'");

    private void BeforeEachAction(string statement) =>
        PatchAnsible(
            $"""
            from ansible.plugins.action import ActionBase
            def run(self, *args, original=ActionBase.run, **kwargs):
                {statement}
                return original(self, *args, **kwargs)
            ActionBase.run = run
            """
        );

    /// <summary>Lets Ansible run this Python code when it loads its plugins for variables.</summary>
    private void PatchAnsible(string code) =>
        _scratch.Write(
            ".ansible/plugins/vars/patch.py",
            $"""
            {code}
            from ansible.plugins.vars import BaseVarsPlugin
            class VarsModule(BaseVarsPlugin):
                def get_vars(self, *args, **kwargs):
                    return dict()
            """
        );

    private ProgramResult Launch(params string[] arguments) => Execute([.. Tool.Program, .. arguments]);

    private ProgramResult Execute(params string[] command) =>
        Run.Program(
            command[0],
            command[1..],
            directory: _scratch.Path,
            environment:
            [
                ("HOME", _scratch.Path),
                ("LC_ALL", "C.UTF-8"),
                ("PATH", $"{_scratch["bin"]}:{DeclaredProgramsAttribute.SearchPath}"),
                ("PYTHONPATH", _scratch["modules"]),
            ]
        );
}
