namespace ConsulGen.Core;

/// <content>Access control.</content>
public sealed partial class Feature
{
    public static readonly Feature AclStanza = new(
        "1.4.0",
        "ACLs are told in acl { }, with tokens that have policies.",
        "CHANGELOG 1.4.0"
    );

    public static readonly Feature OldAclKeysSwitchOn = new(
        "1.11.0",
        "acl_datacenter switches ACLs on, and acl_replication_token their replication, whatever acl { } says; before, "
            + "acl { } wins.",
        "agent/config/builder.go of 1.4.2 to 1.10.12; agent/config/deprecated.go of 1.11.0 to 1.18.2"
    );

    public static readonly Feature AgentTokenNames = new(
        "1.4.3",
        "An agent is given its tokens as agent, default and replication; before, as acl_agent_token and so on. It can "
            + "keep them.",
        "CHANGELOG 1.4.3"
    );

    public static readonly Feature ChosenTokenSecrets = new(
        "1.5.0",
        "You can choose the AccessorID and SecretID of a new token.",
        "CHANGELOG 1.5.0"
    );

    public static readonly Feature NodeIdentity = new(
        "1.8.1",
        "A token can be the identity of a node, which writes that node and reads services.",
        "CHANGELOG 1.8.1"
    );

    public static readonly Feature ClientAclsNeedServerAcls = new(
        "1.4.0",
        "A client with ACLs answers \"ACL not found\" while its servers have none.",
        "github.com/hashicorp/consul issue 10593; run with 1.7.3 to 1.10.11; not in 1.12.9, without legacy ACLs",
        until: "1.11.0"
    );

    public static readonly Feature LegacyAclsGone = new(
        "1.11.0",
        "Tokens of the ACL system before 1.4.0 are not known any more.",
        "docs, upgrade to specific versions, 1.11"
    );

    public static readonly Feature LicenseOfIbmTaken = new(
        "1.21.7+ent",
        "Enterprise starts with a license that IBM issued.",
        "docs, upgrade to 2.0.x"
    );

    public static readonly Feature LicenseOfIbm = new(
        "2.0.0",
        "Enterprise does not start with a license that HashiCorp issued.",
        "docs, upgrade to 2.0.x and upgrade to specific versions, 2.0"
    );

    public static readonly Feature LicenseInFile = new(
        "1.10.0",
        "Enterprise takes its license from a file or the environment only.",
        "docs, upgrade to specific versions, 1.10"
    );

    public static readonly Feature MeshGatewayCertificate = new(
        "1.13.0",
        "A mesh gateway needs mesh:write to get the certificate for exported services. Policies can have the rule "
            + "peering. They can have the rule mesh since 1.11.0.",
        "agent/consul/leader_connect_ca.go, changed by 13460; acl/policy.go, changed by 13848"
    );

    public static readonly Feature FileServiceToken = new(
        "1.15.0",
        "acl.tokens.config_file_service_registration registers services and checks of files.",
        "CHANGELOG 1.15.0"
    );

    public static readonly Feature TokenFile = new(
        "1.5.0",
        "Commands read their token from the file that CONSUL_HTTP_TOKEN_FILE names.",
        "command/flags/http.go of 1.4.4 and 1.5.0"
    );

    public static readonly Feature ManagementPolicyHasMesh = new(
        "1.11.0",
        "The built-in policy global-management has the rule mesh.",
        "agent/structs/acl.go of 1.10.11 and 1.12.9, changed by commit ee372a854a"
    );

    public static readonly Feature ManagementPolicyHasPeering = new(
        "1.13.0",
        "The built-in policy global-management has the rule peering.",
        "agent/structs/acl.go, changed by 13848"
    );

    public static readonly Feature ManagementPolicyHasIdentity = new(
        "1.17.0",
        "The built-in policy global-management has the rule identity_prefix.",
        "agent/structs/acl.go, changed by 18769 and 21592",
        until: "1.20.0"
    );

    public static readonly Feature DnsToken = new(
        "1.17.0",
        "DNS asks with acl.tokens.dns, if there is one.",
        "CHANGELOG 1.17.0"
    );

    public static readonly Feature TokenInUrlDeprecated = new(
        "1.15.0",
        "Agents log a warning for each request with a token in its URL.",
        "docs, upgrade to specific versions, 1.15"
    );
}
