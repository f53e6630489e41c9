namespace ConsulGen.Tests.Bundles;

/// <summary>A template sees resolved values, and never runs one.</summary>
public sealed class TemplateValueTests
{
    private const string Export = """
        {"_meta": {"hostvars": {"e1": {"ansible_host": "10.0.2.1", "go": {"__ansible_unsafe": "{{.Name}} {% x %}{"},
          "via": "<{{ go }}>"}}}, "edge": {"hosts": ["e1"]}}
        """;

    private static Compilation Compile(string text, string file = "")
    {
        var yaml = $$$"""
            consul: { version: 2.1.1 }
            acl: false
            vars:
              fqdn: "${node_name}.${zone}"
              nested: { list: [a, "${vars.nowhere}"], fine: 1 }
              url: "http://${address}:${port}"
              liquid: "{{ name }}"
              own: !unsafe "{{ name }}"
              around: "(${vars.own})"
              word: web
              version: 2.0
            traits: { spare: {} }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1, zone: a } } }
                clients:
                  groups:
                    web: { hosts: { w1: { address: 10.0.1.1 } } }
                    edge:
                      zone: b
                      hosts_from: { file: hosts.json, group: edge, vars: [go, via] }
                      files: { own: { dest: /etc/own, text: {{{JsonWriter.Quote(text)}}}, {{{file}}} } }
            """;
        return Inputs.CompileFiles([new("x.yml", yaml)], "x", read: (path, _) => new(new SourceText(path, Export)));
    }

    [Theory]
    [InlineData("plain", "plain")]
    [InlineData("{% if vars.version > 1 and vars.version == 2 %}v{{ vars.version }}{% endif %}", "v2.0")]
    [InlineData("{% case vars.version %}{% when 2 %}a{% endcase %}{{ vars.version | json }}", "a2.0")]
    [InlineData("{% case vars.version %}{% when '2.0' %}a{% endcase %}", "a")]
    [InlineData("{% if vars.version == '2.0' %}a{% endif %}", "a")]
    [InlineData("{% if vars.version > vars.nested.fine %}a{% endif %}", "a")]
    [InlineData("{{ vars.fqdn }} {{ vars.nested.fine }}", "e1.b 1")]
    [InlineData("{% for h in hosts %}{% if h.role == 'server' %}{{ h.vars.fqdn }}{% endif %}{% endfor %}", "s1.a")]
    [InlineData("{% if vars contains 'url' %}yes{% endif %} {{ hosts | uniq | size }}", "yes 3")]
    [InlineData("${vars.go}", "{{.Name}} {% x %}{")]
    [InlineData("{{ role }} ${vars.go}{{ role }}", "client {{.Name}} {% x %}{client")]
    [InlineData("=${vars.via} ${vars.around}", "=<{{.Name}} {% x %}{> ({{ name }})")]
    [InlineData("${vars.around}", "({{ name }})")]
    [InlineData("{{ vars.liquid }}{% raw %} ${vars.liquid}{% endraw %}", "{{ name }} {{ name }}")]
    [InlineData("{% if 'web' == '${vars.word}' %}{{ ${vars.nested.fine} }}{% endif %}", "1")]
    [InlineData("{{ servers | join: ',' }} {{ servers | json }}", "10.0.0.1 [\"10.0.0.1\"]")]
    public void prints(string text, string expected)
    {
        var compilation = Compile(text);
        foreach (var inventory in new[] { compilation, compilation.CompileDeployed(compilation.Source.Text)! })
            Assert.Equal(expected + "\n", Inputs.Built(inventory).Text("hosts/dc1/e1/rootfs/etc/own"));
    }

    [Theory]
    [InlineData("{% for h in hosts %}{{ h.vars.fqdn }}{% endfor %}", "`hosts[].vars.fqdn` of w1 can't be expanded")]
    [InlineData("{{ vars.url }}", "`vars.url` of e1 can't be expanded")]
    [InlineData("{{ vars.nested.list.size }}", "`vars.nested.list` of e1 can't be expanded")]
    [InlineData("{{ vars.nested | json }}", "`vars.nested.list` of e1 can't be expanded")]
    [InlineData("{% for pair in vars.nested %}{% endfor %}x", "`vars.nested.list` of e1 can't be expanded")]
    [InlineData("${vars.liquid}", "would run as Liquid")]
    [InlineData("a ${vars.liquid}", "would run as Liquid")]
    [InlineData("{{ ${vars.word} }}", "would run as Liquid")]
    [InlineData("{{ servers }}", "`servers` gives a list")]
    [InlineData("{{ servers | append: ':80' }}", "`servers` gives a list")]
    [InlineData("{{ servers | split: ',' | first }}", "`servers` gives a list")]
    [InlineData("{% cycle servers, 'x' %}", "`servers` gives a list")]
    [InlineData("{{ hosts | map: 'address' | raw }}", "`hosts` gives a list")]
    [InlineData("{{ hosts | where: 'groups', 'web' | size }}", "`groups` is a list")]
    [InlineData("{{ hosts | where: 'role', 'clients' | size }}", "the role \"clients\"")]
    [InlineData("{% case role %}{% when 'servers' %}x{% endcase %}", "the role \"servers\"")]
    [InlineData("{% for h in hosts %}{% if h.groups == 'web' %}x{% endif %}{% endfor %}", "never equals")]
    public void is_an_error(string text, string expected)
    {
        var error = Compile(text).Findings.Single(finding => finding.Severity == Severity.Error);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hosts", "h.groups contains 'wbe'", true)]
    [InlineData("hosts | sort: 'address'", "h.traits contains 'web'", true)]
    [InlineData("hosts", "h.groups contains 'web' or h.traits contains 'spare'", false)]
    [InlineData("services", "h.groups contains 'wbe' or h.role == 'primary'", false)]
    public void an_absent_group_or_trait_is_a_warning(string list, string condition, bool isReported)
    {
        var text = $"{{% assign all = {list} %}}{{% for h in all %}}{{% if {condition} %}}x{{% endif %}}{{% endfor %}}";
        var compilation = Compile(text);
        Assert.False(compilation.HasErrors);
        Assert.Equal(isReported, compilation.Findings.Any(finding => finding.Rule == "absent-name-in-template"));
    }

    [Theory]
    [InlineData("server ${node_name}.example.org;", true)]
    [InlineData("address=${address}", true)]
    [InlineData("zone=a; echo ${zone} ${vars.word}", true)]
    [InlineData("zone=a; echo ${zone}", false)]
    [InlineData("for zone in a b; do echo ${zone}; done", false)]
    [InlineData("read -r name address; echo ${address}", false)]
    [InlineData("set $zone a; return 200 ${zone};", false)]
    [InlineData("${HOME} $${address} \\${zone} ${node.datacenter}", false)]
    public void a_placeholder_in_the_file_of_a_template_is_a_warning(string text, bool isReported)
    {
        const string Yaml = """
            consul: { version: 2.1.1 }
            acl: false
            files: { own: { dest: /etc/own, template: own.liquid } }
            datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
            """;
        var inventory = Inputs.CompileFiles([new("x.yml", Yaml)], "x", read: (at, _) => new(new SourceText(at, text)));
        Assert.Equal(isReported ? ["placeholder-in-template"] : [], inventory.Findings.Select(finding => finding.Rule));
    }

    [Fact]
    public void a_plan_needs_no_own_template_for_an_unmanaged_host()
    {
        const string Yaml = """
            consul: { version: 2.1.1 }
            acl: false
            templates: { consul.service: unit.liquid }
            datacenters:
              dc1:
                servers: { vars: { x: 1 }, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { managed: false, hosts: { c1: { address: 10.0.1.1 } } }

            """;
        var unit = TemplateSet.BuiltInText("consul.service") + "# {{ vars.x }}\n";

        Assert.True(Planner.CreatePlan(Read(Yaml), Read(Yaml + "agent: { log_level: debug }"))!.HasChanges);

        Compilation Read(string yaml) =>
            Inputs.CompileFiles([new("x.yml", yaml)], "x", read: (path, _) => new(new SourceText(path, unit)));
    }

    [Theory]
    [InlineData("Debian-snmp")]
    [InlineData("john.doe")]
    [InlineData("svc@corp.example.com")]
    [InlineData("host$")]
    public void an_owner_is_any_account(string owner)
    {
        var script = Inputs.Built(Compile("x", $"owner: '{owner}'")).Text("hosts/dc1/e1/setup.sh");
        // The shell expands nothing in a here-document whose delimiter has quotes.
        Assert.Matches($@"(?s)<<'\w+'\n.*0644 {Regex.Escape(owner)}:root /etc/own\n", script);
    }

    [Theory]
    [InlineData("-R")]
    [InlineData("a:b")]
    [InlineData("$HOME")]
    [InlineData("a b")]
    public void an_owner_is_no_option_and_no_code(string owner) =>
        Assert.Contains(Compile("x", $"owner: '{owner}'").Findings, finding => finding.Rule == "invalid-name");
}
