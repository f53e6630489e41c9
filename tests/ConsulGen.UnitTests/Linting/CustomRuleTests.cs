namespace ConsulGen.Tests.Linting;

public sealed class CustomRuleTests
{
    private const string Cluster = """
        consul: { version: 2.1.0 }
        vars: { db_password: hunter2000, nothing: {} }
        services:
          web:
            port: 80
            meta: { team: shop, owner: "", host: "${node_name}" }
            check: { tcp: "localhost:80", interval: 5s }
        datacenters:
          dc1:
            servers:
              hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } }

        """;

    [Theory]
    [InlineData("host.role == 'servers'", "`server`")]
    [InlineData("'clients' != host['role']", "`client`")]
    [InlineData("host.agent.acl.defualt_policy", "`default_policy`")]
    [InlineData("host.agent.acl.default_policy == 'denny'", "`deny`")]
    [InlineData("host.services[0].checks.first.intervall", "`interval`")]
    [InlineData("(datacenter.servers | map: 'zones' | size) > 1", "`zone`")]
    [InlineData("(host.agent.ports.http | default: 8500) == 8500", null)]
    [InlineData("host.agent.dns_config.allow_stale != false", null)]
    [InlineData("host.vars.any.name == host.agent.node_meta.rack", null)]
    public void nested_names_and_their_values_are_checked(string condition, string? suggestion)
    {
        var rule = $"{{ for: host, assert: \"{condition}\", message: wrong }}";
        var findings = SecuredCluster.Compile($"lint: {{ custom: {{ own: {rule} }} }}").Findings;
        var error = findings.SingleOrDefault(finding => finding.Severity == Severity.Error);
        Assert.Equal(suggestion, error?.Message.Split("Did you mean ")[^1].TrimEnd('?'));
    }

    [Theory]
    [InlineData("service.meta.team", true)]
    [InlineData("service.meta.owner", false)]
    [InlineData("service.meta.owner == \"\"", true)]
    [InlineData("service.meta.owner and service.port", false)]
    [InlineData("service.meta.owner or service.port", true)]
    [InlineData("service.proxy.config.x", false)]
    [InlineData("service.meta.x == nil", true)]
    [InlineData("service.meta contains \"team\"", true)]
    [InlineData("service.meta.host == host.node_name", true)]
    [InlineData("service.checks.size == 1", true)]
    [InlineData("service.tags.size > 0", false)]
    [InlineData("host.vars.nothing", false)]
    [InlineData("datacenter.clients", false)]
    [InlineData("host.agent and host.version.major == 2 and host.version.minor < 10", true)]
    [InlineData("host.name != \"s3\"", false)]
    [InlineData("host.name startswith \"x\"", false)]
    [InlineData("(service.tags contains \"debug\") == false", true)]
    [InlineData("(service.name contains \"x\") == false", true)]
    [InlineData("(service.name contains \"w\") == false", false)]
    [InlineData("(datacenter.servers | map: \"address\" | uniq | size) == 3", true)]
    [InlineData("host.vars.db_password startswith \"h\"", false)]
    public void evaluates_a_condition(string condition, bool holds) =>
        Assert.Equal(holds ? [] : ["own"], Inputs.Findings(Cluster + Rule(condition)).Select(f => f.Rule));

    [Theory]
    [InlineData("service", 4)]
    [InlineData("datacenter", 9)]
    [InlineData("host", 11)]
    public void reports_once_at_the_definition(string subject, int line)
    {
        var finding = Assert.Single(Inputs.Findings(Cluster + Rule("false", $"{{{{ {subject}.name }}}}", subject)));
        Assert.Equal(("own", line, Severity.Error), (finding.Rule, finding.Span.Line, finding.Severity));
    }

    [Theory]
    [InlineData("true or servcie.name", "x")]
    [InlineData("host.adress", "x")]
    [InlineData("service.port >", "x")]
    [InlineData("service.port = 80", "x")]
    [InlineData("service.port is defined", "x")]
    [InlineData("service.name | size > 9", "x")]
    [InlineData("service.port && false", "x")]
    [InlineData("", "x")]
    [InlineData("{{ service.port }}", "x")]
    [InlineData("(1..99) contains 5", "x")]
    [InlineData("true", "{{ name | append: hots.name }}")]
    [InlineData("true", "{{ \"now\" | date }}")]
    [InlineData("true", "{% if name %}a{% else %}{% include \"x\" %}{% endif %}")]
    [InlineData("true", "{% if name %}a{% elsif name %}{% assign a = 1 %}{% endif %}")]
    [InlineData("true", "{% unless name %}a{% elsif name %}{% assign a = 1 %}{% endunless %}")]
    [InlineData("true", "{% unless name %}a{% else %}{% assign a = 1 %}{% endunless %}")]
    [InlineData("true", "{% for h in datacenter.servers %}x{% endfor %}")]
    public void a_mistake_is_an_error_at_the_rule(string condition, string message) =>
        AssertInvalid(Rule(condition, message));

    [Fact]
    public void a_built_in_name_is_an_error() =>
        AssertInvalid(Rule("true").Replace("own", "single-server", StringComparison.Ordinal));

    [Fact]
    public void a_growing_text_is_an_error() =>
        AssertInvalid(Rule($"(name{string.Concat(Enumerable.Repeat(" | replace: \"n\", \"nnnnnn\"", 20))})"));

    [Fact]
    public void a_message_shows_no_secret()
    {
        var findings = Inputs.Findings(Cluster + Rule("false", "{{ host.vars.db_password | upcase }}"));
        Assert.Equal("***", Assert.Single(findings).Message);
    }

    [Fact]
    public void can_be_ignored_and_lowered()
    {
        var yaml = Cluster + Rule("false");
        Assert.Empty(Inputs.Findings(yaml + "  ignore: { own: a test }"));
        Assert.Empty(Inputs.Findings(yaml.Replace("web:", "web: # consulgen:ignore own x", StringComparison.Ordinal)));
        Assert.Equal(Severity.Info, Assert.Single(Inputs.Findings(yaml + "  severity: { own: info }")).Severity);
    }

    [Fact]
    public void works_with_each_format_a_baseline_and_explain()
    {
        using var directory = new ScratchDirectory();
        directory.Write("rules.yml", Rule("service.meta.owner", "{{ service.name }} has no owner."));
        var path = directory.Write("prod.yml", "extends: rules.yml\n" + Cluster);

        foreach (var format in "text json sarif github gitlab junit".Split(' '))
            Assert.Contains("web has no", Tool.Run("lint", path, "--format", format).Out, StringComparison.Ordinal);
        Assert.Contains("`service.meta.owner`", Tool.Run("explain", "own", path).Out, StringComparison.Ordinal);
        Tool.Run("lint", path, "--baseline", directory["known.json"], "--write-baseline");
        Assert.Equal(0, Tool.Run("lint", path, "--baseline", directory["known.json"]).ExitCode);
    }

    [Theory]
    [InlineData("null", Verdict.NotChecked)]
    [InlineData("{ when: 'false' }", Verdict.NotChecked)]
    [InlineData("{ severity: info }", Verdict.NotChecked)]
    [InlineData("{ message: Other. }", Verdict.NoChange)]
    [InlineData("{ assert: service.meta }", Verdict.Blocked)]
    public void the_plan_shows_a_weaker_rule(string edit, Verdict verdict)
    {
        var old = SecuredCluster.Compile(Rule("service.port"));
        var next = SecuredCluster.Compile(Rule("service.port"), $"lint: {{ custom: {{ own: {edit} }} }}");
        Assert.Equal(verdict, Planner.CreatePlan(old, next)!.Verdict);
    }

    private static string Rule(string condition, string message = "Wrong.", string subject = "service") =>
        $"lint:\n  custom:\n    own: {{ for: {subject}, assert: '{condition}', message: '{message}' }}\n";

    private static void AssertInvalid(string rule)
    {
        var finding = Assert.Single(Inputs.Findings(rule + Cluster));
        Assert.Equal(("invalid-custom-rule", 3), (finding.Rule, finding.Span.Line));
    }
}
