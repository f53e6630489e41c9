namespace ConsulGen.Tests.Inventories;

/// <summary>What an Ansible user writes either works, or gets a finding.</summary>
public sealed class AnsibleHabitTests
{
    private const string Servers = """

        consul: { version: 2.1.0 }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }

        """;

    [Theory]
    [InlineData("{ a: &x one, b: *x }", "a=one b=one")]
    [InlineData("*first", "a=1 b=1")]
    [InlineData("{ <<: *first, b: own }", "a=1 b=own")]
    [InlineData("{ b: own, <<: *first }", "a=1 b=own")]
    [InlineData("{ <<: [*first, *second] }", "a=1 b=1 c=2")]
    public void aliases_and_merge_keys_work_as_in_ansible(string meta, string expected)
    {
        const string Anchors = "vars:\n  first: &first { a: '1', b: '1' }\n  second: &second\n    b: '2'\n    c: '2'\n";
        var inventory = Inputs.Compile($"{Anchors}agent: {{ node_meta: {meta} }}{Servers}");

        Assert.Empty(inventory.Findings);
        var entries = inventory.Topology.Agents[0].Config.Map("node_meta").Entries;
        Assert.Equal(expected, string.Join(' ', entries.Select(entry => $"{entry.Key}={entry.Value}")));
    }

    [Theory]
    [InlineData("agent: *missing")]
    [InlineData("agent: &loop { node_meta: *loop }")]
    [InlineData("agent: { <<: text }")]
    public void a_wrong_alias_is_a_syntax_error(string line) =>
        Assert.Equal("yaml-syntax", Assert.Single(Inputs.Findings(line + Servers)).Rule);

    [Fact]
    public void a_finding_points_to_the_anchors_value_and_has_no_fix()
    {
        var findings = Inputs.Findings("vars:\n  a: &a\n    Log_Level: INFO\nagent: { <<: *a, Domain: a }" + Servers);
        Assert.Equal([(3, false), (4, true)], findings.Select(finding => (finding.Span.Line, finding.Fix is not null)));
    }

    [Fact]
    public void a_transition_edits_no_anchor()
    {
        using var directory = new ScratchDirectory();
        var old = directory.Write("old.yml", Servers);
        var next = directory.Write("new.yml", "acl: &acl { default_policy: deny }" + Servers);

        var result = Tool.Run("transition", "acl", old, next, "-o", directory["phases"]);
        Assert.Contains("YAML anchor", result.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(directory["phases"]));
    }

    [Theory]
    [InlineData("web2: null", "1 3 4")]
    [InlineData("'web[2:3]': null", "1 4")]
    [InlineData("web2: { zone: b }", "1 2b 3 4")]
    [InlineData("web3: { zone: c }, 'web[2:3]': { zone: b }, web4: null", "1 2b 3c")]
    public void a_host_of_a_range_can_differ(string exceptions, string expected)
    {
        var hosts = $"{exceptions}, 'web[1:4]': {{ address: '10.0.1.[1:4]' }}";
        var inventory = Inputs.Compile($"{Servers}    clients: {{ hosts: {{ {hosts} }} }}");

        Assert.False(inventory.HasErrors, string.Join('\n', inventory.Findings.Select(Inputs.Show)));
        Assert.Equal(expected, Describe(inventory));
        Assert.Equal(expected, Describe(inventory.CompileDeployed(inventory.Source.Text)!));

        static string Describe(Compilation one) =>
            string.Join(' ', one.Topology.Datacenters[0].Clients.Select(web => $"{web.Address[^1]}{web.Zone}"));
    }

    [Theory]
    [InlineData("nginx: { deny: 10.9.0.0/16, allow: all }", "deny allow")]
    [InlineData("nginx: { allow: 10.9.0.0/16, deny: all }", "allow deny")]
    [InlineData("nginx: { allow: all, https: { deny: 10.9.0.0/16 } }", "deny allow")]
    public void access_rules_of_nginx_keep_their_order(string line, string expected)
    {
        var bundle = Inputs.Built(SecuredCluster.Compile(line));
        var text = bundle.Text("hosts/dc1/lb1/rootfs/etc/nginx/stream.d/consul.conf");
        Assert.Equal(expected, string.Join(' ', Regex.Matches(text, "(?<=  )(allow|deny|first_rule)")));
    }

    [Fact]
    public void a_new_order_of_access_rules_is_a_change()
    {
        var old = SecuredCluster.Compile("nginx: { deny: 10.9.0.0/16, allow: all }");
        var next = SecuredCluster.Compile("nginx: { allow: all, deny: 10.9.0.0/16 }");
        var deployed = next.CompileDeployed(old.Source.Text);

        Assert.Equal(Verdict.NotChecked, Planner.CreatePlan(deployed, next)!.Verdict);
        Assert.Equal(Verdict.NoChange, Planner.CreatePlan(deployed, old)!.Verdict);
    }

    [Theory]
    [InlineData("kv: { a: '{{ port | default(80) }}' }", true)]
    [InlineData("kv: { a: '{{ hostvars[item].address }}' }", true)]
    [InlineData("kv: { a: '{% if a %}b{% endif %}' }", true)]
    [InlineData("vars: { ansible_user: deploy }", true)]
    [InlineData("vars: { ansible_user: deploy }\nssh: { user: '${vars.ansible_user}' }", false)]
    [InlineData("kv: { a: 'Host(`{{ normalize .Name }}`)' }", false)]
    [InlineData("kv: { a: '{{ range service \"web\" }}{{ .Port }}{{ end }}' }", false)]
    [InlineData("agent: { bind_addr: '{{ GetPrivateIP }}' }", false)]
    [InlineData("files: { a: { dest: /etc/motd, text: '{{ name }}' } }", false)]
    public void jinja_and_connection_variables_get_a_warning(string line, bool isReported) =>
        Assert.Equal(isReported, Inputs.Findings(line + Servers).Any(finding => finding.Rule == "ansible-feature"));

    [Fact]
    public void a_directory_of_variables_gets_a_warning()
    {
        using var directory = new ScratchDirectory();
        directory.Write("prod/hosts.yml", Servers);
        directory.Write("prod/group_vars/all.yml", "agent: { log_level: TRACE }");
        Assert.Contains("doesn't read `group_vars`", Tool.Run("lint", directory["prod"]).Out, StringComparison.Ordinal);
    }

    [Fact]
    public void an_export_can_exclude_a_host_and_have_the_old_name_of_ansible_host()
    {
        const string Export = """
            { "_meta": { "hostvars": { "web1.example.org": { "ansible_ssh_host": "10.0.1.1" } } },
              "web": { "hosts": ["web1.example.org", "bastion"] } }
            """;
        const string Yaml = "datacenters: { a: { servers: { hosts_from: { file: a.json, group: 'web:!bastion' } } } }";
        var file = new SourceText("a.json", Export);
        var inventory = Inputs.CompileFiles([new("a.yml", Yaml)], "a", read: (_, _) => new(file));

        Assert.Equal("10.0.1.1", Assert.Single(inventory.Topology.Agents).Address);
    }

    [Theory]
    [InlineData("acl: { tokens: { master: { secret: a } } }", "`initial_management`?")]
    [InlineData("consul: { service_manager: supervisor }\nsupervisor: { stopsignal: QUIT }", "Remove `stopsignal`")]
    public void an_old_habit_gets_a_hint(string yaml, string help) =>
        Assert.Contains(SecuredCluster.Compile(yaml).Findings, f => f.Help!.Contains(help, StringComparison.Ordinal));

    [Fact]
    public void no_host_has_the_qualified_name_of_another()
    {
        const string Yaml = """
            datacenters:
              dc1: { servers: { hosts: { s: { address: 10.0.0.1 } } } }
              dc2: { servers: { hosts: { s: { address: 10.0.0.2 }, s.dc1: { address: 10.0.0.3 } } } }
            """;
        Assert.Contains(Inputs.Findings(Yaml), f => f is { Rule: "duplicate-node-name", Span.Text: "s.dc1" });
    }

    [Theory]
    [InlineData("consul.service")]
    [InlineData("backup.service")]
    [InlineData("nftables.nft")]
    [InlineData("nginx.conf")]
    public void an_own_template_sees_the_hosts_variables_and_the_plan_their_change(string name)
    {
        var old = SecuredCluster
            .Compile($"vars: {{ team: shop }}\ntemplates: {{ {name}: {name}.liquid }}")
            .Edit(file => Replace(file, "our line", "{{ vars.team }} at {{ address }}"));
        var next = old.Edit(file => Replace(file, "shop", "bank"));

        Assert.Contains(Inputs.Built(old).Files, f => f.Text.Contains("shop at 10.0.0.1", StringComparison.Ordinal));
        Assert.Equal(Verdict.NotChecked, Planner.CreatePlan(old, next)!.Verdict);

        static SourceText Replace(SourceText file, string text, string other) =>
            file.WithText(file.Text.Replace(text, other, StringComparison.Ordinal));
    }

    [Fact]
    public void a_header_adds_comments_and_changes_nothing_else()
    {
        string[] edits = ["clients: { groups: { auto: { pool: {} } } }", "servers: { firewall: firewalld }"];
        var plain = Inputs.Built(SecuredCluster.Compile(edits));
        var bundle = Inputs.Built(SecuredCluster.Compile([.. edits, "header: \"Ours -->\\nOurs\""]));

        Assert.Matches(@"\A# Ours -->\n# Ours\n# Gen", bundle.Text("hosts/dc1/web1/rootfs/etc/consul.d/consul.hcl"));
        Assert.Matches(@"\A<!-- Ours - -> -->\n", bundle.Text("README.md"));
        Assert.All(bundle.Files, file =>
        {
            Assert.Equal(plain.Text(file.Path), Regex.Replace(file.Text, "(?m)^(#|<!--) Ours.*\n", ""));
            Assert.DoesNotMatch(@"Ours.*\n(#!|<\?xml|#cloud-config)", file.Text);
            var hasNone = Regex.IsMatch(file.Path, @"\.json$|^cluster/|cloud-init|^install\.sh|^\.git");
            Assert.True(hasNone || file.Text.Contains("Ours", StringComparison.Ordinal), file.Path);
        });
    }

    [Theory]
    [InlineData("inventories/prod.yml", "inventories/prod.yml", "inventories/keys")]
    [InlineData("inventories/prod/main.yml", "inventories/prod", "inventories/prod/keys")]
    [InlineData("prod.yml", "prod.yml", "keys")]
    public void the_readmes_commands_run_at_the_top_of_the_repository(string file, string inventory, string secrets)
    {
        using var directory = new ScratchDirectory();
        directory.Write(file, "gossip: true\ndeploy: { vendor: true, secrets: keys }" + Servers);
        Assert.Equal(0, Tool.Run("build", directory[inventory], "-o", directory["output"]).ExitCode);

        var readme = File.ReadAllText(directory["output/prod/README.md"]);
        Assert.Contains($"\nconsulgen apply {inventory}\n", readme, StringComparison.Ordinal);
        Assert.Contains($"consulgen_secrets={secrets}\n", readme, StringComparison.Ordinal);
    }
}
