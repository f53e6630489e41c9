namespace ConsulGen.Tests.Planning;

/// <summary>A plan knows findings by their rules and subjects, and never by their words.</summary>
public sealed class SubjectTests
{
    private const string Bad = "agent: { recursors: [8.8.8.8, 10.0.0.53] }";
    private const string Ignored = Bad + " # consulgen:ignore public-recursor-first on purpose";

    [Theory]
    [InlineData("", Ignored, "", "", Ignored, Bad, true)]
    [InlineData("", Bad, "", "", "", Bad, true)]
    [InlineData("", Bad, "", Bad, "", "", true)]
    [InlineData("", Bad, Bad, Bad, "", "", false)]
    [InlineData(Bad, "", "", "", Bad, Bad, false)]
    [InlineData("", Bad, "", "zone: a", Bad, "", false)]
    public void a_warning_is_new_if_it_reaches_another_host(
        string oldGroup,
        string oldFirst,
        string oldSecond,
        string group,
        string first,
        string second,
        bool isNew
    )
    {
        var plan = RiskPage.Plan(Write(oldGroup, oldFirst, oldSecond), Write(group, first, second));

        Assert.Equal(isNew, plan.NewWarnings.Any(warning => warning.Rule == "public-recursor-first"));
    }

    [Fact]
    public void a_finding_has_the_keys_the_hosts_and_the_datacenter_of_its_line()
    {
        var inventory = Inputs.Compile(Write(Bad, "", ""));

        var subject = new FindingSubjects(inventory).Find(Assert.Single(inventory.Findings));

        Assert.Equal("datacenters.dc1.clients.agent.recursors", string.Join('.', subject.Keys));
        Assert.Equal("w1 w2", string.Join(' ', subject.Hosts));
        Assert.Equal(new NamedObject(ObjectKind.Datacenter, "dc1"), Assert.Single(subject.Objects));
    }

    [Fact]
    public void a_dropped_tag_does_not_explain_a_service_with_its_name()
    {
        const string Uses = "uses: { services: [db] }";
        const string Web = "services: { web: { port: 80, tags: [db] }";
        var old = Write(Web + ", db: { port: 5432 } }", "", Uses);

        var plan = RiskPage.Plan(old, Write(Web + " }", "services: { web: { tags: [blue] } }", Uses));

        Assert.DoesNotContain("tags+", Assert.Single(plan.Risks, risk => risk.Rule == "lookup-broken").Help);
    }

    [Fact]
    public void no_verdict_and_no_reported_rule_depends_on_wording()
    {
        // On the page of a lint rule, the change from the good example to the bad one adds its warning.
        var lintPages = RuleCatalog.All.Values.Where(rule => rule is LintRule { Severity: Severity.Warning });
        (string Old, string New)[] changes =
        [
            .. VerdictCase.All.Values.Select(change => (change.Old, change.New)),
            .. RiskCatalog.All.Keys.Select(RiskPage.Of).Select(page => (page.Old, page.New)),
            .. lintPages.Select(rule => RulePage.Of(rule.Name)).Select(page => (page.Good, page.Bad)),
        ];

        Assert.All(changes, change =>
        {
            var (old, next) = (RiskPage.Compile("old.yml", change.Old), RiskPage.Compile("new.yml", change.New));
            if (old is not CompiledInventory before || next is not CompiledInventory after)
                return;
            var hashed = Planner.CreatePlan(Hash(before), Hash(after))!;
            var risks = hashed.Risks.Select(Hash).ToList();
            List<Risk> found = [.. risks, .. hashed.Accepted.Select(accepted => Hash(accepted.Risk))];
            hashed = hashed with { Risks = [.. risks] };
            // A plan with a reader's error has no warnings.
            var warnings = NewWarnings.Find(Hash(before), Hash(after), found, hashed.Change);
            if (!hashed.NewWarnings.IsEmpty || !after.HasErrors)
                hashed = hashed with { NewWarnings = warnings };

            Assert.Equal(Summarize(Planner.CreatePlan(before, after)!), Summarize(hashed));
        });
    }

    /// <summary>The verdict, what decides the exit code, and the rules in the report.</summary>
    private static string Summarize(ChangePlan plan)
    {
        var rules = PlanText.Findings(plan).Select(shown => shown.Finding.Rule).Order(StringComparer.Ordinal);
        return $"{plan.Verdict} {plan.HighestSeverity} {plan.Unchecked.Length} {string.Join(' ', rules)}";
    }

    private static CompiledInventory Hash(CompiledInventory inventory) =>
        inventory with
        {
            Findings = [.. inventory.Findings.Select(Hash)],
            Suppressed = [.. inventory.Suppressed.Select(Hash)],
        };

    private static Finding Hash(Finding finding) =>
        finding with { Message = Hash(finding.Message), Help = Hash(finding.Help ?? ""), Shared = null };

    private static Risk Hash(Risk risk) => risk with { Message = Hash(risk.Message), Help = Hash(risk.Help) };

    private static string Hash(string text) => Content.HashOf(Encoding.UTF8.GetBytes(text));

    private static string Write(string group, string first, string second) =>
        $$"""
        consul: { version: 2.1.1 }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients:
              {{group}}
              hosts:
                w1:
                  address: 10.0.1.1
                  {{first}}
                w2:
                  address: 10.0.1.2
                  {{second}}
        """;
}
