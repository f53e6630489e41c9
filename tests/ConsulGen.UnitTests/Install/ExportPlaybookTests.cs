namespace ConsulGen.Tests.Install;

/// <summary>The list of machines beside an export's playbook. The lab's <c>readme.sh</c> runs the playbook.</summary>
public sealed class ExportPlaybookTests
{
    [Fact]
    public void the_primary_datacenter_comes_first()
    {
        var topology = Inputs
            .Compile(
                """
                consul: { version: 2.1.1 }
                agent: { primary_datacenter: west }
                datacenters:
                  east: { servers: { hosts: { a: { address: 10.0.0.1 } } } }
                  west: { servers: { hosts: { b: { address: 10.1.0.1 } } } }
                """
            )
            .Topology;

        var export = new HostExport(topology, new BundleFile("install.sh", ""));
        var origin = new ExportOrigin([], [], "consulgen export", ApplyCommand: null);
        var files = ExportPlaybook.ListFiles([.. topology.Hosts], export, origin, outdated: _ => false);
        var list = files.Single(file => file.Path == "inventory.yml");

        Assert.Equal(["b", "a"], Regex.Matches(list.Text, @"(?m)^    (\w+):").Select(match => match.Groups[1].Value));
    }
}
