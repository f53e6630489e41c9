namespace ConsulGen.Tests.Inventories;

/// <summary><c>deploy/source.json</c> resolves to the same cluster as the inventory that it comes from.</summary>
public sealed class InventorySourceTests
{
    private const string Key = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";

    private const string Servers = """
        consul: { version: 1.21.4 }
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }

        """;

    public static TheoryData<string> EmitCases => Cases.Names("emit");

    [Theory]
    [SampleData(nameof(EmitCases))]
    public void gives_the_same_bundle(string name) => AssertSameBundle(Inputs.Compile(Cases.Inventory("emit", name)));

    [Fact]
    public void has_bases_hosts_and_templates()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write(".git", "");
        scratch.Write("shared/motd.liquid", "shared \"${node_name}\"\r\n");
        const string Files = "files: { a: { dest: /etc/a, template: motd.liquid } }\n";
        scratch.Write("shared/base.yml", Servers + Files + "agent: { recursors: [10.9.0.1] }");
        scratch.Write("motd.liquid", "own\n");
        scratch.Write("hosts.json", """{ "web1": "10.0.1.1", "web2": "10.0.1.2" }""");
        var path = scratch.Write(
            "prod.yml",
            """
            extends: shared/base.yml
            files: { b: { dest: /etc/b, template: motd.liquid } }
            datacenters:
              dc1:
                servers: { hosts: { s1: null, s2: { zone: "1" }, s4: { address: 10.0.0.4 } } }
                clients: { hosts_from: { file: hosts.json }, hosts: { web2: null }, agent: { recursors+: [10.9.0.2] } }
            """
        );
        var input = InventoryInput.Read(path, new(TextReader.Null, TextWriter.Null, TextWriter.Null));
        AssertSameBundle(InventoryCompiler.Compile(input));
    }

    public static TheoryData<int> Seeds => [.. Fuzz.Seeds];

    /// <summary>Three files set the same keys. Each part is written, a variable, or a value that removes it.</summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public void gives_the_same_bundle_where_bases_meet_variables(int seed)
    {
        var random = new Random(seed);
        var files = Enumerable.Range(0, 3).ToDictionary(layer => $"{layer}.yml", CreateLayer);
        SourceText Open(string path) => new(path, files[path]);
        AssertSameBundle(Inputs.CompileFiles([Open("2.yml")], "x", read: (path, _) => new(Open(path))));

        string CreateLayer(int layer)
        {
            var vars = new List<string>();
            var rules = random.Next(2) == 0 ? "deny: [10.0.0.9], allow: [all]" : "allow: [10.0.0.9], deny: [all]";
            var body = $$"""
                {{(layer == 0 ? "consul: { version: 2.1.1 }" : $"extends: {layer - 1}.yml")}}
                services: {{Services()}}
                datacenters:
                  dc1:
                    servers:
                      hosts:
                        "s[1:3]": { address: "10.0.0.[1:3]", agent: {{Move($"{{ node_meta: {Meta()} }}")}} }
                        {{(layer == 2 && random.Next(2) == 0 ? $"s2: {{ services: {Services()} }}" : "")}}
                    load_balancers:
                      listeners: { servers: [server] }
                      nginx: {{Move($"{{ {rules} }}")}}
                      hosts: { l1: { address: 10.0.2.1 } }

                """;
            return body + $"vars: {{ {string.Join(", ", vars)} }}";

            string Services()
            {
                var tags = $"{(random.Next(2) == 0 ? "tags" : "tags+")}: [{Move($"t{layer}")}]";
                var meta = random.Next(5) == 0 ? "null" : Meta();
                return Move($"{{ web: {Move($"{{ {tags}, meta: {meta} }}")}, own{layer}: {{ port: 9{layer} }} }}");
            }

            string Meta() => Move($"{{ k{random.Next(3)}: {Move($"v{layer}")} }}");

            string Move(string value)
            {
                if (random.Next(2) == 0)
                    return value;
                vars.Add($"v{layer}_{vars.Count}: {value}");
                return $"'${{vars.v{layer}_{vars.Count - 1}}}'";
            }
        }
    }

    [Fact]
    public void hides_secrets_but_shows_that_they_change()
    {
        var old = Inputs.Compile($"agent: {{ encrypt: \"{Key}\" }}\n{Servers}");
        var next = Inputs.Compile($"agent: {{ encrypt: \"A{Key[1..]}\" }}\n{Servers}");
        var source = old.Source.Text;

        Assert.DoesNotContain(Key[..8], source, StringComparison.Ordinal);
        Assert.Empty(Planner.CreatePlan(old.CompileDeployed(source), old)!.Changes);
        var plan = Planner.CreatePlan(next.CompileDeployed(source), next)!;
        Assert.Empty(plan.OldErrors);
        Assert.All(plan.Change.Agents, agent => Assert.NotNull(agent.Key("encrypt")));
    }

    [Fact]
    public void keeps_the_rights_of_external_hosts() =>
        AssertSameBundle(
            Inputs.Compile("acl: true\ndeploy: { hosts: external, api: 'http://127.0.0.1:8500' }\n" + Servers)
        );

    [Fact]
    public void ignores_comments_and_quotes() =>
        Assert.Equal(
            Inputs.Compile(Servers).Source.Text,
            Inputs.Compile("# a comment\n" + Regex.Replace(Servers, @"1\.21\.4", "'$0'")).Source.Text
        );

    [Theory]
    [InlineData("[]")]
    [InlineData("{")]
    [InlineData("""{ "inventory": ["a: ["], "files": {} }""")]
    public void a_damaged_one_is_unknown(string source) => Assert.Null(Inputs.Compile(Servers).CompileDeployed(source));

    private static void AssertSameBundle(Compilation inventory)
    {
        var deployed = inventory.CompileDeployed(inventory.Source.Text);
        Assert.NotNull(deployed);
        var restored = BundleBuilder.Build(deployed.Topology, new DeployEmitter(), vendor: true);
        Assert.Equal(ListFiles(Inputs.Built(inventory, vendor: true)), ListFiles(restored));

        // The README names the inventory's file.
        static IEnumerable<(string, string)> ListFiles(Bundle bundle) =>
            from file in bundle.Files
            where file.Path is not (Manifest.FileName or InventorySource.FileName or "README.md")
            select (file.Path, file.Text);
    }
}
