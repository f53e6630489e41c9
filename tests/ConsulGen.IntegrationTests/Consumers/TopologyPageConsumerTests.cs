namespace ConsulGen.Tests.Consumers;

/// <summary>The page of <c>graph --html</c> in a real browser.</summary>
public sealed class TopologyPageConsumerTests
{
    private const string Inventory = """
        consul: { version: 1.21.4 }
        agent: { node_meta: { "a": "</script><script>document.title='taken'</script><b id=taken>" } }
        datacenters:
          dc1:
            servers: { hosts: { "node[1:2]": { address: "10.0.0.[1:2]" } } }
            clients: { hosts: { "web[1:150]": { address: "10.0.1.[1:150]" } } }
        """;

    /// <summary>The script shows the hosts, a search finds one with its values, and names never run as code.</summary>
    [ConsumerFact("chromium")]
    public void a_browser_shows_it()
    {
        using var directory = new ScratchDirectory();
        var path = directory.Write("page.html", Tool.RunWith(Inventory, "graph", "-", "--html").Out);
        var shown = Run.Program(
            "chromium",
            ["--headless", "--no-sandbox", "--disable-gpu", "--dump-dom", $"file://{path}#web150"]
        ).Out;
        Assert.Contains("<title>inventory</title>", shown, StringComparison.Ordinal);
        Assert.Contains("1 of 152 hosts", shown, StringComparison.Ordinal);
        Assert.Contains("<td class=\"key\">agent.node_meta.a</td>", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("<b id", shown, StringComparison.Ordinal);
    }
}
