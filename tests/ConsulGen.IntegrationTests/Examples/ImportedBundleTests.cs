namespace ConsulGen.Tests.Examples;

/// <summary>Imports the bundle of each example, and builds the result.</summary>
public class ImportedBundleTests
{
    public static TheoryData<string> Examples => [.. Repository.Inventories];

    [Theory]
    [SampleData(nameof(Examples))]
    public void a_bundle_becomes_an_inventory_that_means_the_same(string name)
    {
        var bundle = ExampleBundles.PathOf(name);
        Assert.Equal(0, Tool.Run("import", bundle, "--quiet").ExitCode);
        Assert.Equal(new ProgramResult(0, "", ""), Tool.Run("import", bundle, "--verify", "--quiet"));
    }

    /// <summary>What no file of an agent contains: its neighbours on the machine, and who may reach it.</summary>
    private static readonly Dictionary<string, string> Unknown = new(StringComparer.Ordinal)
    {
        ["host-services"] = """
            firewall: nftables
            backup: { every: 1h, keep: 48, dir: /var/backups/consul }
            dns_forward: systemd-resolved
            datacenters:
              dc1:
                clients: { firewall: { allow: { http: [10.20.8.0/24] } } }
                load_balancers:
                  listeners: { clients: [http, dns] }
                  hosts: { "lb[1:2]": { address: "10.20.2.[1:2]" } }
            prometheus: { address: 10.20.9.1, scrape_agents: true, blackbox: 127.0.0.1:9115 }
            """,
        ["mesh"] = """
            firewall: nftables
            datacenters: { dc1: { networks: [10.0.0.0/16], clients: { envoy: true } } }
            """,
        ["peering"] = "firewall: nftables",
        ["site"] = """
            datacenters:
              dc1:
                clients:
                  site:
                    server_name: consul.example.org
                    ssl_certificate: /etc/ssl/certs/consul.pem
                    ssl_certificate_key: /etc/ssl/private/consul.key
                    auth_basic_user_file: /etc/nginx/consul.htpasswd
                    allow: [10.9.0.0/16]
            """,
    };

    /// <summary>Import reads the files of agents, not those of apps.</summary>
    public static TheoryData<string> ExamplesWithoutApps => [.. Repository.Inventories.Except(["apps", "web-shop"])];

    [Theory]
    [SampleData(nameof(ExamplesWithoutApps))]
    public void a_bundle_of_the_imported_bundle_has_the_same_files_for_every_agent(string name)
    {
        using var scratch = new ScratchDirectory();
        const string Ignore = "lint: { ignore: { certificates-undecided: ConsulGen has created them } }";
        scratch.WriteExactly("all/more.yml", $"name: {name}\n{Ignore}\n{Unknown.GetValueOrDefault(name)}");
        var import = Tool.Run("import", ExampleBundles.PathOf(name), "-o", scratch["all/imported.yml"]);
        Assert.Equal((0, ""), (import.ExitCode, import.Out));
        Assert.DoesNotContain("bind-address.socket", import.Error, StringComparison.Ordinal);
        // No file of an agent names its peers, or says that the inventory spells /usr/lib as /lib.
        var imported = File.ReadAllText(scratch["all/imported.yml"]);
        if (name == "peering")
            imported = imported.Replace("federation: none", "federation: peering", StringComparison.Ordinal);
        imported = imported.Replace("unit_dir: /usr/lib/", "unit_dir: /lib/", StringComparison.Ordinal);
        File.WriteAllText(scratch["all/imported.yml"], imported);

        if (!Inputs.TryWriteVendored(scratch["all"], scratch["output"]))
            Assert.Fail(Tool.Run("lint", scratch["all"]).Out);

        var first = AgentFiles(ExampleBundles.PathOf(name));
        Assert.NotEmpty(first);
        Assert.Equal(first, AgentFiles(scratch["output/" + name]));
    }

    /// <summary>The paths and texts below <c>hosts</c>, without load balancers.</summary>
    private static SortedDictionary<string, string> AgentFiles(string bundle)
    {
        var hosts = Path.Join(bundle, "hosts");
        var agents = Directory
            .GetFiles(hosts, "install.conf", SearchOption.AllDirectories)
            .Where(f => !File.ReadAllText(f).Contains("role=load_balancer", StringComparison.Ordinal))
            .SelectMany(f => Directory.GetFiles(Path.GetDirectoryName(f)!, "*", SearchOption.AllDirectories));
        return new SortedDictionary<string, string>(
            agents.ToDictionary(f => Path.GetRelativePath(hosts, f), File.ReadAllText),
            StringComparer.Ordinal
        );
    }
}
