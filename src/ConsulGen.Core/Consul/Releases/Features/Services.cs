namespace ConsulGen.Core.Consul;

/// <content>Services, checks, watches and the mesh.</content>
public sealed partial class Feature
{
    /// <summary>The service mesh is on unless connect.enabled is false.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.14; agent/config/default.go of 1.14.0.</remarks>
    public static readonly Feature ConnectByDefault = new("1.14.0");

    /// <summary>Peering is on unless peering.enabled is false. Peerings from 1.13 aren't migrated.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.14; agent/config/builder.go of 1.14.0.</remarks>
    public static readonly Feature PeeringByDefault = new("1.14.0");

    /// <summary>A new DNS implementation is the default, unless the experiment v1dns is on.</summary>
    /// <remarks>CHANGELOG 1.19.0.</remarks>
    public static readonly Feature NewDnsByDefault = new("1.19.0", until: "1.19.2");

    /// <summary>service-defaults are for one service, and not for "*".</summary>
    /// <remarks>CHANGELOG 1.10.0; run with 1.8.4 and 1.10.11.</remarks>
    public static readonly Feature DefaultsForOneService = new("1.10.0");

    /// <summary>The agent reads connect and kind in service definitions.</summary>
    /// <remarks>CHANGELOG 1.3.0.</remarks>
    public static readonly Feature ConnectInServices = new("1.3.0");

    /// <summary>The agent configures Envoy over gRPC. Earlier releases know the port, but don't use it.</summary>
    /// <remarks>CHANGELOG 1.3.0; agent/config/builder.go of 1.1.0.</remarks>
    public static readonly Feature EnvoyConfiguration = new("1.3.0");

    /// <summary>The gRPC port never has TLS, and services from files have a token of their own.</summary>
    /// <remarks>CHANGELOG 1.14.0 and 1.15.0.</remarks>
    public static readonly Feature EnvoyUnits = new("1.15.0");

    /// <summary>A service can be a mesh gateway.</summary>
    /// <remarks>CHANGELOG 1.6.0.</remarks>
    public static readonly Feature MeshGateways = new("1.6.0");

    /// <summary>A service can be an ingress or a terminating gateway.</summary>
    /// <remarks>CHANGELOG 1.8.0.</remarks>
    public static readonly Feature IngressAndTerminatingGateways = new("1.8.0");

    /// <summary>Datacenters can be federated over mesh gateways.</summary>
    /// <remarks>CHANGELOG 1.8.0.</remarks>
    public static readonly Feature MeshGatewayFederation = new("1.8.0");

    /// <summary>A proxy for the service "*" is refused.</summary>
    /// <remarks>run with 1.8.4 and 1.10.11.</remarks>
    public static readonly Feature ProxyForAllRefused = new("1.10.0");

    /// <summary>proxy.expose exists, and is checked.</summary>
    /// <remarks>CHANGELOG 1.6.2.</remarks>
    public static readonly Feature ExposedPaths = new("1.6.2");

    /// <summary>Two listeners can expose the same path.</summary>
    /// <remarks>run with 1.6.5 and 1.8.4, which refuse it, and 1.10.11.</remarks>
    public static readonly Feature ExposedPathTwice = new("1.10.0");

    /// <summary>Agents accept exported-services entries without Consul Enterprise.</summary>
    /// <remarks>agent/structs/config_entry_exports.go, pull request 12842; run with 1.12.9 and 1.18.2.</remarks>
    public static readonly Feature ExportedServicesWithoutEnterprise = new("1.13.0");

    /// <summary>A service-defaults entry without a name is refused.</summary>
    /// <remarks>run with 1.6.5 and 1.8.4, which take it, and 1.10.11.</remarks>
    public static readonly Feature ServiceDefaultsNeedName = new("1.10.0");

    /// <summary>An api-gateway entry without a listener is refused.</summary>
    /// <remarks>agent/structs/config_entry_gateways.go of 1.15.0 and 1.16.0.</remarks>
    public static readonly Feature ApiGatewaysNeedListener = new("1.16.0");

    /// <summary>Consul rejects a service-resolver entry with an invalid subset filter.</summary>
    /// <remarks>CHANGELOG 1.11.0; run with 1.10.11 and 1.18.2.</remarks>
    public static readonly Feature SubsetFiltersChecked = new("1.11.0");

    /// <summary>
    /// The community edition refuses a service-resolver entry that leads to a namespace or partition.
    /// </summary>
    /// <remarks>CHANGELOG 1.14.0 (14162); run with 1.21.4 and 2.1.0-dev.</remarks>
    public static readonly Feature ResolverTenancyChecked = new("1.14.0");

    /// <summary>A service-defaults entry with another protocol than tcp, http, http2 and grpc is refused.</summary>
    /// <remarks>agent/structs/config_entry.go; run with 1.18.2, which takes it, and the sources after 1.21.0.</remarks>
    public static readonly Feature ServiceProtocolsChecked = new("1.20.0");

    /// <summary>Routes and intentions accept only HTTP methods, in upper or lower case.</summary>
    /// <remarks>
    /// agent/structs/config_entry_discoverychain.go of 1.8.19 and 1.9.0; run with 1.6.5, 1.8.4 and 1.10.11.
    /// </remarks>
    public static readonly Feature HttpMethodsChecked = new("1.9.0");

    /// <summary>Consul normalizes configuration entries before it validates them.</summary>
    /// <remarks>agent/config/builder.go of all releases; run with 1.6.5 and 1.8.4.</remarks>
    public static readonly Feature EntriesNormalized = new("1.8.4");

    /// <summary>A listener of an ingress gateway can't list a service twice.</summary>
    /// <remarks>agent/structs/config_entry_gateways.go of 1.10.12 and 1.11.0; run with 1.8.4 and 1.10.11.</remarks>
    public static readonly Feature IngressServiceOnce = new("1.11.0");

    /// <summary>
    /// Listeners of ingress gateways for http2 and grpc can have several services, like those for http.
    /// </summary>
    /// <remarks>agent/structs/config_entry_gateways.go of all releases.</remarks>
    public static readonly Feature IngressSharesHttp2 = new("1.10.12, 1.11.7, 1.12.3");

    /// <summary>Consul renames every proxy-defaults entry to "global".</summary>
    /// <remarks>
    /// run with 1.6.5, 1.8.4 and 1.12.9, which refuses another one; agent/structs/config_entry.go, changed between the
    /// releases of August and September 2022.
    /// </remarks>
    public static readonly Feature ProxyDefaultsNameForced = new("1.8.4", until: "1.12.5, 1.13.2");

    /// <summary>A proxy-defaults entry without a name is called "global".</summary>
    /// <remarks>agent/structs/config_entry.go of 1.8.3 and 1.8.4; run with 1.6.5 and 1.8.4.</remarks>
    public static readonly Feature ProxyDefaultsNameOptional = new("1.8.4");

    /// <summary>A locality with a zone but no region is refused.</summary>
    /// <remarks>agent/config/builder.go of 1.17.0.</remarks>
    public static readonly Feature LocalityChecked = new("1.17.0");

    /// <summary>Tagged addresses such as lan_ipv4 must have that IP version.</summary>
    /// <remarks>run with 1.6.5, which takes any, 1.8.4 and 1.10.11.</remarks>
    public static readonly Feature TaggedAddressesChecked = new("1.7.0");

    /// <summary>A watch can be of the type agent_service.</summary>
    /// <remarks>CHANGELOG 1.3.0.</remarks>
    public static readonly Feature AgentServiceWatch = new("1.3.0");

    /// <summary>Watches accept namespace and partition, also in the community edition.</summary>
    /// <remarks>api/watch/funcs.go of 1.11.0.</remarks>
    public static readonly Feature PartitionInWatches = new("1.11.0");

    /// <summary>The agent accepts a watch whose args aren't a list of strings.</summary>
    /// <remarks>run with 1.6.5 and 1.8.0, which refuse it, 1.8.1, 1.8.4 and 1.10.11.</remarks>
    public static readonly Feature WatchArgsUnchecked = new("1.8.1");

    /// <summary>
    /// Consul configures Envoy with version 3 of xDS, also from settings such as envoy_listener_json.
    /// </summary>
    /// <remarks>CHANGELOG 1.10.0 (9658); agent/xds/listeners.go.</remarks>
    public static readonly Feature XdsVersionThree = new("1.10.0");

    /// <summary>Lambda functions are set in envoy_extensions of service-defaults, and no longer in meta.</summary>
    /// <remarks>docs, upgrade to specific versions.</remarks>
    public static readonly Feature LambdaAsExtension = new("1.15.0");

    /// <summary>upstream_config.overrides apply to the service of a peer only if they name the peer.</summary>
    /// <remarks>docs, upgrade to specific versions.</remarks>
    public static readonly Feature OverridesNamePeer = new("1.16.0");

    /// <summary>
    /// `consul connect redirect-traffic` uses nftables, and leaves the iptables rules of earlier releases.
    /// </summary>
    /// <remarks>release notes 2.1.0 (23785).</remarks>
    public static readonly Feature TransparentProxyByNftables = new("2.1.0");

    /// <summary>Proxies get their certificates by Envoy's secret discovery service, not with the listener.</summary>
    /// <remarks>docs, upgrade to specific versions, 2.1.</remarks>
    public static readonly Feature ProxyCertificatesBySds = new("2.1.0");

    /// <summary>`tls.enabled` of an API gateway turns on HTTPS for listeners without a certificate.</summary>
    /// <remarks>docs, upgrade to specific versions, 2.1.</remarks>
    public static readonly Feature ApiGatewayUsesMeshCertificate = new("2.1.0");

    /// <summary>Proxies remove the header x-forwarded-client-cert before they pass a request to a service.</summary>
    /// <remarks>Read in the release notes 2.0.1 (23544).</remarks>
    public static readonly Feature ClientCertificateHeaderRemoved = new("2.0.1");

    /// <summary>An agent answers 413 to a registration or an update of a check with more than 512 KiB.</summary>
    /// <remarks>Read in the release notes 2.0.3 (23796).</remarks>
    public static readonly Feature RegistrationSizeLimited = new("2.0.3");

    /// <summary>The agent's endpoints for CA roots and intentions obey <c>http_config.use_cache: false</c>.</summary>
    /// <remarks>Read in the release notes 2.0.3 (23797), and in the record of CVE-2026-19014.</remarks>
    public static readonly Feature MeshCacheCanBeDisabled = new("1.21.17+ent, 1.22.11+ent, 2.0.3");

    /// <summary>Cached mesh certificates and updates of existing checks need the right to write.</summary>
    /// <remarks>release notes 2.1.0.</remarks>
    public static readonly Feature LeafAndCheckRightsEnforced = new("2.1.0");

    /// <summary>A service with native mesh support needs a port or a socket.</summary>
    /// <remarks>agent/structs/structs.go (12881); run with 1.12.9, which takes it, and 1.18.2.</remarks>
    public static readonly Feature NativeServicesNeedPort = new("1.13.0");

    /// <summary>A proxy's <c>config</c> can have a list of several mappings. Older agents panic on it.</summary>
    /// <remarks>agent/config/config.go calls <c>PatchSliceOfMaps</c> up to 1.7.14. Tried with 1.7.3.</remarks>
    public static readonly Feature ListsOfMappingsInProxies = new("1.8.0");

    /// <summary>Only the primary datacenter needs the path of a root in Vault.</summary>
    /// <remarks>
    /// CHANGELOG 1.17.0 (17831), but 1.16.3 has it too; these are the first patches after that commit.
    /// </remarks>
    public static readonly Feature VaultRootOnlyInPrimary = new("1.13.9, 1.14.8, 1.15.4, 1.16.0");

    /// <summary>The root certificate of the mesh must be valid for longer than its intermediate certificates.</summary>
    /// <remarks>agent/structs/connect_ca.go (11428); run with 1.12.9 and 1.21.4.</remarks>
    public static readonly Feature RootTtlBound = new("1.11.0");

    /// <summary>A service that is exported to a peer can't redirect to a peer.</summary>
    /// <remarks>
    /// agent/consul/state/config_entry.go, validateChainIsPeerExportSafe; run with 1.18.2 and 1.21.4.
    /// </remarks>
    public static readonly Feature ExportsStayLocal = new("1.16.0");

    /// <summary>The primary datacenter signs the mesh CA of the others, in the community edition too.</summary>
    /// <remarks>CHANGELOG 1.6.0.</remarks>
    public static readonly Feature MeshAcrossDatacenters = new("1.6.0");

    /// <summary>The HTTP API answers 400 to a request with an unknown field.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.7.</remarks>
    public static readonly Feature UnknownJsonFieldsRejected = new("1.7.0");

    /// <summary>Agents know the <c>ports</c> of a service. Earlier ones answer with the port 0 for it.</summary>
    /// <remarks>github.com/hashicorp/consul issue 23815.</remarks>
    public static readonly Feature NamedPorts = new("1.22.0");

    /// <summary>SRV records name a service's own address, even if it is the address of the node.</summary>
    /// <remarks>github.com/hashicorp/consul pull request 6792 and issue 7360; run with 1.7.3 and 1.21.4.</remarks>
    public static readonly Feature SrvNamesServiceAddress = new("1.7.0");
}
