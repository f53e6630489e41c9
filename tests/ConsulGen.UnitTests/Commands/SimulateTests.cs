namespace ConsulGen.Tests.Commands;

/// <summary>
/// Each directory in <c>Cases/simulate</c> is a test with an inventory, command lines in <c>commands.txt</c>, and their
/// output.
/// </summary>
public class SimulateTests
{
    private static string CasesFolder { get; } = Path.Join(Support.Cases.DirectoryPath, "simulate");

    public static TheoryData<string> Cases => Support.Cases.Directories("simulate");

    [Theory]
    [MemberData(nameof(Cases))]
    public Task prints_the_expected_report(string name)
    {
        var directory = Path.Join(CasesFolder, name);
        var text = new StringBuilder();
        foreach (var command in File.ReadAllLines(directory + "/commands.txt"))
        {
            var result = Tool.Run([
                "simulate",
                directory + "/inventory.yml",
                .. command.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            ]);
            text.Line($"$ consulgen simulate inventory.yml {command}".TrimEnd())
                .Append((result.Out + result.Error).Replace(directory + "/", "", StringComparison.Ordinal));
            text.Line(FormattableString.Invariant($"exit code {result.ExitCode}")).Line();
            if (command.EndsWith("json", StringComparison.Ordinal) && result.ExitCode != 2)
                Assert.NotNull(JsonNode.Parse(result.Out)?["datacenters"]);
        }

        return Snapshot.Check(text.ToString(), "simulate/" + name);
    }

    [Fact]
    public void the_inventory_may_come_from_standard_input_and_after_the_failures()
    {
        var inventory = File.ReadAllText(Path.Join(CasesFolder, "zones/inventory.yml"));
        var first = Tool.RunWith(inventory, "simulate", "-", "--fail", "zone=b");
        Assert.Equal(0, first.ExitCode);
        Assert.Equal(first, Tool.RunWith(inventory, "simulate", "--fail", "zone=b", "-"));
        Assert.Equal(first, Tool.RunWith(inventory, "simulate", "--fail=zone=b", "-"));
    }
}
