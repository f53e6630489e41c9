namespace ConsulGen.Tests.Formats;

/// <summary>What a team's template can do with a mapping of the inventory.</summary>
public class TemplateMappingTests
{
    [Theory]
    [InlineData("{{ vars.disk | json }}", """{"id":1,"tags":["ssd",true]}""")]
    [InlineData("{% for pair in vars.disk %}{{ pair[0] }};{% endfor %}", "id;tags;")]
    [InlineData("""{{ vars.disk["id"] }}""", "1")]
    [InlineData("""{{ vars.disk.tags | join: "+" }}""", "ssd+true")]
    [InlineData("{{ vars.racks | uniq | size }}", "2")]
    public void it_is_printed(string template, string expected) => Assert.Equal(expected, Render(template));

    [Theory]
    [InlineData("vars.disk == vars.same", "yes")]
    [InlineData("vars.disk == vars.other", "no")]
    [InlineData("vars.none == vars.disk", "no")]
    [InlineData("vars.none == empty", "yes")]
    [InlineData("vars.none != blank", "no")]
    [InlineData("vars.disk == empty", "no")]
    public void it_is_compared_by_its_entries(string condition, string expected) =>
        Assert.Equal(expected, Render($"{{% if {condition} %}}yes{{% else %}}no{{% endif %}}"));

    [Theory]
    [InlineData("{{ vars.disk }}", "Use one of its keys.")]
    [InlineData("{{ vars.disk.model }}", """If only some hosts have it, use `{% if vars.disk contains "model" %}`.""")]
    public void a_mistake_is_an_error(string template, string help) =>
        Assert.Equal(help, Assert.Single(Inputs.Findings(Inventory(template)), f => f.Severity == Severity.Error).Help);

    private static string Render(string template) =>
        Inputs.Build(Inventory(template)).Text("hosts/dc1/s1/rootfs/etc/disk.txt").TrimEnd('\n');

    private static string Inventory(string template) =>
        $$"""
        vars:
          disk: { id: 1, tags: [ssd, true] }
          same: { tags: [ssd, true], id: 1 }
          other: { id: 1, tags: [hdd, true] }
          none: {}
          racks: [{ name: a }, { name: b }, { name: a }]
        files: { disk: { dest: /etc/disk.txt, text: '{{template}}' } }
        datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }
        """;
}
