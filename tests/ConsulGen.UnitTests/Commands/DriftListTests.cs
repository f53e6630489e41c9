namespace ConsulGen.Tests.Commands;

public sealed class DriftListTests
{
    [Fact]
    public void many_old_hosts_and_their_tokens_share_a_line()
    {
        var preview = new EngineMessage();
        for (var number = 40; number > 0; number--)
        {
            preview.Differences.Add(new("old-host", $"dc1/web{number}", "", [], ""));
            preview.Differences.Add(new("object", $"token:dc1.web{number}.agent", "", [], "delete"));
        }

        var titles = DriftList.Create(preview, null, new()).Select(change => change.Title);

        Assert.Equal(["dc1/web[1:40]", "token:dc1.web[1:40].agent"], titles);
    }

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
