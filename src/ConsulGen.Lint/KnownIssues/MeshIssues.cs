using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;
using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of proxies in the service mesh.</summary>
internal static class MeshIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.2.0",
            "1.15.0",
            "services in the mesh, gateways, peering or `connect.ca_config`",
            (a, d) => StandsForProxies(a, d),
            "The service mesh of releases before 1.15 has many bugs and security holes in proxies, gateways, peering "
                + "and its CA. They can interrupt calls, or allow calls that intentions deny.",
            "CHANGELOG 1.4.1 to 1.14.8",
            affectsCluster: t =>
                t.DistinctAgents.Any(a => a.Mesh.HasServices)
                || HasGateway(t, "ingress-gateway", "mesh-gateway", "terminating-gateway")
                || UsesPeering(t)
                || t.DistinctAgents.Any(a => a.Config.At("connect", "ca_config") is not null)
        ),
        new(
            "1.5.0",
            "1.21.19+ent, 2.1.0",
            "agents with ACLs and services in the mesh",
            (a, _) => a.Acl.IsOn && a.Mesh.HasServices,
            "A token with only service:write can give its proxy raw JSON for Envoy, which can run code "
                + "(CVE-2026-105608).",
            "read in the CVE record, which begins with 2.0.4; earlier releases lack the check (release notes 2.0.4, "
                + "23864)",
            needsAttacker: true
        ),
        new(
            "1.9.0",
            "1.21.18+ent, 1.22.12+ent, 2.0.4",
            "a service-intentions entry",
            (a, d) => StandsForProxies(a, d),
            "A service can reach a destination that intentions deny, because proxies treat names as regular "
                + "expressions (CVE-2026-88021).",
            "read in the CVE record and in the release notes 2.0.4",
            affectsCluster: t => HasEntry(t, "service-intentions", _ => true),
            needsAttacker: true
        ),
        new(
            "1.13.0",
            "1.21.17+ent, 1.22.11+ent, 2.0.3",
            "agents with ACLs whose gRPC port listens on the network",
            (a, _) => a.Acl.IsOn && (Listening.IsOpen(a, "grpc") || Listening.IsOpen(a, "grpc_tls")),
            "Anyone who can reach the gRPC port can exhaust the agent's memory and open files, without an ACL token "
                + "(CVE-2026-15972).",
            "read in the CVE record",
            needsAttacker: true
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
            "1.3.0",
            "1.22.0",
            "a sidecar without `address` and `bind_address`, at an agent with an IPv6 address",
            (a, _) => AdvertisesIPv6(a) && ServicesOf(a).Any(HasSidecarOnAnyAddress),
            "Envoy listens only on 0.0.0.0, so other proxies can't reach it at the host's IPv6 address.",
            "github.com/hashicorp/consul pull request 22936; agent/xds/listeners.go of 1.21.4 and 1.22.7",
            affectsCluster: t => !HasEntry(t, "proxy-defaults", e => e.In("config").Has("bind_address")),
            workaround: "Set the service's `address` to the host's IPv6 address."
        ),
        new(
            "1.14.0",
            "1.14.9, 1.15.5, 1.16.1",
            "transparent proxies, with services of several protocols",
            (a, _) => AgentDefinitions.FromAgent(a).Services.Any(DefinitionKeys.HasProxy),
            "Transparent proxies use the wrong protocol for services that aren't among their upstreams.",
            "CHANGELOG 1.14.9, 1.15.5 and 1.16.1 (17894)",
            affectsCluster: HasTransparentProxiesAndProtocols
        ),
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
            "release notes 1.15, known issues",
            workaround: "Start it with `-ignore-envoy-compatibility`."
        ),
        new(
            "1.16.0",
            "1.16.2",
            "servers with service mesh",
            (a, _) => a.IsServer && a.Mesh.IsOn && (a.Ports.Grpc.IsOpen || a.Ports.GrpcTls.IsOpen),
            "After you restore a snapshot, proxies that connect to servers get wrong upstreams.",
            GeneralIssues.Docs + " (18636)"
        ),
        new(
            "1.17.0",
            "1.21.17+ent, 1.22.11+ent, 2.0.3",
            "the service mesh, and `http_config.use_cache: false`",
            (a, _) => a.Mesh.IsOn && a.Config.Map("http_config").Flag("use_cache") is false,
            "Callers of the API can make the agent's cache grow without limit, although `use_cache` is off "
                + "(CVE-2026-19014).",
            "read in the CVE record and in the release notes 2.0.3 (23797)",
            needsAttacker: true
        ),
        new(
            "1.18.0",
            "2.1.0",
            "transparent proxies, and `default_intention_policy: allow` with `acl.default_policy: deny`",
            (a, _) => a.IsServer && a.Acl.DeniesByDefault && a.Config.Text("default_intention_policy") == "allow",
            "Transparent proxies can't reach services that only `default_intention_policy` allows.",
            "release notes 2.1.0",
            affectsCluster: HasTransparentProxies,
            workaround: "Add intentions that allow the calls."
        ),
        new(
            "1.20.1",
            "1.21.17+ent, 1.22.11+ent, 2.0.3",
            "a sidecar with `envoy_public_listener_json`, and intentions for paths or headers",
            (a, _) => ServicesOf(a).SelectMany(DefinitionKeys.ListEnvoyJson).Any(IsPublicListener),
            "Your own listener doesn't normalize paths, so callers can bypass intentions for them "
                + "(CVE-2026-15970).",
            "read in the CVE record and in the release notes 2.0.3 (23797)",
            affectsCluster: HasPermissionsForRequests,
            needsAttacker: true
        ),
    ];

    private static bool IsPublicListener(Entry key) =>
        key.Key.Equals("envoy_public_listener_json", StringComparison.OrdinalIgnoreCase);

    private static bool HasTransparentProxiesAndProtocols(Topology topology)
    {
        var defaults = topology.AllConfigEntries.Where(entry => entry.Kind is "proxy-defaults" or "service-defaults");
        var protocols = defaults.Select(entry => ProtocolOf(new EntryFields(entry.Body))).Where(p => p.Length > 0);
        return protocols.Distinct().Count() > 1 && HasTransparentProxies(topology);

        static string ProtocolOf(EntryFields entry) =>
            entry.Kind == "proxy-defaults" ? entry.In("config").Text("protocol") : entry.Text("protocol");
    }

    private static bool HasSidecarOnAnyAddress(MapValue service) =>
        DefinitionKeys.SidecarOf(service) is { } sidecar
        && !DefinitionKeys.IsSet(service, "address")
        && !DefinitionKeys.IsSet(service.Map("connect").Map("sidecar_service"), "address")
        && !DefinitionKeys.IsSet(sidecar.Proxy.Map("config"), "bind_address");
}
