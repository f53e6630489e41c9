namespace ConsulGen.Tests.Planning;

/// <summary>The plan's command, and the hosts that it counts as changed.</summary>
public sealed class CommandTests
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
    [InlineData("db:", "web2: { address: 10.0.1.2 }\n        db:", " --changed")]
    [InlineData("shop-db", "shop-db" + Reload, " --changed")]
    [InlineData("billing/: read", "billing/: write", " --changed")]
    [InlineData("gossip:", "agent: { log_level: debug }\ngossip:", "")]
    [InlineData("web1: { address: 10.0.1.1", "web2: { address: 10.0.1.2", " --prune web1")]
    [InlineData("billing:", "shipping:", " --prune policy:billing")]
    public void it_skips_hosts_only_if_most_stay_and_nothing_is_removed(string old, string next, string options) =>
        Assert.Equal(
            "consulgen apply INVENTORY" + options,
            RiskPage.Plan(Old, Old.Replace(old, next, StringComparison.Ordinal)).Deployment!.Command
        );

    [Fact]
    public void hosts_change_only_in_their_unit_or_through_a_peer()
    {
        const string old = """
            consul: { version: 1.21.4 }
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

        Assert.Equal(HostUpdate.Restart, RiskPage.Plan(old, next).Change.Agents.Single(a => a.Name == "web").Update);
        // A key that only Ansible uses must not hide the change.
        var balancers = RiskPage.Plan(old, "ssh: { user: deploy }\n" + next).Change.LoadBalancers;
        // Only keepalived has another peer, and the proxy stays as it is.
        Assert.Equal([HostUpdate.Files, HostUpdate.Files, HostUpdate.Add], balancers.Select(b => b.Update));
    }

    /// <summary>The playbook compares files, and the plan compares keys.</summary>
    [Fact]
    public void a_host_without_a_change_keeps_its_files()
    {
        var changes = Cases
            .All("plan")
            .Select(name => Cases.Change("plan", name))
            .Concat(RiskPage.Paths.Keys.Select(RiskPage.Of).Select(page => (page.Old, New: page.NearMiss)));
        var unchanged = 0;
        foreach (var (oldText, newText) in Sample.ForQuickRun(changes, change => change.Old + change.New))
        {
            if (RiskPage.Plan(oldText, newText) is not { OldErrors.IsEmpty: true, Errors.IsEmpty: true } plan)
                continue;
            var old = plan.Change.Old.Hosts.ToDictionary(h => h.BundlePath);
            foreach (var (host, _, _) in plan.Change.Hosts.Where(h => h is { Update: HostUpdate.None, Keys: [] }))
            {
                unchanged++;
                Assert.True(
                    new HostPart(old[host.BundlePath], plan.Change.Old)
                        .Files.SequenceEqual(new HostPart(host, plan.Change.New).Files),
                    $"The files of {host.Name} differ:\n{newText}"
                );
            }
        }

        Assert.InRange(unchanged, 10, int.MaxValue);
    }
}
