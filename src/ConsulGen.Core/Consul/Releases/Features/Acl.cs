namespace ConsulGen.Core.Consul;

/// <content>Access control.</content>
public sealed partial class Feature
{
    /// <summary>The block acl exists, and tokens have policies.</summary>
    /// <remarks>CHANGELOG 1.4.0.</remarks>
    public static readonly Feature AclStanza = new("1.4.0");

    /// <summary>
    /// acl_datacenter turns on ACLs, and acl_replication_token turns on replication. Before, the block acl has
    /// priority.
    /// </summary>
    /// <remarks>agent/config/builder.go of 1.4.2 to 1.10.12; agent/config/deprecated.go of 1.11.0 to 1.18.2.</remarks>
    public static readonly Feature OldAclKeysSwitchOn = new("1.11.0");

    /// <summary>
    /// An agent's tokens are called agent, default and replication, instead of acl_agent_token and so on. It can
    /// persist them.
    /// </summary>
    /// <remarks>CHANGELOG 1.4.3.</remarks>
    public static readonly Feature AgentTokenNames = new("1.4.3");

    /// <summary>You can choose the AccessorID and SecretID of a new token.</summary>
    /// <remarks>CHANGELOG 1.5.0.</remarks>
    public static readonly Feature ChosenTokenSecrets = new("1.5.0");

    /// <summary>A token can have a node identity, which can write that node and read services.</summary>
    /// <remarks>CHANGELOG 1.8.1.</remarks>
    public static readonly Feature NodeIdentity = new("1.8.1");

    /// <summary>Auth methods of the type <c>jwt</c>.</summary>
    /// <remarks>Changelog of 1.8.0, issue 7846 of hashicorp/consul.</remarks>
    public static readonly Feature JwtAuthMethod = new("1.8.0");

    /// <summary>A client with ACLs answers "ACL not found" while its servers have none.</summary>
    /// <remarks>
    /// github.com/hashicorp/consul issue 10593; run with 1.7.3 to 1.10.11; not in 1.12.9, without legacy ACLs.
    /// </remarks>
    public static readonly Feature ClientAclsNeedServerAcls = new("1.4.0", until: "1.11.0");

    /// <summary>Consul rejects tokens of the ACL system before 1.4.0.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.11.</remarks>
    public static readonly Feature LegacyAclsGone = new("1.11.0");

    /// <summary>Enterprise starts with a license that IBM issued.</summary>
    /// <remarks>docs, upgrade to 2.0.x.</remarks>
    public static readonly Feature LicenseOfIbmTaken = new("1.21.7+ent");

    /// <summary>Enterprise does not start with a license that HashiCorp issued.</summary>
    /// <remarks>docs, upgrade to 2.0.x and upgrade to specific versions, 2.0.</remarks>
    public static readonly Feature LicenseOfIbm = new("2.0.0");

    /// <summary>FIPS builds are called <c>+ent.fips1403</c> instead of <c>+ent.fips1402</c>.</summary>
    /// <remarks>
    /// Read in the release notes 2.0.4. Pull request 3333 of hashicorp/web-unified-docs says that 1.21 and 1.22 changed
    /// too. Their patches here are those that came out with 2.0.4.
    /// </remarks>
    public static readonly Feature Fips1403 = new("1.21.18+ent, 1.22.12+ent, 2.0.4");

    /// <summary>Enterprise reads its license only from a file or the environment.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.10.</remarks>
    public static readonly Feature LicenseInFile = new("1.10.0");

    /// <summary>
    /// A mesh gateway needs mesh:write to get the certificate for exported services. Policies can have the rule
    /// peering. They can have the rule mesh since 1.11.0.
    /// </summary>
    /// <remarks>agent/consul/leader_connect_ca.go, changed by 13460; acl/policy.go, changed by 13848.</remarks>
    public static readonly Feature MeshGatewayCertificate = new("1.13.0");

    /// <summary>A token needs mesh:write to register a proxy with raw JSON for Envoy.</summary>
    /// <remarks>
    /// Read in the release notes 2.0.4 (23864). The patches of Enterprise are inferred from the record of
    /// CVE-2026-105608, a way around this check that begins in exactly these three releases.
    /// </remarks>
    public static readonly Feature EnvoyJsonNeedsMeshWrite = new("1.21.18+ent, 1.22.12+ent, 2.0.4");

    /// <summary>acl.tokens.config_file_service_registration registers services and checks of files.</summary>
    /// <remarks>CHANGELOG 1.15.0.</remarks>
    public static readonly Feature FileServiceToken = new("1.15.0");

    /// <summary>The built-in policy builtin/global-read-only exists.</summary>
    /// <remarks>CHANGELOG 1.14.9, 1.15.5 and 1.16.1, issue 18319 of hashicorp/consul.</remarks>
    public static readonly Feature ReadOnlyPolicy = new("1.14.9, 1.15.5, 1.16.1");

    /// <summary>The built-in policy global-management has the rule mesh.</summary>
    /// <remarks>agent/structs/acl.go of 1.10.11 and 1.12.9, changed by commit ee372a854a.</remarks>
    public static readonly Feature ManagementPolicyHasMesh = new("1.11.0");

    /// <summary>The built-in policy global-management has the rule peering.</summary>
    /// <remarks>agent/structs/acl.go, changed by 13848.</remarks>
    public static readonly Feature ManagementPolicyHasPeering = new("1.13.0");

    /// <summary>The built-in policy global-management has the rule identity_prefix.</summary>
    /// <remarks>agent/structs/acl.go, changed by 18769 and 21592.</remarks>
    public static readonly Feature ManagementPolicyHasIdentity = new("1.17.0", until: "1.20.0");

    /// <summary>DNS uses acl.tokens.dns if it is set.</summary>
    /// <remarks>CHANGELOG 1.17.0.</remarks>
    public static readonly Feature DnsToken = new("1.17.0");

    /// <summary>Consul can say whether a token has a right, at <c>/v1/internal/acl/authorize</c>.</summary>
    /// <remarks>ACLAuthorize in agent/acl_endpoint.go.</remarks>
    public static readonly Feature AuthorizeEndpoint = new("1.7.0");

    /// <summary>Agents log a warning for each request with a token in its URL.</summary>
    /// <remarks>docs, upgrade to specific versions, 1.15.</remarks>
    public static readonly Feature TokenInUrlDeprecated = new("1.15.0");
}
