namespace ConsulGen.Tests.Examples;

public class SmallChangeTests
{
    [Theory]
    [InlineData("nftables")]
    [InlineData("ufw")]
    [InlineData("firewalld")]
    public void with_networks_a_new_client_changes_no_file_of_another_agent(string firewall)
    {
        var before = Inputs.Build(Inventory(firewall, 2)).Files.ToDictionary(f => f.Path, f => f.Text);

        var after = Inputs.Build(Inventory(firewall, 3)).Files;

        var changed = after.Where(f => before.GetValueOrDefault(f.Path) != f.Text).Select(f => f.Path).ToList();
        var hosts = changed.Select(path => path.Split('/')).Where(p => p[0] == "hosts").Select(p => p[2]);
        Assert.Equal(["shop3"], hosts.Distinct());
        Assert.InRange(changed.Count, 1, 20);
    }

    private static string Inventory(string firewall, int shops) =>
        $$"""
            consulgen: 1
            consul: { version: 1.21.4 }
            agent: { data_dir: /opt/consul, primary_datacenter: dc1, connect: { enabled: true } }
            gossip: {}
            tls: {}
            acl: {}
            firewall: {{firewall}}
            datacenters:
              dc1:
                networks: [10.1.0.0/16]
                servers: { hosts: { "a[1:3]": { address: "10.1.0.[1:3]" } } }
                clients:
                  services: { web: { port: 80, connect: { sidecar_service: {} } } }
                  hosts: { web1: { address: 10.1.1.1 } }
                load_balancers: { listeners: { servers: [serf_lan] }, hosts: { lb1: { address: 10.1.2.1 } } }
              dc2:
                networks: [10.2.0.0/16]
                servers: { hosts: { "b[1:3]": { address: "10.2.0.[1:3]" } } }
                clients:
                  services:
                    shop:
                      port: 80
                      connect:
                        sidecar_service:
                          proxy: { upstreams: [{ destination_name: web, datacenter: dc1, local_bind_port: 8081 }] }
                  hosts: { "shop[1:{{shops}}]": { address: "10.2.1.[1:{{shops}}]" } }
            """;
}
