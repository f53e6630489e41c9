namespace ConsulGen.Tests.Planning;

/// <summary>Runs the steps of random changes on a simulated cluster.</summary>
public class PlanSimulatorTests
{
    [Fact]
    public void no_step_of_a_plan_disconnects_an_agent()
    {
        var played = 0;
        foreach (var seed in Fuzz.Seeds)
        {
            foreach (var plan in new[] { new RandomSecurity(seed).Plan(), new RandomChange(seed).Plan() })
            {
                if (plan.Stages.IsEmpty)
                    continue;
                played++;
                var faults = PlanSimulator.FindDisconnections(plan.Change, plan.Stages);
                Assert.True(
                    faults.IsEmpty,
                    $"seed {seed}: {string.Join('\n', faults.Select(f => f.Message))}\n"
                        + string.Join('\n', plan.Stages.SelectMany(w => w.Steps).Select(s => s.Title))
                );
            }
        }

        Assert.InRange(played, Fuzz.Count / 2, 2 * Fuzz.Count);
    }
}
