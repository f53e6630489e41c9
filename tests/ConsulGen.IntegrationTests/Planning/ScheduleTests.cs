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
                var stages = Schedule.Create(plan.Change, new ClusterObjects(plan.Change));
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

    /// <summary>The playbook compares files, and the plan compares keys.</summary>
    [Fact]
    public void a_host_is_in_the_order_if_its_files_differ()
    {
        foreach (var plan in Fuzz.Seeds.Select(seed => new RandomChange(seed).Plan()))
            foreach (var agent in plan.Errors.IsEmpty && plan.OldErrors.IsEmpty ? plan.Change.Agents : [])
                if (agent is { Old: { } old, New: { } next, Update: < HostUpdate.Replace })
                    Assert.Equal(
                        BundleBuilder
                            .FilesOf(old, plan.Change.Old)
                            .SequenceEqual(BundleBuilder.FilesOf(next, plan.Change.New)),
                        agent.Update == HostUpdate.None
                    );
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
}
