namespace ConsulGen.Tests.Bundles;

public sealed class OptionalFileTests
{
    private const string Inventory = """
        consul: { version: 1.22.7 }
        acl: true
        firewall: nftables
        datacenters:
          dc1:
            servers: { agent: { client_addr: 0.0.0.0 }, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { rejoin: true, hosts: { w1: { address: 10.0.1.1 } } }
            load_balancers:
              vip: 10.0.0.100
              listeners: { servers: [dns] }
              hosts: { "lb[1:2]": { address: "10.0.2.[1:2]" } }

        """;

    public static TheoryData<string> Optional => [.. LeftOutFiles.OptionalTemplates];

    [Theory]
    [MemberData(nameof(Optional))]
    public void nothing_refers_to_a_file_that_is_left_out(string template)
    {
        var compilation = Inputs.Compile($"{Inventory}templates: {{ {template}: false }}");
        var files = Inputs.Built(compilation).Files.ToList();
        var all = Inputs.Built(Inputs.Compile(Inventory)).Files;
        var gone = all.Select(file => file.Path).Except(files.Select(file => file.Path));
        var names = gone.Select(path => path.Split("/rootfs")[^1]).Distinct().ToList();

        Assert.NotEmpty(names);
        foreach (var name in names.Where(name => name != "README.md"))
        {
            var reference = name.EndsWith(".conf", StringComparison.Ordinal) ? name : Path.GetFileName(name);
            Assert.All(files, file => Assert.DoesNotContain(reference, file.Text, StringComparison.Ordinal));
        }

        var isHarmless = template is "README.md" or "nginx-sysctl.conf";
        Assert.Equal(!isHarmless, compilation.Findings.Any(finding => finding.Rule == "protective-file-left-out"));
    }

    [Theory]
    [InlineData("consul.service: false", "invalid-template")]
    [InlineData("consul.service: true", "invalid-template")]
    public void a_required_file_stays(string templates, string rule) =>
        Assert.Contains(Inputs.Findings($"{Inventory}templates: {{ {templates} }}"), finding => finding.Rule == rule);
}
