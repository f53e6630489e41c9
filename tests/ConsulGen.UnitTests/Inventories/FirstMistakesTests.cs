namespace ConsulGen.Tests.Inventories;

/// <summary>Mistakes in a first inventory: files and keys of other tools, and tabs.</summary>
public sealed class FirstMistakesTests
{
    private const string Rest = "\ndatacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }\n";

    [Theory]
    [InlineData("apiVersion: v1\nkind: Service\nmetadata: { name: web }\n", "a Kubernetes manifest")]
    [InlineData("apiVersion: v1\nkind: Service\n---\napiVersion: v1\nkind: Secret\n", "a Kubernetes manifest")]
    [InlineData("apiVersion: v1\nkind: Service\nmetadata:\n  name: {{ .Values.name }}\n", "a Kubernetes manifest")]
    [InlineData("- name: web\n  hosts: all\n  tasks: []\n", "an Ansible playbook")]
    [InlineData("---\n- hosts: all\n  roles: [consul]\n", "an Ansible playbook")]
    [InlineData("all:\n  children: { web: { hosts: { web1: } } }\n", "an Ansible inventory")]
    [InlineData(
        "x-base: &base { restart: always }\nservices:\n  consul:\n    <<: *base\n    image: consul\n",
        "a Docker Compose file"
    )]
    [InlineData("services: { consul: { image: consul } }\n", "a Docker Compose file")]
    [InlineData("{ \"data_dir\": \"/opt/consul\", \"server\": true }", "the configuration of a Consul agent")]
    [InlineData("scrape_configs: []\nglobal: { scrape_interval: 15s }\n", "a Prometheus configuration")]
    public void a_file_of_another_tool_has_one_finding(string text, string format)
    {
        var finding = Assert.Single(Inputs.Compile(text).Findings);

        Assert.Equal("not-an-inventory", finding.Rule);
        Assert.Equal($"This file is {format}, not a ConsulGen inventory.", finding.Message);
    }

    [Theory]
    [InlineData("foo: 1\nquux: { x: 1 }\nwibble: []\n")]
    [InlineData("name: action\ndescription: Checks files\ninputs: {}\nruns: {}\n")]
    public void a_file_with_mostly_unknown_keys_has_one_finding(string text) =>
        Assert.Equal("not-an-inventory", Assert.Single(Inputs.Compile(text).Findings).Rule);

    [Theory]
    [InlineData("datacentres: {}\n")]
    [InlineData("east: { servers: { hosts: { s1: { address: 10.0.0.1 } } } }\n")]
    [InlineData("consul: { version: 1.21.4 }\ndata_dir: /opt/consul\nlog_level: INFO\n")]
    [InlineData("vars: { a: 1 }\nagent: { server: true }\n")]
    [InlineData("services: { web: { port: 80 } }\n")]
    [InlineData("services: { web: { port: 80, meta: { image: nginx } } }\n")]
    public void a_part_of_an_inventory_is_checked_as_one(string text) =>
        Assert.DoesNotContain(Inputs.Compile(text).Findings, f => f.Rule == "not-an-inventory");

    [Theory]
    [InlineData("dcs: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }", "Did you mean `datacenters`?")]
    [InlineData("datacenters: { dc1: { servers: { nodes: { s1: { address: 10.0.0.1 } } } } }", "Did you mean `hosts`?")]
    [InlineData("datacenters: { dc1: { servers: { hosts: { s1: { ip: 10.0.0.1 } } } } }", "Did you mean `address`?")]
    [InlineData(
        "datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1, rack: a } } } } }",
        "Did you mean `zone`?"
    )]
    [InlineData(
        "datacenters: { dc1: { servers: { s1: { address: 10.0.0.1 } } } }",
        "If it is a host, move it below `hosts`."
    )]
    [InlineData("datacenters: { dc1: { servers: { s1: 10.0.0.1 } } }", "If it is a host, move it below `hosts`.")]
    [InlineData(
        "vars: {}\ndc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } }" + Rest,
        "If it is a datacenter, move it below `datacenters`."
    )]
    [InlineData("data_dir: /opt/consul" + Rest, "Move it below `agent`.")]
    public void a_key_of_another_tool_leads_to_the_right_one(string yaml, string help) =>
        Assert.Equal(
            help,
            Assert.Single(Inputs.Compile(yaml).Findings, f => f.Rule is "unknown-key" or "missing-key").Help
        );

    [Fact]
    public void every_synonym_means_a_key_of_the_schema()
    {
        var schema = InventorySchema.FileText;

        Assert.All(KeySynonyms.Keys, key => Assert.Contains($"\"{key}\": {{", schema, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("consul: { version: 1.21.4\n\nagent:\n  data_dir: /opt/consul\n", '{', 1, 9)]
    [InlineData("agent:\n  retry_join: [a, b\n  data_dir: /opt/consul\n", '[', 2, 15)]
    [InlineData("agent:\n  ports: { dns: 53, http: { a: 1 }\nvars: {}\n", '{', 2, 10)]
    [InlineData("agent:\n  retry_join: [\n    a,\n    b\nvars: {}\n", '[', 2, 15)]
    public void an_unclosed_bracket_is_reported_where_it_opens(string yaml, char bracket, int line, int column)
    {
        var finding = Assert.Single(Inputs.Compile(yaml).Findings);

        Assert.Equal($"This `{bracket}` isn't closed.", finding.Message);
        Assert.Equal((line, column), (finding.Span.Line, finding.Span.Column));
    }

    [Theory]
    [InlineData("agent: {\n  a: 1\n  b: 2\n}\n")]
    [InlineData("agent: {\na: 1\nb: 2\n}\n")]
    public void a_missing_comma_is_not_an_unclosed_bracket(string yaml) =>
        Assert.InRange(Assert.Single(Inputs.Compile(yaml).Findings).Span.Line, 2, 3);

    [Theory]
    [InlineData("datacenters:\n\tdc1:\n\t\tservers:\n", 2, 1)]
    [InlineData("datacenters:\n  dc1:\n    servers:\n\thosts:\n", 4, 1)]
    [InlineData(
        "datacenters:\n  dc1:\n    servers:\n      hosts:\n        s1:\n          address: 10.0.0.1\n  \t  zone: a\n",
        7,
        3
    )]
    [InlineData("agent:\n  retry_join:\n\t- a\n\t- b\n", 3, 1)]
    public void a_tab_is_reported_where_it_is(string yaml, int line, int column)
    {
        var finding = Assert.Single(Inputs.Compile(yaml).Findings);

        Assert.Equal("This line is indented with a tab, but YAML allows only spaces.", finding.Message);
        Assert.Equal((line, column), (finding.Span.Line, finding.Span.Column));
    }
}
