namespace ConsulGen.Tests.Fuzzing;

/// <summary>Random inventories in which agents and load balancers of two datacenters share a few machines.</summary>
public sealed partial class SharedMachineTests
{
    private static readonly string[] Units =
    [
        "consul",
        "a",
        "consul-a",
        "consul.a",
        "consul_a",
        "consul-lb",
        "lb",
        "consul-${node_name}",
        "${node_name}",
    ];

    [ConditionalFact(Needs.Time)]
    public void hosts_on_one_machine_never_have_different_files_at_one_path()
    {
        var built = 0;
        var count = Math.Max(Fuzz.Count, 300);
        for (var seed = Fuzz.First; seed < Fuzz.First + count; seed++)
        {
            var text = Inventory(new Random(seed));
            var compilation = Inputs.CompileFiles([new SourceText("inventory.yml", text)], "inventory");
            if (compilation.Build(new DeployEmitter(), vendor: true) is not { } bundle)
                continue;
            built++;
            var machines = compilation.Topology.Hosts.ToDictionary(h => h.BundlePath, h => h.Address);
            var files = bundle
                .Files.Select(f => (Parts: f.Path.Split('/', 5), f.Text))
                .Where(f => f.Parts is [_, _, _, "rootfs" or HostFile.TemplateDirectory, _])
                .Select(f => (Machine: machines[string.Join('/', f.Parts[..3])], Path: "/" + f.Parts[4], f.Text))
                .Distinct()
                .ToList();

            var overwritten = files
                .GroupBy(f => (f.Machine, f.Path))
                .Where(g => g.Count() > 1)
                .Select(g => g.Key)
                .ToList();
            Assert.True(overwritten.Count == 0, $"seed {seed}: {string.Join(", ", overwritten)}\n{text}");
            // Two files with the same table name would delete each other's rules.
            var tables = files.SelectMany(f =>
                Table().Matches(f.Text).Select(t => (f.Machine, Table: t.Value, f.Path)).Distinct()
            );
            Assert.All(tables.GroupBy(t => (t.Machine, t.Table)), t =>
                Assert.True(t.Count() == 1, $"seed {seed}: {t.Key}\n{text}")
            );
        }

        Assert.True(built > count / 10, $"only {built} of {count} inventories had no error");
    }

    private static string Inventory(Random random)
    {
        var text = new StringBuilder();
        text.Line("consulgen: 1")
            .Line("consul: { version: 1.21.4, config_dir: '/etc/${node_name}.d' }")
            .Line("agent: { data_dir: '/opt/${node_name}', client_addr: 0.0.0.0 }")
            .Line("federation: none")
            .Line("datacenters:");
        var host = 0;
        foreach (var datacenter in (string[])["dc1", "dc2"])
        {
            text.Line($"  {datacenter}:");
            Hosts("servers", 3, () =>
                $"consul: {{ unit: '{Pick(Units)}'{Maybe(", service_manager: supervisor")} }}"
                + Maybe($", firewall: {Pick(["nftables", "ufw", "firewalld"])}")
                + Maybe(", backup: { every: 1h }")
                + Maybe($", dns_forward: {Pick(["dnsmasq", "unbound", "systemd-resolved"])}")
            );
            text.Line("    load_balancers:").Line("      listeners: { servers: [http] }");
            Hosts(null, random.Next(1, 3), () =>
                $"software: {Pick(["nginx", "nginx", "haproxy"])}"
                + Maybe(", firewall: nftables")
                + Maybe($", vip: 10.0.9.{random.Next(1, 3)}")
            );
        }

        return text.ToString();

        void Hosts(string? group, int count, Func<string> settings)
        {
            if (group is not null)
                text.Line($"    {group}:");
            text.Line("      hosts:");
            for (var i = 0; i < count; i++, host++)
                text.Line(
                    $"        h{host}: {{ address: 10.0.0.{random.Next(1, 9)}, port_offset: {host * 1000}, {settings()}"
                        + Maybe(
                            $", files: {{ motd: {{ dest: /etc/motd, text: '{Pick(["same", "same", "${node_name}"])}' "
                                + "} }"
                        )
                        + " }"
                );
        }

        string Pick(string[] from) => from[random.Next(from.Length)];

        string Maybe(string setting) => random.Next(4) == 0 ? setting : "";
    }

    [GeneratedRegex("^table inet [^ ]+", RegexOptions.Multiline)]
    private static partial Regex Table();
}
