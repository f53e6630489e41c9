namespace ConsulGen.Core;

/// <content>Services, checks, watches and the mesh.</content>
public sealed partial class Feature
{
    public static readonly Feature ConnectByDefault = new(
        "1.14.0",
        "The service mesh is on unless connect.enabled is false.",
        "docs, upgrade to specific versions, 1.14; agent/config/default.go of 1.14.0"
    );

    public static readonly Feature PeeringByDefault = new(
        "1.14.0",
        "Peering is on unless peering.enabled is false; peerings of 1.13 are not taken over.",
        "docs, upgrade to specific versions, 1.14; agent/config/builder.go of 1.14.0"
    );

    public static readonly Feature NewDnsByDefault = new(
        "1.19.0",
        "DNS is answered by code that was written anew, unless the experiment v1dns is on.",
        "CHANGELOG 1.19.0",
        until: "1.19.2"
    );

    public static readonly Feature DefaultsForOneService = new(
        "1.10.0",
        "service-defaults are for one service, and not for \"*\".",
        "CHANGELOG 1.10.0; run with 1.8.4 and 1.10.11"
    );

    public static readonly Feature ConnectInServices = new(
        "1.3.0",
        "The agent looks at connect { } and the kind of a service in a file.",
        "CHANGELOG 1.3.0"
    );

    public static readonly Feature EnvoyConfiguration = new(
        "1.3.0",
        "The agent configures Envoy by gRPC; the port is in the configuration before that.",
        "CHANGELOG 1.3.0; agent/config/builder.go of 1.1.0"
    );

    public static readonly Feature MeshGateways = new("1.6.0", "A service can be a mesh gateway.", "CHANGELOG 1.6.0");

    public static readonly Feature IngressAndTerminatingGateways = new(
        "1.8.0",
        "A service can be an ingress or a terminating gateway.",
        "CHANGELOG 1.8.0"
    );

    public static readonly Feature MeshGatewayFederation = new(
        "1.8.0",
        "Datacenters can be federated over mesh gateways.",
        "CHANGELOG 1.8.0"
    );

    public static readonly Feature ProxyForAllRefused = new(
        "1.10.0",
        "A proxy for the service \"*\" is refused.",
        "run with 1.8.4 and 1.10.11"
    );

    public static readonly Feature ExposedPaths = new(
        "1.6.2",
        "proxy.expose exists, and is checked.",
        "CHANGELOG 1.6.2"
    );

    public static readonly Feature ExposedPathTwice = new(
        "1.10.0",
        "A path may be exposed twice, at two listeners.",
        "run with 1.6.5 and 1.8.4, which refuse it, and 1.10.11"
    );

    public static readonly Feature ExportedServicesWithoutEnterprise = new(
        "1.13.0",
        "Agents accept exported-services entries without Consul Enterprise.",
        "agent/structs/config_entry_exports.go, pull request 12842; run with 1.12.9 and 1.18.2"
    );

    public static readonly Feature ServiceDefaultsNeedName = new(
        "1.10.0",
        "A service-defaults entry without a name is refused.",
        "run with 1.6.5 and 1.8.4, which take it, and 1.10.11"
    );

    public static readonly Feature ApiGatewaysNeedListener = new(
        "1.16.0",
        "An api-gateway entry without a listener is refused.",
        "agent/structs/config_entry_gateways.go of 1.15.0 and 1.16.0"
    );

    public static readonly Feature SubsetFiltersChecked = new(
        "1.11.0",
        "A service-resolver entry whose subsets have a filter that is no expression is refused.",
        "CHANGELOG 1.11.0; run with 1.10.11 and 1.18.2"
    );

    public static readonly Feature ResolverTenancyChecked = new(
        "1.14.0",
        "The community edition refuses a service-resolver entry that leads to a namespace or partition.",
        "CHANGELOG 1.14.0 (14162); run with 1.21.4 and 2.1"
    );

    public static readonly Feature ServiceProtocolsChecked = new(
        "1.20.0",
        "A service-defaults entry with another protocol than tcp, http, http2 and grpc is refused.",
        "agent/structs/config_entry.go; run with 1.18.2, which takes it, and the sources after 1.21.0"
    );

    public static readonly Feature HttpMethodsChecked = new(
        "1.9.0",
        "Methods in routes and intentions are those of HTTP, in any case.",
        "agent/structs/config_entry_discoverychain.go of 1.8.19 and 1.9.0; run with 1.6.5, 1.8.4 and 1.10.11"
    );

    public static readonly Feature EntriesNormalized = new(
        "1.8.4",
        "Entries of the configuration are put into their usual form before they are checked, methods in capitals for "
            + "instance.",
        "agent/config/builder.go of all releases; run with 1.6.5 and 1.8.4"
    );

    public static readonly Feature IngressServiceOnce = new(
        "1.11.0",
        "A listener of an ingress gateway has each service once.",
        "agent/structs/config_entry_gateways.go of 1.10.12 and 1.11.0; run with 1.8.4 and 1.10.11"
    );

    public static readonly Feature IngressSharesHttp2 = new(
        "1.10.12, 1.11.7, 1.12.3",
        "A listener of an ingress gateway for http2 or grpc may lead to several services, as one for http.",
        "agent/structs/config_entry_gateways.go of all releases"
    );

    public static readonly Feature ProxyDefaultsNameForced = new(
        "1.8.4",
        "The name of a proxy-defaults entry is always \"global\", whatever it says.",
        "run with 1.6.5, 1.8.4 and 1.12.9, which refuses another one; agent/structs/config_entry.go, changed between "
            + "the releases of August and September 2022",
        until: "1.12.5, 1.13.2"
    );

    public static readonly Feature ProxyDefaultsNameOptional = new(
        "1.8.4",
        "A proxy-defaults entry without a name is called \"global\".",
        "agent/structs/config_entry.go of 1.8.3 and 1.8.4; run with 1.6.5 and 1.8.4"
    );

    public static readonly Feature LocalityChecked = new(
        "1.17.0",
        "A locality with a zone but no region is refused.",
        "agent/config/builder.go of 1.17.0"
    );

    public static readonly Feature TaggedAddressesChecked = new(
        "1.7.0",
        "The tagged addresses of a service that name a family have to be of it.",
        "run with 1.6.5, which takes any, 1.8.4 and 1.10.11"
    );

    public static readonly Feature AgentServiceWatch = new(
        "1.3.0",
        "A watch can be of the type agent_service.",
        "CHANGELOG 1.3.0"
    );

    public static readonly Feature PartitionInWatches = new(
        "1.11.0",
        "A watch takes namespace and partition, in the community edition too.",
        "api/watch/funcs.go of 1.11.0"
    );

    public static readonly Feature WatchArgsUnchecked = new(
        "1.8.1",
        "A watch whose args are no list of words is taken.",
        "run with 1.6.5 and 1.8.0, which refuse it, 1.8.1, 1.8.4 and 1.10.11"
    );

    public static readonly Feature XdsVersionThree = new(
        "1.10.0",
        "Consul configures Envoy with version 3 of xDS, also from settings such as envoy_listener_json.",
        "CHANGELOG 1.10.0 (9658); agent/xds/listeners.go"
    );

    public static readonly Feature LambdaAsExtension = new(
        "1.15.0",
        "Lambda functions are set in envoy_extensions of service-defaults, and no longer in meta.",
        "docs, upgrade to specific versions"
    );

    public static readonly Feature OverridesNamePeer = new(
        "1.16.0",
        "upstream_config.overrides apply to the service of a peer only if they name the peer.",
        "docs, upgrade to specific versions"
    );

    public static readonly Feature TransparentProxyByNftables = new(
        "2.1.0",
        "`consul connect redirect-traffic` uses nftables, and leaves the iptables rules of earlier releases.",
        "release notes 2.1.0 (23785)"
    );

    public static readonly Feature NativeServicesNeedPort = new(
        "1.13.0",
        "A service with native mesh support needs a port or a socket.",
        "agent/structs/structs.go (12881); run with 1.12.9, which takes it, and 1.18.2"
    );

    public static readonly Feature VaultRootOnlyInPrimary = new(
        "1.13.9, 1.14.8, 1.15.4, 1.16.0",
        "Only the primary datacenter needs the path of a root in Vault.",
        "CHANGELOG 1.17.0 (17831), but 1.16.3 has it too; these are the first patches after that commit"
    );

    public static readonly Feature RootTtlBound = new(
        "1.11.0",
        "The root certificate of the mesh has to outlast its intermediate certificates.",
        "agent/structs/connect_ca.go (11428); run with 1.12.9 and 1.21.4"
    );

    public static readonly Feature ExportsStayLocal = new(
        "1.16.0",
        "A service that is exported to a peer can't redirect to a peer.",
        "agent/consul/state/config_entry.go, validateChainIsPeerExportSafe; run with 1.18.2 and 1.21.4"
    );

    public static readonly Feature MeshAcrossDatacenters = new(
        "1.6.0",
        "The primary datacenter signs the mesh CA of the others, in the community edition too.",
        "CHANGELOG 1.6.0"
    );

    public static readonly Feature UnknownJsonFieldsRejected = new(
        "1.7.0",
        "The HTTP API answers 400 to a request with an unknown field.",
        "docs, upgrade to specific versions, 1.7"
    );

    public static readonly Feature SrvNamesServiceAddress = new(
        "1.7.0",
        "SRV records name a service's own address, even if it is the address of the node.",
        "github.com/hashicorp/consul pull request 6792 and issue 7360; run with 1.7.3 and 1.21.4"
    );
}
