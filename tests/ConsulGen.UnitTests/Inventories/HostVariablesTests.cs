namespace ConsulGen.Tests.Inventories;

public sealed class HostVariablesTests
{
    private const string Export = """
        {"_meta": {"hostvars": {
          "s1": {"ansible_host": "10.0.0.1", "env": "ops", "password": "s3cr3t"},
          "w1": {"ansible_host": "10.0.1.1", "env": {"__ansible_unsafe": "prod"}, "text": "${address}",
                 "p": {"az": "a"}, "nodes": [{"port": 81, "on": true, "id": "1.10", "x": null, "tags": []}],
                 "jinja": [{"a": "{{ 's3cr3t' | upper }}"}], "vault": {"__ansible_vault": "s3cr3t"},
                 "go": {"__ansible_unsafe": "{{ GetPrivateIP }}"}, "alias": "{{ p }}", "number": 7,
                 "refs": ["{{ inventory_hostname_short }}:{{ alias.az }}", "{{ number }}", "a {{ go }}"],
                 "circle": "{{circle}}", "hidden": "a{{ vault }}", "fact": "{{ ansible_hostname }}", "port": 90001},
          "w2": {"ansible_host": "10.0.1.2", "fact": "{{ ansible_hostname }}", "port": 80}}},
         "consul": {"hosts": ["s1"]}, "web": {"hosts": ["w1", "w2"]}}
        """;

    private static Compilation Compile(string vars, string hosts = "", string export = Export)
    {
        var yaml = $$"""
            consul: { version: 2.1.1 }
            acl: false
            deploy: { ansible_inventory: hosts.ini }
            hosts_from: { file: hosts.json }
            vars: { env: default }
            datacenters:
              dc1:
                servers: { hosts_from: { group: consul } }
                clients: { hosts_from: { group: web, vars: [{{vars}}] }, hosts: { {{hosts}} } }
            """;
        return InventoryCompiler.Compile(InventoryFiles.FromText("x.yml", yaml), new() { ExportHosts = _ => export });
    }

    private static string ShowVars(Compilation compilation, string host)
    {
        Assert.False(compilation.HasErrors, string.Join('\n', compilation.Findings.Select(Inputs.Show)));
        var vars = compilation.Topology.Hosts.Single(one => one.Name == host).Vars();
        return JsonNode.Parse(JsonWriter.Write(vars))!.ToJsonString();
    }

    [Fact]
    public void variables_keep_their_types_also_through_the_export()
    {
        const string vars = "env, nodes, text, p.az";
        var first = Compile(vars);
        var export = first.HostExports.Single().Text;
        Assert.DoesNotContain("s3cr3t", export, StringComparison.Ordinal);
        foreach (var compilation in new[] { first, Compile(vars, export: export) })
            Assert.Equal(
                """{"env":"prod","nodes":[{"id":"1.10","on":true,"port":81,"tags":[]}],"p":{"az":"a"},"""
                    + """
                    "text":"${address}"}
                    """,
                ShowVars(compilation, "w1")
            );
    }

    [Fact]
    public void plain_references_are_replaced_also_through_the_export()
    {
        var first = Compile("refs, go");
        foreach (var compilation in new[] { first, Compile("refs, go", export: first.HostExports.Single().Text) })
            Assert.Equal(
                """{"env":"default","go":"{{ GetPrivateIP }}","refs":["w1:a",7,"a {{ GetPrivateIP }}"]}""",
                ShowVars(compilation, "w1")
            );
    }

    [Theory]
    [InlineData("p", "${vars.p.az}", "Add a default", "This affects w2.")]
    [InlineData("p", "${vars.text}", "add it to `hosts_from.vars`", "This affects w1, w2.")]
    [InlineData("port", "${vars.port.tcp}", "where `port` is defined", "This affects w1, w2.")]
    public void the_help_for_a_missing_variable_fits(string vars, string placeholder, string advice, string hosts)
    {
        var compilation = Compile(vars, $"'w[1:2]': {{ agent: {{ node_meta: {{ a: '{placeholder}' }} }} }}");
        var help = compilation.Findings.Single(finding => finding.Severity == Severity.Error).Help;
        Assert.Contains(advice, help, StringComparison.Ordinal);
        Assert.EndsWith(hosts, help, StringComparison.Ordinal);
    }

    [Fact]
    public void a_finding_names_the_host_and_the_source_of_its_value()
    {
        var compilation = Compile("port", "'w[1:2]': { services: { a: { port: '${vars.port}' } } }");
        var error = compilation.Findings.Single(finding => finding.Severity == Severity.Error);
        Assert.Contains("The value of w1 comes from (export of hosts.ini):8:", error.Help, StringComparison.Ordinal);
    }

    [Fact]
    public void they_win_over_inherited_values_and_lose_to_hosts()
    {
        Assert.Equal("""{"env":"prod"}""", ShowVars(Compile("env"), "w1"));
        Assert.Equal("""{"env":"default"}""", ShowVars(Compile("env"), "w2"));
        Assert.Equal("""{"env":"default"}""", ShowVars(Compile("env"), "s1"));
        Assert.Equal("""{"env":"own"}""", ShowVars(Compile("env", "w1: { vars: { env: own } }"), "w1"));
        Assert.Equal("""{"env":"default","vault":1}""", ShowVars(Compile("vault", "w1: { vars: { vault: 1 } }"), "w1"));
    }

    /// <summary>Otherwise, a group that starts to list it would silently get the inherited value.</summary>
    [Fact]
    public void the_export_has_a_listed_variable_for_all_groups() =>
        Assert.Contains("ops", Compile("env").HostExports.Single().Text, StringComparison.Ordinal);

    [Theory]
    [InlineData("jinja", "`jinja` of w1 has more Jinja than plain references")]
    [InlineData("hidden", "`hidden` of w1 refers to `vault`, which is encrypted")]
    [InlineData("fact", "`fact` of w1, w2 refers to `ansible_hostname`, which is no variable")]
    [InlineData("circle", "has references in a circle")]
    [InlineData("vault", "`vault` of w1 is encrypted with Ansible Vault.")]
    [InlineData("evn", "has the variable `evn`.")]
    public void an_unknown_value_is_an_error(string vars, string message)
    {
        var compilation = Compile(vars);
        var error = compilation.Findings.Single(finding => finding.Severity == Severity.Error);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cr3t", error.Message + error.Span.Source!.Text, StringComparison.Ordinal);
        var exports = (compilation as CompiledInventory)?.HostExports ?? [];
        Assert.DoesNotContain(exports, export => export.Text.Contains("s3cr3t", StringComparison.Ordinal));
    }
}
