namespace ConsulGen.Tests.Consistency;

public sealed class SameInventoryTests
{
    public static TheoryData<string> Rules => [.. RiskCatalog.All.Keys];

    [Theory]
    [SampleData(nameof(Rules))]
    public void an_unchanged_inventory_has_no_risks(string rule)
    {
        var page = RiskPage.Of(rule);

        Assert.Equal(Verdict.NoChange, RiskPage.Plan(page.Old, page.Old).Verdict);
        // Without the page's date, by which certificates expire although nothing changes.
        var plan = Planner.CreatePlan(RiskPage.Compile("old.yml", page.New), RiskPage.Compile("new.yml", page.New));
        Assert.Equal("", RiskPage.Render(plan!, rule));
    }
}
