namespace ConsulGen.Tests.Topologies;

/// <summary>The listeners and callers of proxies. web1 and web2 in dc1 have the service of each test.</summary>
public sealed class ServiceMeshTests
{
    private const string Sidecar = "port: 8080, connect: { sidecar_service: { port: 21000, proxy: { ";
    private const string Upstream = Sidecar + "upstreams: [{ destination_name: db, local_bind_port: 9191";
    private const string Caller = Upstream + " }] } } }";
    private const string Resolver = "{ kind: service-resolver, name: db, ";
    private const string Failover = Resolver + "failover: { '*': { datacenters: [dc2] } } }";
    private const string Far = ", { kind: service-resolver, name: far, redirect: { service: db, datacenter: dc2 } }";
    private const string Ingress = "{ kind: ingress-gateway, name: web, listeners: [{ port: 81, services: [{ name: ";

    private const string Api =
        "{ kind: api-gateway, name: web, listeners: [{ name: a, port: 81, protocol: tcp }, "
        + "{ name: b, port: 82, protocol: tcp }, { name: c, port: 83, protocol: http }] }, "
        + "{ kind: tcp-route, name: r, services: [{ name: db }], parents: [{ name: web";

    [Theory]
    [InlineData(Caller, "", "9191 21000", "21000")]
    [InlineData(Upstream + ", destination_peer: foreign }] } } }", "", "21000", "21000")]
    [InlineData(Caller, Resolver + "redirect: { peer: foreign } }", "21000", "21000")]
    [InlineData(Sidecar + "config: { bind_port: 22000 } } } }", "", "22000", "22000")]
    [InlineData("kind: ingress-gateway, port: 90", "", "", "90")]
    [InlineData("kind: ingress-gateway, port: 90", Ingress + "db }] }] }", "81", "81")]
    [InlineData("kind: ingress-gateway", Ingress + "'*' }] }] }", "", "81")]
    [InlineData("kind: api-gateway", Api + " }] }", "81 82", "81 82 83")]
    [InlineData("kind: api-gateway", Api + ", SectionName: b }] }", "82", "81 82 83")]
    [InlineData(
        "kind: mesh-gateway, port: 90, tagged_addresses: { wan: { address: 10.8.0.1, port: 91 } }",
        "{ kind: proxy-defaults, name: global, config: { envoy_gateway_bind_tagged_addresses: true } }",
        "90 91",
        "90 91"
    )]
    public void gates_and_firewalls_know_each_port(string service, string entries, string required, string filtered)
    {
        var topology = Resolve(service, entries);
        var agent = topology.Agents.Single(a => a.Name == "web2");
        var mesh = ServiceMesh.ForTopology(topology);
        var open = ListProxyPorts(topology, "web2");

        Assert.Equal(required, string.Join(' ', mesh.ListRequiredPorts(agent, mesh.ProxiesOf(agent).Single().Id)));
        Assert.Equal(filtered, string.Join(' ', open.Select(port => port.Port)));
        Assert.DoesNotContain(open.SelectMany(port => port.From), callers => callers.IsAnyone);
    }

    [Theory]
    [InlineData(Upstream + ", datacenter: dc2 }] } } }", "")]
    [InlineData(Upstream + ", destination_type: prepared_query }] } } }", "")]
    [InlineData(Caller, Failover)]
    [InlineData(Caller, Resolver + "Failover: { v1: { Targets: [{ Datacenter: dc2 }] } } }")]
    [InlineData(Caller, "{ kind: service-splitter, name: db, splits: [{ weight: 100, service: far }] }" + Far)]
    [InlineData(Caller, "{ kind: service-router, name: db, routes: [{ destination: { service: far } }] }" + Far)]
    [InlineData(Sidecar + "mode: transparent } } }", Failover)]
    [InlineData("kind: ingress-gateway", Ingress + "'*' }] }] }, " + Failover)]
    [InlineData("kind: api-gateway", Api + " }] }, " + Failover)]
    public void a_firewall_admits_each_caller_from_another_datacenter(string service, string entries) =>
        Assert.Equal(["10.1.1.1", "10.1.1.2"], ListCallersFromDc1(Resolve(service, entries), 21000));

    [Fact]
    public void a_firewall_admits_no_proxy_whose_calls_stay_at_home() =>
        Assert.Empty(ListCallersFromDc1(Resolve(Caller, Resolver + "connect_timeout: 1s }" + Far), 21000));

    [Theory]
    [InlineData("kind: mesh-gateway, port: 90")]
    [InlineData(Upstream + ", destination_peer: dc2 }] } } }")]
    public void gateways_and_peers_reach_only_the_mesh_gateway(string service)
    {
        var topology = Resolve(service, "");

        Assert.Equal(["10.1.1.1", "10.1.1.2"], ListCallersFromDc1(topology, 8443));
        Assert.Empty(ListCallersFromDc1(topology, 21000));
    }

    [Theory]
    [InlineData(1023, true)]
    [InlineData(1024, false)]
    public void only_a_sidecar_with_a_low_port_gets_the_capability(int port, bool isGranted)
    {
        var service = Caller.Replace("9191", $"{port}", StringComparison.Ordinal);
        var unit = Inputs
            .Build(WriteInventory(service, ""))
            .Text("hosts/dc1/web1/rootfs/etc/systemd/system/consul-envoy-web.service");

        Assert.Equal(isGranted, unit.Contains("AmbientCapabilities=CAP_NET_BIND_SERVICE", StringComparison.Ordinal));
    }

    private static IEnumerable<string> ListCallersFromDc1(Topology topology, int port) =>
        ListProxyPorts(topology, "b1")
            .Single(open => open.Port == port)
            .From.SelectMany(callers => callers.Sources)
            .Where(source => source.StartsWith("10.1.", StringComparison.Ordinal));

    private static List<OpenPort> ListProxyPorts(Topology topology, string host)
    {
        var ports = Connections.ForTopology(topology).OpenPortsOf(topology.Agents.Single(a => a.Name == host));
        return [.. ports.Where(port => port.Name == OpenPort.Proxies)];
    }

    private static Topology Resolve(string service, string entries) =>
        Inputs.Compile(WriteInventory(service, entries)).Topology;

    private static string WriteInventory(string service, string entries) =>
        $$"""
            consul: { version: 1.22.7 }
            agent: { primary_datacenter: dc1 }
            envoy: true
            firewall: { tool: nftables, allow: { proxies: [10.9.0.0/16] } }
            config_entries: [{{entries}}]
            datacenters:
              dc1:
                prepared_queries: { db: { service: db, failover: { nearest_n: 1 } } }
                servers: { hosts: { a1: { address: 10.1.0.1 } } }
                clients:
                  services: { web: { {{service}} } }
                  hosts: { "web[1:2]": { address: "10.1.1.[1:2]" } }
              dc2:
                servers:
                  hosts: { b1: { address: 10.2.0.1 } }
                  services:
                    db: { port: 5432, connect: { sidecar_service: { port: 21000 } } }
                    edge: { kind: mesh-gateway, port: 8443 }
            """;
}
