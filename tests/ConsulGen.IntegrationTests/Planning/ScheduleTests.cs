namespace ConsulGen.Tests.Planning;

/// <summary>Properties of the order of any change.</summary>
public class ScheduleTests
{
    private static readonly (HostUpdate Update, StageAction Action)[] Disruptive =
    [
        (HostUpdate.Restart, StageAction.Restart),
        (HostUpdate.Reload, StageAction.Reload),
    ];

    [Fact]
    public void a_random_change_reaches_every_host_and_keeps_a_quorum()
    {
        var checkedPlans = 0;
        foreach (var seed in Fuzz.Seeds)
            foreach (var plan in new[] { new RandomChange(seed).Plan(), new RandomSecurity(seed).Plan() })
            {
                if (!plan.Errors.IsEmpty)
                    continue;
                checkedPlans++;
                var stages = Schedule.Create(plan.Change, plan.Change.Objects);
                var actions = stages.SelectMany(s => s.Hosts, (s, host) => (host, s.Action)).ToList();
                foreach (var agent in plan.Change.Agents)
                {
                    var own = actions.Where(a => ReferenceEquals(a.host, agent.Agent)).Select(a => a.Action).ToList();
                    Assert.True(own.Count == (agent.Update == HostUpdate.None ? 0 : 1), $"seed {seed}: {agent.Name}");
                    Assert.All(Disruptive, d => Assert.Equal(agent.Update == d.Update, own.Contains(d.Action)));
                }

                // Only a datacenter that tolerates no failure can have an outage.
                var isTolerant = plan.Change.Datacenters.All(d => !d.IsLive || d.Tolerance > 0 && d.KeptServers.Any());
                var staysLarge = plan.Change.New.Datacenters.All(d => d.Servers.Length >= 3);
                Assert.False(isTolerant && staysLarge && stages.Any(s => s.StopsWrites), $"seed {seed}");
            }

        Assert.InRange(checkedPlans, Fuzz.Count / 2, 2 * Fuzz.Count);
    }

    /// <summary>Similar hosts share one comparison in a plan, but the playbook compares each host.</summary>
    [Fact]
    public void a_host_is_in_the_order_if_its_files_differ()
    {
        var changedHosts = 0;
        foreach (var seed in Fuzz.Seeds)
        {
            var plan = new RandomChange(seed).Plan();
            if (!plan.Errors.IsEmpty || !plan.OldErrors.IsEmpty)
                continue;
            // Many random changes are blocked, and such a plan leaves out its order.
            var stages = Schedule.Create(plan.Change, plan.Change.Objects);
            var orderedHosts = stages.SelectMany(stage => stage.Hosts).ToList();
            foreach (var agent in plan.Change.Agents)
            {
                if (agent is not { Old: { } old, New: { } next, Update: < HostUpdate.Replace })
                    continue;
                var oldFiles = new HostPart(old, plan.Change.Old).Files;
                var filesDiffer = !oldFiles.SequenceEqual(new HostPart(next, plan.Change.New).Files);
                Assert.Equal(filesDiffer, agent.Update != HostUpdate.None);
                var isOrdered = orderedHosts.Exists(host => ReferenceEquals(host, next));
                Assert.True(filesDiffer == isOrdered, $"seed {seed}: {agent.Name} has the update {agent.Update}");
                if (filesDiffer)
                    changedHosts++;
            }
        }

        Assert.True(changedHosts > 0, "No seed has changed the files of a host.");
    }

    [Theory]
    [InlineData("ssh: { user: deploy }")]
    [InlineData("ansible_name: ${node_name}.example.org")]
    [InlineData("zone: a")]
    public void a_key_that_is_in_no_file_of_a_host_changes_no_host(string line)
    {
        const string old = """
            agent: { client_addr: 0.0.0.0 }
            datacenters:
              dc1:
                servers: { hosts: { server: { address: 10.0.0.1 } } }
                load_balancers: { listeners: { servers: [http] }, hosts: { lb: { address: 10.0.2.1 } } }
            """;

        var plan = RiskPage.Plan(old, $"{line}\n{old}");

        Assert.Empty(plan.Errors);
        Assert.All(plan.Change.Hosts, host => Assert.Equal(HostUpdate.None, host.Update));
        Assert.Empty(PlanText.Order(plan));
    }

    [Theory]
    [InlineData("[1:3]", "[2:4]", "Add s4, Restart s4, Remove s1", false)]
    [InlineData("1", "[1:3]", "Add s2 s3, Restart s2 s3", false)]
    [InlineData("1", "[1:2]", "Add s2, Restart s2", true)]
    public void a_new_server_restarts_for_its_proxies(string old, string next, string order, bool stopsWrites)
    {
        var plan = RiskPage.Plan(ServersWithProxies(old), ServersWithProxies(next));

        Assert.Empty(plan.Errors);
        Assert.Equal(order, DescribeStartsAndStops(plan));
        Assert.Equal(stopsWrites, plan.Stages.Any(stage => stage.StopsWrites));
    }

    [Fact]
    public void the_first_servers_restart_for_their_proxies()
    {
        var next = ServersWithProxies("[1:3]");
        var plan = RiskPage.Plan(ServersWithProxies("4").Replace("dc1", "old", StringComparison.Ordinal), next);

        Assert.Equal("Bootstrap s1 s2 s3, Restart s1 s2 s3, Remove s4", DescribeStartsAndStops(plan));
    }

    [Theory]
    [InlineData("acl: true")]
    [InlineData("envoy: true")]
    public void a_new_server_starts_only_once_without(string line)
    {
        var plan = RiskPage.Plan(Without("1"), Without("[1:3]"));

        Assert.Equal("Add s2 s3", DescribeStartsAndStops(plan));

        string Without(string range) => ServersWithProxies(range).Replace(line, "", StringComparison.Ordinal);
    }

    [Fact]
    public void servers_restart_before_a_datacenter_becomes_too_small()
    {
        var plan = RiskPage.Plan(
            "agent: { log_rotate_max_files: 1 }\n" + Servers(3),
            "agent: { log_rotate_max_files: 2 }\nrisks: [{ accept: failure-tolerance-lowered, reason: a test }]\n"
                + Servers(1)
        );

        Assert.Equal(
            ["Take a snapshot.", "Restart s1.", "Remove s2, s3, one at a time (1 voter)."],
            PlanText.Order(plan)
        );

        static string Servers(int count) =>
            $$"""
            datacenters: { dc1: { servers: { hosts: { "s[1:{{count}}]": { address: "10.0.0.[1:{{count}}]" } } } } }
            """;
    }

    private static string ServersWithProxies(string range) =>
        $$"""
            acl: true
            envoy: true
            lint: { ignore: { even-server-count: a test } }
            datacenters:
              dc1:
                servers:
                  services: { web: { port: 80, connect: { sidecar_service: {} } } }
                  hosts: { "s{{range}}": { address: "10.0.0.{{range}}" } }
            """;

    private static string DescribeStartsAndStops(ChangePlan plan)
    {
        var stages =
            from stage in Schedule.Create(plan.Change, plan.Change.Objects)
            where stage.Action is StageAction.Bootstrap or StageAction.Add or StageAction.Restart or StageAction.Remove
            select $"{stage.Action} {string.Join(' ', stage.Hosts.Select(host => host.Name))}";
        return string.Join(", ", stages);
    }
}
