using static ConsulGen.Tests.Planning.HashedWording;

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

    [Theory]
    [InlineData("a2", "")]
    [InlineData("w2", "")]
    [InlineData("a2", " # consulgen:ignore public-address-without-firewall behind a cloud firewall")]
    [InlineData("w2", " # consulgen:ignore public-address-without-firewall behind a cloud firewall")]
    public void a_second_host_with_its_own_mistake_gets_the_warning(string name, string comment)
    {
        var old = Write("", "", "") + $"\n        p1: {{ address: 203.0.113.1 }}{comment}";
        var next = $"{old}\n        {name}x: {{ address: 203.0.113.2 }}";

        var warning = Assert.Single(RiskPage.Plan(old, next).NewWarnings);

        Assert.Equal([name + "x"], warning.Subject.Hosts.ToList());
        Assert.Contains($"address of {name}x.", warning.Message, StringComparison.Ordinal);
        Assert.Empty(RiskPage.Plan(next, old).NewWarnings);
    }

    [Fact]
    public void a_new_host_that_only_inherits_a_known_line_gets_no_new_warning()
    {
        var old = Write("agent: { retry_join: null }", "", "");

        var plan = RiskPage.Plan(old, old + "\n        w3: { address: 10.0.1.3 }");

        Assert.Contains(Inputs.Findings(old), finding => finding.Rule == "no-join-address");
        Assert.Empty(plan.NewWarnings);
    }

    [Fact]
    public void the_linter_reports_the_same_facts_whatever_its_messages_are()
    {
        var cases = Directory.GetFiles(Repository.PathOf("tests/ConsulGen.UnitTests/Cases/lint"), "*.yml");
        Assert.All(cases, path =>
        {
            if (Inputs.Compile(File.ReadAllText(path)) is not CompiledInventory inventory)
                return;
            var found = new FindingBag();
            Linter.Run(inventory.Topology, found);

            // With one message for all, a grouping by message would merge other conditions, causes and hosts.
            Assert.Empty(Finish(message => message).Except(Finish(_ => "The same.")));
            Assert.Equal(Finish(message => message), Finish(Hash));

            List<string> Finish(Func<string, string> reword)
            {
                var copy = found.Copy();
                copy.Replace(finding => finding.Change(one => one with { Message = reword(one.Message) }));
                var shown = Linter.Finish(copy, new LintSettings(Profile.Production), new(), isComplete: true);
                var facts =
                    from finding in shown
                    from fact in finding.Facts
                    select $"{finding.Rule} {fact.Span.Line}:{fact.Span.Column} {finding.Condition} {finding.Cause} "
                        + fact.Host;
                return [.. facts.Distinct().Order()];
            }
        });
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
    public void an_ignored_finding_is_not_new_if_its_mapping_loses_its_braces()
    {
        const string Commands = "start: [sv, start, consul], stop: [sv, stop, consul], pid: [cat, /run/consul.pid]";
        var old = "lint: { ignore: { server-can-lose-entries: runit } }\nagent: { connect: { enabled: true } }\n"
            + Write("", "", "");
        var block = Commands.Replace("], ", "]\n    ", StringComparison.Ordinal);

        var plan = RiskPage.Plan(
            Manage($"{{ {Commands} }}"),
            Manage($"\n    {block}") + "\n        w3: { address: 10.0.1.3 }"
        );

        Assert.Equal(Verdict.Safe, plan.Verdict);

        string Manage(string commands) =>
            old.Replace(
                " { version: 2.1.1 }",
                $"\n  version: 2.1.1\n  install: external\n  binary: /usr/bin/consul\n  service_manager: {commands}",
                StringComparison.Ordinal
            );
    }

    [Fact]
    public void a_line_has_one_finding_for_all_versions_and_one_for_each_value()
    {
        const string Level = "agent: { log_level: \"${vars.level}\" }";
        const string Older = "consul: { version: 1.22.7 }\n          ";
        const string Loud = "vars: { level: loud }";

        Assert.Equal(1, Count(Write(Level, Older + Loud, Loud)));
        Assert.Equal(2, Count(Write(Level, Older + Loud, "vars: { level: noisy }")));

        static int Count(string yaml) => Inputs.Compile(yaml).Findings.Count(f => f.Rule == "unknown-log-level");
    }

    [Fact]
    public void no_verdict_and_no_reported_rule_depends_on_wording()
    {
        Assert.All(ListChanges(), change =>
        {
            var (old, next) = (RiskPage.Compile("old.yml", change.Old), RiskPage.Compile("new.yml", change.New));
            if (old is not CompiledInventory before || next is not CompiledInventory after)
                return;
            var hashed = Planner.CreatePlan(Hash(before), Hash(after))!;
            var risks = hashed.Risks.Select(Hash).ToList();
            List<Risk> found = [.. risks, .. hashed.Accepted.Select(accepted => Hash(accepted.Risk))];
            hashed = hashed with { Risks = [.. risks] };
            // A plan with a reader's error has no warnings.
            var (hashedOld, hashedNew) = (Hash(before), Hash(after));
            var findings = new FindingPairs(hashedOld, hashedNew, hashed.Change);
            var warnings = NewWarnings.Find(hashedOld, hashedNew, findings, found, hashed.Change);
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
