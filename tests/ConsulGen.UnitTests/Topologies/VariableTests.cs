namespace ConsulGen.Tests.Topologies;

/// <summary>Variables, hosts and facts in templates, in files that extend each other, and at the limits.</summary>
public sealed class VariableTests
{
    private const string Cluster = """
        consul: { version: 2.1.1 }
        acl: false
        traits: { fast: { vars: { weight: 5 } } }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients:
              groups:
                web: { hosts: { w1: { address: 10.0.1.1, traits: [fast], ansible_name: "${node_name}.example.org" } } }

        """;

    private const string Vars = "vars: { debug: 'no', on: 'true', limits: { soft: 1 }, weight: 1 }\n";

    private static string WithTemplate(string text) =>
        $"{Cluster}{Vars}files: {{ a: {{ dest: /etc/a, text: {JsonValue.Create(text).ToJsonString()} }} }}";

    [Theory]
    [InlineData("{% for s in servers %}{{ s.address }}{% endfor %}", "`s` is a text, so it has no key `address`")]
    [InlineData("{{ servers['address'] }}", "`servers` is a list, so it has no key `address`")]
    [InlineData("{{ servers | map: 'address' | join }}", "An item for `map` is a text")]
    [InlineData("{% for l in vars.limits %}{{ l.value }}{% endfor %}", "`l` is a list")]
    [InlineData("{% if vars.debug %}a{% endif %}", "`vars.debug` is the text \"no\"")]
    [InlineData("{% unless false or vars.debug %}a{% endunless %}", "`vars.debug` is the text")]
    [InlineData("{% if vars.on == true %}a{% endif %}", "`vars.on` is the text")]
    public void a_template_is_strict(string template, string expected)
    {
        var error = Inputs.Findings(WithTemplate(template)).Single(finding => finding.Severity == Severity.Error);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{{ servers.size }} {{ servers[1] }} {{ servers.last.size }}", "3 10.0.0.2 8")]
    [InlineData("{% if vars.debug == 'no' and vars.on %}{{ vars.debug }}{% endif %}", "no")]
    [InlineData("{% for h in hosts %}{% if h.groups contains 'web' %}{{ h.node_name }}{% endif %}{% endfor %}", "w1")]
    [InlineData(
        "{% for h in hosts %}{{ h.role }}{{ h.traits | join }}{{ h.vars.weight }}{% endfor %}",
        "server1clientfast5"
    )]
    [InlineData("{{ ansible_name }} ${ansible_name}", "w1.example.org w1.example.org")]
    public void a_template_renders(string template, string end)
    {
        var text = Inputs.Build(WithTemplate(template)).Text("hosts/dc1/w1/rootfs/etc/a");
        Assert.EndsWith(end + "\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void explain_lists_each_variable_of_templates()
    {
        var error = Inputs.Findings(WithTemplate("{{ unheard_of }}")).Single(f => f.Severity == Severity.Error);
        var names = string.Join(", ", CustomFileVariables.Shapes.Select(variable => variable.Name));
        Assert.Contains(names, error.Help, StringComparison.Ordinal);
    }

    [Fact]
    public void a_custom_rule_doesnt_take_the_text_no_for_true()
    {
        var yaml = Cluster + Vars + "lint: { custom: { a: { for: host, assert: host.vars.debug, message: Off. } } }";
        Assert.Contains(Inputs.Findings(yaml), f => f.Message.Contains("the text \"no\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("'${vars.m}'", "{ b: y }")]
    [InlineData("{ b: y }", "'${vars.m}'")]
    public void a_variable_merges_with_a_base(string lower, string upper)
    {
        var bottom = $"{Cluster}vars: {{ m: {{ a: x }} }}\nagent: {{ node_meta: {lower} }}";
        var compilation = Inputs.CompileFiles(
            [new SourceText("x.yml", $"extends: base.yml\nagent: {{ node_meta: {upper} }}")],
            "x",
            read: (path, _) => new(new SourceText(path, bottom))
        );
        Assert.Equal(["x", "y"], compilation.Topology!.Agents[0].Config.Map("node_meta").Texts());
    }

    [Fact]
    public void a_plus_adds_to_the_servers()
    {
        var yaml = Cluster.Replace("traits: [fast]", "agent: { 'retry_join+': [10.0.0.9] }", StringComparison.Ordinal);
        var client = Inputs.Compile(yaml + "agent: { retry_join: '${servers}' }").Topology!.Agents[^1];
        Assert.Equal(["10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.9"], client.Config["retry_join"]!.Texts());
    }

    [Theory]
    [InlineData("tls: '${vars.nope}'")]
    [InlineData("managed: '${vars.nope}'")]
    [InlineData("services: { a: '${vars.nope}' }")]
    [InlineData("files: { a: { text: a, dest: '/etc/${vars.nope}' } }")]
    public void a_missing_variable_is_one_finding(string setting)
    {
        var error = Inputs.Findings(Cluster + setting).Single(finding => finding.Severity == Severity.Error);
        Assert.Equal("undefined-placeholder", error.Rule);
        Assert.EndsWith("This affects s[1:3], w1.", error.Help, StringComparison.Ordinal);
    }

    [Fact]
    public void the_id_of_a_service_with_a_unit_for_envoy_has_one_line()
    {
        var yaml = Cluster + """
            vars: { v: "a\n" }
            envoy: true
            services: { a: { id: "a${vars.v}", port: 80, connect: { sidecar_service: {} } } }
            """;
        Assert.Contains(Inputs.Findings(yaml), finding => finding.Rule == "forbidden-character");
    }

    [Fact]
    public void a_file_with_only_comments_adds_nothing()
    {
        var compilation = Inputs.CompileFiles([new("x/a.yml", "---\n# tls: true\n"), new("x/b.yml", Cluster)], "x");
        Assert.False(compilation.HasErrors);
    }

    [Fact]
    public void a_check_can_have_only_a_port() =>
        Assert.DoesNotContain(
            Inputs.Findings(Cluster + "services: { a: { port: 9200, check: { tcp: ':9200', interval: 10s } } }"),
            finding => finding.Severity == Severity.Error
        );

    /// <summary>The inventory has four hosts, and the variable 60,000 characters.</summary>
    [Theory]
    [InlineData("${vars.v}", 138, false)]
    [InlineData("${vars.v}", 140, true)]
    [InlineData("a${vars.v}", 138, false)]
    [InlineData("a${vars.v}", 140, true)]
    public void the_limit_on_expanded_text_is_the_stated_one(string notes, int instances, bool isRefused)
    {
        var yaml = $$"""
            {{Cluster}}vars: { v: {{new string('x', 60_000)}} }
            services:
              a:
                loop: [{{string.Join(", ", Enumerable.Range(1, instances))}}]
                id: "a${item}"
                check: { ttl: 5s, notes: "{{notes}}" }
            """;
        var input = InventoryFiles.FromText("x.yml", yaml);
        var findings = InventoryCompiler.Compile(input, new() { Lint = false }).Findings;
        Assert.Equal(isRefused, findings.Any(finding => finding.Rule == Limits.Rule));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("port_offset: 100, consul: { unit: second },", false)]
    public void two_datacenters_that_select_one_host_are_one_finding(string second, bool isReported)
    {
        var yaml = $$"""
            consul: { version: 2.1.1 }
            acl: false
            datacenters:
              a: { servers: { hosts_from: { file: h.json } } }
              b: { {{second}} servers: { hosts_from: { file: h.json } } }
            """;
        var findings = Inputs
            .CompileFiles(
                [new SourceText("x.yml", yaml)],
                "x",
                read: (path, _) => new(new SourceText(path, """{ "s1": "10.0.0.1", "s2": "10.0.0.2" }"""))
            )
            .Findings;
        if (isReported)
            Assert.StartsWith("Both a and b select s1, s2,", findings.Single().Message, StringComparison.Ordinal);
        else
            Assert.DoesNotContain(findings, finding => finding.Rule == HostsFrom.Rule);
    }
}
