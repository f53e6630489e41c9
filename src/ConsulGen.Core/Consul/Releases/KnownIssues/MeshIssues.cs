using ConsulGen.Core.Consul.Agents;
using ConsulGen.Core.Consul.Keys;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;

namespace ConsulGen.Core.Consul.Releases.KnownIssues;

/// <summary>Bugs of the service mesh and its certificate authorities.</summary>
internal static class MeshIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.2.0",
            "1.6.10, 1.7.10, 1.8.6",
            "servers with `connect.ca_config`",
            (a, _) => a.IsServer && !a.Config.Map("connect").Map("ca_config").IsEmpty,
            "Tokens with operator:read can read the configuration of the mesh CA, including its private key or token "
                + "(CVE-2020-28053).",
            "CHANGELOG 1.8.6 (9240); advisory GHSA-6m72-467w-94rh"
        ),
        new(
            "1.2.0",
            "1.12.8, 1.13.5, 1.14.3",
            "servers with `connect.ca_provider` vault",
            (a, _) => IsVault(a),
            "With Vault 1.11 and later, mesh certificates become invalid some time after the CA certificate is "
                + "renewed.",
            "CHANGELOG 1.14.2 and 1.14.3 (15217, 15661)"
        ),
        new(
            "1.2.0",
            "1.8.5",
            "servers with `connect.ca_provider` vault",
            (a, _) => IsVault(a),
            "Consul doesn't renew its Vault token or the CA certificate in Vault. The service mesh stops working when "
                + "one of them expires.",
            "CHANGELOG 1.8.5 (8560, 8646, 8784)"
        ),
        new(
            "1.3.0",
            "1.8.14, 1.9.8, 1.10.1",
            "services whose proxy has upstreams",
            (a, _) => AgentDefinitions.FromAgent(a).Services.Any(s => DefinitionKeys.UpstreamsOf(s).Any()),
            "Envoy doesn't check the identity of upstreams, so any mesh service can impersonate another one "
                + "(CVE-2021-32574).",
            "CHANGELOG 1.10.1 (10621); advisory GHSA-25gf-8qrr-g78r"
        ),
        new(
            "1.3.0",
            "1.5.0",
            "services whose proxy has upstreams",
            (a, _) => AgentDefinitions.FromAgent(a).Services.Any(s => DefinitionKeys.UpstreamsOf(s).Any()),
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
            "1.6.0",
            "1.6.2",
            "services whose proxy has upstreams",
            (a, _) => AgentDefinitions.FromAgent(a).Services.Any(s => DefinitionKeys.UpstreamsOf(s).Any()),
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
                ConfigEntryIssues.Has(t, "service-router", e => e.Items("routes").Any(r => r["destination"] is null)),
            Workaround = "Add `destination: { service: NAME }` to the route, with the name of the service-router.",
        },
        new(
            "1.6.0",
            "1.7.0",
            "servers with the mesh whose primary is another datacenter",
            (a, _) => a.IsServer && a.Mesh.IsOn && !a.Acl.IsInPrimary,
            "The service mesh stops working after one year, because a secondary datacenter doesn't renew its CA "
                + "certificate.",
            "CHANGELOG 1.7.0 (6835)"
        ),
        new(
            "1.6.0",
            "1.7.4",
            "servers with `connect.ca_provider` vault whose primary is another datacenter",
            (a, _) => IsVault(a) && !a.Acl.IsInPrimary,
            "Secondary datacenters can't issue mesh certificates if `intermediate_pki_path` doesn't exist in Vault.",
            "CHANGELOG 1.7.4 (8001)"
        )
        {
            Workaround = "Create `intermediate_pki_path` in Vault yourself.",
        },
        new(
            "1.6.0",
            "1.7.0",
            "servers with `connect.ca_config.private_key_type: rsa`",
            (a, _) => a.IsServer && a.Config.Map("connect").Map("ca_config").Text("private_key_type") == "rsa",
            "A CA with an RSA key can't sign the certificates of services.",
            "CHANGELOG 1.7.0 (6638)"
        )
        {
            Workaround = "Set `private_key_type: ec`.",
        },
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
            "1.8.0",
            "1.9.15, 1.10.8, 1.11.3",
            "a service of kind ingress-gateway",
            (a, _) => IsKind(a, "ingress-gateway"),
            "Servers crash if an ingress gateway routes a service back to the gateway itself (CVE-2022-24687).",
            "CHANGELOG 1.11.3 (12277); advisory GHSA-hj93-5fg3-3chr"
        ),
        new(
            "1.8.0",
            "1.15.8, 1.16.4, 1.17.1",
            "servers with `connect.enable_mesh_gateway_wan_federation`",
            (a, _) => a.IsServer && a.Mesh.FederatesThroughGateways,
            "Servers can crash if another datacenter uses the same LAN addresses.",
            "CHANGELOG 1.17.1 (19503)"
        ),
        new(
            "1.8.0",
            "1.8.1",
            "a service of kind mesh-gateway or terminating-gateway",
            (a, _) => IsKind(a, "mesh-gateway", "terminating-gateway"),
            "Agents can crash if a gateway routes to a host name that has no healthy instance.",
            "CHANGELOG 1.8.1 (8158)"
        ),
        new(
            "1.8.0",
            "1.8.9, 1.9.3",
            "servers that reach their primary datacenter through mesh gateways",
            (a, _) => a.IsServer && a.Mesh.FederatesThroughGateways && !a.Acl.IsInPrimary,
            "After a restart, servers connect directly to the primary datacenter instead of through their own mesh "
                + "gateways.",
            "CHANGELOG 1.9.3 (9366, 9528)"
        ),
        new(
            "1.8.0",
            "1.8.17, 1.9.11, 1.10.4",
            "servers with `connect.enable_mesh_gateway_wan_federation`",
            (a, _) => a.IsServer && a.Mesh.FederatesThroughGateways,
            "If a mesh gateway gets another address, other datacenters can't connect to it again.",
            "CHANGELOG 1.10.4 (11522)"
        )
        {
            Workaround = "Restart the agents of the mesh gateways in the other datacenters.",
        },
        new(
            "1.8.1",
            "1.12.7, 1.13.4, 1.14.0",
            "`connect.ca_provider` vault, with a service of kind ingress-gateway",
            (a, d) => IsVault(a) && d.Agents.Any(c => IsKind(c, "ingress-gateway")),
            "Vault issues no certificates for ingress gateways, because the requested DNS names contain a port.",
            "CHANGELOG 1.14.0 (15320)"
        ),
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
            (a, _) => AgentDefinitions.FromAgent(a).Services.Any(s => DefinitionKeys.UpstreamsOf(s).Any()),
            "Envoy can stop getting updates, and then calls instances that no longer exist.",
            "CHANGELOG 1.10.3 (10987)"
        )
        {
            Workaround = "Restart Envoy.",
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
            "1.11.0",
            "1.18.21+ent, 1.21.11+ent, 1.22.5",
            "servers with `connect.ca_provider` vault and an `auth_method`",
            (a, _) => IsVault(a) && DefinitionKeys.IsSet(a.Config.Map("connect").Map("ca_config"), "auth_method"),
            "Anyone who may change the settings of the Vault CA can read any file on the server (CVE-2026-2808).",
            "CHANGELOG 1.22.5 (23249); advisory GHSA-cpfq-66p2-336j"
        ),
        new(
            "1.11.0",
            "1.11.3",
            "servers with `connect.ca_provider` vault",
            (a, _) => IsVault(a),
            "The mesh CA doesn't start if the key type of its root certificate in Vault differs from "
                + "`private_key_type`.",
            "CHANGELOG 1.11.3 (12267)"
        )
        {
            Workaround = "Set `private_key_type` and `private_key_bits` to match the root certificate.",
        },
        new(
            "1.11.9, 1.12.5, 1.13.2",
            "1.11.11, 1.12.6, 1.13.3",
            "servers with `connect.ca_provider` vault",
            (a, _) => IsVault(a),
            "The mesh CA doesn't start if its Vault policy lacks `update` on "
                + "`sys/mounts/<intermediate_pki_path>/tune`.",
            "CHANGELOG 1.13.2, breaking changes, and 1.13.3 (15035)"
        )
        {
            Workaround = "Add this capability to the policy in Vault.",
        },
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
            "1.14.7",
            "1.14.8",
            "a service of kind ingress-gateway, mesh-gateway or terminating-gateway",
            (a, _) => IsKind(a, "ingress-gateway", "mesh-gateway", "terminating-gateway"),
            "Gateways get an error from Consul while they have no configuration entry.",
            "CHANGELOG 1.14.8 (17541)"
        ),
        new(
            "1.14.10, 1.15.6, 1.16.2",
            "1.14.11, 1.15.7, 1.16.3",
            "servers with `connect.ca_provider` vault and a namespace",
            (a, _) => IsVault(a) && IsInNamespace(a.Config.Map("connect").Map("ca_config")),
            "The mesh CA doesn't start with a Vault namespace, unless `intermediate_pki_namespace` and "
                + "`root_pki_namespace` are set too.",
            GeneralIssues.Docs + " (19095)"
        )
        {
            Workaround = "Set both keys in `connect.ca_config`.",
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
            "1.16.0",
            "1.16.2",
            "servers with service mesh",
            (a, _) => a.IsServer && a.Mesh.IsOn && (a.Ports["grpc"] > 0 || a.Ports["grpc_tls"] > 0),
            "After you restore a snapshot, proxies that connect to servers get wrong upstreams.",
            GeneralIssues.Docs + " (18636)"
        ),
        new(
            "1.16.5, 1.17.2",
            "1.16.6, 1.17.3",
            "a service of kind terminating-gateway",
            (a, _) => IsKind(a, "terminating-gateway"),
            "Terminating gateways check certificate names too strictly, and reject services outside the mesh.",
            GeneralIssues.Docs + " (20360)"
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
            AffectsCluster = ConfigEntryIssues.HasTransparentProxies,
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
            .Any() && ConfigEntryIssues.HasTransparentProxies(topology);

    private static bool IsVault(Agent agent) =>
        agent.IsServer && agent.Config.Map("connect").Text("ca_provider") == "vault";

    private static bool IsInNamespace(MapValue ca) =>
        DefinitionKeys.IsSet(ca, "namespace")
        && !(DefinitionKeys.IsSet(ca, "intermediate_pki_namespace") && DefinitionKeys.IsSet(ca, "root_pki_namespace"));

    private static bool IsKind(Agent agent, params ReadOnlySpan<string> kinds)
    {
        foreach (var service in AgentDefinitions.FromAgent(agent).Services)
            if (service["kind"] is ScalarValue { Text: var kind } && kinds.Contains(kind))
                return true;
        return false;
    }

    private static bool HasServiceTwice(Agent agent)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var service in AgentDefinitions.FromAgent(agent).Services)
            if (DefinitionKeys.UpstreamsOf(service).Any() && service.Text("name") is { } name && !names.Add(name))
                return true;
        return false;
    }
}
