using System.Collections.Concurrent;

namespace ConsulGen.Tests.Bundles;

/// <summary>One rendering of each host serves all checks of files, and the command's own work.</summary>
public sealed class RenderOnceTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    /// <summary>Other tests render hosts at the same time, so each test has a datacenter of its own.</summary>
    private readonly string _datacenter = "dc" + Guid.NewGuid().ToString("N")[..8];

    private readonly ConcurrentQueue<string> _rendered = [];

    public RenderOnceTests() => HostPart.Rendering += Count;

    public void Dispose()
    {
        HostPart.Rendering -= Count;
        _scratch.Dispose();
    }

    [Fact]
    public void lint_build_and_check_render_each_host_once()
    {
        var inventory = Write("/etc/Motd");
        string[][] commands =
        [
            ["lint", inventory],
            ["build", inventory, "-o", _scratch["output"]],
            ["build", inventory, "-o", _scratch["output"]],
            ["build", inventory, "-o", _scratch["output"], "--check"],
            ["check", inventory, "-o", _scratch["output"]],
        ];
        foreach (var command in commands)
        {
            _rendered.Clear();
            var result = Tool.Run(command);

            Assert.True(result.ExitCode == 0, result.Out + result.Error);
            Assert.Equal(["c1", "c2", "lb1", "s1", "s2", "s3"], _rendered.Order());
        }
    }

    [Fact]
    public void a_failed_check_of_files_leaves_no_trace()
    {
        var output = _scratch["new/output"];
        var first = Tool.Run("build", Write("/etc/consul.d/consul.hcl/motd"), "-o", output);
        Assert.Equal(1, first.ExitCode);
        Assert.Contains("invalid-custom-file", first.Out, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_scratch["new"]));

        Assert.Equal(0, Tool.Run("build", Write("/etc/motd"), "-o", output).ExitCode);
        var before = Directory.GetFileSystemEntries(output, "*", SearchOption.AllDirectories);
        Assert.Equal(1, Tool.Run("build", Write("/etc/consul.d/consul.hcl"), "-o", output).ExitCode);
        Assert.Equal(before.Order(), Directory.GetFileSystemEntries(output, "*", SearchOption.AllDirectories).Order());

        var check = Tool.Run("check", _scratch["inventory.yml"], "-o", output);
        Assert.Equal(1, check.ExitCode);
        Assert.Contains("invalid-custom-file", check.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("out of date", check.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(30_000, 200, true)]
    [InlineData(3_000_000, 200, false)]
    public void a_template_may_take_long_only_for_few_hosts(int steps, int hosts, bool passes)
    {
        var loop = $"{{% for a in (1..1000) %}}{{% for b in (1..{steps / 1000}) %}}{{% assign c = b %}}"
            + "{% endfor %}{% endfor %}";
        var template = new OwnTemplate(
            new Entry("consul.service", default, MapValue.Empty),
            new SourceText("unit.liquid", loop),
            Template.Parse(loop, dropsTagLines: false).Template!
        );
        for (var host = 0; host < hosts; host++)
            template.Render(MapValue.Empty, text => text, MapValue.Empty);
        var findings = new FindingBag();
        template.Report(findings);

        Assert.Equal(passes ? [] : ["invalid-template"], findings.Findings.Select(finding => finding.Rule));
    }

    private void Count(Host host)
    {
        if (host.Datacenter == _datacenter)
            _rendered.Enqueue(host.Name);
    }

    /// <summary>An inventory that needs each check of files.</summary>
    private string Write(string customPath)
    {
        File.WriteAllText(_scratch["unit.liquid"], TemplateSet.BuiltInText("consul.service") + "# {{ node_name }}\n");
        File.WriteAllText(
            _scratch["inventory.yml"],
            $$"""
            consul: { version: 2.1.1 }
            acl: false
            vars: { db_password: Zk3vQ9xLm27Tw }
            templates: { consul.service: unit.liquid }
            datacenters:
              {{_datacenter}}:
                servers: { agent: { client_addr: 0.0.0.0 }, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  files: { motd: { dest: {{customPath}}, text: Hello } }
                  hosts: { "c[1:2]": { address: "10.0.1.[1:2]" } }
                load_balancers: { listeners: { servers: [dns] }, port_offset: 1, hosts: { lb1: { address: 10.0.1.1 } } }
            """
        );
        return _scratch["inventory.yml"];
    }
}
