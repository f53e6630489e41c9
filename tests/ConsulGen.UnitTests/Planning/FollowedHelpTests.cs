namespace ConsulGen.Tests.Planning;

/// <summary>Follows the help of each blocking risk, as <c>followed-help.txt</c> spells it out.</summary>
public sealed class FollowedHelpTests
{
    private static readonly Dictionary<string, string[]> Stories = File
        .ReadAllText(Repository.PathOf("tests/ConsulGen.UnitTests/Planning/followed-help.txt"))
        .Split("\n\n")
        .Skip(1)
        .Select(story => story.TrimEnd('\n').Split('\n'))
        .ToDictionary(lines => lines[0], lines => lines[1..]);

    public static TheoryData<string> Titles => [.. Stories.Keys];

    [Fact]
    public void each_risk_that_blocks_has_a_story()
    {
        var blocking = RiskCatalog.Rules.Where(rule => rule.Severity == Severity.Error).Select(rule => rule.Name);
        Assert.Empty(blocking.Except(Stories.Keys.Select(title => title.Split(' ')[0])));
    }

    [Theory]
    [MemberData(nameof(Titles))]
    public void no_step_of_the_help_is_blocked(string title)
    {
        var risk = title.Split(' ')[0];
        var page = RiskPage.Of(risk);
        var inventories = new Dictionary<string, string> { ["old"] = page.Old, ["new"] = page.New };
        var help = "";
        var steps = 0;
        foreach (var line in Stories[title])
        {
            var fields = line.Split(" | ");
            switch (fields[0].Split(' '))
            {
                case ["edit", var name]:
                    inventories[name] = Edit(inventories[name], fields[1..]);
                    break;
                case ["help"]:
                    var risks = RiskPage.Plan(inventories["old"], inventories["new"]).Risks;
                    help = risks.First(one => one.Rule == risk && one.Severity == Severity.Error).Help;
                    Assert.All(fields[1..], quote => Assert.Contains(quote, help, StringComparison.Ordinal));
                    inventories["running"] = inventories["old"];
                    break;
                case ["deploy", var name, .. var accepted]:
                    Assert.All(accepted, one => Assert.Matches(one == risk ? "accept this risk" : $"`{one}`", help));
                    Deploy(Edit(inventories[name], fields[1..]), accepted);
                    break;
                default:
                    Assert.Equal("run", line);
                    foreach (var phase in RunTransition(help, inventories["old"], inventories["new"]))
                        Deploy(phase, []);
                    break;
            }
        }

        Assert.NotEqual(0, steps);

        void Deploy(string next, string[] accepted)
        {
            var acceptances = string.Join(", ", accepted.Select(name => $"{{ accept: {name}, reason: the help }}"));
            var plan = RiskPage.Plan(inventories["running"], $"{next}risks: [{acceptances}]\n");
            var errors = PlanText.Findings(plan).Where(one => one.Label == "error").Select(e => Inputs.Show(e.Finding));
            Assert.True(plan.Verdict != Verdict.Blocked, $"Step {++steps}: {string.Join('\n', errors)}");
            inventories["running"] = next;
        }
    }

    private static string Edit(string inventory, string[] edits)
    {
        foreach (var edit in edits.Select(edit => edit.Replace(@"\n", "\n", StringComparison.Ordinal)))
        {
            var parts = edit.Split(" =>");
            Assert.Contains(parts[0], inventory, StringComparison.Ordinal);
            inventory = inventory.Replace(parts[0], parts[1].TrimStart(' '), StringComparison.Ordinal);
        }

        return inventory;
    }

    private static List<string> RunTransition(string help, string old, string next)
    {
        using var directory = new ScratchDirectory();
        directory.Write("old.yml", old);
        directory.Write("new.yml", next);
        var words = help.Split('`').First(part => part.StartsWith("consulgen ", StringComparison.Ordinal)).Split(' ');
        var result = Tool.Run([.. words[1..].Select(w => w is "old.yml" or "new.yml" or "phases" ? directory[w] : w)]);
        Assert.True(result.ExitCode == 0, result.Out + result.Error);
        return [.. Directory.GetFiles(directory["phases"], "*.yml").Order().Select(File.ReadAllText)];
    }
}
