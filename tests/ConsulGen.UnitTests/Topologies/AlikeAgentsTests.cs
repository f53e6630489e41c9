namespace ConsulGen.Tests.Topologies;

/// <summary>A copy of an agent shares no work, so its files show what the agent's own must be.</summary>
public class AlikeAgentsTests
{
    [Theory]
    [InlineData(true, "")]
    [InlineData(true, "firewall: ufw")]
    [InlineData(true, "firewall: firewalld")]
    [InlineData(true, "consul: { version: 1.10.11, config_format: json }")]
    [InlineData(true, "consul: { version: 1.3.1 }")]
    [InlineData(true, "zone: '${node_name}'")]
    [InlineData(true, "ansible_name: '${node_name}.example.com'")]
    [InlineData(true, "dns_forward: dnsmasq")]
    [InlineData(true, "systemd: { Unit: { Description: null }, Service: { Nice: 5 } }")]
    [InlineData(true, "agent: { client_addr: 10.0.1.2 }")]
    [InlineData(true, "agent: { client_addr: '{{ GetPrivateIP }}' }")]
    [InlineData(true, "agent: { bind_addr: 0.0.0.0, advertise_addr: '${address}' }")]
    [InlineData(true, "agent: { serf_lan: 10.0.1.2, advertise_addr: 10.0.1.3 }")]
    [InlineData(true, "agent: { node_name: 'x-${node_name}', node_meta: { rack: 'r${index}' } }")]
    [InlineData(true, "services: { web: { tags: ['${node_name}'], token: { secret: agent_token } } }")]
    [InlineData(true, "services: { web: { connect: { sidecar_service: {} } } }")]
    [InlineData(false, "agent: { data_dir: '/opt/${node_name}' }")]
    [InlineData(false, "agent: { client_addr: '127.0.0.1 ${address}' }")]
    [InlineData(false, "systemd: { Service: { Environment: 'NODE=${node_name}' } }")]
    [InlineData(false, "tls: { cert: '/etc/ssl/${node_name}.pem' }")]
    [InlineData(false, "firewall: { allow: { http: '${address}' } }")]
    [InlineData(false, "services: { web: { name: '${node_name}' } }")]
    [InlineData(false, "services: { web: { checks: [{ args: ['/home/${node_name}/x'], interval: 9s }] } }")]
    public void clients_get_the_same_files_with_and_without_sharing(bool share, string setting)
    {
        var topology = Inputs
            .Compile(
                $$"""
                consul: { version: 1.21.4 }
                gossip: {}
                tls: { https: true }
                acl: {}
                agent: { client_addr: 0.0.0.0 }
                firewall: nftables
                prometheus: { scrape_agents: true, address: 10.9.0.1 }
                services: { web: { port: 80, checks: [{ tcp: "${address}:80", interval: 10s }] } }
                datacenters:
                  dc1:
                    servers: { hosts: { s1: { address: 10.0.0.1 } } }
                    clients:
                      {{setting}}
                      hosts:
                        "web[1:3]": { address: "10.0.1.[1:3]" }
                        web4: { address: "fd00::4", wan_address: 192.0.2.4 }
                """
            )
            .Topology!;

        Assert.All(topology.Datacenters[0].Clients, client =>
        {
            Assert.Equal(share, topology.Alike.GroupOf(client) is not null);
            Assert.Equal(Show(client with { }, topology), Show(client, topology));
        });
    }

    [Fact]
    public void secrets_and_tokens_name_only_their_own_host()
    {
        var topology = Inputs
            .Compile(
                """
                consul: { version: 1.21.4 }
                tls: {}
                acl: {}
                datacenters:
                  dc1:
                    servers: { hosts: { s1: { address: 10.0.0.1 } } }
                    clients: { hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } } }
                """
            )
            .Topology!;
        var (secrets, web2) = (topology.RequiredSecrets, topology.Agents[^1]);

        Assert.NotNull(topology.Alike.GroupOf(web2));
        Assert.Equal(
            ["ca.pem", "hosts/dc1/web2.pem", "hosts/dc1/web2-key.pem", "tokens.json#dc1.web2.agent"],
            secrets.For(web2).Select(copy => copy.Reference.Text)
        );
        Assert.Equal(["web2"], secrets.Acl[0].Tokens[^1].NodeIdentities.Select(n => n.NodeName));
    }

    private static string Show(Host host, Topology topology) =>
        string.Concat(BundleBuilder.FilesOf(host, topology).Select(f => $"{f.Path}\n{f.Text}"));
}
