namespace ConsulGen.Tests.Inventories;

/// <summary>Patterns and references in an export. <c>AnsibleAgreementTests</c> compares with Ansible itself.</summary>
public sealed class HostPatternTests
{
    private const string Export = """
        {"_meta": {"hostvars": {
          "s1": {"ansible_host": "10.0.0.1"},
          "c-1": {"ansible_host": "{{ ip }}", "ip": "10.0.1.1", "az": "eu-{{ n }}", "n": 2.0, "env": "{{ stage }}",
                  "stage": "prod"},
          "c-2": {"ansible_host": "10.0.1.{{ n }}", "n": 2, "az": "us", "env": "{{ password }}", "password": "s3cr3t"},
          "db": {"ansible_host": "10.0.1.3", "az": "us"}}},
         "all": {"children": ["consul", "cache", "db", "empty"]}, "consul": {"hosts": ["s1"]},
         "cache": {"hosts": ["c-1", "c-2"]}, "db": {"hosts": ["db", "c-2"]}}
        """;

    private static Compilation Compile(string selection, string export = Export)
    {
        var yaml = $$"""
            consul: { version: 2.1.1 }
            acl: false
            deploy: { ansible_inventory: [a.ini, b.ini] }
            hosts_from: { file: hosts.json }
            datacenters:
              dc1:
                servers: { hosts_from: { group: consul } }
                clients: { hosts_from: { {{selection}} } }
            """;
        return InventoryCompiler.Compile(InventoryFiles.FromText("x.yml", yaml), new() { ExportHosts = _ => export });
    }

    [Theory]
    [InlineData("group: 'c-*'", "c-1 c-2", 0)]
    [InlineData("group: 'ca*:!?-[!1]'", "c-1", 0)]
    [InlineData("group: '~c-\\d,&db'", "c-2", 0)]
    [InlineData("group: 'all:&db'", "c-2 db", 0)]
    [InlineData("group: 'cache:empty'", "c-1 c-2", 0)]
    [InlineData("group: 'cache:queue:!x*'", "c-1 c-2", 2)]
    [InlineData("group: cache, where: { env: prod }", "c-1", 0)]
    [InlineData("group: cache, where: { n: '2.0' }", "c-1", 0)]
    public void selects_the_same_hosts_from_the_committed_export(string selection, string expected, int warnings)
    {
        var first = Compile(selection);
        var export = first.HostExports.Single().Text;
        Assert.DoesNotContain("s3cr3t", export, StringComparison.Ordinal);
        foreach (var compilation in new[] { first, Compile(selection, export) })
        {
            Assert.False(compilation.HasErrors, string.Join('\n', compilation.Findings.Select(Inputs.Show)));
            Assert.Equal("s1 " + expected, string.Join(' ', compilation.Topology.Hosts.Select(host => host.Name)));
            Assert.Equal(warnings, compilation.Findings.Count(finding => finding.Rule == "absent-group"));
        }
    }

    [Theory]
    [InlineData("queue", "has no group `queue`")]
    [InlineData("cache:&queue", "has no group `queue`")]
    [InlineData("x*", "has no group or host like `x*`")]
    [InlineData("cache[0]", "by their position")]
    [InlineData("~(", "not a valid wildcard or regular expression")]
    [InlineData("db", "both a group and a host")]
    public void a_pattern_that_cannot_be_followed_is_an_error(string pattern, string expected)
    {
        var error = Compile($"group: '{pattern}'").Findings.Single(finding => finding.Severity == Severity.Error);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void references_give_addresses_and_zones()
    {
        const string Selection = "group: cache, zone: az";
        var first = Compile(Selection);
        foreach (var compilation in new[] { first, Compile(Selection, first.HostExports.Single().Text) })
            Assert.Equal(
                ["10.0.1.1 eu-2.0", "10.0.1.2 us"],
                compilation.Topology.Agents.Skip(1).Select(agent => $"{agent.Address} {agent.Zone}")
            );
    }

    [Theory]
    [InlineData("2.0", "2.0")]
    [InlineData("1.10", "1.1")]
    [InlineData("1e3", "1000.0")]
    [InlineData("1e+20", "1e+20")]
    [InlineData("0.00001", "1e-05")]
    public void a_number_has_pythons_text(string json, string expected)
    {
        const string Selection = "group: c-1, vars: [n]";
        var first = Compile(Selection, Export.Replace("2.0", json, StringComparison.Ordinal));
        foreach (var compilation in new[] { first, Compile(Selection, first.HostExports.Single().Text) })
            Assert.Equal(expected, ((ScalarValue)compilation.Topology.Agents[1].Vars()["n"]!).Spelling);
    }

    [Theory]
    [InlineData("az", true)]
    [InlineData("ip", true)]
    [InlineData("ansible_user", false)]
    public void a_required_variable_on_a_group_is_refused(string name, bool isRefused)
    {
        var export = Export.Replace("[\"s1\"]", $"[\"s1\"], \"vars\": {{\"{name}\": 1}}");
        var findings = Compile("group: cache, zone: az", export).Findings;
        Assert.Equal(isRefused, findings.Any(f => f.Message.Contains("on a group", StringComparison.Ordinal)));
    }
}
