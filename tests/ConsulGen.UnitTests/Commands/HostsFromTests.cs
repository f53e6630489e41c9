namespace ConsulGen.Tests.Commands;

[Collection(CurrentDirectory.Name)]
public sealed class HostsFromTests : IDisposable
{
    /// <summary>As ansible-core 2.14 and 2.20 write it.</summary>
    private const string Ansible = """
        {"_meta": {"hostvars": {
          "w1.lan": {"ansible_host": "10.0.1.1", "password": "s3cr3t",
                     "s3cr3t": [7357, {"a": "\"s3cr3t"}], "p": {"az": "a"}, "alias": "!{{ password }}"},
          "w2": {"ansible_host": {"__ansible_unsafe": "10.0.1.2"}, "password": "s3cr3t!", "p": {"az": 2},
                 "alias": "{{ password }}"},
          "j1": {"ansible_host": "{{ a_fact }}", "private_ip": "10.0.1.3"},
          "v1": {"ansible_host": {"__ansible_vault": "$ANSIBLE_VAULT;1.1;AES256\ns3cr3t"}}}},
         "all": {"children": ["ungrouped", "web", "empty", "jinja", "vault", "bare", "range"]},
         "web": {"children": ["east", "west"], "vars": {"token": "s3cr3t"}},
         "east": {"hosts": ["w1.lan", "w2"]}, "west": {"hosts": ["w2", "10.0.1.9"], "children": ["web"]},
         "eu": {"hosts": ["w2", "j1"]}, "jinja": {"hosts": ["j1"]}, "vault": {"hosts": ["v1"]},
         "bare": {"hosts": ["b1"]}, "range": {"hosts": ["r[1:2]"]}, "twins": {"hosts": ["w1.lan", "w1.wan"]}}
        """;

    /// <summary>As Terraform 1.11 writes it.</summary>
    private const string Terraform = """
        {"hidden": {"sensitive": true, "type": ["object", {"db1": "string"}], "value": {"db1": "s3cr3t"}},
         "ips": {"sensitive": false, "type": ["tuple", ["string"]], "value": ["10.0.1.1"]},
         "none": {"sensitive": false, "type": ["object", {}], "value": {}},
         "vms": {"sensitive": false, "type": ["object", {"w1": ["object", {"ip": "string", "password": "string"}]}],
                 "value": {"w1": {"ip": "10.0.1.1", "password": "s3cr3t"}}},
         "web": {"sensitive": false, "type": ["object", {"w1": "string"}], "value": {"w1": "10.0.1.1"}}}
        """;

    private readonly ScratchDirectory _scratch = new();

    public HostsFromTests()
    {
        _scratch.Write("a.json", Ansible.ReplaceLineEndings(""));
        _scratch.Write("t.json", Terraform.ReplaceLineEndings(""));
        _scratch.Write("map.json", """{"w1": "10.0.1.1", "w2": {"address": "10.0.1.2", "password": "s3cr3t"}}""");
        _scratch.Write("cut.json", """{"w1": {"password": s3cr3t, "other": "s3cr3t""");
        _scratch.Write("twice.json", """{"w1": "10.0.1.1", "w1": "10.0.1.2"}""");
        _scratch.Write("empty.json", "");
    }

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("hosts_from: { group: web }", "10.0.1.9=10.0.1.9 w1.lan=10.0.1.1 w2=10.0.1.2")]
    [InlineData("hosts_from: { group: 'web:&eu' }", "w2=10.0.1.2")]
    [InlineData("hosts_from: { group: 'east:!eu', short_names: true }", "w1=10.0.1.1")]
    [InlineData("hosts_from: { group: east, zone: p.az }", "w1.lan=10.0.1.1a w2=10.0.1.22")]
    [InlineData("hosts_from: { group: jinja, address: private_ip }", "j1=10.0.1.3")]
    [InlineData("hosts_from: { group: eu }, hosts: { j1: null, x: { address: 10.0.1.7 } }", "w2=10.0.1.2 x=10.0.1.7")]
    [InlineData("hosts_from: { group: vault }, hosts: { v1: { address: 10.0.1.7 } }", "v1=10.0.1.7")]
    [InlineData(
        "hosts_from: { group: east }, groups: { a: { zone: z, hosts_from: { group: 'eu:!jinja' } } }",
        "w1.lan=10.0.1.1 w2=10.0.1.2z"
    )]
    [InlineData("hosts_from: { group: web, where: { p.az: a } }", "w1.lan=10.0.1.1")]
    [InlineData("hosts_from: { group: web, where: { p.az: [2, null] } }", "10.0.1.9=10.0.1.9 w2=10.0.1.2")]
    [InlineData("hosts_from: { file: t.json, output: web }", "w1=10.0.1.1")]
    [InlineData("hosts_from: { file: t.json, output: vms, address: ip }", "w1=10.0.1.1")]
    [InlineData("hosts_from: { file: map.json }", "w1=10.0.1.1 w2=10.0.1.2")]
    [InlineData("hosts_from: { file: map.json }, hosts: { 'w[1:2]': { zone: z } }", "w1=10.0.1.1z w2=10.0.1.2z")]
    [InlineData(
        "hosts_from: { file: map.json }, hosts: { 'w[2:3]': { address: '10.0.2.[2:3]' } }",
        "w1=10.0.1.1 w2=10.0.2.2 w3=10.0.2.3"
    )]
    [InlineData("hosts_from: { file: map.json }, hosts: { 'w[1:2]': null, x: { address: 10.0.1.7 } }", "x=10.0.1.7")]
    public void selects_hosts(string clients, string expected)
    {
        var compilation = Compile(clients);
        Assert.False(compilation.HasErrors, string.Join('\n', compilation.Findings.Select(Inputs.Show)));
        var hosts = compilation.Topology.Datacenters[0].Clients.Select(h => $"{h.Name}={h.Address}{h.Zone}");
        Assert.Equal(expected, string.Join(' ', hosts));
    }

    [Theory]
    [InlineData("hosts_from: { group: empty }", "inventory.yml", "selects no hosts")]
    [InlineData("hosts_from: { group: wep }", "inventory.yml", "has no group `wep`")]
    [InlineData("hosts_from: { group: east, where: { password: x } }", "inventory.yml", "selects no hosts")]
    [InlineData("hosts_from: { group: eu, where: { ansible_host: x } }", "inventory.yml", "no variable in Ansible")]
    [InlineData("hosts_from: { group: eu, where: { ansible_host.a: [null] } }", "inventory.yml", "no variable in")]
    [InlineData("hosts_from: { group: east, where: { p: a } }", "inventory.yml", "is a list or a mapping")]
    [InlineData("hosts_from: {}", "inventory.yml", "is an inventory of Ansible")]
    [InlineData("hosts_from: { group: east, zone: az }", "inventory.yml", "None of these hosts")]
    [InlineData("hosts_from: { group: jinja }", "a.json", "no variable in Ansible")]
    [InlineData("hosts_from: { group: east, address: alias }", "a.json", "not a valid address")]
    [InlineData("hosts_from: { group: vault }", "a.json", "encrypted")]
    [InlineData("hosts_from: { group: bare }", "a.json", "`ansible_host` of `b1` is missing")]
    [InlineData("hosts_from: { group: range }", "a.json", "can't be the name of a host")]
    [InlineData("hosts_from: { group: twins, short_names: true }", "a.json", "Two hosts")]
    [InlineData("hosts_from: { group: 'eu:!jinja', address: password }", "a.json", "not a valid address")]
    [InlineData("groups: { a: { hosts_from: { group: east } }, b: { hosts_from: { group: web } } }", "a.json", "one")]
    [InlineData("hosts_from: { file: t.json, output: hidden }", "inventory.yml", "is sensitive")]
    [InlineData("hosts_from: { file: t.json, output: ips }", "inventory.yml", "is not a map")]
    [InlineData("hosts_from: { file: t.json, output: none }", "inventory.yml", "selects no hosts")]
    [InlineData("hosts_from: { file: t.json, output: vms }", "t.json", "`address` of `w1` is missing")]
    [InlineData("hosts_from: { file: t.json }", "inventory.yml", "outputs of Terraform")]
    [InlineData("hosts_from: { file: t.json, group: web }", "inventory.yml", "not the output of")]
    [InlineData("hosts_from: { file: cut.json }", "cut.json", "one JSON object")]
    [InlineData("hosts_from: { file: twice.json }", "twice.json", "repeated keys")]
    [InlineData("hosts_from: { file: empty.json }", "empty.json", "one JSON object")]
    [InlineData("hosts_from: { file: ../a.json }", "inventory.yml", "outside of the repository")]
    public void reports_one_cause_and_no_secret(string clients, string file, string message)
    {
        var errors = Compile(clients).Findings.Where(f => f.Severity == Severity.Error).ToList();
        Assert.NotEmpty(errors);
        Assert.All(errors, error => Assert.Equal(file, Path.GetFileName(error.Span.Path)));
        Assert.All(errors, error => Assert.Contains(message, error.Message, StringComparison.Ordinal));
        Assert.All(errors, error => Assert.DoesNotMatch("s3cr3t|7357", error.Span.Source!.Text + error.Message));
    }

    [Fact]
    public void names_that_ansible_has_marked_as_unsafe_are_names()
    {
        const string Names = """(?<=\[|, )"(w2|west|10.0.1.9)"(?=[],])""";
        _scratch.Write("a.json", Regex.Replace(Ansible, Names, """{"__ansible_unsafe": $0}"""));
        selects_hosts("hosts_from: { group: web }", "10.0.1.9=10.0.1.9 w1.lan=10.0.1.1 w2=10.0.1.2");
        selects_hosts("hosts_from: { group: 10.0.1.9 }", "10.0.1.9=10.0.1.9");
    }

    [Theory]
    [InlineData("""["w1.lan", "w2"]""", """["w1.lan", {"name": "s3cr3t"}]""", "the name of a host")]
    [InlineData("""["w1.lan", "w2"]""", """["w1.lan", null]""", "the name of a host")]
    [InlineData("""["w1.lan", "w2"]""", """{"w1.lan": {}}""", "a list of names")]
    [InlineData("""["east", "west"]""", "\"east\"", "a list of names")]
    [InlineData("""{"hosts": ["w1.lan", "w2"]}""", """["w1.lan"]""", "a group")]
    [InlineData("""{"ansible_host": "{{ a_fact }}", "private_ip": "10.0.1.3"}""", "[]", "with variables")]
    public void an_item_of_an_unknown_shape_is_an_error(string text, string odd, string expected)
    {
        _scratch.Write("a.json", Ansible.Replace(text, odd, StringComparison.Ordinal));
        reports_one_cause_and_no_secret("hosts_from: { group: web }", "a.json", expected);
    }

    [Theory]
    [InlineData("yes", "a=10.0.1.1 b=10.0.1.2")]
    [InlineData("True", "a=10.0.1.1 b=10.0.1.2")]
    [InlineData("'yes'", "a=10.0.1.1")]
    [InlineData("off", "c=10.0.1.3")]
    [InlineData("'1.10'", "d=10.0.1.4")]
    public void a_condition_without_quotes_means_what_it_means_to_ansible(string wanted, string expected)
    {
        string[] values = ["\"yes\"", "true", "false", "\"1.10\"", "1.1"];
        var hosts = values.Select((x, i) => $$"""  "{{"abcde"[i]}}": {"address": "10.0.1.{{i + 1}}", "x": {{x}} }""");
        _scratch.Write("map.json", $"{{{string.Join(',', hosts)}}}");
        selects_hosts($"hosts_from: {{ file: map.json, where: {{ x: {wanted} }} }}", expected);
    }

    [Fact]
    public void a_trait_selects_hosts_and_only_warns_if_its_group_is_gone()
    {
        const string Yaml = """
            consul: { version: 2.1.0 }
            hosts_from: { file: a.json }
            traits:
              eu: { hosts_from: { group: eu }, zone: eu, vars: { a: 1 } }
              gone: { hosts_from: { group: gone } }
              own: { zone: own }
            datacenters: { dc1: { servers: { hosts_from: { group: web }, hosts: { w2: { traits: [own] } } } } }
            """;

        var inventory = Inputs.CompileFiles([new("a.yml", Yaml)], "a", read: (path, _) => new(new(path, Ansible)));

        var w2 = inventory.Topology.Agents.Single(agent => agent.Name == "w2");
        Assert.Equal(("own", "1"), (w2.Zone, $"{w2.Vars()["a"]}"));
        Assert.False(inventory.HasErrors);
        Assert.Contains(
            "selects none", Assert.Single(inventory.Findings, f => f.Rule == "unused-trait").Help,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("7357", "$REDACTED$")]
    [InlineData("east", "$REDACTED$")]
    [InlineData("w1.lan", "w1.$REDACTED$")]
    [InlineData("ansible_host", "$REDACTED$_host")]
    [InlineData("10.0.1.2", "$REDACTED$.2")]
    [InlineData("\"a\"}", "\"$REDACTED$a\"}")]
    public void names_the_cause_if_ansible_has_redacted_the_export(string text, string redacted)
    {
        _scratch.Write("a.json", Ansible.Replace(text, redacted, StringComparison.Ordinal));
        reports_one_cause_and_no_secret("hosts_from: { group: east, zone: p.az }", "a.json", "ansible-core 2.22");
    }

    [Fact]
    public void ignores_redacted_variables_that_it_does_not_use()
    {
        _scratch.Write("a.json", Ansible.Replace("s3cr3t", "$REDACTED$", StringComparison.Ordinal));
        selects_hosts("hosts_from: { group: east, zone: p.az }", "w1.lan=10.0.1.1a w2=10.0.1.22");
    }

    [Fact]
    public void findings_of_rules_point_into_the_masked_file()
    {
        Compile("hosts_from: { group: east }, hosts: { x: { address: 10.0.1.2 } }");
        foreach (var format in FindingsFormats.Names)
        {
            var output = Run("lint", "--format", format).Out;
            Assert.Contains("a.json", output, StringComparison.Ordinal);
            Assert.DoesNotContain("s3cr3t", output, StringComparison.Ordinal);
        }

        var column = File.ReadAllText(_scratch["a.json"]).IndexOf("\"10.0.1.1\"", StringComparison.Ordinal) + 1;
        Assert.Matches($"address +10.0.1.1 +a.json:1:{column} ", Run("inspect", "--host", "w1.lan").Out);
    }

    [Fact]
    public void an_inventory_removes_a_host_to_which_its_base_adds_settings()
    {
        Compile("hosts_from: { group: east }, hosts: { w2: { zone: z } }");
        _scratch.Write("a.json", Ansible.Replace("s3cr3t", "x", StringComparison.Ordinal));
        _scratch.Write("prod.yml", "extends: inventory.yml\ndatacenters: {dc1: {clients: {hosts: {w2: null}}}}");
        Assert.Equal(0, Run("build", "prod.yml").ExitCode);
        var hosts = Directory.GetDirectories(_scratch["output/prod/hosts/dc1"]).Select(Path.GetFileName);
        Assert.Equal(["s1", "s2", "s3", "w1.lan"], hosts.Order());
    }

    [Fact]
    public void a_transition_moves_a_server_in_a_masked_copy()
    {
        foreach (var (name, last) in new[] { ("old", 3), ("new", 4) })
        {
            var third = $$"""{"address": "10.0.0.{{last}}", "aa": "s3cr3t", "bb": 7357}""";
            _scratch.Write($"{name}.json", $$"""{"s1": "10.0.0.1", "s2": "10.0.0.2", "s3": {{third}} }""");
            var datacenters = $"datacenters:\n dc1:\n  servers:\n   hosts_from: {{ file: {name}.json }}";
            _scratch.Write($"{name}.yml", "consul: { version: 2.1.0 }\n" + datacenters);
        }

        Assert.Equal(0, Run("transition", "address", "old.yml", "new.yml", "-o", "t").ExitCode);
        Assert.DoesNotMatch("s3cr3t|7357", File.ReadAllText(_scratch["t/1-s3/old.json"]));
        Assert.Matches("address +10.0.0.4 ", Run("inspect", "t/1-s3/old.yml", "--host", "s3").Out);
    }

    [Fact]
    public void a_directory_reports_the_json_files_that_nothing_reads()
    {
        Compile("hosts_from: { file: t.json, output: web }");
        var unused = Regex.Matches(Run("lint", ".").Out, @"(\w+).json:1:1: warning unused-file");
        Assert.Equal(["a", "cut", "empty", "map", "twice"], unused.Select(m => m.Groups[1].Value));
    }

    private Compilation Compile(string clients) =>
        InventoryCompiler.Compile(InventoryInput.Read(
            _scratch.Write(
                "inventory.yml",
                $$"""
                consul: { version: 1.21.4 }
                hosts_from: { file: a.json }
                datacenters:
                  dc1:
                    servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                    clients: { {{clients}} }
                """
            ),
            new CliContext(TextReader.Null, TextWriter.Null, TextWriter.Null)
        ));

    private ProgramResult Run(params string[] arguments) => CurrentDirectory.Run(_scratch.Path, arguments);
}
