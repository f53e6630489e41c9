namespace ConsulGen.Tests.Commands;

public sealed class TemplateTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    /// <summary>The library uses reflection for these, which can fail in a native binary.</summary>
    [Theory]
    [InlineData(
        """{% assign a = "b,c,a" | split: "," %}{{ a | sort | join: "-" }} {{ a.size }} {{ a.first }} {{ a[1] }}""",
        "a-b-c 3 b c"
    )]
    [InlineData(
        "{% for i in (1..3) %}{{ forloop.index }}{% unless forloop.last %},{% endunless %}{% endfor %} {{ 5 | plus: "
            + "2.5 }}",
        "1,2,3 7.5"
    )]
    [InlineData(
        """{% case role %}{% when "server" %}{{ role | upcase | replace: "SERV", "L" }}{% else %}no{% endcase %}""",
        "LER"
    )]
    [InlineData(
        """{% capture c %}hi{% endcapture %}{% if c contains "h" and 3 > 2 %}{{ c | append: "!" }}{% endif %}""",
        "hi!"
    )]
    [InlineData("""{{ "2024-01-02" | date: "%Y" }}{% cycle "a", "b" %}{% comment %} no {% endcomment %}""", "2024a")]
    [InlineData("{{ role | json }}", "\"server\"")]
    public void templates_can_use_liquid_features(string template, string made)
    {
        _scratch.Write("motd.liquid", template);
        var inventory = _scratch.Write(
            "small.yml",
            """
            name: small
            consul: { version: 2.1.0 }
            files: { motd: { template: motd.liquid, dest: /etc/motd } }
            datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
            """
        );

        var built = Tool.Run("build", "-q", inventory, "-o", _scratch["out"]);

        Assert.Equal((0, ""), (built.ExitCode, built.Out + built.Error));
        Assert.Equal(made, File.ReadAllText(_scratch["out/small/hosts/dc1/s1/rootfs/etc/motd"]).TrimEnd('\n'));
    }
}
