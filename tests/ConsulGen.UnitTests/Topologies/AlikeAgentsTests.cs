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
    [InlineData(null, "agent: { client_addr: 10.0.1.2 }")]
    [InlineData(true, "agent: { client_addr: '{{ GetPrivateIP }}' }")]
    [InlineData(true, "agent: { bind_addr: 0.0.0.0, advertise_addr: '${address}' }")]
    [InlineData(true, "agent: { serf_lan: 10.0.1.2, advertise_addr: 10.0.1.3 }")]
    [InlineData(true, "agent: { node_name: 'x-${node_name}', node_meta: { rack: 'r${index}' } }")]
    [InlineData(true, "services: { web: { tags: ['${node_name}'], token: { secret: agent_token } } }")]
    [InlineData(true, "services: { web: { connect: { sidecar_service: {} } } }")]
    [InlineData(true, "services: { web: { name: '${node_name}' } }")]
    [InlineData(true, "agent: { client_addr: '127.0.0.1 ${address}' }")]
    [InlineData(true, "agent: { addresses: { https: '${address} 127.0.0.1', dns: '${address}' } }")]
    [InlineData(true, "uses: { services: ['${node_name}'] }")]
    [InlineData(true, "apps: { patroni: { scope: main } }")]
    [InlineData(true, "apps: { a: { user: a, files: { a.conf: { text: '{{ node_name }} ${address}' } } } }")]
    [InlineData(true, "envoy: true\n      services: { web: { connect: { sidecar_service: {} } } }")]
    [InlineData(false, "apps: { patroni: { scope: '${node_name}' } }")]
    [InlineData(false, "agent: { data_dir: '/opt/${node_name}' }")]
    [InlineData(true, "agent: { client_addr: '${address}' }")]
    [InlineData(false, "agent: { addresses: { http: '${address}' } }")]
    [InlineData(false, "systemd: { Service: { Environment: 'NODE=${node_name}' } }")]
    [InlineData(false, "tls: { cert: '/etc/ssl/${node_name}.pem' }")]
    [InlineData(false, "firewall: { allow: { http: '${address}' } }")]
    [InlineData(false, "services: { web: { checks: [{ args: ['/home/${node_name}/x'], interval: 9s }] } }")]
    public void clients_get_the_same_files_with_and_without_sharing(bool? share, string setting)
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
                        "web[4:5]": { address: "fd00::[4:5]", wan_address: "192.0.2.[4:5]" }
                """
            )
            .Topology;

        Assert.All(topology.Datacenters[0].Clients, client =>
        {
            Assert.Equal(share ?? client.Name != "web2", topology.Alike.GroupOf(client) is not null);
            Assert.Equal(Show(client with { }, topology), Show(client, topology));
        });
    }

    [Fact]
    public void hosts_with_their_own_services_and_metadata_share_work()
    {
        var hosts =
            from i in Enumerable.Range(1, 40)
            select $$"""
                        h{{i}}:
                          address: 10.0.1.{{i}}
                          zone: z{{i % 3}}
                          agent: { node_meta: { asset: a{{i}} }, discovery_max_stale: {{i % 10}}s }
                          uses: { services: [app{{i}}] }
                          services:
                            app{{i}}: { port: {{9000 + i}}, checks: [{ tcp: "${address}:1", interval: {{i}}s }] }
                """;
        var topology = Inputs
            .Compile(
                $$"""
                consul: { version: 1.21.4 }
                agent: { addresses: { https: "127.0.0.1 ${address}" } }
                gossip: true
                tls: { https: true }
                acl: true
                firewall: nftables
                prometheus: { address: 10.0.1.40, scrape_agents: true, jobs: { app: { service: app1 } } }
                datacenters:
                  dc1:
                    networks: [10.0.0.0/16]
                    servers: { hosts: { s1: { address: 10.0.0.1 } } }
                    clients:
                      hosts:
                {{string.Join('\n', hosts)}}
                """
            )
            .Topology;
        var clients = topology.Datacenters[0].Clients;

        Assert.Equal("h40", Assert.Single(clients, client => topology.Alike.GroupOf(client) is null).Name);
        Assert.Equal(10, clients.Select(topology.Alike.GroupOf).OfType<AlikeGroup>().Distinct().Count());
        Assert.All(clients, client => Assert.Equal(Show(client with { }, topology), Show(client, topology)));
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
            .Topology;
        var (secrets, web2) = (topology.RequiredSecrets, topology.Agents[^1]);

        Assert.NotNull(topology.Alike.GroupOf(web2));
        Assert.Equal(
            ["ca.pem", "hosts/dc1/web2.pem", "hosts/dc1/web2-key.pem", "tokens.json#dc1.web2.agent"],
            secrets.For(web2).Select(copy => copy.Reference.Text)
        );
        Assert.Equal(["web2"], secrets.Acl[0].Tokens[^1].NodeIdentities.Select(n => n.NodeName));
    }

    [Fact]
    public void the_plan_compares_an_own_file_of_an_app_on_each_host()
    {
        var plan = Planner.CreatePlan(Compile("old"), Compile("new"))!;

        var changed = plan.Change.Agents.Where(agent => agent.Files.Any(file => file.Kind == FileKind.App));
        Assert.Equal("web2", Assert.Single(changed).Agent.Name);

        static Compilation Compile(string word) =>
            Inputs.Compile(
                $$"""
                consul: { version: 1.21.4 }
                datacenters:
                  dc1:
                    servers: { hosts: { s1: { address: 10.0.0.1 } } }
                    clients:
                      apps:
                        a:
                          user: a
                          files: { a.conf: { text: "a {% if node_name == 'web2' %}{{word}}{% endif %}" } }
                      hosts: { "web[1:3]": { address: "10.0.1.[1:3]" } }
                """
            );
    }

    private static string Show(Host host, Topology topology) =>
        string.Concat(BundleBuilder.FilesOf(host, topology).Select(f => $"{f.Path}\n{f.Text}"));
}
