using System.Security.Cryptography;

namespace ConsulGen.Tests.Docs;

/// <summary><c>graph --html</c> writes a page that needs no other file, and names never become HTML.</summary>
public sealed partial class TopologyPageTests : IDisposable
{
    private const string Attack = "</script><script>document.title='taken'</script><b id=taken>";

    private static readonly string Inventory = $$"""
        consul: { version: 1.21.4 }
        agent: { node_meta: { "a": "{{Attack}}", "b": "<!--<script>" }, acl: { tokens: { agent: 5ad1c7a2-83b5-4b0a-9c11-0f2d3a1e7b44 } } }
        services: { web: { port: 80, tags: ["<svg onload=document.title='taken'>"] } }
        datacenters:
          dc1:
            zone: "<b id=taken>z</b>"
            servers: { hosts: { "node[1:2]": { address: "10.0.0.[1:2]" } } }
            clients: { hosts: { "web[1:150]": { address: "10.0.1.[1:150]" } } }
        """;

    private readonly ScratchDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void only_its_own_script_may_run()
    {
        var page = Page();
        var scripts = Scripts().Matches(page);
        Assert.Equal(2, scripts.Count);
        Assert.DoesNotContain("<", scripts[0].Groups["text"].Value, StringComparison.Ordinal);
        var hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(scripts[1].Groups["text"].Value)));
        Assert.Contains(
            $"default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-{hash}'",
            page,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("<b id", page, StringComparison.Ordinal);
        Assert.DoesNotContain("5ad1c7a2", page, StringComparison.Ordinal);
        Assert.DoesNotMatch("(src|href)=\"", page);
    }

    [Fact]
    public void has_every_host_and_finding()
    {
        var data = JsonNode.Parse(Scripts().Matches(Page())[0].Groups["text"].Value)!;
        var texts = data["texts"]!.AsArray().Select(t => (string?)t).ToList();
        Assert.Equal(152, data["hosts"]!.AsArray().Count);
        Assert.Contains("even-server-count", data["findings"]!.AsArray().Select(f => texts[(int)f![2]!]));
        Assert.Contains($"\"{Attack}\"", texts);
    }

    private static string Page()
    {
        var result = Tool.RunWith(Inventory, "graph", "-", "--html");
        Assert.Equal(0, result.ExitCode);
        return result.Out;
    }

    [GeneratedRegex("<script[^>]*>(?<text>.*?)</script>", RegexOptions.Singleline)]
    private static partial Regex Scripts();
}
