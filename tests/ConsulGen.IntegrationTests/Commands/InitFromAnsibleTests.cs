namespace ConsulGen.Tests.Commands;

/// <summary><c>init --from</c> with the real Ansible, on imitations of the layouts in public repositories.</summary>
[Trait("Category", "Process")]
public sealed class InitFromAnsibleTests : IDisposable
{
    private const string OneGroupWithRoles = """
        [consul_instances]
        c1.example.org consul_node_role=bootstrap
        c2.example.org consul_node_role=server
        c3.example.org consul_node_role=server
        w1.example.org consul_node_role=client
        w2.example.org
        [routers]
        r1.example.org
        [all:vars]
        consul_version=1.21.4
        consul_datacenter=fra
        ansible_password=s3cr3t
        """;

    private const string GroupsForRoles = """
        all:
          hosts:
            localhost: { ansible_connection: local }
          children:
            consul-servers:
              hosts:
                s1: { ansible_host: 10.0.0.1 }
                s2: { ansible_host: 10.0.0.2 }
                s3: { ansible_host: 10.0.0.3 }
            consul-clients:
              children:
                nomad:
                  hosts:
                    n1: { ansible_host: 10.0.1.1 }
                    n2: { ansible_host: "{{ lookup('env', 'N2') }}" }
            switches:
              hosts:
                sw1: { ansible_host: 10.0.9.1 }
        """;

    private const string OverlappingGroups = """
        localhost ansible_connection=local
        [consul]
        s1 ansible_host=10.0.0.1
        s2 ansible_host=10.0.0.2
        s3 ansible_host=10.0.0.3
        [web]
        a1 ansible_host=10.0.1.1
        a2 ansible_host=10.0.1.2
        alias
        [db]
        a2
        s1
        [apps:children]
        web
        [no_consul_agent]
        alias
        [windows]
        win1 ansible_host=10.0.1.9 ansible_connection=winrm
        """;

    private const string AddressesAsNames = """
        [consul_instances]
        10.0.0.[1:2] consul_node_role=server consul_datacenter=dc1
        10.0.0.3 consul_node_role=server
        10.0.0.9
        10.1.0.[1:3] consul_node_role=server consul_datacenter=dc2
        10.1.0.9 consul_node_role=client consul_datacenter=dc2
        """;

    private const string Booleans = """
        [nodes]
        n1 ansible_host=127.0.0.1 consul_bind_address=10.0.0.1 consul_server=true
        n2 ansible_host=127.0.0.1 consul_bind_address=10.0.0.2 consul_server=True
        n3 ansible_host=127.0.0.1 consul_bind_address=10.0.0.3 consul_server=false
        """;

    private const string UnusualNames = "[control]\nm[1:3].lan\n[workers]\nw1.lan\n";

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [ConditionalTheory("ansible-inventory")]
    [InlineData("hosts", OneGroupWithRoles, "fra: c1 c2 c3 | w1 w2", "no group of Consul's hosts: r1.example.org")]
    [InlineData("hosts.yml", GroupsForRoles, "dc1: s1 s2 s3 | n1", "it has no address: n2")]
    [InlineData("hosts.ini", OverlappingGroups, "dc1: s1 s2 s3 | a1 a2", "your own machine: localhost")]
    [InlineData(
        "hosts.ini",
        AddressesAsNames,
        "dc1: 10.0.0.1 10.0.0.2 10.0.0.3 | 10.0.0.9, dc2: 10.1.0.1 10.1.0.2 10.1.0.3 | 10.1.0.9",
        "6 servers, whose consul_node_role is server or bootstrap"
    )]
    [InlineData("hosts.ini", Booleans, "dc1: n1 n2 | n3", "whose consul_server is true")]
    public void each_host_gets_its_role(string file, string hosts, string roles, string note)
    {
        _scratch.Write("ansible/" + file, hosts);

        Assert.Contains(
            note, Consulgen(0, "init", "inventories/prod.yml", "--from", "ansible/" + file), StringComparison.Ordinal);

        Assert.Equal(roles, DescribeRoles(Compile("inventories/prod.yml")));
        Consulgen(0, "build", "inventories/prod.yml");
        Consulgen(0, "check");
        var export = File.ReadAllText(_scratch["inventories/prod.hosts.json"]);
        Assert.DoesNotContain("s3cr3t", export, StringComparison.Ordinal);
        Consulgen(0, "prepare", "inventories/prod.yml", "--new-cluster");
        Assert.Equal(export, File.ReadAllText(_scratch["inventories/prod.hosts.json"]));
    }

    [ConditionalFact("ansible-inventory")]
    public void each_host_gets_the_settings_of_all_its_groups()
    {
        _scratch.Write("hosts.ini", OverlappingGroups);
        Consulgen(0, "init", "--from", "hosts.ini");
        var inventory = File.ReadAllText(_scratch["inventory.yml"]);
        foreach (var group in (string[])["apps", "db", "web"])
            inventory = inventory.Replace(
                $"\n  {group}:\n",
                $"\n  {group}:\n    services: {{ {group}: {{ port: {group.Length}000 }} }}\n    zone: {group}\n"
                    + (group == "web" ? "    priority: 1\n" : ""),
                StringComparison.Ordinal
            );
        _scratch.Write("inventory.yml", inventory);
        _scratch.Write("hosts.ini", OverlappingGroups + "\n[db]\na3 ansible_host=10.0.1.3\n");

        Consulgen(0, "prepare", "--new-cluster");

        var agents = Compile("inventory.yml").Agents;
        Assert.Equal(
            ["s1 db: db", "s2 : ", "s3 : ", "a1 web: apps web", "a2 web: apps db web", "a3 db: db"],
            agents.Select(agent => $"{agent.Name} {agent.Zone}: {string.Join(' ', agent.ListedServiceNames)}")
        );
    }

    [ConditionalFact("ansible-inventory")]
    public void it_reads_a_directory_and_says_what_it_leaves_unread()
    {
        _scratch.Write("sites/hosts", "[east]\ne1.lan\n[west]\nw1.lan\n[consul_servers:children]\neast\nwest\n");
        _scratch.Write("sites/hosts.old", "");
        _scratch.Write("sites/group_vars/east.yml", "{ consul_dc: east, consul_iface: eth1 }");
        _scratch.Write("sites/group_vars/west.yml", "{ consul_dc: west }");
        _scratch.Write("host_vars/w1.lan.yml", "ansible_host: 10.0.0.1");

        var output = Consulgen(0, "init", "--from", "sites");

        Assert.Matches("(?s)hosts of sites/hosts.old.*host_vars in ./ count too.*doesn't read consul_iface", output);
        Assert.Contains("10.0.0.1", File.ReadAllText(_scratch["inventory.hosts.json"]), StringComparison.Ordinal);
        Assert.Equal("east: e1 | , west: w1 | ", DescribeRoles(Compile("inventory.yml")));
    }

    [ConditionalFact("ansible-inventory")]
    public void it_names_the_variables_with_private_addresses_and_choosing_one_works_at_once()
    {
        _scratch.Write(
            "hosts",
            """
            [consul_servers]
            s1 ansible_host=203.0.113.1 lan_ip=10.0.0.1 vpn_ip=100.64.0.1
            s2 ansible_host=203.0.113.2 lan_ip=10.0.0.2
            s3 ansible_host=203.0.113.3 lan_ip=10.0.0.3
            [consul_clients]
            w1 ansible_host=192.168.0.1 lan_ip=10.0.1.1
            [all:vars]
            resolver=10.0.0.53
            ansible_password=s3cr3t
            """
        );

        var output = Consulgen(0, "init", "--from", "hosts");
        Assert.Matches(@"(?s)public address of s\[1:3].*in lan_ip, set.*in vpn_ip, set.* for s.*3.*w1", output);
        Assert.DoesNotMatch("resolver|s3cr3t", output + File.ReadAllText(_scratch["inventory.hosts.json"]));
        Assert.Contains("warning public-address-without-firewall", Consulgen(0, "lint"), StringComparison.Ordinal);

        var inventory = File.ReadAllText(_scratch["inventory.yml"]);
        _scratch.Write("inventory.yml", inventory.Replace("# address:", "address:", StringComparison.Ordinal));
        Assert.DoesNotContain("public-address", Consulgen(0, "lint"), StringComparison.Ordinal);
        Assert.Equal(
            ["10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.1.1"],
            Compile("inventory.yml").Agents.Select(agent => agent.Address)
        );
    }

    [ConditionalFact("ansible-inventory")]
    public void it_asks_for_unusual_names()
    {
        _scratch.Write("hosts", UnusualNames);

        Assert.Contains(
            "--servers GROUP. Its groups are control (3 hosts), workers (1 host).", Refuse(2),
            StringComparison.Ordinal);
        Assert.Contains("has no group `contrl`", Refuse(2, "--servers", "contrl"), StringComparison.Ordinal);
        Consulgen(0, "init", "--from", "hosts", "--servers", "control");

        Assert.Equal("dc1: m1 m2 m3 | w1", DescribeRoles(Compile("inventory.yml")));
    }

    [ConditionalTheory("ansible-inventory")]
    [InlineData("[consul]\ns1 ansible_host=10.0.0.1\ns2\ns3.lan", 2, "Can't use s2 as a server")]
    [InlineData("[consul]\ns[1:5].lan", 2, "Can't tell which hosts are servers")]
    [InlineData("[consul_servers]\ns1.lan\n[consul_servers_west]\nt1.lan", 2, "can have servers too")]
    [InlineData("[consul]\ns1.lan consul_dc=east\n[web]\nw1.lan consul_dc=East", 2, "in lower case")]
    [InlineData("[a]\ns1.lan\n[a:vars]\nconsul_node_role=server # comment", 2, "none of the plain values")]
    [InlineData("[consul_servers]\ns1.lan\ns2.lan consul_node_role=client", 2, "disagree about s2.lan")]
    [InlineData("[consul_servers]\ns1.lan consul_version=1.20", 2, "as the number 1.2")]
    [InlineData("[consul_servers]\ns1.lan\n[broken", 1, "Can't export the hosts")]
    public void it_writes_nothing_if_it_would_have_to_guess(string hosts, int exitCode, string message)
    {
        _scratch.Write("hosts", hosts);

        Assert.Contains(message, Refuse(exitCode), StringComparison.Ordinal);
    }

    [ConditionalFact(Needs.LinuxHost)]
    public void it_writes_nothing_without_ansible()
    {
        _scratch.Write("hosts", OneGroupWithRoles);

        Assert.Contains("ansible-inventory is not installed", Refuse(1), StringComparison.Ordinal);
    }

    private static string DescribeRoles(Topology topology)
    {
        return string.Join(", ", topology.Datacenters.Select(d => $"{d.Name}: {List(d.Servers)} | {List(d.Clients)}"));

        static string List(IEnumerable<Agent> agents) => string.Join(' ', agents.Select(agent => agent.Name));
    }

    private Topology Compile(string inventory)
    {
        return Inputs.CompileFiles([Read(_scratch[inventory])], "prod", read: (path, _) => new(Read(path))).Topology;

        static SourceText Read(string path) => new(path, File.ReadAllText(path));
    }

    private string Refuse(int exitCode, params string[] options)
    {
        var message = Consulgen(exitCode, ["init", "--from", "hosts", .. options]);
        Assert.Equal([_scratch["hosts"]], Directory.GetFileSystemEntries(_scratch.Path));
        return message;
    }

    private string Consulgen(int exitCode, params string[] args)
    {
        var ran = Run.Program(Tool.Program[0], [.. Tool.Program.Skip(1), .. args], directory: _scratch.Path);
        Assert.True(ran.ExitCode == exitCode, ran.Out + ran.Error);
        return ran.Out + ran.Error;
    }
}
