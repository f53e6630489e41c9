namespace ConsulGen.Tests.Commands;

public sealed class DriftListTests
{
    [Fact]
    public void the_preview_of_a_takeover_shortens_the_files_but_hides_no_warning()
    {
        const string warning = "the services and checks of /etc/consul.d/shop.json stop working";
        List<string> details = ["/a", "/b", "/c", "/d will be archived", warning];
        var preview = new EngineMessage { Hosts = [new("dc1/web1", "web1", "restart", false, false, details, [], [])] };

        var change = Assert.Single(DriftList.Create(preview, null, new()));

        Assert.Equal(("", warning), Assert.Single(change.Details));
    }
}
