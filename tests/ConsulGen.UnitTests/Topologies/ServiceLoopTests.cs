namespace ConsulGen.Tests.Topologies;

public sealed class ServiceLoopTests
{
    private const string Beacon = """
        id: "b-${item.branch}", port: "${item.port}", checks: [{ tcp: "${address}:${port}", interval: 10s }]
        """;

    private static string Inventory(string services, string vars = "") =>
        $$"""
            consul: { version: 2.1.1 }
            acl: true
            gossip: true
            tls: true
            firewall: nftables
            vars: { {{vars}} }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  services: { {{services}} }
                  hosts: { w1: { address: 10.0.1.1 } }
            """;

    private static List<string> ListFiles(string services, string vars = "") =>
        [.. Inputs.Build(Inventory(services, vars)).Files.Select(file => $"{file.Path}\n{file.Text}")];

    [Theory]
    [InlineData("[{ branch: x, port: 81 }, { branch: y, port: 82 }]", "")]
    [InlineData("[{ branch: y, port: 82 }, { branch: x, port: 81 }]", "")]
    [InlineData("'${vars.n}'", "n: [{ branch: y, port: '82' }, { branch: x, port: 81 }]")]
    [InlineData("['${vars.n}', { branch: x, port: '${vars.p}' }]", "p: 81, n: [{ branch: y, port: 82 }]")]
    public void a_loop_gives_the_bundle_of_its_instances(string loop, string vars)
    {
        const string writtenOut = """
            b-x: { name: b, port: 81, checks: [{ tcp: "10.0.1.1:81", interval: 10s }] },
                    b-y: { name: b, port: 82, checks: [{ tcp: "10.0.1.1:82", interval: 10s }] }
            """;
        Assert.Equal(ListFiles(writtenOut), ListFiles($"b: {{ loop: {loop}, {Beacon} }}", vars));
    }

    [Fact]
    public void a_key_that_an_item_lacks_leaves_its_setting_out()
    {
        const string table = "t: [{ name: a, id: x, port: 81, tags: [blue] }, { name: c, checks: [{ ttl: 5s }] }]";
        const string looped = """
            b: { loop: "${vars.t}", id: "${item.id}", name: "${item.name}", port: "${item.port}",
                    tags: ["${item.tags}", all], checks: "${item.checks}" }
            """;
        const string writtenOut = """
            x: { name: a, port: 81, tags: [blue, all] }, c: { tags: [all], checks: [{ ttl: 5s }] }
            """;
        Assert.Equal(ListFiles(writtenOut), ListFiles(looped, table));
    }

    [Theory]
    [InlineData("[{ port: 81, tags: ['p${port}', '$${port}'] }]", "")]
    [InlineData("'${vars.n}'", "n: [{ port: 81, tags: ['${vars.t}', '$${port}'] }], t: 'p${port}'")]
    public void an_item_can_use_the_port_of_its_instance(string loop, string vars) =>
        Assert.Equal(
            ListFiles("b: { port: 81, tags: [p81, '$${port}'] }"),
            ListFiles($"b: {{ loop: {loop}, port: '${{item.port}}', tags: '${{item.tags}}' }}", vars)
        );

    [Fact]
    public void a_key_is_known_if_an_item_of_another_host_has_it()
    {
        var yaml = Inventory("b: { loop: '${vars.n}', port: 80, tags: '${item.tags}' }", "n: [{}]")
            .Replace("w1:", "w2: { address: 10.0.1.2, vars: { n: [{ tags: [a] }] } }, w1:", StringComparison.Ordinal);
        Assert.DoesNotContain(Inputs.Findings(yaml), IsError);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(", c: { loop: '${vars.t}', port: 81, checks: '${item.checks}' }", 0)]
    public void checks_that_no_service_uses_are_reported(string other, int count)
    {
        var yaml = Inventory("b: { loop: '${vars.t}', port: 80 }" + other, "t: [{ note: a, checks: [{ ttl: 5s }] }]");
        Assert.Equal(count, Inputs.Findings(yaml).Where(IsError).Count(error => error.Rule == "unused-item-key"));
    }

    [Fact]
    public void an_empty_list_gives_no_instance() =>
        Assert.Equal(ListFiles(""), ListFiles($"b: {{ loop: [], {Beacon} }}"));

    [Fact]
    public void hosts_with_one_definition_get_their_own_number_of_instances()
    {
        var yaml = Inventory("b: { loop: '${vars.n}', port: 80 }", "n: []")
            .Replace("{ w1:", "{ w2: { address: 10.0.1.2, vars: { n: [one] } }, w1:", StringComparison.Ordinal);
        var paths = Inputs.Build(yaml).Files.Select(file => file.Path);
        var path = paths.Single(p => p.Contains("d/service-b", StringComparison.Ordinal));
        Assert.Equal("hosts/dc1/w2/rootfs/etc/consul.d/service-b.hcl", path);
    }

    [Theory]
    [InlineData("b: { loop: [x, y], port: 80 }", "loop-items-conflict: The items `x` and `y` give two instances")]
    [InlineData("b: { loop: [x, X], id: '${item}' }", "of `b` the ID `X`.")]
    [InlineData("b: { loop: [x, y], id: '${item}', port: 80 }", "of `b` the port 80.")]
    [InlineData("b: { loop: [{ a: 1 }], port: '${item.port}' }", "because no item of the `loop` has that key.")]
    [InlineData("b: { loop: [{ a: 1 }, { c: 1 }], id: 'b${item.a}' }", "because the item `{ c: 1 }` lacks that key.")]
    [InlineData("b: { loop: [{ id: a, port: 1 }, { prot: 2 }], id: '${item.id}', port: '${item.port}' }", "key `prot`")]
    [InlineData("b: { loop: ['web-[1:3]'], id: '${item}' }", "ranges work only for hosts")]
    [InlineData("b: { port: '${item}' }", "because the service has no `loop`.")]
    [InlineData("b: { port: '${port}' }", "so it refers to itself.")]
    [InlineData("b: { tags: ['${port}'] }", "because the service has no `port`.")]
    [InlineData("b: { loop: ['${vars.url}'], tags: ['${item}'] }", "because the service has no `port`.")]
    [InlineData("b: { loop: [{ p: '${port}' }], port: '${item.p}' }", "refer to each other in a circle")]
    [InlineData("b: { loop: [{ n: a, id: a }, { id: c }], id: '${item.id}', name: '${item.n}' }", "`{ id: c }` lacks")]
    [InlineData("b: { loop: [{ a: null }], tags: ['x${item.a}'] }", "is null in the item")]
    [InlineData("b: { loop: [{ a: x }, {}], id: 'b${vars.a}' }", "lacks that key")]
    [InlineData("b: { loop: [{ a: x }, {}], id: '${item.a}', check: { args: [ls, '${item.a}'] } }", "lacks that key")]
    [InlineData("b: { loop: [{ address: 10.0.5.5 }], address: 10.0.5.6 }", "unused-item-key: An item's `address`")]
    [InlineData("b: { loop: '${vars.text}' }", "wrong-type: `loop` must be a list")]
    [InlineData("b: { loop: { a: 1 } }", "wrong-type")]
    [InlineData("b: { port: 80, managed: '${vars.text}' }", "`managed` must be true or false")]
    [InlineData("b: { port: 80, managed: nope }", "wrong-type")]
    public void a_mistake_is_an_error(string service, string expected)
    {
        var errors = Inputs.Findings(Inventory(service, "url: ':${port}', text: x, a: '${item.a}'")).Where(IsError);
        Assert.Contains(errors, error => $"{error.Rule}: {error.Message}".Contains(expected, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("b: { loop: [x, y], id: '${item}', name: '${item}', port: 443 }")]
    [InlineData("b: { loop: [1, 2], id: 'b${item}', address: '10.0.9.${item}', port: 80 }")]
    public void instances_can_share_a_port_if_they_differ_in_name_or_address(string service) =>
        Assert.DoesNotContain(Inputs.Findings(Inventory(service)), IsError);

    [Fact]
    public void an_unmanaged_service_gets_its_permission_but_no_file()
    {
        var files = ListFiles("geth: { managed: false, port: 8545 }");
        Assert.DoesNotContain(files, file => file.Contains("consul.d/service-geth", StringComparison.Ordinal));
        var ofCluster = files.Where(file => file.StartsWith("cluster/", StringComparison.Ordinal));
        Assert.Contains(ofCluster, file => file.Contains("geth", StringComparison.Ordinal));
        Assert.Contains(files, file => file.Contains("\nforeign_service=geth\n", StringComparison.Ordinal));
    }

    private static bool IsError(Finding finding) => finding.Severity == Severity.Error;
}
