using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace ConsulGen.Tests.Planning;

/// <summary>Edits <c>affected-users.yml</c>, mostly as <c>affected-users-cases.yml</c> says.</summary>
public sealed class AffectedUserTests
{
    private static readonly string Text = ReadFile("affected-users.yml");

    private static readonly Dictionary<string, Dictionary<string, TestCase>> CasesByGroup = new DeserializerBuilder()
        .WithNamingConvention(UnderscoredNamingConvention.Instance)
        .WithDuplicateKeyChecking()
        .Build()
        .Deserialize<Dictionary<string, Dictionary<string, TestCase>>>(ReadFile("affected-users-cases.yml"));

    private static readonly Compilation Running = Compile();

    public static TheoryData<string> ListCases(string group) => [.. CasesByGroup[group].Keys];

    [Theory]
    [MemberData(nameof(ListCases), "blocked")]
    public void a_lookup_that_loses_its_answer_blocks(string name)
    {
        var testCase = CasesByGroup["blocked"][name];
        var plan = Plan(testCase.Edits);

        Assert.Empty(plan.Errors);
        AssertReports(plan, Severity.Error, testCase);
        Assert.StartsWith("Blocked: ", PlanText.Sentence(plan), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(ListCases), "warned")]
    public void any_other_loss_is_a_warning(string name)
    {
        var testCase = CasesByGroup["warned"][name];
        var plan = Plan(testCase.Edits);

        Assert.Equal(Severity.Warning, plan.HighestSeverity);
        AssertReports(plan, Severity.Warning, testCase);
    }

    [Theory]
    [MemberData(nameof(ListCases), "safe")]
    public void a_change_without_a_loss_is_safe(string name)
    {
        var plan = Plan(CasesByGroup["safe"][name].Edits);

        Assert.True(PlanText.IsRoutine(plan), Comment(plan));
    }

    [Theory]
    [MemberData(nameof(ListCases), "not_checked")]
    public void an_unknown_answer_is_not_checked_and_no_error(string name)
    {
        var testCase = CasesByGroup["not_checked"][name];
        var plan = Planner.CreatePlan(Compile(testCase.Setup), Compile([.. testCase.Setup, .. testCase.Edits]))!;

        Assert.Equal(Severity.Warning, plan.HighestSeverity);
        Assert.NotEmpty(testCase.Subject);
        Assert.Contains(plan.Unchecked, change => change.Subject.Contains(testCase.Subject, StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(ListCases), "linted")]
    public void lint_reports_only_what_the_inventory_shows(string name)
    {
        string[] lookupRules = ["lookup-denied", "lookup-finds-nothing", "undeclared-service"];
        var testCase = CasesByGroup["linted"][name];
        var reported = Compile(testCase.Edits).Findings.Select(finding => finding.Rule);

        Assert.Equal(testCase.Rule, string.Join(' ', reported.Intersect(lookupRules)));
    }

    [Fact]
    public void the_comment_leads_with_the_users_and_folds_the_routine()
    {
        var plan = Plan(Replace("[GET, POST]", "[GET, PUT]"), Replace("\"cart\": 50", "\"cart\": 5"));
        var comment = Comment(plan);
        Assert.Matches("^.* Warning: The service `front`.*\n\n..Who is affected..\n\n- .*`front`", comment);
        Assert.Matches("(?s)- [^\n]*\"POST\".*[+] [^\n]*\"PUT\"", comment);
        Assert.Matches("(?s)<details>.*3 servers.*Order.*To roll back.*</details>", comment);
        var user = Assert.Single(PlanJson.Create(plan)["affected"]!.AsArray())!;
        Assert.Equal("service front", $"{user["kind"]} {user["name"]}");
        Assert.Contains($"{user["message"]}", comment, StringComparison.Ordinal);
    }

    [Fact]
    public void the_plan_lists_a_scrape_job_and_the_reload_of_a_service_with_a_token()
    {
        var plan = Plan(
            Replace("81, tags: [metrics]", "81, tags: [metrics, pci]"),
            Replace("apps: { tags: [metrics]", "apps: { tags: [metrics], scheme: https")
        );
        Assert.Contains(plan.Changes.SelectMany(change => change.Details), row => row.Key == "jobs.apps.scheme");
        Assert.Contains(plan.Stages, stage => stage is { Action: StageAction.Reload, Hosts.Length: 4 });
    }

    [Fact]
    public void uses_and_registers_change_no_file_of_the_bundle()
    {
        var next = Compile(
            new Edit { DeleteLine = "uses: { services: [active" },
            Replace("services: [sql], keys", "keys"),
            Replace("[prod]", "[prod, eu]")
        );
        Assert.Equal(Inputs.Built(Running).Files.ToList(), Inputs.Built(next).Files.ToList());
        Assert.Empty(Planner.CreatePlan(Running, next)!.Stages);
    }

    [Fact]
    public void the_services_of_a_preset_count_for_known_bugs()
    {
        const string Patroni = "clients: { apps: { patroni: { scope: pg } } }";
        var old = SecuredCluster.Compile(Patroni, "consul: { version: 1.18.2 }");
        var plan = Planner.CreatePlan(old, SecuredCluster.Compile(Patroni, "consul: { version: 1.19.0 }"))!;
        AssertReports(plan, Severity.Warning, new() { Rule = "upgrade-to-bad-release", Message = "ignores the tag" });
    }

    [Fact]
    public void a_mistyped_version_is_no_upgrade_and_its_repair_no_downgrade()
    {
        var valid = SecuredCluster.Compile("consul: { version: 1.21.1 }");
        var mistyped = SecuredCluster.Compile("consul: { version: v1.21.1 }");
        Assert.True(Planner.CreatePlan(valid, mistyped) is { Errors: [_], Risks: [], Changes: [] });
        Assert.NotEqual(Verdict.Blocked, Planner.CreatePlan(mistyped, valid)!.Verdict);
    }

    private static string ReadFile(string name) =>
        File.ReadAllText(Repository.PathOf("tests/ConsulGen.UnitTests/Planning/" + name));

    private static Edit Replace(string old, string next) => new() { Replace = old, With = next };

    private static ChangePlan Plan(params Edit[] edits) => Planner.CreatePlan(Running, Compile(edits))!;

    private static Compilation Compile(params Edit[] edits)
    {
        var text = Text;
        foreach (var edit in edits)
        {
            var edited = edit.ApplyTo(text);
            Assert.NotEqual(text, edited);
            text = edited;
        }

        return Inputs.Compile(text);
    }

    private static void AssertReports(ChangePlan plan, Severity severity, TestCase expected)
    {
        var risks = plan.Risks.Where(risk => risk.Severity == severity).ToList();
        var matching = risks.Where(risk => risk.Message.Contains(expected.Message, StringComparison.Ordinal));
        var reported = string.Join('\n', risks.Select(risk => $"{risk.Rule}: {risk.Message}"));
        Assert.NotEmpty(expected.Message);
        Assert.True(matching.Any(risk => risk.Rule == expected.Rule), "The plan reports:\n" + reported);
    }

    private static string Comment(ChangePlan plan)
    {
        using var output = new StringWriter { NewLine = "\n" };
        PlanMarkdownFormat.Write(plan, output);
        return output.ToString();
    }

    private sealed class TestCase
    {
        public Edit[] Setup { get; init; } = [];

        public Edit[] Edits { get; init; } = [];

        public string Rule { get; init; } = "";

        public string Message { get; init; } = "";

        public string Subject { get; init; } = "";
    }

    private sealed class Edit
    {
        public string? DeleteLine { get; init; }

        public string? Delete { get; init; }

        public string Replace { get; init; } = "";

        public string With { get; init; } = "";

        public string ApplyTo(string text)
        {
            if (DeleteLine is not null)
                return Regex.Replace(text, $"(?m)^ *{Regex.Escape(DeleteLine)}.*\n", "");
            if (Delete is not null)
                return text.Replace(Delete, "", StringComparison.Ordinal);
            return text.Replace(Replace, With, StringComparison.Ordinal);
        }
    }
}
