using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of the certificate authorities of the service mesh.</summary>
public static class CaIssues
{
    /// <summary>Plans warn about it too, because they advise this command.</summary>
    public static readonly KnownIssue SetConfigLosesIntermediate = new(
        "1.9.16, 1.10.9, 1.11.4",
        "1.13.8, 1.14.6, 1.15.2",
        "servers of the primary datacenter with `connect.ca_provider` vault",
        (a, _) => IsVault(a) && a.Acl.IsInPrimary,
        "After `consul connect ca set-config` with the same root, new certificates lack their intermediate "
            + "certificate, and TLS connections fail.",
        "CHANGELOG 1.15.2 (16592); agent/connect/ca/provider_vault.go, changed by 11910; run with 1.10.11 and 1.12.9"
    )
    {
        Workaround = "Restart the leader right after this command.",
    };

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
        )
        {
            NeedsAttacker = true,
        },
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
            "1.2.0",
            "1.8.8, 1.9.2",
            "servers with `connect.ca_provider` vault or aws-pca",
            (a, _) => a.IsServer && a.Config.Map("connect").Text("ca_provider") is ("vault" or "aws-pca"),
            "If the mesh CA can't start, for example because Vault is sealed or its token has expired, each new leader "
                + "steps down. The datacenter then has no leader.",
            "CHANGELOG 1.9.2 (9498); agent/consul/leader.go"
        )
        {
            Workaround = "Make sure that the servers can use the CA before you restart one.",
        },
        new(
            "1.2.0",
            "1.11.0",
            "servers of the primary datacenter with `connect.ca_provider` vault",
            (a, _) => IsVault(a) && a.Acl.IsInPrimary,
            "A root certificate that Consul creates in Vault expires after 32 days by default, and Consul doesn't "
                + "renew it.",
            "CHANGELOG 1.11.0 (11428); github.com/hashicorp/consul issue 10762; run with 1.7.3, 1.8.4 and 1.10.11"
        )
        {
            Workaround = "Create the root in Vault yourself. An upgrade doesn't extend an existing root.",
        },
        new(
            "1.2.3",
            "1.4.1",
            "servers with `connect.enabled`",
            (a, _) => a.IsServer && a.Mesh.IsOn,
            "Servers get no leader if their data or a restored snapshot is from a time without the mesh: \"unknown CA "
                + "provider\".",
            "CHANGELOG 1.4.1 (4954); agent/consul/fsm/snapshot_oss.go, changed by 4535"
        ),
        new(
            "1.4.1",
            "1.7.13, 1.8.9, 1.9.4",
            "servers of the primary datacenter with `connect.ca_provider` vault",
            (a, _) => IsVault(a) && a.Acl.IsInPrimary,
            "Agents request new mesh certificates from Vault about every 20 seconds, because they wrongly see a new "
                + "root certificate.",
            "CHANGELOG 1.9.4 (9428); agent/cache-types/connect_ca_leaf.go of 1.4.1"
        ),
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
            "Secondary datacenters can't issue mesh certificates if `intermediate_pki_path` is missing or empty in "
                + "Vault.",
            "CHANGELOG 1.7.4 (8001); run with 1.7.3"
        ),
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
            "1.6.0",
            "1.6.2",
            "servers with the mesh whose primary is another datacenter",
            (a, _) => a.IsServer && a.Mesh.IsOn && !a.Acl.IsInPrimary,
            "Agents of a secondary datacenter request new mesh certificates about every 20 seconds.",
            "CHANGELOG 1.6.2 (6513)"
        ),
        new(
            "1.6.2",
            "1.18.21+ent, 1.21.11+ent, 1.22.5",
            "`connect.ca_provider` vault in the primary datacenter, and the built-in CA in another one",
            (a, _) => IsVault(a) && a.Acl.IsInPrimary,
            "Vault 1.21.2 and 1.21.3 refuse to sign the CA certificate of a secondary datacenter that uses the "
                + "built-in CA: \"refusing to accept CSR with Basic Constraints extension\".",
            "CHANGELOG 1.22.5; github.com/hashicorp/consul pull request 23202; run with Vault 1.21.2 to 1.21.4"
        )
        {
            AffectsCluster = HasSecondaryWithBuiltInCa,
            Workaround = "Use Vault as the CA of the secondary datacenter too.",
        },
        new(
            "1.7.0",
            "1.11.9, 1.12.5, 1.13.2",
            "`intermediate_cert_ttl` of 30 days or less, with the Vault CA or in a secondary datacenter",
            (a, _) =>
                (IsVault(a) || a.IsServer && !a.Acl.IsInPrimary)
                && GoDuration.Seconds(a.Config.Map("connect").Map("ca_config").Text("intermediate_cert_ttl"))
                    <= 30 * 24 * 3600,
            "Consul never removes expired intermediate certificates, so the certificate chains of services keep "
                + "growing.",
            "CHANGELOG 1.13.2 (14429)"
        )
        {
            Workaround = "Raise `intermediate_cert_ttl`.",
        },
        new(
            "1.8.1",
            "1.12.7, 1.13.4, 1.14.0",
            "`connect.ca_provider` vault, with a service of kind ingress-gateway",
            (a, _) => IsVault(a),
            "Vault issues no certificates for ingress gateways, because the requested DNS names contain a port.",
            "CHANGELOG 1.14.0 (15320)"
        )
        {
            AffectsCluster = t => HasGateway(t, "ingress-gateway"),
        },
        new(
            "1.8.1",
            "1.9.14, 1.10.7, 1.11.0",
            "services with `connect.native`",
            (a, _) => ServicesOf(a).Any(IsNative),
            "Services that ask their agent for a mesh certificate without a blocking query keep getting the same one, "
                + "even after it expires.",
            "CHANGELOG 1.11.0 (11693); agent/cache-types/connect_ca_leaf.go, changed by 8311"
        ),
        new(
            "1.8.5",
            "1.9.17, 1.10.10, 1.11.5",
            "servers with `connect.ca_provider` vault",
            (a, _) => IsVault(a),
            "If Vault refuses to renew Consul's token, the leader floods Vault with retries.",
            "CHANGELOG 1.11.5 (12607); github.com/hashicorp/consul issue 10862"
        ),
        new(
            "1.9.1",
            "1.10.4",
            "servers with the mesh whose primary is another datacenter",
            (a, _) => a.IsServer && a.Mesh.IsOn && !a.Acl.IsInPrimary,
            "If a secondary datacenter elects its leader while the primary datacenter is unreachable, its mesh CA may "
                + "never start.",
            "CHANGELOG 1.10.4 (11514); agent/consul/leader_connect_ca.go"
        )
        {
            Workaround = "Restart the leader of the secondary datacenter when the primary datacenter is reachable.",
        },
        new(
            "1.9.14, 1.10.7, 1.11.0",
            "1.10.11, 1.11.6, 1.12.1",
            "services with `connect.native`, or with a proxy at an agent without a gRPC port for Envoy",
            (a, _) => ServicesOf(a).Any(s => IsNative(s) || a.Ports["grpc"] <= 0 && DefinitionKeys.HasProxy(s)),
            "After a restart, the built-in proxy and services with native mesh support wait up to 10 minutes for their "
                + "certificate.",
            "CHANGELOG 1.12.1 (12820); github.com/hashicorp/consul issues 12319 and 13302"
        ),
        SetConfigLosesIntermediate,
        new(
            "1.11.0",
            "1.18.21+ent, 1.21.11+ent, 1.22.5",
            "servers with `connect.ca_provider` vault and an `auth_method`",
            (a, _) => IsVault(a) && DefinitionKeys.IsSet(a.Config.Map("connect").Map("ca_config"), "auth_method"),
            "Anyone who may change the settings of the Vault CA can read any file on the server (CVE-2026-2808).",
            "CHANGELOG 1.22.5 (23249); advisory GHSA-cpfq-66p2-336j"
        )
        {
            NeedsAttacker = true,
        },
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
            "1.11.9, 1.12.5, 1.13.2",
            "1.12.7, 1.13.4, 1.14.2",
            "servers with `connect.ca_provider` vault",
            (a, _) => IsVault(a),
            "The mesh CA doesn't start if you created `intermediate_pki_path` in Vault yourself and it is still empty.",
            "CHANGELOG 1.14.2 (15525); agent/connect/ca/provider_vault.go, changed by 14516"
        )
        {
            Workaround = "Let Consul create this path.",
        },
        new(
            "1.12.0",
            "1.14.9, 1.15.5, 1.16.1",
            "servers with `connect.ca_provider` vault whose primary is another datacenter",
            (a, _) => IsVault(a) && !a.Acl.IsInPrimary,
            "Secondary datacenters don't store changes to the settings of their mesh CA, such as a new Vault token.",
            "CHANGELOG 1.16.1 (17846); agent/consul/leader_connect_ca.go"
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
    ];

    private static bool IsVault(Agent agent) =>
        agent.IsServer && agent.Config.Map("connect").Text("ca_provider") == "vault";

    private static bool IsNative(MapValue service) => service.Map("connect").Flag("native") is true;

    private static bool IsInNamespace(MapValue ca) =>
        DefinitionKeys.IsSet(ca, "namespace")
        && !(DefinitionKeys.IsSet(ca, "intermediate_pki_namespace") && DefinitionKeys.IsSet(ca, "root_pki_namespace"));

    private static bool HasSecondaryWithBuiltInCa(Topology topology) =>
        topology.Datacenters.Any(d =>
            d.Servers.Any(s =>
                s.Mesh.IsOn && !s.Acl.IsInPrimary && s.Config.Map("connect").Text("ca_provider") is (null or "consul")
            )
        );
}
