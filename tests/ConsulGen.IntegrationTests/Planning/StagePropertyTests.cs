namespace ConsulGen.Tests.Planning;

/// <summary>Properties of the stages of any change.</summary>
public class StagePropertyTests
{
    [Fact]
    public void the_steps_of_a_change_keep_a_quorum_and_reach_every_host()
    {
        foreach (var seed in Fuzz.Seeds)
        {
            var plan = WithSteps(new RandomChange(seed).Plan());
            try
            {
                foreach (var datacenter in plan.Change.Datacenters)
                    CheckVoters(plan, datacenter);
                CheckSteps(plan);
            }
            catch (Xunit.Sdk.XunitException e)
            {
                Assert.Fail(
                    $"seed {seed}: {e.Message}\n"
                        + string.Join('\n', plan.Stages.SelectMany(w => w.Steps).Select(s => s.Title))
                );
            }
        }
    }

    [Fact]
    public void servers_that_swap_their_addresses_still_have_an_order()
    {
        var plan = Plan(Servers("a 1", "b 2", "c 3"), Servers("a 2", "b 1", "c 3"));

        CheckVoters(plan, plan.Change.Datacenters[0]);
        CheckSteps(plan);
    }

    [Fact]
    public void a_chain_of_addresses_is_followed_from_its_free_end()
    {
        var plan = Plan(Servers("a 1", "b 2", "c 3"), Servers("a 2", "b 3", "c 4"));

        Assert.Equal(["c", "b", "a"], Quorums(plan, "dc1").Select(s => s.Hosts[0]).Distinct());
    }

    [Fact]
    public void servers_restart_before_a_datacenter_becomes_too_small()
    {
        var plan = Plan(
            "agent: { log_rotate_max_files: 1 }\n" + Servers("a 1", "b 2", "c 3"),
            "agent: { log_rotate_max_files: 2 }\n" + Servers("a 1")
        );

        Assert.Equal(["a", "b", "c"], Quorums(plan, "dc1").Select(s => s.Hosts[0]));
        Assert.DoesNotContain(Quorums(plan, "dc1"), s => s.Quorum!.StopsWrites);
    }

    [Theory]
    [InlineData(1000)]
    public void many_clients_need_only_a_few_steps(int count)
    {
        var clients =
            $"    clients:\n      hosts:\n        web[1:{count}]: {{ address: \"web[1:{count}].example.net\" }}\n      "
            + "services:\n        web: { port: 80 }\n        worker: { port: 81 }\n";
        var plan = Plan(
            "agent: { log_rotate_max_files: 1 }\n" + Servers("a 1") + clients,
            "agent: { log_rotate_max_files: 2 }\n" + Servers("a 1") + clients
        );

        var restarts = plan.Stages.Single(w => w.Title == "Restart clients").Steps;
        Assert.Equal(Enumerable.Repeat(count / 5, 5), restarts.Select(s => s.Hosts.Length));
    }

    private static void CheckVoters(ChangePlan plan, DatacenterChange datacenter)
    {
        var (old, next) = (Names(datacenter.Old), Names(datacenter.New));
        var voters = plan
            .Change.Agents.Where(a => old.Contains(a.Old?.Name ?? ""))
            .Select(a => a.Name)
            .Order(StringComparer.Ordinal)
            .ToList();
        // The number of voters after all additions and before all removals.
        var most = voters.Union(next).Count();
        foreach (var step in Quorums(plan, datacenter.Name))
        {
            var quorum = step.Quorum!;
            Assert.Equal(voters, quorum.Before.Servers.Keys);
            Assert.All(quorum.Before.Servers.Values.Concat(quorum.After.Servers.Values), s =>
                Assert.True(s is { IsVoter: true, IsRunning: true })
            );
            voters = [.. quorum.After.Servers.Keys];
            if (
                step.Actions.Any(a => a is InstallFiles { Then: AfterInstall.Restart } or StopAgent)
                && quorum.Before.Voters == quorum.After.Voters
            )
                Assert.Equal(quorum.Before.RunningVoters - 1, quorum.Lowest.RunningVoters);
            else
                Assert.Equal(Math.Min(quorum.Before.Tolerance, quorum.After.Tolerance), quorum.Lowest.Tolerance);

            if (old.Count == 0 || next.Count == 0)
                continue;
            Assert.InRange(voters.Count, 1, Math.Max(old.Count, next.Count) + 1);
            Assert.Equal(
                !quorum.Lowest.HasQuorum,
                step.Notes.Any(n => n.StartsWith("Writes to ", StringComparison.Ordinal))
            );
            if (quorum.Lowest.HasQuorum)
                continue;
            Assert.InRange(most, 1, 2);
            Assert.Contains(step.Notes, n => n.Contains("add a server first", StringComparison.Ordinal));
        }

        Assert.Equal(next.Order(StringComparer.Ordinal), voters);
    }

    private static void CheckSteps(ChangePlan plan)
    {
        var steps = plan.Stages.SelectMany(w => w.Steps).ToList();
        Assert.All(plan.Stages, w => Assert.NotEmpty(w.Steps));
        Assert.All(steps, s => Assert.True(s.Actions.Length + s.WaitFor.Length > 0, s.Title));
        Assert.All(steps.Where(s => s.Quorum is not null && s.Quorum.Before.Voters > 0), s => Assert.Single(s.Hosts));
        Assert.All(steps.SelectMany(s => s.Actions).Concat(steps.SelectMany(s => s.RollBack)), a =>
            Assert.DoesNotMatch(a.ManualTask is null ? "[\n\r;|&`$]" : "[\n\r]", a.Text)
        );
        Assert.All(steps, s => Assert.Equal(s.Hosts.Distinct(), s.Hosts));
        var hosts = steps.SelectMany(s => s.Hosts).ToHashSet(StringComparer.Ordinal);
        Assert.All(plan.Change.Agents.Where(a => !a.IsSame), a => Assert.Contains(a.Name, hosts));
        // Two steps for a server that leaves and joins again, two for the preparation, and six for the clients of a
        // datacenter.
        Assert.InRange(
            steps.Count,
            0,
            (2 * plan.Change.Agents.Count(a => a is { Old.IsServer: true } or { New.IsServer: true }))
                + plan.Change.Agents.Count(a => !a.IsSame)
                + (8 * plan.Change.Datacenters.Length)
        );
    }

    private static List<Step> Quorums(ChangePlan plan, string datacenter) =>
        [
            .. plan
                .Stages.Where(w => w.Datacenter == datacenter)
                .SelectMany(w => w.Steps)
                .Where(s => s.Quorum is not null),
        ];

    private static HashSet<string> Names(Datacenter? datacenter) =>
        (datacenter?.Servers ?? []).Select(s => s.Name).ToHashSet(StringComparer.Ordinal);

    private static ChangePlan Plan(string old, string next) =>
        WithSteps(
            Planner.CreatePlan(
                Compilation.Run([new SourceText("old.yml", old)], "old"),
                Compilation.Run([new SourceText("new.yml", next)], "new")
            )!
        );

    /// <summary>Also creates the steps of blocked changes, which plans don't show.</summary>
    private static ChangePlan WithSteps(ChangePlan plan) =>
        plan with
        {
            Stages = StageBuilder.Build(plan.Change, plan.SharedFiles),
        };

    /// <param name="hosts">Names with the last number of the address.</param>
    private static string Servers(params string[] hosts) =>
        "datacenters:\n  dc1:\n    servers:\n      hosts:\n"
        + string.Concat(hosts.Select(h => $"        {h.Split(' ')[0]}: {{ address: 10.0.0.{h.Split(' ')[1]} }}\n"));
}
