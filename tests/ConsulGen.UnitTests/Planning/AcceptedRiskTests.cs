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
}
