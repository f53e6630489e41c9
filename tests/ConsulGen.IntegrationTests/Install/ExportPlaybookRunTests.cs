using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Tests.Install;

/// <summary>
/// The real playbook of an export, on this machine. A stand-in for each <c>install.sh</c> notes its calls. The lab's
/// <c>readme.sh</c> runs the real ones.
/// </summary>
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
public sealed class ExportPlaybookRunTests : IDisposable
{
    private const string Playbook = "ansible-playbook";

    /// <summary>From <c>.ci/install</c>. It has the templating that came with 2.19.</summary>
    private const string RecentPlaybook = "ansible-playbook-2.20";

    private const string Inventory = """
        name: prod
        consul: { version: 2.1.1 }
        acl: false
        lint: { ignore: { single-server: a test } }
        config_entries: [{ kind: service-defaults, name: web, protocol: http }]
        datacenters:
          dc1:
            servers: { hosts: { consul1: { address: 10.0.0.1 } } }
            clients:
              hosts:
                "web[1:8]": { address: "10.0.1.[1:8]" }
                cache1: { address: 10.0.1.9 }
                cache2:
                  address: 10.0.1.9
                  port_offset: 10000
                  consul: { config_dir: /etc/consul2.d, unit: consul2 }
                  agent: { data_dir: /opt/consul2 }

        """;

    /// <summary>It knows machines by name, with a domain and by address, and has an alias and a stranger.</summary>
    private const string TeamHosts = """
        db1 ansible_host=10.0.9.1
        other-name-of-web1 ansible_host=10.0.1.1
        consul1.example.org
        [frontends]
        web1 ansible_host=10.0.1.1
        web[2:8]
        [caches]
        redis ansible_host=10.0.1.9

        """;

    private const string StandIn = """
        host=${0%/*} host=${host##*/}
        echo "$host $*" >>"$HOME/calls"
        if [[ $1 == check ]]; then [[ -e $HOME/$host.same ]] || exit 3; exit; fi
        [[ ! -e $HOME/$host.error || $* == *--retry* ]] || { cat "$HOME/$host.error" >&2; exit 1; }
        """;

    private readonly ScratchDirectory _directory = new();

    public ExportPlaybookRunTests()
    {
        _directory.Write("hosts.ini", TeamHosts);
        // By default, Ansible looks for a result 1,000 times a second, which takes the processor from other tests.
        _directory.Write("ansible.cfg", "[defaults]\ninternal_poll_interval = 0.02\n");
        Build(Inventory);
        Export();
    }

    public void Dispose() => _directory.Dispose();

    [ConditionalTheory(Needs.LinuxHost, Playbook, RecentPlaybook)]
    [InlineData(Playbook)]
    [InlineData(RecentPlaybook)]
    public void it_changes_the_hosts_that_differ_in_order_and_then_names_apply(string program)
    {
        foreach (var host in (string[])["web2", "web3", "web4", "web5", "web6", "web7", "cache1"])
            _directory.Write($"{host}.same", "");

        var ran = Play(program);

        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        Assert.Equal(11, ListCalls("check").Count);
        Assert.Equal(["consul1", "cache2", "web1", "web8"], ListCalls("apply"));
        Assert.DoesNotMatch("(db1|other-name-of-web1) +:.*changed=[1-9]", ran.Out);
        Assert.Matches("(?m)^web1 +:.*changed=2", ran.Out);
        Assert.Contains("run: consulgen apply ", ran.Out);
        Assert.Empty(Directory.GetDirectories(_directory["tmp"], "tmp.*"));
    }

    [ConditionalTheory(Needs.LinuxHost, Playbook)]
    [InlineData("consul*", "consul1")]
    [InlineData("web1:!consul*", "web1")]
    [InlineData("c*:!consul*", "cache1 cache2")]
    [InlineData("frontends:&*8", "web8")]
    [InlineData("db1", "")]
    public void a_limit_selects_the_hosts_that_it_names(string limit, string expected)
    {
        var ran = Play(Playbook, "--limit", limit);

        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        Assert.Equal(expected, string.Join(' ', ListCalls("apply")));
    }

    [ConditionalTheory(Needs.LinuxHost, Playbook, RecentPlaybook)]
    [InlineData(Playbook, "web2", "web1,web2,web3,web4", "web1 web2")]
    [InlineData(RecentPlaybook, "web2", "web1,web2,web3,web4", "web1 web2")]
    [InlineData(Playbook, "cache1", "caches:web1", "cache1")]
    [InlineData(Playbook, "consul1", "all", "consul1")]
    public void nothing_starts_after_a_failure(string program, string failing, string limit, string expected)
    {
        _directory.Write($"{failing}.error", "The port is in use.");

        var ran = Play(program, "--limit", limit);

        Assert.NotEqual(0, ran.ExitCode);
        Assert.Contains("The port is in use.", ran.Out);
        Assert.Equal(expected, string.Join(' ', ListCalls("apply")));
    }

    [ConditionalFact(Needs.LinuxHost, Playbook)]
    public void no_host_waits_in_a_batch_that_has_failed()
    {
        _directory.Write("web2.error", "The port is in use.");

        Play(Playbook, "--limit", "web1,web2,web3,web4,web5", "--forks", "2", "-e", "consulgen_parallel=10");

        Assert.Equal(["web1", "web2", "web3"], ListCalls("apply").Order());
    }

    [ConditionalFact(Needs.LinuxHost, Playbook)]
    public void a_rollback_names_the_variable_that_tries_again()
    {
        _directory.Write("web1.error", "If you have repaired this host instead, add --retry.");

        var variable = Regex.Match(Play(Playbook, "--limit", "web1").Out, "-e (consulgen_[a-z_]+=[a-z]+)").Groups[1];

        Assert.Equal(0, Play(Playbook, "--limit", "web1", "-e", variable.Value).ExitCode);
        Assert.Equal("web1 apply --restart-in-turn --retry", File.ReadLines(_directory["calls"]).Last());
    }

    [ConditionalTheory(Needs.LinuxHost, Playbook, RecentPlaybook)]
    [InlineData(Playbook, "db9 ansible_host=10.0.1.2", "different machines: web2, db9")]
    [InlineData(RecentPlaybook, "db9 ansible_host=10.0.1.2", "different machines: web2, db9")]
    [InlineData(Playbook, "far ansible_host=10.0.1.9 ansible_ssh_common_args='-J b'", "different machines: ")]
    [InlineData(Playbook, "consul1.example.net", "different machines: consul1.example.")]
    public void an_unclear_machine_gets_no_secrets(string program, string line, string error)
    {
        _directory.Write("hosts.ini", TeamHosts + line);

        AssertRefused(Play(program), error);
    }

    [ConditionalFact(Needs.LinuxHost, Playbook)]
    public void two_machines_never_go_to_one_host()
    {
        _directory.Write("hosts.ini", "web2 ansible_host=10.0.1.3");

        AssertRefused(Play(Playbook, "--limit", "web2"), "both match web2");
    }

    [ConditionalFact(Needs.LinuxHost, Playbook)]
    public void ansible_name_settles_a_conflict()
    {
        _directory.Write("hosts.ini", "consul1\nright\nwrong ansible_host=10.0.0.1");
        Build(Inventory.Replace("10.0.0.1 }", "10.0.0.1, ansible_name: right }"));
        Directory.Delete(_directory["export"], recursive: true);
        Export();

        var ran = Play(Playbook, "--limit", "all");

        Assert.Equal(["consul1"], ListCalls("apply"));
        Assert.Matches("right +:.*changed=2", ran.Out);
    }

    [ConditionalTheory(Needs.LinuxHost, Playbook, RecentPlaybook)]
    [InlineData(Playbook)]
    [InlineData(RecentPlaybook)]
    public void an_export_is_refused_while_its_bundle_differs(string program)
    {
        Build(Inventory + "agent: { log_level: warn }");
        AssertRefused(Play(program), "has changed since this export");

        Directory.Delete(_directory["output"], recursive: true);
        Assert.Equal(0, Play(program, "--limit", "web1", "--check").ExitCode);
        Assert.Equal(["web1 check"], File.ReadAllLines(_directory["calls"]));
    }

    [ConditionalFact(Needs.LinuxHost, Playbook)]
    public void an_export_of_one_host_leaves_the_others_refused()
    {
        Build(Inventory + "agent: { log_level: warn }\ndeploy: { hosts: external, api: 'http://127.0.0.1:8500' }");
        Directory.Delete(_directory["export/web1"], recursive: true);
        Assert.Contains(" --limit web1 ", Export("web1"));

        AssertRefused(Play(Playbook), "The files of web2 are from an older export");
        Assert.Equal(0, Play(Playbook, "--limit", "web1").ExitCode);
    }

    [ConditionalFact(Needs.LinuxHost, Playbook)]
    public void the_next_step_uses_the_teams_own_ansible_inventory()
    {
        var own = _directory.Write("own.ini", "web1 ansible_port=2222\n");
        Build(Inventory + "deploy: { hosts: external, api: 'http://127.0.0.1:8500', ansible_inventory: own.ini }");
        Directory.Delete(_directory["export"], recursive: true);

        Assert.Contains($"ansible-playbook -i {own} {_directory["export/install.yml"]}", Export());
        var readme = File.ReadAllText(_directory["output/prod/README.md"]);
        Assert.Contains("\nansible-playbook -i own.ini export/install.yml", readme);
    }

    private void AssertRefused(ProgramResult ran, string error)
    {
        Assert.Contains(error, ran.Out);
        Assert.NotEqual(0, ran.ExitCode);
        Assert.False(File.Exists(_directory["calls"]));
    }

    private void Build(string inventory)
    {
        var ran = Tool.Run("build", _directory.Write("prod.yml", inventory), "-o", _directory["output"]);
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
    }

    private string Export(params string[] hosts)
    {
        string[] directories = ["-o", _directory["export"], "--bundles", _directory["output"]];
        var ran = Tool.Run(["export", _directory["prod.yml"], .. hosts, .. directories]);
        Assert.True(ran.ExitCode == 0, ran.Error);
        foreach (var script in Directory.GetFiles(_directory["export"], "install.sh", SearchOption.AllDirectories))
            File.WriteAllText(script, StandIn);
        return ran.Error;
    }

    private ProgramResult Play(string program, params string[] options) =>
        Run.Program(
            program,
            [
                "-i",
                "hosts.ini",
                "-e",
                "ansible_connection=local ansible_become=false ansible_python_interpreter={{ansible_playbook_python}}",
                "export/install.yml",
                .. options,
            ],
            directory: _directory.Path,
            minutes: 5,
            environment:
            [
                ("HOME", _directory.Path),
                ("TMPDIR", Directory.CreateDirectory(_directory["tmp"]).FullName),
                ("LC_ALL", "C.UTF-8"),
                ("ANSIBLE_PIPELINING", "1"),
            ]
        );

    /// <summary>The hosts on which <c>install.sh</c> has run this subcommand, in order.</summary>
    private List<string> ListCalls(string subcommand)
    {
        var calls = File.Exists(_directory["calls"]) ? File.ReadAllLines(_directory["calls"]) : [];
        return [.. calls.Select(call => call.Split(' ')).Where(call => call[1] == subcommand).Select(call => call[0])];
    }
}
