namespace ConsulGen.Core.Consul;

/// <content>TLS and certificates.</content>
public sealed partial class Feature
{
    /// <summary>
    /// The block tls has settings for each interface. The older top-level keys apply where it has none.
    /// </summary>
    /// <remarks>agent/config/builder.go and deprecated.go of 1.12.0 to 1.17.</remarks>
    public static readonly Feature TlsStanza = new("1.12.0");

    /// <summary>
    /// verify_server_hostname turns on verify_outgoing. Before, it needs a CA, but calls aren't encrypted.
    /// </summary>
    /// <remarks>run with 1.1.0; CHANGELOG 1.4.1.</remarks>
    public static readonly Feature ServerHostnameImpliesOutgoing = new("1.4.1");

    /// <summary>gRPC uses TLS if it has a certificate. Before, it also needs an HTTPS port.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.13; github.com/hashicorp/consul issues 14211 and 14668.</remarks>
    public static readonly Feature GrpcTlsWithoutHttps = new("1.13.0");

    /// <summary>A server's gRPC port also signs certificates of the mesh. Before, it only configures proxies.</summary>
    /// <remarks>agent/grpc/public/services/connectca/sign.go of 1.13.0.</remarks>
    public static readonly Feature GrpcServerApi = new("1.13.0");

    /// <summary>
    /// A reload changes the certificate of the gRPC port; before, the port keeps the one from the agent's start.
    /// </summary>
    /// <remarks>
    /// github.com/hashicorp/consul issue 7400 and pull request 7086; listenAndServeGRPC in agent/agent.go of 1.6.
    /// </remarks>
    public static readonly Feature GrpcCertificateReloaded = new("1.7.0");

    /// <summary>ports.grpc has no TLS, and ports.grpc_tls has. Servers open 8503 by default.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.14; agent/config/default.go of 1.14.0.</remarks>
    public static readonly Feature GrpcTlsPort = new("1.14.0");

    /// <summary>
    /// With a CA but no verify_outgoing, calls to other agents are plain; before, a CA was enough for TLS.
    /// </summary>
    /// <remarks>tlsutil/config.go of 1.7.2 and 1.7.3; run with 1.1.0, 1.6.5, 1.7.14, 1.8.4 and 1.10.11.</remarks>
    public static readonly Feature CallsPlainWithoutVerifyOutgoing = new("1.7.3");

    /// <summary>consul validate rejects an unknown tls_min_version, and cipher suites together with TLS 1.3.</summary>
    /// <remarks>types/tls.go and agent/config/builder.go of 1.12.0.</remarks>
    public static readonly Feature TlsVersionWordsChecked = new("1.12.0");

    /// <summary>Servers give clients certificates with auto_encrypt.</summary>
    /// <remarks>CHANGELOG 1.5.2.</remarks>
    public static readonly Feature AutoEncrypt = new("1.5.2");

    /// <summary>
    /// Clients can request names and addresses in their certificates, which HTTPS callers need to verify them.
    /// </summary>
    /// <remarks>run with 1.6.5, 1.8.4 and 1.10.11; CHANGELOG 1.7.0.</remarks>
    public static readonly Feature AutoEncryptNames = new("1.7.0");

    /// <summary>
    /// A server with auto_encrypt.allow_tls refuses to start without verify_incoming; others only warn.
    /// </summary>
    /// <remarks>run with 1.6.5.</remarks>
    public static readonly Feature AutoEncryptNeedsVerifyIncoming = new("1.5.2", until: "1.6.3");

    /// <summary>verify_incoming_rpc is enough for auto_encrypt.allow_tls.</summary>
    /// <remarks>agent/config/builder.go of 1.6.0 and 1.6.1.</remarks>
    public static readonly Feature VerifyIncomingOfRpcIsEnough = new("1.6.1");

    /// <summary>tls.defaults accepts verify_server_hostname.</summary>
    /// <remarks>agent/config/builder.go of 1.16.0 and 1.17.0.</remarks>
    public static readonly Feature ServerHostnameAsDefault = new("1.17.0");

    /// <summary>A TLS setting needs its CA and certificate even if the port is off.</summary>
    /// <remarks>run with 1.1.0, 1.6.5, 1.8.4 and 1.10.11.</remarks>
    public static readonly Feature TlsMaterialAlwaysChecked = new("1.4.3");

    /// <summary>A certificate from auto_encrypt or auto_config is enough for verify_incoming.</summary>
    /// <remarks>run with 1.6.5, 1.7.14 and 1.8.0, which refuse it, and 1.8.1.</remarks>
    public static readonly Feature GivenCertificateCounts = new("1.8.1");

    /// <summary>auto_encrypt.tls on a server and auto_encrypt.allow_tls on a client are refused.</summary>
    /// <remarks>run with 1.6.5, which takes both, and 1.8.4.</remarks>
    public static readonly Feature AutoEncryptRoleChecked = new("1.8.0");

    /// <summary>
    /// auto_encrypt mistakes the colons of an IPv6 address in retry_join for a port, and skips the address.
    /// </summary>
    /// <remarks>
    /// agent/auto-config/auto_encrypt.go of 1.8.4 to 1.18.2; another way in agent/consul/auto_encrypt.go of 1.8.3.
    /// </remarks>
    public static readonly Feature AutoEncryptSplitsAddresses = new("1.8.4");

    /// <summary>auto_config gives clients their configuration and certificate.</summary>
    /// <remarks>CHANGELOG 1.8.0.</remarks>
    public static readonly Feature AutoConfig = new("1.8.0");

    /// <summary>A server with the mesh and auto_config also accepts certificates from auto_encrypt.</summary>
    /// <remarks>trackAutoEncryptCARoots in agent/consul/server.go of 1.8.0 and 1.8.1.</remarks>
    public static readonly Feature AutoConfigTrustsMesh = new("1.8.1");

    /// <summary>The Vault CA accepts auth_method instead of a token.</summary>
    /// <remarks>CHANGELOG 1.11.0; agent/connect/ca/provider_vault.go.</remarks>
    public static readonly Feature VaultAuthMethod = new("1.11.0");

    /// <summary>Intermediate certificates of the mesh must be valid three times as long as leaf certificates.</summary>
    /// <remarks>run with 1.6.5, which takes less, and 1.8.4; agent/structs/connect_ca.go.</remarks>
    public static readonly Feature IntermediateTtlBound = new("1.8.0");

    /// <summary>/v1/agent/self reports the settings of the last reload, and not those of the agent's start.</summary>
    /// <remarks>run with 1.7.3, which reports the old ones, and 1.22.7.</remarks>
    public static readonly Feature ReloadedSettingsReported = new("1.15.9, 1.16.5, 1.17.2");

    /// <summary>A certificate's Common Name no longer counts as a host name.</summary>
    /// <remarks>CHANGELOG 1.9.0 (9036, Go 1.15); release notes of Go 1.15.</remarks>
    public static readonly Feature CommonNameIgnored = new("1.9.0");

    /// <summary>Certificates with a SHA-1 signature are rejected, except those of root CAs.</summary>
    /// <remarks>CHANGELOG 1.12.0 (12808, Go 1.18); release notes of Go 1.18.</remarks>
    public static readonly Feature Sha1CertificatesRejected = new("1.12.0");
}
