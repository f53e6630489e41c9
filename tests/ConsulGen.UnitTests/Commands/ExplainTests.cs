namespace ConsulGen.Tests.Commands;

/// <summary><c>explain</c> for keys. Rules and risks have their own tests.</summary>
public class ExplainTests
{
    private const string Class = "(no restart|reload|restart|several steps|leave and rejoin)";

    /// <summary>The same words as in a plan.</summary>
    private const string Change =
        $@"\n- a change: ({Class}( on servers, {Class} on clients)?: .+"
        + "|restart|reload( since [0-9.]+, restart before)?)"
        + "(; a reload changes TLS only for new connections)?\n";

    /// <summary>One key for each kind of information.</summary>
    private static readonly string[] Shown =
    [
        "acl.tokens.agent",
        "acl_master_token",
        "audit",
        "auto_encrypt.tls",
        "autopilot.cleanup_dead_servers",
        "bind_addr",
        "ca_file",
        "check.http",
        "encrypt",
        "log_level",
        "performance.raft_multiplier",
        "ports",
        "primary_datacenter",
        "retry_join",
        "start_join",
        "telemetry.disable_compat_1.9",
        "tls.grpc.verify_incoming",
    ];

    [Fact]
    public Task explains_a_key() =>
        Snapshot.Check(string.Join('\n', Shown.Select(k => Tool.Run("explain", k).Out)), "explain");

    [Fact]
    public void every_key_has_a_page() => Assert.All(AgentKeys.Instance.All, key =>
        {
            var ran = Tool.Run("explain", key.Path);
            Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
            Assert.StartsWith($"# {key.Path}\n\n", ran.Out, StringComparison.Ordinal);
            Assert.DoesNotContain(ran.Out.Split('\n'), l =>
                l.EndsWith(": ", StringComparison.Ordinal) || l.EndsWith(' ')
            );
            Assert.Matches(Change, ran.Out);
        });

    [Theory]
    [InlineData("services", "checks:")]
    [InlineData("load_balancers.listeners", "listeners:")]
    [InlineData("datacenters", "hosts:")]
    [InlineData("backup.every", "every:")]
    [InlineData("zone", "zone:")]
    [InlineData("acl.api_tokens", "api_tokens:")]
    public void explains_keys_of_the_inventory_with_an_example(string key, string used)
    {
        var ran = Tool.Run("explain", key);

        Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
        Assert.StartsWith($"# {key}\n\n", ran.Out, StringComparison.Ordinal);
        var example = ran.Out.Split("```yaml\n")[1].Split("```")[0];
        Assert.Contains(used, example, StringComparison.Ordinal);
        Assert.Empty(Inputs.Compile(example).Findings);
    }

    public static TheoryData<string> Examples => [.. InventoryKeyPage.Names.Except(["hosts_from"])];

    [Fact]
    public void the_example_of_hosts_from_reads_each_kind_of_file()
    {
        var files = new Dictionary<string, string>
        {
            ["ansible.json"] = """
                { "_meta": { "hostvars": { "s1": { "ansible_host": "10.0.0.1", "consul_node_role": "server" } } },
                  "consul_instances": { "hosts": ["s1"] } }
                """,
            ["terraform.json"] = """{ "web": { "sensitive": false, "value": { "web1": "10.0.1.1" } } }""",
            ["db.json"] = """{ "db1": "10.0.2.1" }""",
        };
        var page = Tool.Run("explain", "hosts_from").Out.Split("```yaml\n");
        var example = new SourceText("prod.yml", page[1].Split("```")[0]);

        var inventory = Inputs.CompileFiles([example], "prod", read: (path, _) => new(new(path, files[path])));

        Assert.Matches("(?s)Ansible.*Terraform.*group, output, where", page[0]);
        Assert.Equal(["s1", "db1", "web1"], inventory.Topology.Agents.Select(agent => agent.Name));
    }

    /// <summary>The output replaces a line feed inside of one <c>WriteLine</c> by a question mark.</summary>
    [Theory]
    [InlineData("", "Rules of `lint`")]
    [InlineData("even-server-count", "# even-server-count\n\nerror")]
    [InlineData("lookup-broken", "# lookup-broken\n\nerror")]
    [InlineData("bundle-outdated", "# bundle-outdated\n\nerror")]
    [InlineData("many-management-tokens", "# many-management-tokens\n\n")]
    [InlineData("log_level", "# log_level\n\n")]
    [InlineData("hosts_from", "# hosts_from\n\n")]
    [InlineData("inventory", "# inventory\n\n")]
    [InlineData("1.22.7", "# Consul 1.22.7\n\nIt has ")]
    public void each_kind_of_page_has_its_line_breaks(string name, string start)
    {
        var page = Tool.Run("explain", name).Out;

        Assert.StartsWith(start, page, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\?(\?|- |  )|(?m)^\?", page);
    }

    [Theory]
    [MemberData(nameof(Examples))]
    public void an_example_has_no_findings_and_uses_its_key(string key)
    {
        var example = Tool.Run("explain", key).Out.Split("```yaml\n")[1].Split("```")[0];

        Assert.Contains(key + ":", example, StringComparison.Ordinal);
        Assert.Empty(Inputs.Compile(example).Findings);
    }

    [Fact]
    public void a_page_lists_only_keys_that_work_there()
    {
        Assert.Matches("- keys: conf_dir, .*startretries", Tool.Run("explain", "supervisor").Out);
        Assert.DoesNotContain("keys of each item", Tool.Run("explain", "tls.names").Out);
    }

    [Theory]
    [InlineData("files.source", "files.motd.source")]
    [InlineData("prometheus.jobs.labels", "prometheus.jobs.web.labels")]
    [InlineData("services.port", "services.web.port")]
    [InlineData("files.source.mode", "files.motd.mode")]
    public void the_name_of_an_item_is_optional(string key, string withName) =>
        Assert.Equal(Tool.Run("explain", withName).Out.Split('\n')[2], Tool.Run("explain", key).Out.Split('\n')[2]);

    [Fact]
    public void no_key_gets_an_example_that_lacks_it()
    {
        var keys =
            from parent in SchemaNode.At([])!.Keys
            from child in parent.Schema.Keys
            select (Path: $"{parent.Name}.{child.Name}", child.Name);

        Assert.All(keys, key =>
        {
            using var page = new StringWriter();
            InventoryKeyPage.Write(key.Path, page);
            if (page.ToString().Split("```yaml") is [_, var example])
                Assert.Contains(key.Name + ":", example, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("+")]
    [InlineData("tags+")]
    [InlineData("null")]
    public void explains_inheritance_with_an_example(string word)
    {
        var inventory = Inputs.Compile(Tool.Run("explain", word).Out.Split("```yaml\n")[1].Split("```")[0]);

        var files = Inputs.Built(inventory).Files.Where(file => Path.GetFileName(file.Path) == "service-web.hcl");
        Assert.Contains("[\"http\", \"canary\"]", Assert.Single(files).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("prometheus.jobs", "meta_labels")]
    [InlineData("lint.custom", "message")]
    [InlineData("services", "port")]
    [InlineData("risks", "reason")]
    public void lists_the_keys_of_an_item(string key, string inner) =>
        Assert.Matches($"\n- keys of each item: .*{inner}", Tool.Run("explain", key).Out);

    [Fact]
    public void aligns_the_descriptions_of_several_keys()
    {
        var columns = Tool.Run("explain", "tags").Lines.Select(line => Regex.Match(line, @"^\S+  +").Length).ToList();

        Assert.True(columns.Count > 2);
        Assert.NotEqual(0, Assert.Single(columns.Distinct()));
    }

    [Fact]
    public void an_example_has_the_key_below_its_own_parent() =>
        Assert.DoesNotContain("firewall:", Tool.Run("explain", "site.allow").Out, StringComparison.Ordinal);

    [Theory]
    [InlineData("rack", "zone")]
    [InlineData("even-server", "even-server-count")]
    [InlineData("retry_jion", "retry_join")]
    [InlineData("acl.token.agent", "acl.tokens.agent")]
    [InlineData("even-server-cuont", "even-server-count")]
    public void suggests_what_may_be_meant(string said, string meant)
    {
        var ran = Tool.Run("explain", said);
        Assert.Equal(
            (2, $"consulgen: Unknown rule or key \"{said}\". Did you mean \"{meant}\"?\n"),
            (ran.ExitCode, ran.Error)
        );
    }
}
