namespace ConsulGen.Tests.Planning;

public sealed class AcceptedRiskTests
{
    [Theory]
    [InlineData("2027-01-31", true)]
    [InlineData("2027-02-01", false)]
    public void a_risk_is_accepted_until_its_last_day(string today, bool isAccepted)
    {
        using var directory = new ScratchDirectory();
        var (old, next) = Cases.WriteChange(directory, "plan", "accepted-risk");

        Assert.Equal(isAccepted, Tool.Run("plan", old, next, "--today", today) == Tool.Run("plan", old, next));
    }

    [Theory]
    [InlineData("all-servers-replaced")]
    [InlineData("no-safe-order")] // It is found later than the others.
    public void a_risk_that_the_running_cluster_rules_out_is_not_reported(string rule)
    {
        var page = RiskPage.Of(rule);
        var (old, next) = (RiskPage.Compile("old.yml", page.Old), RiskPage.Compile("new.yml", page.New));

        Assert.Contains(Planner.CreatePlan(old, next)!.Risks, risk => risk.Rule == rule);
        Assert.DoesNotContain(
            Planner.CreatePlan(old, next, new PlanSettings { HarmlessRisks = [rule] })!.Risks,
            risk => risk.Rule == rule
        );
    }
}
