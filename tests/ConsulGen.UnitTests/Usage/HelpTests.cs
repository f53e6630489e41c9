namespace ConsulGen.Tests.Usage;

/// <summary>Help for users who don't know the commands.</summary>
[Collection(CurrentDirectory.Name)]
public sealed class HelpTests : IDisposable
{
    private const string Servers =
        "consul: { version: 2.1.0 }\ndatacenters: { dc1: { servers: { hosts: { \"n[1:3]\": { address: "
        + "\"10.0.0.[1:3]\" } } } } }\n";

    private readonly ScratchDirectory _directory = new();

    public static TheoryData<string> CommandNames => [.. AllCommands.Usage().Commands.Select(v => v.Name)];

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("biuld x.yml", "Unknown command \"biuld\". Did you mean build?", "")]
    [InlineData("validate x.yml", "Unknown command \"validate\". Did you mean lint?", "")]
    [InlineData("diff x.yml y.yml", "Unknown command \"diff\". Did you mean plan?", "")]
    [InlineData("generate", "Unknown command \"generate\". Did you mean build?", "")]
    [InlineData("build --chekc x.yml", "build has no option --chekc. Did you mean --check?", "build")]
    [InlineData("restart x.yml --prune a", "restart has no option --prune. It is an option of apply.", "restart")]
    [InlineData("restore x.yml --adopt a", "restore has no option --adopt. It is an option of apply.", "restore")]
    [InlineData("build x.yml -z", "build has no option -z.", "build")]
    [InlineData("lint x.yml --fail-on eror", "Unknown value \"eror\" for --fail-on. Did you mean error?", "lint")]
    [InlineData(
        "lint x.yml --profile=big",
        "Unknown value \"big\" for --profile. Use one of default, dev, production.",
        "lint"
    )]
    [InlineData("lint x.yml --profile prod", "Unknown value \"prod\" for --profile. Did you mean production?", "lint")]
    [InlineData("build --out x", "build has no option --out. Did you mean --output?", "build")]
    [InlineData("deploy", "Unknown command \"deploy\". Did you mean apply?", "")]
    [InlineData("restor", "Unknown command \"restor\". Did you mean restart?", "")]
    [InlineData("recovery", "Unknown command \"recovery\".", "")]
    [InlineData("uninstall", "Unknown command \"uninstall\".", "")]
    [InlineData("transition -o x", "transition needs KIND and OLD.", "transition")]
    public void a_mistake_is_explained(string line, string problem, string command)
    {
        var result = Tool.Run(line.Split(' '));
        var hint =
            command.Length == 0
                ? "Run 'consulgen help' to see all commands."
                : $"Run 'consulgen help {command}' for options and examples.";
        Assert.Equal((2, "", $"consulgen: {problem}\n{hint}\n"), (result.ExitCode, result.Out, result.Error));
    }

    [Fact]
    public void an_abbreviated_preset_leads_to_the_right_one() =>
        Assert.Equal(
            "consulgen: Unknown preset \"prod\". Did you mean production?\n",
            Tool.Run("init", _directory.Path, "--preset", "prod").Error
        );

    [Fact]
    public void build_without_an_inventory_is_wrong_usage()
    {
        var result = CurrentDirectory.Run(_directory.Path, "build");

        Assert.Equal((2, ""), (result.ExitCode, result.Out));
        Assert.Contains("inventory.yml", result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void secrets_of_a_missing_inventory_lead_to_the_default_one()
    {
        CurrentDirectory.Run(_directory.Path, "init");

        var result = CurrentDirectory.Run(_directory.Path, "secrets", "consul.yml", "-o", "secrets");

        Assert.Equal("consulgen: There is no file consul.yml. Did you mean inventory.yml?\n", result.Error);
    }

    [Fact]
    public void every_synonym_leads_to_a_command() =>
        Assert.All(UsageProblem.Synonyms, s =>
            Assert.Contains(AllCommands.Usage().Commands, c => c.Name == s.Value.Split(' ')[0] && c.Name != s.Key)
        );

    [Fact]
    public void help_lists_every_command()
    {
        var help = Tool.Run("--help").Out;
        Assert.All(AllCommands.Usage().Commands.Where(c => c.Name != "help"), c =>
            Assert.Contains($"\n  {c.Name} ", help, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("lint", "OK: 3 hosts, no problems.\n")]
    [InlineData("build --check", "output/prod is out of date")]
    [InlineData("inspect", "")]
    [InlineData("plan old.yml", "")]
    public void commands_use_inventory_yml_of_the_current_directory(string line, string said)
    {
        _directory.Write("inventory.yml", "name: prod\n" + Servers);
        _directory.Write("old.yml", "name: prod\n" + Servers.Replace("1:3", "1:1", StringComparison.Ordinal));

        var result = CurrentDirectory.Run(_directory.Path, line.Split(' '));

        Assert.InRange(result.ExitCode, 0, 1);
        Assert.NotEqual("", result.Out + result.Error);
        Assert.Contains(said, result.Error, StringComparison.Ordinal);
        if (line.StartsWith("plan", StringComparison.Ordinal))
            Assert.Contains("1 -> 3 servers", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void a_missing_inventory_is_explained()
    {
        var result = CurrentDirectory.Run(_directory.Path, "lint");
        Assert.Equal(2, result.ExitCode);
        Assert.Contains("There is no inventory.yml in this directory.", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(CommandNames))]
    public void help_shows_the_purpose_and_the_usage(string command)
    {
        var help = Tool.Run("help", command);
        Assert.Equal((0, ""), (help.ExitCode, help.Error));
        Assert.All(help.Out.Split('\n'), l => Assert.InRange(l.Length, 0, 100));
        Assert.Contains($"\n\nUsage: consulgen {command} ", help.Out, StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void its_examples_work()
    {
        var inventory = File.ReadAllText(Repository.PathOf("inventories/ha-lb.yml")) + "gossip: {}\n";
        _directory.Write("prod.yml", inventory.Replace("node1", "server1", StringComparison.Ordinal));
        _directory.Write("old.yml", inventory);
        _directory.Write(
            "consul.d/consul.hcl",
            "server = true\nbootstrap_expect = 1\ndata_dir = \"/opt/consul\"\nbind_addr = \"10.0.0.1\"\n"
        );
        const string Commit =
            "git init -q && git add . && git -c user.name=t -c user.email=t@example.org commit -qm old";
        Assert.Equal(0, Run.Program("sh", ["-c", Commit], directory: _directory.Path).ExitCode);
        // The other commands need a cluster. LauncherTests checks the examples of those that start Ansible.
        var offline = AllCommands.Options.Where(options =>
            !options.IsAssignableTo(typeof(LauncherOptions)) && options != typeof(AuditOptions)
        );
        var examples = ProgramUsage.FromOptions(offline).Commands.SelectMany(v => v.Examples);
        // InitFromAnsibleTests runs `init --from`, which needs Ansible.
        foreach (var example in examples.Where(e => !Regex.IsMatch(e, "import --(api|hosts)|init .*--from")))
        {
            var words = example[example.IndexOf("consulgen ", StringComparison.Ordinal)..]
                .Split('>')[0]
                .TrimEnd(' ', ')')
                .Split(' ');
            // Uses a file instead of a pipe or a pattern, which need a shell.
            var arguments = words[1..]
                .Select(w => w switch { "-" => "old.yml", "inventories/*.yml" => "prod.yml", _ => w });
            var result = CurrentDirectory.Run(_directory.Path, [.. arguments]);
            Assert.True(result.ExitCode is 0 or 1, $"{example}: {result.Error}");
            if (result.ExitCode == 1)
                Assert.NotEqual("", result.Out);
        }
    }

    [Fact]
    public void every_command_can_be_quiet() =>
        Assert.All(AllCommands.Options, o => Assert.True(o.IsAssignableTo(typeof(CommandOptions)), o.Name));

    [Fact]
    public void quiet_leaves_errors()
    {
        var path = _directory.Write("x.yml", Servers);
        Assert.NotEqual("", Tool.Run("lint", path).Error);
        Assert.Equal("", Tool.Run("lint", path, "-q").Error);
        Assert.NotEqual("", Tool.Run("lint", "missing.yml", "-q").Error);
    }
}
