namespace ConsulGen.Tests.Commands;

/// <summary>How the program uses its standard streams, which needs a separate process.</summary>
[Trait("Category", "Process")]
public sealed class StreamTests : IDisposable
{
    private const string Inventory =
        "consul: { version: 2.1.0 }\ndatacenters: { dc1: { servers: { hosts: { \"s[1:3]\": { address: "
        + "\"10.0.0.[1:3]\" } } } } }\n";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    /// <summary>The runtime of .NET 11.0.0 starts no other form of a program without standard input.</summary>
    [ConditionalFact(Needs.NativeProgram)]
    public void closed_standard_input_counts_as_empty()
    {
        Assert.Equal((0, ""), Code(Shell("--version <&-")));
        Assert.Equal((2, "1 error\n"), Code(Shell("lint - <&-")));
    }

    [ConditionalFact(Needs.Unix)]
    public void output_that_cannot_be_written_is_an_error()
    {
        Assert.Equal(2, Shell("rules >&-").ExitCode);
        Assert.Equal(0, Shell("lint x.yml >&-").ExitCode);
        Assert.Equal(2, Shell("lint nothing.yml 2>&-").ExitCode);
    }

    [ConditionalFact(Needs.Unix)]
    public void a_closed_pipe_prints_no_error()
    {
        // The output is larger than a pipe's buffer.
        var ran = Run.Program("sh", ["-c", Tool.Command + " schema | head -n 1"], directory: DirectoryPath());

        Assert.Equal(("{\n", ""), (ran.Out, ran.Error));
    }

    /// <summary>The exit code of <c>consulgen plan | head</c> with <c>pipefail</c> depends only on the plan.</summary>
    [ConditionalFact(Needs.Time)]
    public void a_reader_that_ends_early_changes_no_exit_code()
    {
        var directory = DirectoryPath();
        _scratch.Write("one.yml", Inventory.Replace("1:3", "1:1", StringComparison.Ordinal));
        _scratch.Write("bad.yml", Inventory.Replace("servers", "server", StringComparison.Ordinal));
        // All commands use the same writer. These have different exit codes.
        string[] commands =
        [
            "plan x.yml one.yml",
            "plan one.yml x.yml --detailed-exitcode --format json",
            "lint bad.yml nothing.yml",
            "inspect x.yml",
        ];
        foreach (var command in commands)
        {
            // The reader ends before the command starts.
            var line = $"{{ sleep 0.05; {Tool.Command} {command}; echo $? >code; }} 2>errors | :";
            var alone = Shell(command);
            var piped = Run.Program("sh", ["-c", line], directory: directory);
            Assert.Equal((0, ""), Code(piped));
            var code = int.Parse(File.ReadAllText(_scratch["code"]), CultureInfo.InvariantCulture);
            Assert.Equal((command, alone.ExitCode), (command, code));
            Assert.Equal(alone.Error, File.ReadAllText(_scratch["errors"]));
        }
    }

    [ConditionalFact(Needs.Unix)]
    public void a_build_with_closed_streams_writes_the_same_files()
    {
        var input = Tool.Native is null ? "" : "<&-";
        Assert.Equal(0, Shell($"build x.yml -o all {input} >&- 2>&-").ExitCode);
        Assert.Equal(0, Shell("build x.yml -o all --check").ExitCode);
    }

    [ConditionalFact(Needs.Unix)]
    public void pipes_of_the_shell_are_read()
    {
        var line = $"exec {Tool.Command} lint <(sleep 0.2; cat x.yml)";
        var ran = Run.Program("bash", ["-c", line], directory: DirectoryPath());
        Assert.Equal((0, "OK: 3 hosts, no problems.\n"), Code(ran));
        Assert.Equal((0, "OK: 3 hosts, no problems.\n"), Code(Shell("lint /dev/stdin < x.yml")));
    }

    [ConditionalFact("script")]
    public void a_terminal_gets_no_escape_without_color()
    {
        foreach (var (environment, isColoured) in new[] { ("TERM=xterm", true), ("TERM=xterm NO_COLOR=1", false) })
        {
            var ran = Run.Program(
                "script",
                ["-qec", $"env -u NO_COLOR {environment} {Tool.Command} lint x.yml", "/dev/null"],
                directory: DirectoryPath("99")
            );
            Assert.Equal(isColoured, ran.Out.Contains('\u001b', StringComparison.Ordinal));
            Assert.DoesNotContain("\u001b[?1h", ran.Out, StringComparison.Ordinal);
        }
    }

    public static TheoryData<string, string> Environments =>
        new() { { "Asia/Kolkata", "tr_TR.UTF-8" }, { "America/St_Johns", "C" } };

    /// <summary>Time zone and locale don't change the output.</summary>
    [ConditionalTheory("git")]
    [SampleData(nameof(Environments))]
    public void the_environment_does_not_change_a_bundle(string zone, string locale)
    {
        var inventory = Repository.PathOf("inventories/production.yml");
        (string, string)[] environment =
        [
            ("TZ", zone),
            ("LC_ALL", locale),
            ("HOSTNAME", "elsewhere"),
            ("USER", "somebody"),
        ];
        var ran = Run.Program(
            Tool.Program[0],
            [.. Tool.Program.Skip(1), "build", inventory, "-o", Repository.PathOf("output"), "--check"],
            directory: _scratch.Path,
            environment: environment
        );
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
    }

    [Fact]
    public void only_an_inventory_that_a_filter_can_protect_needs_git()
    {
        _scratch.Write(".git/HEAD", "ref: refs/heads/main\n");
        _scratch.Write(".gitattributes", "* text=auto\n");
        Tool.Run("init", _scratch["inventory.yml"]);
        Assert.Equal(0, BuildWithoutGit().ExitCode);

        _scratch.Write(".gitattributes", "*.yml filter=git-crypt\n");
        Assert.Contains("git is not installed", BuildWithoutGit().Error, StringComparison.Ordinal);

        ProgramResult BuildWithoutGit() =>
            Run.Program(Tool.Program[0], [.. Tool.Program.Skip(1), "build"], directory: _scratch.Path);
    }

    private static (int, string) Code(ProgramResult ran) => (ran.ExitCode, ran.Error);

    private ProgramResult Shell(string line) =>
        Run.Program("sh", ["-c", $"exec {Tool.Command} {line}"], directory: DirectoryPath());

    private string DirectoryPath(string version = "2.1.0")
    {
        _scratch.Write("x.yml", Inventory.Replace("2.1.0", version, StringComparison.Ordinal));
        return _scratch.Path;
    }
}
