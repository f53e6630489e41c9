namespace ConsulGen.Tests.Planning;

/// <summary>Each change of <c>verdicts.txt</c> gets its verdict, from exactly the rules that it names.</summary>
public sealed class VerdictTests
{
    public static TheoryData<string> Names => [.. VerdictCase.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void a_change_gets_its_verdict_and_each_cause_once(string name)
    {
        var change = VerdictCase.All[name];
        var plan = RiskPage.Plan(change.Old, change.New);
        using var output = new StringWriter { NewLine = "\n" };
        new PlanTextFormat(color: false, output).Write(plan);
        var text = output.ToString();

        var rules = plan.Risks.Where(risk => risk.Severity > Severity.Info).Select(risk => risk.Rule);
        var actual = string.Join(' ', rules.Prepend($"{PlanJson.Create(plan)["verdict"]}"));
        Assert.Empty(plan.OldErrors);
        Assert.True(actual == change.Expected, $"{actual}\n{text}");
        Assert.All(change.ListTexts("says: "), part => Assert.True(Shows(part), text));
        Assert.All(change.ListTexts("never: "), part => Assert.False(Shows(part), text));

        bool Shows(string part) => text.Contains(part, StringComparison.Ordinal);
    }

    [Fact]
    public void an_accepted_risk_is_a_warning_that_fails_nothing()
    {
        var change = VerdictCase.All["a used service is renamed"];
        var next = InventoryJson.Parse(change.New);
        next["risks"] = JsonNode.Parse("""[{ "accept": "lookup-broken", "reason": "It is retired." }]""");

        var plan = RiskPage.Plan(change.Old, next.ToYaml());

        Assert.Equal("Warning: You have accepted the risk `lookup-broken`.", PlanText.Sentence(plan));
        Assert.Null(plan.HighestSeverity);
    }
}
