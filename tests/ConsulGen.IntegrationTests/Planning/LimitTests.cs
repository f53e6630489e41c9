namespace ConsulGen.Tests.Planning;

/// <summary>The <c>--limit</c> in the plan's command.</summary>
public sealed class LimitTests
{
    private const string Old = """
        consul: { version: 1.21.4 }
        gossip: {}
        tls: {}
        acl: { policies: { billing: { key_prefix: { billing/: read } } } }
        datacenters:
          dc1:
            servers: { hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } } }
            clients:
              hosts:
                web1: { address: 10.0.1.1 }
                "web[10:12]": { address: "10.0.1.[10:12]" }
                db: { address: 10.0.1.20, ansible_name: shop-db }
          dc2:
            servers: { hosts: { "server[1:3]": { address: "10.1.0.[1:3]" } } }
        """;

    private const string Reload = ", agent: { log_level: debug }";

    [Theory]
    [InlineData("db:", "web2: { address: 10.0.1.2 }\n        db:", @"~(web2|10\.0\.1\.2)(\.|$)")]
    [InlineData(
        "db:",
        "\"a[8:31]\": { address: \"10.0.2.[8:31]\" }\n        db:",
        @"~(a[89]|a[12][0-9]|a3[01]|10\.0\.2\.[89]|10\.0\.2\.[12][0-9]|10\.0\.2\.3[01])(\.|$)"
    )]
    [InlineData("shop-db", "shop-db" + Reload, "shop-db")]
    [InlineData("billing/: read", "billing/: write", @"~(server1\.dc[12]|10\.0\.0\.1|10\.1\.0\.1)(\.|$)")]
    [InlineData("gossip:", "agent: { log_level: debug }\ngossip:", null)]
    [InlineData("web1: { address: 10.0.1.1", "web2: { address: 10.0.1.2", null)]
    [InlineData("billing:", "shipping:", null)]
    public void only_a_change_of_some_hosts_that_removes_nothing_has_one(string old, string next, string? limit)
    {
        var deployment = RiskPage.Plan(Old, Old.Replace(old, next, StringComparison.Ordinal)).Deployment!;

        Assert.Equal(limit, deployment.Limit);
        Assert.Equal(limit is not null, deployment.Commands[^1].Contains("--limit", StringComparison.Ordinal));
    }

    [Fact]
    public void it_has_hosts_that_change_only_in_their_unit_or_through_a_peer()
    {
        const string old = """
            agent: { client_addr: 0.0.0.0 }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { hosts: { web: { address: 10.0.1.1 } } }
                load_balancers:
                  vip: 10.0.2.100
                  listeners: { servers: [http] }
                  hosts: { "lb[1:2]": { address: "10.0.2.[1:2]" } }
            """;
        var next = old.Replace("[1:2]", "[1:3]", StringComparison.Ordinal)
            .Replace("10.0.1.1", "10.0.1.1, consul: { sandbox: false }", StringComparison.Ordinal);

        Assert.Equal(@"~(web|lb[1-3]|10\.0\.1\.1|10\.0\.2\.[1-3])(\.|$)", RiskPage.Plan(old, next).Deployment!.Limit);
        // A key that only Ansible uses must not hide the change.
        var balancers = RiskPage.Plan(old, "ssh: { user: deploy }\n" + next).Change.LoadBalancers;
        Assert.Equal([HostUpdate.Reload, HostUpdate.Reload, HostUpdate.Add], balancers.Select(b => b.Update));
    }

    /// <summary>The playbook compares files, and the plan compares keys.</summary>
    [Fact]
    public void it_has_every_host_whose_files_differ()
    {
        var changes = Cases
            .All("plan")
            .Select(name => Cases.Change("plan", name))
            .Concat(RiskPage.Paths.Keys.Select(RiskPage.Of).Select(page => (page.Old, New: page.NearMiss)));
        var limited = 0;
        foreach (var (oldText, newText) in changes)
        {
            var plan = RiskPage.Plan(oldText, newText);
            if (plan is not { Deployment.Limit: ['~', .. var pattern], OldErrors.IsEmpty: true })
                continue;
            limited++;
            var old = plan.Change.Old.Hosts.ToDictionary(h => h.BundlePath);
            foreach (var host in plan.Change.New.Managed.Hosts)
                Assert.True(
                    Regex.IsMatch(host.Address, "^" + pattern)
                        || (
                            old.TryGetValue(host.BundlePath, out var before)
                            && BundleBuilder
                                .FilesOf(before, plan.Change.Old)
                                .SequenceEqual(BundleBuilder.FilesOf(host, plan.Change.New))
                        ),
                    $"{pattern} lacks {host.Name}:\n{newText}"
                );
        }

        Assert.InRange(limited, 10, int.MaxValue);
    }

    [ConsumerFact("ansible")]
    public void ansible_finds_a_host_by_its_ipv6_address()
    {
        const string old = """
            datacenters:
              dc1:
                servers: { hosts: { server: { address: "fd00::1" } } }
                clients: { hosts: { web: { address: "fd00::1:2" } } }
            """;
        var next = old.Replace("1:2\"", "1:2\"" + Reload, StringComparison.Ordinal);

        Assert.Equal(["fd00::1:2"], ListHosts(old, next, ["fd00::1", "fd00::1:2", "fd00::1a2"]));
    }

    [ConsumerFact("ansible")]
    public void ansible_finds_these_hosts_under_each_name_that_the_playbook_accepts()
    {
        var next = Old.Replace("10.0.1.1 }", "10.0.1.1" + Reload + " }", StringComparison.Ordinal)
            .Replace("shop-db", "shop-db" + Reload, StringComparison.Ordinal)
            .Replace("db:", "\"app[7:9]\": { address: \"10.0.2.[7:9]\" }\n        db:", StringComparison.Ordinal);
        string[] wanted = ["web1", "web1.example.org", "10.0.1.1", "app7", "app8.example.org", "10.0.2.9", "shop-db"];
        string[] others = ["web10", "web1-old", "10.0.1.10", "10.0.101.7", "app6", "db", "server1", "myweb1"];

        Assert.Equal(wanted.Order(), ListHosts(Old, next, [.. wanted, .. others]));
    }

    /// <summary>Those of an Ansible inventory that are within the plan's limit, in order.</summary>
    private static IEnumerable<string> ListHosts(string old, string next, string[] inventory)
    {
        using var directory = new ScratchDirectory();
        var hosts = directory.Write("hosts.ini", string.Join('\n', inventory));
        var ran = Run.Program(
            "ansible",
            ["all", "-i", hosts, "--list-hosts", "--limit", RiskPage.Plan(old, next).Deployment!.Limit!],
            environment: [("HOME", directory.Path), ("LC_ALL", "C.UTF-8")]
        );
        Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
        return ran.Out.Trim().Split('\n').Skip(1).Select(line => line.Trim()).Order();
    }
}
