using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of proxies in the service mesh.</summary>
internal static class MeshIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.3.0",
            "1.8.14, 1.9.8, 1.10.1",
            "services whose proxy has upstreams",
            (a, _) => UpstreamsOf(a).Any(),
            "Envoy doesn't check the identity of upstreams, so any mesh service can impersonate another one "
                + "(CVE-2021-32574).",
            "CHANGELOG 1.10.1 (10621); advisory GHSA-25gf-8qrr-g78r"
        )
        {
            NeedsAttacker = true,
        },
        new(
            "1.3.0",
            "1.5.0",
            "services whose proxy has upstreams",
            (a, _) => UpstreamsOf(a).Any(),
            "Envoy doesn't start while one of its upstreams has no healthy instance.",
            "CHANGELOG 1.5.0 (5499)"
        ),
        new(
            "1.3.0",
            "1.5.2",
            "services with a proxy at an agent with an IPv6 address",
            (a, _) =>
                Address.IsIPv6(a.Config.Text("bind_addr") ?? a.Address)
                && AgentDefinitions.FromAgent(a).Services.Any(DefinitionKeys.HasProxy),
            "Consul sends IPv6 addresses to proxies in a format that the proxies can't parse.",
            "CHANGELOG 1.5.2 (5460)"
        ),
        new(
            "1.3.0",
            "1.11.9, 1.12.5, 1.13.2",
            "a service with a sidecar and capital letters in its ID",
            (a, _) =>
                ServicesOf(a)
                    .Any(s =>
                        DefinitionKeys.SidecarOf(s) is not null
                        && DefinitionKeys.IdOf(s)?.Text.Any(char.IsAsciiLetterUpper) is true
                    ),
            "`consul connect envoy -sidecar-for` finds no sidecar if the service's ID contains capital letters.",
            "CHANGELOG 1.13.2 (14034); command/connect/proxy/proxy.go"
        )
        {
            Workaround = "Write the ID in lower case in that command.",
        },
        new(
            "1.3.0",
            "1.22.0",
            "a sidecar without `address` and `bind_address`, at an agent with an IPv6 address",
            (a, _) => AdvertisesIPv6(a) && ServicesOf(a).Any(HasSidecarOnAnyAddress),
            "Envoy listens only on 0.0.0.0, so other proxies can't reach it at the host's IPv6 address.",
            "github.com/hashicorp/consul pull request 22936; agent/xds/listeners.go of 1.21.4 and 1.22.7"
        )
        {
            AffectsCluster = t => !HasEntry(t, "proxy-defaults", e => e.In("config").Has("bind_address")),
            Workaround = "Set the service's `address` to the host's IPv6 address.",
        },
        new(
            "1.6.0",
            "1.6.2",
            "services whose proxy has upstreams",
            (a, _) => UpstreamsOf(a).Any(),
            "Envoy may get no upstreams if the agent loads the service before the agent has connected to a server.",
            "CHANGELOG 1.6.2 (6547); github.com/hashicorp/consul issue 6521"
        ),
        new(
            "1.6.0",
            "1.7.3",
            "a service-router among `config_entries` with a route that has no `destination`",
            (a, _) => a.IsServer,
            "Servers crash if a service-router has a route without a `destination` (CVE-2020-12758).",
            "CHANGELOG 1.7.4 (7783); agent/consul/discoverychain/compile.go of 1.7.2 and 1.7.3; run with 1.6.5 and "
                + "1.8.4"
        )
        {
            AffectsCluster = t =>
                HasEntry(t, "service-router", e => e.Items("routes").Any(r => r["destination"] is null)),
            Workaround = "Add `destination: { service: NAME }` to the route, with the name of the service-router.",
        },
        new(
            "1.6.2",
            "1.8.0",
            "`proxy.expose.checks` for a service with an `address`",
            (a, _) => ServicesOf(a).Any(s => ExposesChecks(s) && s.Text("address") is not (null or "" or "127.0.0.1")),
            "Exposed checks fail, because the agent sends them to `local_service_address` instead of the proxy's "
                + "address.",
            "CHANGELOG 1.8.0 (7518); agent/agent.go"
        ),
        new(
            "1.6.2",
            "1.7.13, 1.8.9, 1.9.4",
            "`proxy.expose.checks`",
            (a, _) => ServicesOf(a).Any(ExposesChecks),
            "Envoy rejects the listener for exposed checks if IPv6 is turned off in the host's kernel.",
            "CHANGELOG 1.9.4 (9765)"
        ),
        new(
            "1.7.5, 1.8.1",
            "1.7.6, 1.8.2",
            "services with a proxy",
            (a, _) => AgentDefinitions.FromAgent(a).Services.Any(DefinitionKeys.HasProxy),
            "Envoy stops getting updates after its agent restarts.",
            "CHANGELOG 1.7.6 and 1.8.2 (8440, 8441)"
        )
        {
            Workaround = "Restart Envoy after the agent.",
        },
        new(
            "1.9.0",
            "1.9.2",
            "services whose proxy has several upstreams",
            (a, _) => AgentDefinitions.FromAgent(a).Services.Any(s => DefinitionKeys.UpstreamsOf(s).Skip(1).Any()),
            "Servers can crash when a node leaves the cluster, if a service on that node has several upstreams.",
            "CHANGELOG 1.9.2 (9589)"
        ),
        new(
            "1.10.0",
            "1.10.2",
            "two instances of a service with upstreams at one agent",
            (a, _) => HasServiceTwice(a),
            "Agents can crash if two instances of a service have proxies with upstreams.",
            "CHANGELOG 1.10.2 (10647)"
        ),
        new(
            "1.10.0",
            "1.10.3",
            "services whose proxy has upstreams",
            (a, _) => UpstreamsOf(a).Any(),
            "Envoy can stop getting updates, and then calls instances that no longer exist.",
            "CHANGELOG 1.10.3 (10987)"
        )
        {
            Workaround = "Restart Envoy.",
        },
        new(
            "1.10.0",
            "1.10.1",
            "services whose proxy has upstreams, at an agent without a gRPC port for Envoy",
            (a, _) => a.Ports["grpc"] <= 0 && UpstreamsOf(a).Any(),
            "The built-in proxy, `consul connect proxy`, opens no port for its upstreams.",
            "CHANGELOG 1.10.1 (10486); connect/proxy/proxy.go"
        ),
        new(
            "1.10.0",
            "1.10.3",
            "an upstream with `destination_type: prepared_query` and `envoy_listener_json`",
            (a, _) =>
                UpstreamsOf(a)
                    .Any(u =>
                        u.Text("destination_type") == "prepared_query"
                        && DefinitionKeys.IsSet(u.Map("config"), "envoy_listener_json")
                    ),
            "Proxies ignore `envoy_listener_json` of an upstream that is a prepared query.",
            "CHANGELOG 1.10.3 (11109)"
        ),
        new(
            "1.10.0",
            "1.10.8, 1.11.3",
            "services with a proxy, at an agent with a gRPC port for Envoy",
            (a, _) => a.Ports["grpc"] > 0 && ServicesOf(a).Any(DefinitionKeys.HasProxy),
            "Envoy 1.18 and earlier get no new listeners or clusters after they reconnect to their agent.",
            "CHANGELOG 1.11.3 (12174)"
        )
        {
            Workaround = "Restart Envoy after the agent.",
        },
        new(
            "1.10.1",
            "1.10.2",
            "an upstream with `destination_type: prepared_query`",
            (a, _) =>
                AgentDefinitions
                    .FromAgent(a)
                    .Services.SelectMany(DefinitionKeys.UpstreamsOf)
                    .Any(u => u.Text("destination_type") == "prepared_query"),
            "Proxies can reject the certificates of instances that a prepared query returns.",
            "CHANGELOG 1.10.2 (10873)"
        ),
        new(
            "1.13.0",
            "1.13.1",
            "servers with `connect.enabled`",
            (a, _) => a.IsServer && a.Mesh.IsOn,
            "After an upgrade, servers don't start if their existing data contains service mesh proxies.",
            GeneralIssues.Docs + " (14107)"
        ),
        new(
            "1.14.0",
            "1.14.4",
            "services with a proxy at a server",
            (a, _) => a.IsServer && AgentDefinitions.FromAgent(a).Services.Any(DefinitionKeys.HasProxy),
            "Servers can reject their own proxies with \"this server has too many xDS streams open\".",
            "CHANGELOG 1.14.4 (15789)"
        ),
        new(
            "1.14.0",
            "1.14.9, 1.15.5, 1.16.1",
            "transparent proxies, with services of several protocols",
            (a, _) => AgentDefinitions.FromAgent(a).Services.Any(DefinitionKeys.HasProxy),
            "Transparent proxies use the wrong protocol for services that aren't among their upstreams.",
            "CHANGELOG 1.14.9, 1.15.5 and 1.16.1 (17894)"
        )
        {
            AffectsCluster = HasTransparentProxiesAndProtocols,
        },
        new(
            "1.15.0",
            "1.15.2",
            "service mesh, which is on unless `connect.enabled` is false",
            (a, _) => a.Mesh.IsOn,
            "Connections in the service mesh can fail after 72 hours, when the services' certificates are renewed.",
            GeneralIssues.Docs + " (16818)"
        ),
        new(
            "1.15.0",
            "1.15.1",
            "services with a proxy",
            (a, _) => ServicesOf(a).Any(DefinitionKeys.HasProxy),
            "`consul connect envoy` refuses newer patch releases of a supported Envoy, such as 1.25.1.",
            "release notes 1.15, known issues"
        )
        {
            Workaround = "Start it with `-ignore-envoy-compatibility`.",
        },
        new(
            "1.16.0",
            "1.16.2",
            "servers with service mesh",
            (a, _) => a.IsServer && a.Mesh.IsOn && (a.Ports["grpc"] > 0 || a.Ports["grpc_tls"] > 0),
            "After you restore a snapshot, proxies that connect to servers get wrong upstreams.",
            GeneralIssues.Docs + " (18636)"
        ),
        new(
            "1.18.0",
            "2.1.0",
            "transparent proxies, and `default_intention_policy: allow` with `acl.default_policy: deny`",
            (a, _) => a.IsServer && a.Acl.DeniesByDefault && a.Config.Text("default_intention_policy") == "allow",
            "Transparent proxies can't reach services that only `default_intention_policy` allows.",
            "release notes 2.1.0"
        )
        {
            AffectsCluster = HasTransparentProxies,
            Workaround = "Add intentions that allow the calls.",
        },
    ];

    private static bool HasTransparentProxiesAndProtocols(Topology topology) =>
        topology
            .AllConfigEntries.Where(e => e.Kind is "proxy-defaults" or "service-defaults")
            .Select(e => new EntryFields(e.Body))
            .Select(e => (e.Kind == "proxy-defaults" ? e.In("config") : e).Text("protocol"))
            .Where(protocol => protocol.Length > 0)
            .Distinct(StringComparer.Ordinal)
            .Skip(1)
            .Any() && HasTransparentProxies(topology);

    private static bool HasServiceTwice(Agent agent)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var service in AgentDefinitions.FromAgent(agent).Services)
            if (DefinitionKeys.UpstreamsOf(service).Any() && service.Text("name") is { } name && !names.Add(name))
                return true;
        return false;
    }

    private static bool HasSidecarOnAnyAddress(MapValue service) =>
        DefinitionKeys.SidecarOf(service) is var (_, proxy)
        && !DefinitionKeys.IsSet(service, "address")
        && !DefinitionKeys.IsSet(service.Map("connect").Map("sidecar_service"), "address")
        && !DefinitionKeys.IsSet(proxy.Map("config"), "bind_address");

    private static bool ExposesChecks(MapValue service) =>
        DefinitionKeys.SidecarOf(service)?.Proxy.Map("expose").Flag("checks") is true;
}
