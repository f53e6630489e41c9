using System.Runtime.Versioning;

namespace ConsulGen.Tests.Commands;

/// <summary>
/// Each directory in <c>Cases/drift</c> is a test. It has an inventory, the captured state of a real cluster (1.10.11
/// or 1.8.4), and command lines in <c>commands.txt</c>.
/// </summary>
[SupportedOSPlatform("linux")]
public class DriftTests
{
    private static string CasesFolder { get; } = Path.Join(Support.Cases.DirectoryPath, "drift");

    public static TheoryData<string> Cases => Support.Cases.Directories("drift");

    [Theory]
    [MemberData(nameof(Cases))]
    public Task prints_the_expected_report(string name)
    {
        var directory = Path.Join(CasesFolder, name);
        var text = new StringBuilder();
        foreach (var command in File.ReadAllLines(directory + "/commands.txt"))
        {
            var words = command
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(w => w.Replace("@", directory + "/", StringComparison.Ordinal));
            var result = Tool.Run(["drift", directory + "/inventory.yml", .. words]);
            text.Line($"$ consulgen drift inventory.yml {command}".TrimEnd())
                .Append((result.Out + result.Error).Replace(directory + "/", "", StringComparison.Ordinal));
            text.Line(FormattableString.Invariant($"exit code {result.ExitCode}")).Line();
            if (command.EndsWith("--format json", StringComparison.Ordinal) && result.ExitCode != 2)
                Assert.NotNull(JsonNode.Parse(result.Out)?["differences"]);
        }

        return Snapshot.Check(text.ToString(), "drift/" + name);
    }

    /// <summary>A healthy cluster with one change in its captured state.</summary>
    [Theory]
    [InlineData("members", "web2 .*\n", "", "web2: member-missing")]
    [InlineData("members", "(web2 .*)alive ", "$1failed", "web2: member-failed")]
    [InlineData(
        "members",
        "server1 ",
        "web9  10.20.1.9:8301  alive  client  1.10.11  2  dc1  <default>\nserver1 ",
        "web9: member-unknown"
    )]
    [InlineData("members", "web2 ", "other", "web2: member-renamed")]
    [InlineData("members", "(web2 .*)2:8301", "${1}8:8301", "web2: address-differs")]
    [InlineData("members", "(server3 .*)1.10.11", "${1}1.10.10", "server3: version-differs")]
    [InlineData("members", "(web2 .*)client", "$1server", "web2: role-differs")]
    [InlineData("raft", "server3 .*\n", "", "server3: peer-missing")]
    [InlineData(
        "raft",
        "server1 ",
        "server4  a9d265bc-82ea-445c-95c6-3075d79ed644  10.20.0.4:8300  follower  true  3\nserver1 ",
        "server4: peer-unknown"
    )]
    [InlineData("raft", "(server3 .*)true ", "$1false", "server3: not-a-voter")]
    [InlineData("raft", "leader  ", "follower", "dc1: no-leader")]
    public void finds_one_difference(string capture, string text, string replacement, string found)
    {
        using var directory = new ScratchDirectory();
        var healthy = Path.Join(CasesFolder, "healthy");
        foreach (var name in (ReadOnlySpan<string>)["members", "raft"])
        {
            var said = File.ReadAllText($"{healthy}/{name}.txt");
            directory.Write(name, name == capture ? new Regex(text).Replace(said, replacement, 1) : said);
        }

        var result = Tool.Run(
            "drift",
            healthy + "/inventory.yml",
            "--members",
            directory["members"],
            "--raft",
            directory["raft"]
        );

        Assert.Equal(3, result.ExitCode);
        Assert.StartsWith($"dc1/{found}: ", result.Out, StringComparison.Ordinal);
        Assert.Single(result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries), line =>
            line.StartsWith("dc1/", StringComparison.Ordinal)
        );
    }
}
