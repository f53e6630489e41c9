using ConsulGen.Tests.Consumers;

namespace ConsulGen.Tests.Commands;

/// <summary>Links that lead out of a repository, pipes and devices in places where a job reads files.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LinkTests : IDisposable
{
    private const string Inventory =
        "consul: { version: 2.1.0 }\ndatacenters: { dc1: { servers: { hosts: { \"s[1:3]\": { address: "
        + "\"10.0.0.[1:3]\" } } } } }\n";

    private readonly ScratchDirectory _scratch = new();

    public LinkTests()
    {
        _scratch.Write("outside/x.yml", Inventory);
        _scratch.Write("repository/real/x.yml", Inventory);
        _scratch.Write(
            "repository/real/new.yml",
            "secrets: { k: { env: K } }\nagent: { encrypt: { secret: k } }\n" + Inventory
        );
        File.CreateSymbolicLink(_scratch["repository/out.yml"], "../outside/x.yml");
        File.CreateSymbolicLink(_scratch["repository/in.yml"], "real/x.yml");
        File.CreateSymbolicLink(_scratch["repository/real/up.yml"], "../real/x.yml");
        File.CreateSymbolicLink(_scratch["repository/real/away.json"], "../../outside/new.json");
        Directory.CreateSymbolicLink(_scratch["repository/folder"], "../outside");
        File.CreateSymbolicLink(_scratch["repository/circle.yml"], "circle.yml");
    }

    public void Dispose() => _scratch.Dispose();

    [ConditionalTheory(Needs.Unix)]
    [InlineData("lint", "out.yml")]
    [InlineData("lint", "folder/x.yml")]
    [InlineData("lint", "folder")]
    [InlineData("lint", "circle.yml")]
    [InlineData("lint", "real/x.yml", "--baseline", "real/away.json", "--write-baseline")]
    [InlineData("build", "real/x.yml", "-o", "folder")]
    [InlineData("build", "real/x.yml", "-o", "folder/deeper/still")]
    [InlineData("init", "folder")]
    [InlineData("transition", "gossip-encryption", "real/x.yml", "real/new.yml", "-o", "folder")]
    public void a_link_out_of_the_current_directory_is_rejected(params string[] args)
    {
        var result = CurrentDirectory.Run(_scratch["repository"], args);
        Assert.Equal((2, ""), (result.ExitCode, result.Out));
        Assert.Contains(" a link", result.Error, StringComparison.Ordinal);
        Assert.Equal(["x.yml"], Directory.GetFileSystemEntries(_scratch["outside"]).Select(Path.GetFileName));
    }

    [ConditionalTheory(Needs.Unix)]
    [InlineData("in.yml")]
    [InlineData("real/up.yml")]
    [InlineData("../outside/x.yml")]
    [InlineData("./real/../real/x.yml")]
    public void a_link_within_the_current_directory_is_followed(string path) =>
        Assert.Equal(0, CurrentDirectory.Run(_scratch["repository"], "lint", path).ExitCode);

    [ConditionalFact(Needs.Unix)]
    public void a_link_given_by_full_path_must_stay_in_its_own_directory()
    {
        Assert.Equal(2, Tool.Run("lint", _scratch["repository/out.yml"]).ExitCode);
        Assert.Equal(0, Tool.Run("lint", _scratch["repository/real/up.yml"]).ExitCode);
    }

    [ConditionalFact(Needs.Unix)]
    public void pipes_and_devices_do_not_block_a_command()
    {
        Assert.Equal(0, Run.Program("mkfifo", [_scratch["repository/pipe.yml"]]).ExitCode);
        foreach (var path in new[] { "pipe.yml", "/dev/zero", "/dev/tty" })
        {
            Assert.Equal(2, CurrentDirectory.Run(_scratch["repository"], "lint", path).ExitCode);
            Assert.Equal(
                2,
                CurrentDirectory.Run(_scratch["repository"], "lint", "in.yml", "--baseline", path).ExitCode
            );
            Assert.Equal(
                2,
                CurrentDirectory
                    .Run(_scratch["repository"], "lint", "in.yml", "--baseline", path, "--write-baseline")
                    .ExitCode
            );
        }
    }
}
