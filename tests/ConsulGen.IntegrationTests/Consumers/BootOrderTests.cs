using System.Runtime.Versioning;

namespace ConsulGen.Tests.Consumers;

/// <summary>systemd plans a boot with the units of an example, and those of a cloud image.</summary>
[SupportedOSPlatform("linux")]
public class BootOrderTests
{
    private const string CommonUnits = "cloud-init cloud-init-local cloud-config docker dnsmasq nginx unbound";

    /// <summary>
    /// The units that two kinds of machines have enabled. Debian's firewalld has a cycle of its own with cloud-init and
    /// systemd-networkd.
    /// </summary>
    private static readonly string[] Machines =
    [
        $"{CommonUnits} systemd-networkd systemd-resolved nftables ufw",
        $"{CommonUnits} NetworkManager NetworkManager-wait-online firewalld",
    ];

    /// <summary>The names of the examples.</summary>
    public static TheoryData<string> Examples => [.. ExampleBundles.Names];

    [ConditionalTheory(Needs.PackageUnits)]
    [MemberData(nameof(Examples))]
    public void no_example_has_an_ordering_cycle(string example)
    {
        foreach (var units in ListUnits(ExampleBundles.Compile(example).Topology))
            Assert.Equal("", FindCycles(units));
    }

    [ConditionalTheory(Needs.PackageUnits)]
    [InlineData("nftables", "systemd-resolved")]
    [InlineData("firewalld", "dnsmasq")]
    [InlineData("ufw", "unbound")]
    public void no_firewall_or_resolver_has_an_ordering_cycle(string firewall, string resolver)
    {
        foreach (var units in ListUnits(Compile(firewall, resolver)))
            Assert.Equal("", FindCycles(units));
    }

    /// <summary>Shows that the other tests can fail.</summary>
    [ConditionalFact(Needs.PackageUnits)]
    public void a_firewall_with_default_dependencies_has_a_cycle()
    {
        var units = ListUnits(Compile("nftables", "unbound"))
            .First()
            .Select(unit => (unit.Path, unit.Text.Replace("DefaultDependencies=no", "", StringComparison.Ordinal)));

        Assert.Contains("consul-firewall.service", FindCycles(units), StringComparison.Ordinal);
    }

    private static Topology Compile(string firewall, string resolver)
    {
        var compilation = Inputs.Compile(
            $$"""
            firewall: {{firewall}}
            dns_forward: {{resolver}}
            backup: { dir: /data/backups }
            agent: { client_addr: 0.0.0.0, data_dir: /data/consul }
            datacenters:
              dc1:
                networks: [10.0.0.0/16]
                servers: { hosts: { server1: { address: 10.0.0.1 } } }
                clients: { groups: { web: { pool: {} } } }
                load_balancers:
                  listeners: { servers: [http] }
                  hosts:
                    lb1: { address: 10.0.0.2 }
                    lb2: { address: 10.0.0.3, software: haproxy, vip: 10.0.0.100 }
            """
        );
        Assert.DoesNotContain(compilation.Findings, finding => finding.Severity == Severity.Error);
        return compilation.Topology;
    }

    /// <summary>The units and drop-ins of one host for each different list of their paths.</summary>
    private static IEnumerable<List<(string Path, string Text)>> ListUnits(Topology topology) =>
        topology
            .Hosts.Select(host =>
                new HostPart(host, topology)
                    .Placed.Where(file => file.Path.Contains("/systemd/system/", StringComparison.Ordinal))
                    .Select(file => (file.Path, file.Content.Text))
                    .ToList()
            )
            .DistinctBy(units => string.Join(' ', units.Select(unit => unit.Path)));

    private static string FindCycles(IEnumerable<(string Path, string Text)> units) =>
        string.Concat(Machines.Select(machine => FindCycles(units, machine.Split(' '))));

    /// <summary>Enables all units, and returns what systemd says about cycles.</summary>
    private static string FindCycles(IEnumerable<(string Path, string Text)> units, string[] neighbors)
    {
        using var root = new ScratchDirectory();
        Succeed("cp", "-a", TestRequirements.PackageUnits + "/.", root.Path);
        // cloud-init formats this disk first, as it does for the disks in its `mounts`.
        root.Write(
            "etc/systemd/system/data.mount",
            "[Unit]\nAfter=cloud-init.service\n[Mount]\nWhat=/dev/vdb\nWhere=/data\nOptions=nofail,_netdev\n"
                + "[Install]\nWantedBy=remote-fs.target\n"
        );
        List<string> enabled = [.. neighbors, "data.mount"];
        foreach (var (path, text) in units)
        {
            root.Write(path.TrimStart('/'), text);
            if (text.Contains("\n[Install]\n", StringComparison.Ordinal))
                enabled.Add(Path.GetFileName(path));
        }

        Succeed("systemctl", [$"--root={root.Path}", "enable", .. enabled]);
        // At a boot, the generator of cloud-init does this.
        Succeed("systemctl", $"--root={root.Path}", "add-wants", "multi-user.target", "cloud-init.target");
        var ran = Run.Program(
            Programs.Path("systemd-analyze"),
            [$"--root={root.Path}", "--man=no", "--generators=no", "verify", "multi-user.target"]
        );
        return string.Join('\n', ran.Error.Split('\n').Where(line => Regex.IsMatch(line, "cycle|Found dependency")));
    }

    private static void Succeed(string program, params string[] arguments)
    {
        var ran = Run.Program(Programs.Path(program), arguments);
        Assert.True(ran.ExitCode == 0, ran.Error);
    }
}
