using System.Diagnostics.CodeAnalysis;
using System.Runtime.Versioning;

namespace ConsulGen.Tests.Commands;

/// <summary>
/// <c>consulgen</c> with the real engine, on the hosts of the simulator. <c>simulator/playbook.py</c> stands in for
/// <c>ansible-playbook</c>. The lab's scenarios use the real one.
/// </summary>
[SupportedOSPlatform("linux")]
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
[Trait("Category", "Process")]
public sealed class LauncherTests : IDisposable
{
    private const string Inventory = """
        consul: { version: 1.21.4 }
        gossip: {}
        tls: {}
        acl: {}
        backup: { every: 1h }
        agent:
          log_level: INFO
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } } }

        """;

    private const string Vendored = "deploy: { vendor: true }\n" + Inventory;

    private const string SecondDatacenter = """
          dc2:
            servers: { hosts: { far1: { address: 10.2.0.1 } } }

        """;

    private const string Wrapper = "mkdir -p tmp && PATH=$PWD/bin:$PATH TMPDIR=$PWD/tmp exec \"$@\"";

    private readonly ScratchDirectory _scratch = new();

    public LauncherTests() => _scratch.Write("prod.yml", Inventory);

    public void Dispose() => _scratch.Dispose();

    [ConditionalFact("python3")]
    public void a_first_start_saves_its_files_and_a_second_run_changes_none()
    {
        var first = Start();
        Assert.Contains("prod is up to date. Commit output/prod. Back up secrets/prod.\n", first.Error);
        Assert.EndsWith("run: consulgen exec prod.yml -- consul members\n", first.Error);
        Assert.EndsWith("prod is up to date.\n", Succeeds(Apply("--yes", "--locked", "--prune", "")).Error);
    }

    [ConditionalFact("python3", "script")]
    public void the_readme_shows_what_a_first_start_prints_on_a_terminal()
    {
        const string OnTerminal = """echo y | NO_COLOR=1 SHELL=/bin/sh script -qec "$*" /dev/null""";
        Succeeds(Launch(["init"]));

        var screen = Succeeds(Execute(["sh", "-c", OnTerminal, "sh", Tool.Command, "apply inventory.yml"], [])).Out;

        // The terminal may have echoed the answer before the question.
        var lines = Regex.Replace(screen, @"\[y/N\] y?", "[y/N] y\n").Replace('\r', '\n');
        DocPage.CheckExcerpt("README.md", "consulgen apply inventory.yml", lines);
    }

    [ConditionalTheory("python3")]
    [InlineData("--check", 1, "Out of date: output/prod, secrets/prod.")]
    [InlineData("--diff", 2, "confirmation. To apply these changes, add --yes --new-cluster")]
    [InlineData("--yes", 1, "consulgen secrets prod.yml --new-cluster")]
    [InlineData("--locked", 1, "Run `consulgen prepare prod.yml`")]
    [InlineData("-- --no-such-option", 1, "Nothing was changed.\nusage:")]
    public void writes_nothing_without_a_confirmation(string options, int exitCode, string message)
    {
        var ran = Apply(options.Split(' '));
        Assert.Contains(message, ran.Error);
        Assert.Equal(exitCode, ran.ExitCode);
        Assert.False(Path.Exists(_scratch["output"]) || Path.Exists(_scratch["secrets"]));
        Assert.Empty(Directory.GetDirectories(_scratch["tmp"], "consulgen-*"));
    }

    [ConditionalFact("python3")]
    public void new_secrets_reach_no_disk_before_the_confirmation()
    {
        Apply("--check");
        Assert.Contains("contract.json", Read("temporary-files"));
        Assert.DoesNotMatch(@"\.key|\.pem|\.token|tokens\.json", Read("temporary-files"));
    }

    [ConditionalFact("python3")]
    public void no_command_deploys_a_blocked_change_until_its_risk_is_accepted()
    {
        _scratch.Write("prod.yml", Vendored);
        Start();
        Edit("log_level: INFO", "domain: corp");

        Fails(Apply("--yes"), "error dns-domain-changed");
        Fails(Run("restore", "--yes", "--accept", "data-lost"), "Blocked: ", "--accept dns-domain-changed.");
        Assert.DoesNotContain("corp", Read("output/prod/deploy/source.json"));
        Succeeds(Run("prepare"));
        Assert.Contains("consulgen_approval", Playbook().Out);
        Assert.Empty(ListHostsWith("corp"));

        Succeeds(Apply("--yes", "--accept", "dns-domain-changed"));
        Assert.Equal("s1 s2 s3 web1 web2", ListHostsWith("corp"));
    }

    [ConditionalFact("python3")]
    public void only_apply_calls_a_change_safe_because_a_restore_also_loses_data()
    {
        Start();
        Edit("INFO", "WARN");

        Assert.Contains("Safe.\n", Apply("--check").Out);
        var restore = Run("restore").Out;
        Assert.Contains("log_level", restore);
        Assert.DoesNotContain("Safe.", restore);
    }

    [ConditionalFact("python3")]
    public void the_playbook_needs_the_approval_that_plan_prints_for_exactly_this_change()
    {
        _scratch.Write("prod.yml", Vendored);
        Start();
        _scratch.Write("old.yml", Vendored);
        Edit("INFO", "WARN");
        var approval = Regex.Match(Launch(["plan", "old.yml", "prod.yml"]).Out, @"consulgen_approval=\w+").Value;
        Assert.NotEmpty(approval);

        Edit("WARN", "DEBUG");
        Succeeds(Run("prepare"));
        Assert.Contains("Nothing was changed", Playbook("-e", approval).Out);

        Edit("DEBUG", "WARN");
        Succeeds(Run("prepare"));
        Succeeds(Playbook("-e", approval));
        Assert.Equal("s1 s2 s3 web1 web2", ListHostsWith("WARN"));
    }

    [ConditionalFact("python3")]
    public void a_cluster_whose_first_start_missed_a_client_knows_its_inventory()
    {
        Apply("--check");
        Hosts("story.world.connect('10.0.1.1').has_ssh = False");
        Fails(Apply("--yes", "--new-cluster"), "is unreachable");
        Hosts("story.heal()");
        Edit("log_level: INFO", "domain: corp");

        Fails(Apply("--yes"), "error dns-domain-changed");
    }

    [ConditionalFact("python3")]
    public void a_cluster_without_a_record_of_its_inventory_changes_only_if_you_accept_that()
    {
        Start();
        Hosts("for machine in story.world.machines.values(): machine.state = {}");
        Edit("log_level: INFO", "domain: corp");

        Fails(Apply("--yes", "--accept", "state-lost"), "--accept unknown-inventory");
        Assert.Empty(ListHostsWith("corp"));
        Succeeds(Apply("--yes", "--accept=state-lost", "--accept", "unknown-inventory"));
    }

    [ConditionalFact("python3")]
    public void a_limited_run_keeps_the_records_of_a_separate_cluster()
    {
        _scratch.Write("prod.yml", "federation: none\n" + Inventory + SecondDatacenter);
        Start();
        Edit("INFO", "WARN");
        Fails(Apply("--yes", "--limit", "clients:!wbe2"), "matches no host or group");
        Succeeds(Apply("--yes", "--limit", "clients:&dc1/web1"));
        Edit(SecondDatacenter, "");

        Fails(Apply("--yes"), "--prune far1");
    }

    [ConditionalFact("python3")]
    public void the_last_line_is_true_with_options_for_ansible()
    {
        Start();
        Edit("INFO", "WARN");

        var check = Fails(Apply("--yes", "--", "--check"), "from the bundle. Nothing was changed.");
        Assert.DoesNotContain("is up to date", check.Error);
        Assert.DoesNotContain("WARN", Read("output/prod/hosts/dc1/web1/rootfs/etc/consul.d/consul.hcl"));

        var limited = Succeeds(Apply("--yes", "--", "--limit", "web1"));
        Assert.Contains("The selected hosts of prod are up to date.", limited.Error);
        Assert.DoesNotContain("web2", limited.Out);
        Assert.Equal("web1", ListHostsWith("WARN"));
    }

    [ConditionalFact("python3")]
    public void a_planned_change_hides_no_drift()
    {
        Start();
        Hosts("story.fail('stopped', 's3'); story.wait(10)");
        Edit("INFO", "WARN");

        Fails(Apply("--check"), "repair (start): consul is stopped", "s3 has the status failed");
    }

    [ConditionalFact("python3")]
    public void a_token_stays_while_an_unreachable_host_may_use_it()
    {
        Start();
        Hosts("story.fail('unreachable', 'web1')");
        Succeeds(Launch(["secrets", "prod.yml", "--rotate", "tokens.json"]));
        Succeeds(Launch(["secrets", "prod.yml", "--drop-previous", "tokens.json"]));

        var ran = Fails(Apply("--yes"), "--accept old-machines-fail", "Nothing was changed");
        Assert.DoesNotContain("deleted token", ran.Error);
    }

    [ConditionalTheory("python3")]
    [InlineData("wan", "agent:\n  primary_datacenter: dc1")]
    [InlineData("peering", "agent:")]
    public void each_datacenter_is_planned_from_the_inventory_that_it_runs(string federation, string agent)
    {
        Edit("agent:", agent);
        Edit("datacenters:\n", $"federation: {federation}\ndatacenters:\n{SecondDatacenter}");
        Start();
        foreach (var (old, next) in new[] { (1, 4), (2, 5), (3, 6) })
        {
            var (from, to) = ($"[{old}:{next - 1}]", $"[{old + 1}:{next}]");
            Edit($"s{from}\": {{ address: \"10.0.0.{from}", $"s{to}\": {{ address: \"10.0.0.{to}");
            Succeeds(Apply("--yes", "--datacenter", "dc1", "--prune", $"s{old}"));
        }

        Edit("INFO", "WARN");
        var full = Succeeds(Apply("--yes"));
        Assert.DoesNotContain("s1", full.Out);
        Assert.Equal("far1 s4 s5 s6 web1 web2", string.Join(' ', ListHostsWith("WARN").Split(' ').Order()));
    }

    [ConditionalFact("python3")]
    public void a_datacenter_that_was_added_alone_is_unknown_to_the_inventory_of_the_others()
    {
        Edit("log_level", "primary_datacenter: dc1\n  log_level");
        Edit("acl: {}\n", "");
        Start();
        Edit("datacenters:\n", $"datacenters:\n{SecondDatacenter}");
        Edit("servers: { hosts: { far1", "servers: { apps: { tool: { user: root } }, hosts: { far1");
        Succeeds(Apply("--yes", "--new-cluster", "--datacenter", "dc2"));
        Succeeds(Apply("--yes"));
    }

    [ConditionalFact("python3")]
    public void many_objects_of_a_type_share_a_line_without_diff()
    {
        Start();
        var keys = Enumerable.Range(1, 30).Select(number => $"app/key{number}: value{number}");
        Edit("gossip:", $"kv: {{ {string.Join(", ", keys)} }}\ngossip:");
        Assert.Contains("value17", Apply("--check", "--diff").Out);
        var shown = Succeeds(Apply("--yes")).Out;
        Assert.Matches(@"\+ key app/key.* 30 in all\. Add --diff", shown);
        Assert.DoesNotContain("value17", shown);

        Hosts("store = story.world.datacenters['dc1'].log.store; [store.kv.pop(f'app/key{n}') for n in range(1, 9)]");
        Assert.Matches(@"~ missing key app/key\[1:8\] +8 in all", Apply("--check").Out);
    }

    [ConditionalFact("python3")]
    public void each_role_of_each_datacenter_has_a_canary()
    {
        _scratch.Write("prod.yml", Inventory + SecondDatacenter);
        Edit("log_level", "primary_datacenter: dc1\n  log_level");
        Start();
        Edit("INFO", "WARN");

        var batches = Regex.Matches(Apply("--check").Out, @"\d\. Reload (.*)").Select(match => match.Groups[1].Value);
        Assert.Equal(["s1", "web1", "s2, s3, web2", "far1"], batches);
    }

    [ConditionalFact("python3")]
    public void status_says_unknown_if_it_reaches_no_server()
    {
        Start();
        Hosts("for name in ('s1', 's2', 's3'): story.fail('unreachable', name)");

        var ran = Fails(Run("status"), "leader          unknown", "last backup     unknown");
        Assert.DoesNotMatch("recover|no leader|Nothing was deployed|has a backup", ran.Out + ran.Error);
    }

    [ConditionalFact("python3")]
    public void each_unconfirmed_removal_is_refused_before_the_first_change()
    {
        _scratch.Write("prod.yml", Inventory + "config_entries: [{ kind: service-defaults, name: web }]\n");
        Start();
        _scratch.Write("prod.yml", Inventory.Replace("[1:2]", "[1:1]", StringComparison.Ordinal));

        Fails(Apply("--yes", "--prune", "web2"), "entry:service-defaults/web", "Nothing was changed");
        Fails(Apply("--yes", "--limit", "web1", "--prune", "entry:service-defaults/web"), "removes nothing");
        Assert.DoesNotMatch("deleted|removed", Apply("--check", "--limit", "web1").Out);
        Assert.Contains("web2", ListHostsWith("INFO"));

        Assert.Single(Regex.Matches(Apply("--check").Out, "service-defaults.web"));
        Succeeds(Apply("--yes", "--prune-all"));
        Assert.Equal("s1 s2 s3 web1", ListHostsWith("INFO"));
    }

    [ConditionalFact("python3")]
    public void shows_the_warnings_that_the_deployed_inventory_lacks()
    {
        Start();
        _scratch.Write("prod.yml", Inventory.Replace("  log_level:", "  log_rotate_bytes: 1000\n  log_level:"));
        var first = Succeeds(Apply("--yes"));
        Assert.Contains("Warning: ", first.Out);
        Assert.Contains("warning ignored-agent-key", first.Out);

        Edit("INFO", "WARN");
        Assert.DoesNotContain("warning", Succeeds(Apply("--yes")).Out);
    }

    [ConditionalFact("python3")]
    public void says_that_an_upgrade_is_irreversible()
    {
        Edit("1.21.4", "1.20.2");
        Start();
        Edit("1.20.2", "1.21.4");

        Fails(Apply("--check"), "can't roll this back");
    }

    [ConditionalFact("python3")]
    public void mentions_missing_secrets_only_if_the_engine_has_rejected_the_new_ones()
    {
        Start();
        Directory.Delete(_scratch["secrets"], recursive: true);
        Fails(Apply("--yes", "--new-cluster"), "restore its secrets");

        Hosts("for machine in story.world.machines.values(): machine.has_ssh = False");
        Assert.DoesNotContain("restore its secrets", Apply("--yes", "--new-cluster").Error);
    }

    [ConditionalTheory("python3")]
    [InlineData("SIGINT")]
    [InlineData("SIGHUP")]
    public void a_signal_stops_the_run_after_the_current_step_and_leaves_nothing_behind(string signal)
    {
        var ran = Launch(["apply", "prod.yml", "--yes", "--new-cluster"], ("SIGNAL", signal));

        Fails(ran, "The run was interrupted");
        Assert.Empty(Directory.GetDirectories(_scratch["tmp"], "consulgen-*"));
        Succeeds(Apply("--yes"));
    }

    [ConditionalFact("python3")]
    public void a_tilde_in_the_paths_of_deploy_is_the_home_directory()
    {
        _scratch.Write("home/hosts.ini", "");
        _scratch.Write("prod.yml", Inventory + "deploy: { secrets: ~/keys, ansible_inventory: ~/hosts.ini }\n");

        Succeeds(Launch(["apply", "prod.yml", "--yes", "--new-cluster"], ("HOME", _scratch["home"])));
        Assert.NotEmpty(Read("home/keys/gossip.key"));
        Assert.False(Path.Exists(_scratch["~"]));
    }

    [ConditionalFact("python3", "git")]
    public void the_history_has_the_commit_and_the_changed_keys_of_each_run()
    {
        const string Commit = "git init -q && git add -A && git -c user.name=a -c user.email=a@b commit -qm one";
        _scratch.Write(".gitignore", "*\n!prod.yml\n");
        var head = Succeeds(Execute(["sh", "-c", Commit + " && git rev-parse HEAD"], [])).Out[..10];
        Start();
        Edit("INFO", "DEBUG");
        Succeeds(Apply("--yes"));

        var lines = Succeeds(Run("status", "--history")).Out.Split('\n');

        Assert.Matches($@"  apply  succeeded  \S+@\S+  {head}\z", lines[0]);
        Assert.EndsWith($"{head} with uncommitted changes", lines[2]);
        Assert.EndsWith(": log_level", lines[3]);
        Assert.Contains("\"is_clean\": false", Succeeds(Run("status", "--history", "--format", "json")).Out);
    }

    [ConditionalFact("python3")]
    public void servers_that_share_a_machine_count_together_for_a_reboot()
    {
        _scratch.Write(
            "prod.yml",
            """
            consul: { version: 1.21.4, config_dir: "/etc/consul-${index}.d", unit: "consul-${index}" }
            agent: { data_dir: "/opt/consul-${index}" }
            datacenters:
              dc1:
                servers:
                  hosts:
                    s1: { address: 10.0.0.1 }
                    s2: { address: 10.0.0.1, port_offset: 10000 }
                    s3: { address: 10.0.0.3 }
            """
        );
        Start();

        Assert.Contains("add --yes. Nothing was changed", Run("restart").Error);
        Assert.Contains("3 hosts restarted", Succeeds(Run("restart", "--yes")).Error);
        var refused = Run("restart", "--reboot", "--yes", "--color", "always");
        Fails(refused, "\u001b[31;1mError:\u001b[0m s1, s2 share a machine", "reboot it yourself");
        Fails(Run("restart", "--reboot", "--yes", "--accept", "outage"), "would lose its quorum");
    }

    [Theory]
    [InlineData(typeof(ApplyOptions))]
    [InlineData(typeof(RestoreOptions))]
    public void each_command_that_installs_consul_passes_on_where_it_comes_from(Type type)
    {
        var options = (InstallOptions)Activator.CreateInstance(type)!;
        (options.Binaries, options.Mirror) = ("consul", "https://mirror.example.org");
        var variables = options.ListVariables().ToDictionary(v => v.Name, v => $"{v.Value}");
        Assert.Equal((options.Binaries, options.Mirror), (variables["binaries"], variables["mirror"]));
    }

    /// <summary>Only on Linux does a test get a <c>PATH</c> without the machine's Ansible.</summary>
    [ConditionalFact(Needs.Linux)]
    public void says_that_ansible_is_missing()
    {
        var ran = Execute([.. Tool.Program, "apply", "prod.yml", "--yes", "--new-cluster"], []);
        Assert.Equal(2, ran.ExitCode);
        Assert.Contains("ansible-playbook is not in the PATH. Install", ran.Error, StringComparison.Ordinal);
    }

    [ConditionalFact(Needs.Engine)]
    public void the_examples_of_help_get_as_far_as_their_inventory()
    {
        var launchers = AllCommands.Options.Where(options => options.IsAssignableTo(typeof(LauncherOptions)));
        Assert.All(ProgramUsage.FromOptions(launchers).Commands.SelectMany(command => command.Examples), example =>
            Assert.Matches(@"\Aconsulgen: [^\n]*\w+\.yml", Tool.Run(example.Split(' ')[1..]).Error)
        );
    }

    [ConditionalFact("ansible-inventory", "ansible-vault")]
    public void prepare_exports_only_what_the_inventory_uses_and_encrypts_with_the_password_of_ansible()
    {
        _scratch.Write("ansible.cfg", "[defaults]\nvault_password_file = password\n");
        _scratch.Write("password", "correct horse\n");
        _scratch.Write("hosts.ini", "[consul]\ns1 ansible_host=10.0.0.1 rack=a password=s3cr3t\n[db]\ndb1\n");
        _scratch.Write(
            "prod.yml",
            """
            consul: { version: 2.1.0 }
            gossip: {}
            deploy: { ansible_inventory: hosts.ini }
            datacenters: { dc1: { servers: { hosts_from: { file: prod.json, group: consul, zone: rack } } } }
            """
        );

        var ran = Launch(["prepare", "prod.yml", "--new-cluster"]);

        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        var export = Read("prod.json");
        var variables = JsonNode.Parse(export)!["_meta"]!["hostvars"]!;
        Assert.Equal("""{"s1":{"ansible_host":"10.0.0.1","rack":"a"}}""", variables.ToJsonString());
        Assert.DoesNotContain("db1", export, StringComparison.Ordinal);
        Assert.Equal(0, Launch(["build", "prod.yml", "--check"]).ExitCode);
        Assert.StartsWith("$ANSIBLE_VAULT", Read("secrets/prod/gossip.key"), StringComparison.Ordinal);
        Assert.Matches(@"\A[\w+/]{43}=\n\z", Launch(["secrets", "prod.yml", "--show", "gossip.key"]).Out);
        _scratch.Write("password", "wrong\n");
        var refused = Launch(["prepare", "prod.yml"]);
        Assert.Contains("Can't decrypt secrets/prod/gossip.key", refused.Error, StringComparison.Ordinal);
    }

    private static ProgramResult Succeeds(ProgramResult ran)
    {
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        return ran;
    }

    private static ProgramResult Fails(ProgramResult ran, params string[] texts)
    {
        var output = ran.Out + ran.Error;
        Assert.True(ran.ExitCode == 1 && texts.All(output.Contains), $"Exit code {ran.ExitCode}:\n{output}");
        return ran;
    }

    private string Read(string path) => File.ReadAllText(_scratch[path]);

    private void Edit(string old, string next) =>
        _scratch.Write("prod.yml", Read("prod.yml").Replace(old, next, StringComparison.Ordinal));

    private ProgramResult Start() => Succeeds(Apply("--yes", "--new-cluster"));

    private ProgramResult Apply(params string[] options) => Run("apply", options);

    private ProgramResult Run(string command, params string[] options) => Launch([command, "prod.yml", .. options]);

    private ProgramResult Playbook(params string[] options) =>
        Execute(
            ["ansible-playbook", "output/prod/deploy/site.yml", "-e", "consulgen_secrets=secrets/prod", .. options],
            []
        );

    /// <summary>Runs Python code on the simulator's hosts, and returns what it prints.</summary>
    private string Hosts(string code) => Succeeds(Execute(["ansible-playbook", "--hosts", code], [])).Out.Trim();

    /// <summary>The names of the hosts whose configuration of Consul has this text.</summary>
    private string ListHostsWith(string text) => Hosts($"print(*story.list_hosts_with(b'{text}'))");

    private ProgramResult Launch(string[] arguments, params (string, string)[] environment)
    {
        const string Script = "#!/bin/sh\nexec python3 -m simulator.playbook \"$@\"\n";
        var script = _scratch.Write("bin/ansible-playbook", Script);
        File.SetUnixFileMode(script, (UnixFileMode)0b111_000_000);
        return Execute([.. Tool.Program, .. arguments], environment);
    }

    private ProgramResult Execute(string[] command, (string, string)[] environment)
    {
        string[] modules = ["src/engine", "tests/engine"];
        return Support.Run.Program(
            "env",
            // Tests that a shell has started in the background would pass on that they ignore these signals.
            [OperatingSystem.IsLinux() ? "--default-signal=INT,HUP" : "--", "sh", "-c", Wrapper, "sh", .. command],
            directory: _scratch.Path,
            environment:
            [
                ("PYTHONPATH", string.Join(':', modules.Select(Repository.PathOf))),
                .. EnginePython.BytecodeVariables,
                .. environment,
            ]
        );
    }
}
