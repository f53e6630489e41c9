namespace ConsulGen.Tests.Planning;

/// <summary>Each change of <c>verdicts.txt</c> gets its verdict, from exactly the rules that it names.</summary>
public sealed class VerdictTests
{
    private const string AcceptedOutage =
        "Warning: A program on web1 would find no `db`. You have accepted this as `lookup-broken`.";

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

        Assert.Equal(AcceptedOutage, PlanText.Sentence(plan));
        Assert.Null(plan.HighestSeverity);
    }

    [Fact]
    public void an_accepted_outage_is_the_heading_but_an_unchecked_part_still_counts()
    {
        var change = VerdictCase.All["a used service is renamed"];
        var next = InventoryJson.Parse(change.New);
        next["risks"] = JsonNode.Parse("""[{ "accept": "lookup-broken", "reason": "It is retired." }]""");
        next.Child("environment")["GOGC"] = "50";

        var plan = RiskPage.Plan(change.Old, next.ToYaml());

        Assert.Equal(AcceptedOutage, PlanText.Sentence(plan));
        Assert.Equal(Severity.Warning, plan.HighestSeverity);
    }

    [Fact]
    public void each_agent_key_is_harmless_or_has_a_risk_or_says_what_to_review()
    {
        var judged = RiskCatalog.Rules.SelectMany(rule => rule.JudgedKeys).ToHashSet();
        var leaves = AgentKeys.Instance.All.Where(key => key.Children.IsEmpty);
        // The keys below these lists are those of `check` and `service`.
        var others = leaves.Where(key => key.Path is not ("checks" or "services"));

        Assert.Empty(others.Where(key => !ListWithParents(key).Any(HasVerdict)).Select(key => key.Path));

        bool HasVerdict(AgentKey key) =>
            key.IsInternal || key.HarmlessRange is not null || key.Review is not null
            || judged.Contains("agent." + key.Path);

        static IEnumerable<AgentKey> ListWithParents(AgentKey key)
        {
            var paths = new KeyPath(key.Path.Replace("[]", "", StringComparison.Ordinal)).ListWithParents();
            return paths.Select(AgentKeys.Instance.Find).OfType<AgentKey>().Prepend(key);
        }
    }
}
