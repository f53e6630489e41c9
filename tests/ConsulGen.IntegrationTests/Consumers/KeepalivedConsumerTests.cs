namespace ConsulGen.Tests.Consumers;

/// <summary>Load balancers with a shared address, each on its own machine.</summary>
public class KeepalivedConsumerTests
{
    private const string Stream = "/usr/lib/nginx/modules/ngx_stream_module.so";

    private static readonly string Functions = TestScript.Read("keepalived/functions.sh", ("STREAM_MODULE", Stream));

    [ConditionalTheory(Needs.Root, "nginx", Stream, "keepalived")]
    [InlineData("host-services/dc1/lb1", "host-services/dc1/lb2")]
    public void the_address_moves_when_the_first_load_balancer_fails(string first, string second)
    {
        using var machines = NamespaceMachines.OfRoot();
        foreach (var host in new[] { first, second }.Select(BundleHost.Of))
        {
            Directory.CreateDirectory(machines[host.Name]);
            host.InstallInto(machines[host.Name]);
            File.WriteAllText(machines[host.Name] + "/etc/keepalived/consul.password", "the same on both");
        }

        machines.Do(Functions + TestScript.Read("keepalived/start-with-web-server.sh"));

        machines.Do("comes_through 10.20.2.1");
        machines.Do("ip link set vlb1 down; comes_through 10.20.2.2");

        // Without its proxy, the machine gives up the address.
        machines.Do(
            "kill $(<$scratch/lb2/pid); while on lb2 $scratch/lb2/usr/local/sbin/consul-vip check http 8500; do sleep "
                + "0.2; done"
        );
    }

    /// <summary>nginx is silent while it tries one server after the other. That must not look healthy.</summary>
    [ConditionalTheory(Needs.Root, "nginx", Stream, "keepalived", "openssl", "curl", "nft")]
    [InlineData(5)]
    public void the_address_stays_away_from_a_load_balancer_that_reaches_no_server(int servers)
    {
        using var machines = NamespaceMachines.OfRoot();
        var bundle = Inputs.Build(
            $$"""
            consul: { version: 1.18.2 }
            agent: { client_addr: 0.0.0.0 }
            tls: { https: true }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:{{servers}}]": { address: "10.0.0.[1:{{servers}}]" } } }
                load_balancers:
                  vip: 10.0.0.100
                  listeners: { servers: [https] }
                  hosts: { "lb[1:2]": { address: "10.0.0.[11:12]" } }
            """
        );
        foreach (var file in bundle.Files.Where(f => f.Path.StartsWith("hosts/dc1/lb", StringComparison.Ordinal)))
        {
            var path = machines[file.Path["hosts/dc1/".Length..].Replace("/rootfs", "", StringComparison.Ordinal)];
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, file.Text);
        }

        machines.Do(Functions + TestScript.Read("keepalived/start-with-servers.sh", ("SERVERS", $"{servers}")));

        machines.Do(
            """
            on lb1 nft \
                'table ip cut { chain out { type filter hook output priority 0; ip daddr 10.0.0.1-10.0.0.5 drop; }; }'
            comes_through 10.0.0.12
            """
        );
        var lost = machines.Do(
            """
            end=$((SECONDS + 40))
            while ((SECONDS < end)); do ask >/dev/null || echo "curl: $?"; sleep 0.5; done
            """
        );
        Assert.Equal("", lost);
        machines.Do("on lb1 nft delete table ip cut; comes_through 10.0.0.11");
    }
}
