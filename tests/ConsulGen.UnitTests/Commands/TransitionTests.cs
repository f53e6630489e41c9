namespace ConsulGen.Tests.Commands;

/// <summary>
/// Each file <c>Cases/transition/KIND-CASE.diff</c> is a test. Its snapshot contains the output and the written files.
/// </summary>
public sealed class TransitionTests : IDisposable
{
    private const string Hosts = """
        consul: { version: 1.10.11 }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { "c[1:2]": { address: "10.0.1.[1:2]" } } }
        """;

    private readonly ScratchDirectory _scratch = new();

    public static TheoryData<string> TransitionCases => [.. All];

    private static IEnumerable<string> All => Cases.All("transition");

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [MemberData(nameof(TransitionCases))]
    public Task writes_its_phases_or_explains_why_not(string name)
    {
        var (old, next) = Inventories(name);

        var result = Tool.Run("transition", Kind(name), old, next, "-o", _scratch["out"]);

        var shown = FormattableString
            .Invariant($"{result.Out}{result.Error}exit code {result.ExitCode}\n")
            .Replace(_scratch.Path + "/", "", StringComparison.Ordinal);
        var isRefused = name.Contains("-refused-", StringComparison.Ordinal);
        Assert.Equal(isRefused, !Directory.Exists(_scratch["out"]));
        // The command itself plans each phase, and fails if one of them isn't safe.
        Assert.Equal(isRefused, result.ExitCode != 0);
        if (!isRefused)
            Assert.Equal(Verdict.NoChange, Planner.CreatePlan(Compile(LastPhase()), Compile(next))?.Verdict);
        var files = Files(_scratch["out"])
            .OrderBy(f => f.Key, StringComparer.Ordinal)
            .Select(f => new BundleFile(f.Key, f.Value));
        return Snapshot.CheckFiles(files.Prepend(new BundleFile("(the terminal)", shown)), "transition/" + name);
    }

    [Fact]
    public void a_blocked_phase_says_why()
    {
        var old = _scratch.Write("old.yml", Hosts);
        var next = _scratch.Write("new.yml", "tls: true\nacl: true\n" + Hosts);
        var result = Tool.Run("transition", "tls", old, next, "-o", _scratch["out"]);
        Assert.Matches("  blocked\n  acl-enforced: ", result.Out);
    }

    private string LastPhase() =>
        Directory
            .GetFileSystemEntries(_scratch["out"])
            .Where(p => !p.EndsWith(".md", StringComparison.Ordinal))
            .MaxBy(p => Path.GetFileName(p)[0])!;

    [Fact]
    public void every_kind_is_written_and_refused() =>
        Assert.All(TransitionCatalog.All, t =>
            Assert.Equal(
                [false, true],
                All.Where(c => Kind(c) == t.Name)
                    .Select(c => c.Contains("-refused-", StringComparison.Ordinal))
                    .Distinct()
                    .Order()
            )
        );

    [Fact]
    public void an_inventory_of_several_files_is_written_again_but_not_over_other_files()
    {
        var old = Path.GetDirectoryName(_scratch.Write("old/hosts.yml", Hosts))!;
        var next = Path.GetDirectoryName(_scratch.Write("new/hosts.yml", Hosts))!;
        _scratch.Write(
            "new/agent.yml",
            "secrets:\n  gossip_key: { env: GOSSIP_KEY }\nagent:\n  encrypt: { secret: gossip_key }\n"
        );
        string[] command = ["transition", "gossip-encryption", old, next, "-o", _scratch["out"]];
        var first = Tool.Run(command);
        Assert.Equal(
            [
                "1-keys/agent.yml",
                "1-keys/hosts.yml",
                "2-outgoing/agent.yml",
                "2-outgoing/hosts.yml",
                "3-incoming/agent.yml",
                "3-incoming/hosts.yml",
                "README.md",
            ],
            Files(_scratch["out"]).Keys.Order(StringComparer.Ordinal)
        );
        Assert.Equal(first, Tool.Run(command));

        foreach (var (path, text) in Files(_scratch["out"]))
        {
            File.WriteAllText(Path.Join(_scratch["out"], path), "# mine\n");
            var before = Files(_scratch["out"]);
            var result = Tool.Run(command);
            Assert.Equal(
                (
                    2,
                    "",
                    $"consulgen: {_scratch["out"]}/{path} already exists with other content. Remove it, or choose "
                        + "another directory.\n"
                ),
                (result.ExitCode, result.Out, result.Error)
            );
            Assert.Equal(before, Files(_scratch["out"]));
            File.WriteAllText(Path.Join(_scratch["out"], path), text);
        }

        // It would become a part of the phase's inventory.
        _scratch.Write("out/1-keys/more.yml", "agent: { log_level: warn }\n");
        Assert.Contains("out/1-keys/more.yml already exists", Tool.Run(command).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\n", "")]
    [InlineData("\r\n", "\r")]
    public void a_phase_keeps_every_byte_of_the_rest(string lineEnd, string ending)
    {
        var (old, next) = Inventories("gossip-encryption-block");
        var text = File.ReadAllText(next).Replace("\n", lineEnd, StringComparison.Ordinal);
        var path = _scratch.Write("new.yml", text);

        Assert.Equal(0, Tool.Run("transition", "gossip-encryption", old, path, "-o", _scratch["out"]).ExitCode);

        var name = $"name: \"new\"{ending}\n";
        Assert.Equal(
            text,
            File.ReadAllText(_scratch["out/3-incoming.yml"]).Replace(name, "", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(
        "consulgen: Unknown transition \"gosip\". Use one of acl, address, ca, gossip-encryption, tls.\n",
        "gosip",
        "old.yml",
        "new.yml",
        "-o",
        "out"
    )]
    [InlineData("consulgen: --output needs DIR, but is empty.\n", "tls", "old.yml", "new.yml", "-o", "")]
    [InlineData(
        "consulgen: Only one of the inventories can come from standard input.\n",
        "gossip-encryption",
        "-",
        "-",
        "-o",
        "out"
    )]
    [InlineData("consulgen: There is no file nothing.yml.\n", "tls", "nothing.yml", "nothing.yml", "-o", "out")]
    public void a_wrong_command_line_is_refused(string error, params string[] arguments)
    {
        var result = Tool.Run(["transition", .. arguments]);
        Assert.Equal((2, "", error), (result.ExitCode, result.Out, result.Error));
    }

    private static Compilation Compile(string path) =>
        Inputs.CompileFiles(
            [
                .. (
                    Directory.Exists(path)
                        ? Directory.GetFiles(path).Order(StringComparer.Ordinal)
                        : (IEnumerable<string>)[path]
                ).Select(p => new SourceText(p, File.ReadAllText(p))),
            ],
            "new"
        );

    private static string Kind(string name) =>
        TransitionCatalog
            .All.Select(t => t.Name)
            .Where(n => name.StartsWith(n + "-", StringComparison.Ordinal))
            .MaxBy(n => n.Length)
        ?? throw new InvalidOperationException(name);

    private (string Old, string New) Inventories(string name) => Cases.WriteChange(_scratch, "transition", name);

    private static Dictionary<string, string> Files(string directory) =>
        Directory.Exists(directory)
            ? Directory
                .GetFiles(directory, "*", SearchOption.AllDirectories)
                .ToDictionary(
                    f => Path.GetRelativePath(directory, f).Replace('\\', '/'),
                    File.ReadAllText,
                    StringComparer.Ordinal
                )
            : [];
}
