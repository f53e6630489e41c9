using System.Runtime.Versioning;

namespace ConsulGen.Tests.Commands;

/// <summary>
/// What <c>apply</c> does with the engine's messages. A script stands in for <c>ansible-playbook</c>. The lab's
/// scenarios use the real one.
/// </summary>
[SupportedOSPlatform("linux")]
public sealed class LauncherTests : IDisposable
{
    private const string Inventory = """
        consul: { version: 1.21.4 }
        gossip: {}
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }

        """;

    /// <summary>A test appends what the engine says. It notes each answer, and whether the files were saved.</summary>
    private const string Engine = """
        import json, os, signal, socket, sys
        variables = json.load(open(sys.argv[sys.argv.index("-e") + 1][1:]))
        connection = socket.socket(socket.AF_UNIX)
        def send(event, **message):
            connection.sendall(json.dumps({"event": event, **message}).encode() + b"\n")
        def receive():
            answer = connection.recv(100).decode().strip()
            print(answer, os.path.exists("secrets/prod/gossip.key"), file=open("answers", "a"))
        def preview(**message):
            connection.connect(variables["consulgen_launcher"])
            assert os.path.getsize(variables["consulgen_secrets"] + "/gossip.key")
            assert os.path.getsize(variables["consulgen_bundle"] + "/hosts/dc1/s1/install.conf")
            source = open("deployed.json").read() if os.path.exists("deployed.json") else ""
            send("preview", compared=3, source=source, **message)
            receive()

        """;

    private const string Wrapper = "mkdir -p tmp && PATH=$PWD/bin:$PATH TMPDIR=$PWD/tmp exec \"$@\"";
    private const string FirstStart = """preview(steps=["Start dc1"], new_datacenters=["dc1"]); send("result")""";
    private const string Change = """preview(steps=["Restart s1"]); send("result")""";

    private readonly ScratchDirectory _scratch = new();

    public LauncherTests() => _scratch.Write("prod.yml", Inventory);

    public void Dispose() => _scratch.Dispose();

    [ConsumerFact("python3")]
    public void saves_after_the_confirmation_and_before_the_first_change()
    {
        var ran = Apply(FirstStart, "--yes", "--new-cluster");
        Assert.True(ran.ExitCode == 0, ran.Error);
        Assert.Equal("{\"confirmed\":true} True\n", Read("answers"));
        Assert.EndsWith("Commit output/prod. Back up secrets/prod.\n", ran.Error, StringComparison.Ordinal);
        Assert.Equal(0, Apply(FirstStart, "--yes", "--new-cluster", "--locked", "--prune", "").ExitCode);
    }

    [ConsumerTheory("python3")]
    [InlineData(FirstStart, "--check", 1, "Out of date: output/prod, secrets/prod.")]
    [InlineData(FirstStart, "--diff", 2, "confirmation. To apply these changes, add --yes --new-cluster")]
    [InlineData(FirstStart, "--yes", 1, "consulgen secrets prod.yml --new-cluster")]
    [InlineData(FirstStart, "--locked", 1, "Run `consulgen prepare prod.yml`")]
    [InlineData(Change, "--diff", 1, "This cluster already runs, but its secrets aren't in secrets/prod")]
    [InlineData("sys.exit('ERROR! no such thing')", "--diff", 1, "Nothing was changed.\nERROR! no such thing")]
    public void writes_nothing_without_a_confirmation(string engine, string option, int exitCode, string message)
    {
        var ran = Apply(engine, option);
        Assert.Contains(message, ran.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, ran.ExitCode);
        Assert.False(Path.Exists(_scratch["output"]) || Path.Exists(_scratch["secrets"]));
        Assert.Empty(Directory.GetDirectories(_scratch["tmp"], "consulgen-*"));
    }

    [ConsumerFact("python3")]
    public void stops_at_a_plan_that_is_blocked_against_the_deployed_inventory()
    {
        Apply(FirstStart, "--yes", "--new-cluster");
        File.Copy(_scratch["output/prod/deploy/source.json"], _scratch["deployed.json"]);
        _scratch.Write("prod.yml", Inventory.Replace("1.21.4", "1.20.2", StringComparison.Ordinal));

        var blocked = Apply(Change, "--yes");
        Assert.Equal(1, blocked.ExitCode);
        Assert.Contains("error version-downgraded", blocked.Out, StringComparison.Ordinal);
        Assert.EndsWith("{\"confirmed\":false} True\n", Read("answers"), StringComparison.Ordinal);
        Assert.Equal(Read("deployed.json"), Read("output/prod/deploy/source.json"));

        Assert.Equal(0, Apply(Change, "--yes", "--accept", "version-downgraded").ExitCode);
    }

    [ConsumerFact("python3")]
    public void shows_the_warnings_that_the_deployed_inventory_lacks()
    {
        const string Warned = Inventory + "prometheus: { scrape_agents: true }\n";
        Apply(FirstStart, "--yes", "--new-cluster");
        File.Copy(_scratch["output/prod/deploy/source.json"], _scratch["deployed.json"]);
        _scratch.Write("prod.yml", Warned);

        var first = Apply(Change, "--yes");
        Assert.Contains("Read the warnings first.", first.Out, StringComparison.Ordinal);
        Assert.Contains("warning scrape-unreachable-agent", first.Out, StringComparison.Ordinal);

        File.Copy(_scratch["output/prod/deploy/source.json"], _scratch["deployed.json"], overwrite: true);
        _scratch.Write("prod.yml", Warned + "agent: { log_level: WARN }\n");
        Assert.DoesNotContain("warning", Apply(Change, "--yes").Out, StringComparison.Ordinal);
    }

    [ConsumerFact("python3")]
    public void says_that_an_upgrade_is_irreversible()
    {
        _scratch.Write("prod.yml", Inventory.Replace("1.21.4", "1.20.2", StringComparison.Ordinal));
        Apply(FirstStart, "--yes", "--new-cluster");
        File.Copy(_scratch["output/prod/deploy/source.json"], _scratch["deployed.json"]);
        _scratch.Write("prod.yml", Inventory);

        Assert.Contains("can't roll this back", Apply(Change, "--check").Out, StringComparison.Ordinal);
    }

    [ConsumerTheory("python3")]
    [InlineData("These secrets belong to another cluster than s1.", true)]
    [InlineData("s1 is unreachable.", false)]
    public void mentions_missing_secrets_only_if_the_engine_has_rejected_the_new_ones(string error, bool isMentioned)
    {
        var engine = $"""connection.connect(variables["consulgen_launcher"]); send("result", errors=["{error}"])""";
        var ran = Apply(engine, "--yes", "--new-cluster");
        Assert.Equal(isMentioned, ran.Error.Contains("restore its secrets", StringComparison.Ordinal));
    }

    [ConsumerFact("python3")]
    public void lists_an_object_once_that_both_the_plan_and_the_engine_name()
    {
        _scratch.Write("prod.yml", Inventory + "config_entries: [{ kind: service-defaults, name: web }]\n");
        Apply(FirstStart, "--yes", "--new-cluster");
        File.Copy(_scratch["output/prod/deploy/source.json"], _scratch["deployed.json"]);
        _scratch.Write("prod.yml", Inventory);

        var ran = Apply(
            """
            preview(differences=[f"The entry service-defaults/{name} is left over" for name in ("web", "db")])
            send("result")
            """,
            "--check"
        );

        Assert.Single(Regex.Matches(ran.Out, "service-defaults.web"));
        Assert.Contains("service-defaults/db", ran.Out, StringComparison.Ordinal);
    }

    [ConsumerFact("python3")]
    public void the_engine_keeps_its_current_directory_in_the_bundle()
    {
        Apply(FirstStart, "--yes", "--new-cluster");
        _scratch.Write("prod.yml", Inventory + "agent: { log_level: DEBUG }\n");
        const string InBundle = """
            bundle = os.open("output/prod", os.O_RDONLY)
            preview(steps=["Reload s1"]); os.fchdir(bundle); os.getcwd(); send("result")
            """;

        Assert.Equal(0, Apply(InBundle, "--yes").ExitCode);
    }

    [ConsumerFact("python3")]
    public void yes_stops_before_any_change_if_no_removal_is_confirmed()
    {
        const string Removal = """preview(steps=["Reload s1"], prune=["web2"]); send("result")""";
        var ran = Apply(Removal, "--yes", "--new-cluster");
        Assert.Contains("--prune web2", ran.Error, StringComparison.Ordinal);
        Assert.Equal((1, false), (ran.ExitCode, Path.Exists(_scratch["output"])));
    }

    [ConsumerFact("python3")]
    public void ctrl_c_asks_the_engine_to_stop_and_does_not_reach_it()
    {
        const string Interrupted = """
            preview(steps=["Start dc1"], new_datacenters=["dc1"])
            signal.signal(signal.SIGINT, lambda *_: os._exit(9))
            for process in os.getpid(), os.getppid():
                os.kill(process, signal.SIGINT)
            receive()
            send("result", errors=["You have stopped the run."])
            """;

        var ran = Apply(Interrupted, "--yes", "--new-cluster");

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("Error: You have stopped the run.", ran.Error, StringComparison.Ordinal);
        Assert.EndsWith("{\"stop\":true} True\n", Read("answers"), StringComparison.Ordinal);
    }

    [Fact]
    public void says_that_ansible_is_missing()
    {
        var ran = Launch(["apply", "prod.yml", "--yes", "--new-cluster"]);
        Assert.Equal(2, ran.ExitCode);
        Assert.Contains("ansible-playbook is not in the PATH. Install", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void the_examples_of_help_get_as_far_as_their_inventory()
    {
        var launchers = AllCommands.Options.Where(options => options.IsAssignableTo(typeof(LauncherOptions)));
        Assert.All(ProgramUsage.FromOptions(launchers).Commands.SelectMany(command => command.Examples), example =>
            Assert.Matches(@"\Aconsulgen: [^\n]*\w+\.yml", Tool.Run(example.Split(' ')[1..]).Error)
        );
    }

    [ConsumerFact("ansible-inventory", "ansible-vault")]
    public void prepare_exports_only_what_the_inventory_uses_and_encrypts_with_the_password_of_ansible()
    {
        _scratch.Write("ansible.cfg", "[defaults]\nvault_password_file = password\n");
        _scratch.Write("password", "correct horse\n");
        _scratch.Write("hosts.ini", "[consul]\ns1 ansible_host=10.0.0.1 rack=a password=s3cr3t\n[db]\ndb1\n");
        _scratch.Write(
            "prod.yml",
            """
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

    private string Read(string path) => File.ReadAllText(_scratch[path]);

    private ProgramResult Apply(string engine, params string[] options)
    {
        var script = _scratch.Write("bin/ansible-playbook", $"#!{Programs.Path("python3")}\n{Engine}{engine}\n");
        File.SetUnixFileMode(script, (UnixFileMode)0b111_000_000);
        return Launch(["apply", "prod.yml", .. options]);
    }

    private ProgramResult Launch(string[] arguments) =>
        Run.Program(
            "env",
            // Tests that a shell has started in the background would pass on that they ignore Ctrl-C.
            [OperatingSystem.IsLinux() ? "--default-signal=INT" : "--", "sh", "-c", Wrapper, "sh", .. Tool.Program,
                .. arguments],
            directory: _scratch.Path
        );
}
