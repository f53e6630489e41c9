namespace ConsulGen.Tests.Commands;

/// <summary>
/// Plans that start from a captured cluster. Each directory in <c>Cases/live</c> has both inventories and the output of
/// <c>capture.sh</c>.
/// </summary>
public class PlanLiveTests
{
    private static string CasesFolder { get; } = Path.Join(Support.Cases.DirectoryPath, "live");

    public static TheoryData<string> Cases => Support.Cases.Directories("live");

    [Theory]
    [MemberData(nameof(Cases))]
    public Task starts_from_the_captured_cluster(string name)
    {
        var directory = Path.Join(CasesFolder, name) + "/";
        var result = Tool.Run("plan", directory + "old.yml", directory + "new.yml", "--cluster-state", directory + "live");
        var text = FormattableString.Invariant($"exit code {result.ExitCode}\n{result.Error}\n{result.Out}");
        return Snapshot.Check(text.Replace(directory, "", StringComparison.Ordinal), "live/" + name);
    }

    [Fact]
    public void a_directory_without_captures_is_reported()
    {
        var directory = CasesFolder + "/half-way/";

        var result = Tool.Run("plan", directory + "old.yml", directory + "new.yml", "--cluster-state", directory + "nothing");

        Assert.Equal(2, result.ExitCode);
        Assert.Contains("nothing/members.txt", result.Error, StringComparison.Ordinal);
    }
}
