using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Bugs of the certificate authorities of the service mesh.</summary>
public static class CaIssues
{
    /// <summary>
    /// A bug of <c>consul connect ca set-config</c>. It has a name because plans advise this command, and must warn
    /// about the bug too.
    /// </summary>
    public static readonly KnownIssue SetConfigLosesIntermediate = new(
        "1.9.16, 1.10.9, 1.11.4",
        "1.13.8, 1.14.6, 1.15.2",
        "servers of the primary datacenter with `connect.ca_provider` vault",
        (a, _) => IsServerWithVaultCa(a) && a.Acl.IsInPrimary,
        "After `consul connect ca set-config` with the same root, new certificates lack their intermediate "
            + "certificate, and TLS connections fail.",
        "CHANGELOG 1.15.2 (16592); agent/connect/ca/provider_vault.go, changed by 11910; run with 1.10.11 and 1.12.9",
        workaround: "Restart the leader right after this command."
    );

    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.6.2",
            "1.18.21+ent, 1.21.11+ent, 1.22.5",
            "`connect.ca_provider` vault in the primary datacenter, and the built-in CA in another one",
            (a, _) => IsServerWithVaultCa(a) && a.Acl.IsInPrimary,
            "Vault 1.21.2 and 1.21.3 refuse to sign the CA certificate of a secondary datacenter that uses the "
                + "built-in CA: \"refusing to accept CSR with Basic Constraints extension\".",
            "CHANGELOG 1.22.5; github.com/hashicorp/consul pull request 23202; run with Vault 1.21.2 to 1.21.4",
            affectsCluster: HasSecondaryWithBuiltInCa,
            workaround: "Use Vault as the CA of the secondary datacenter too."
        ),
        SetConfigLosesIntermediate,
        new(
            "1.11.0",
            "1.18.21+ent, 1.21.11+ent, 1.22.5",
            "servers with `connect.ca_provider` vault and an `auth_method`",
            (a, _) => LogsInToVault(a),
            "Anyone who may change the settings of the Vault CA can read any file on the server (CVE-2026-2808).",
            "CHANGELOG 1.22.5 (23249); advisory GHSA-cpfq-66p2-336j",
            needsAttacker: true
        ),
        new(
            "1.11.0",
            "1.21.17+ent, 1.22.11+ent, 2.0.3",
            "servers with `connect.ca_provider` vault and an `auth_method`",
            (a, _) => LogsInToVault(a),
            "A token with operator:write can make the Vault CA send parts of the server's files to others "
                + "(CVE-2026-19017).",
            "read in the CVE record, which begins with 1.18.21; earlier releases send whole files (CVE-2026-2808)",
            needsAttacker: true
        ),
        new(
            "1.12.0",
            "1.14.9, 1.15.5, 1.16.1",
            "servers with `connect.ca_provider` vault whose primary is another datacenter",
            (a, _) => IsServerWithVaultCa(a) && !a.Acl.IsInPrimary,
            "Secondary datacenters don't store changes to the settings of their mesh CA, such as a new Vault token.",
            "CHANGELOG 1.16.1 (17846); agent/consul/leader_connect_ca.go"
        ),
        new(
            "1.14.10, 1.15.6, 1.16.2",
            "1.14.11, 1.15.7, 1.16.3",
            "servers with `connect.ca_provider` vault and a namespace",
            (a, _) => IsServerWithVaultCa(a) && LacksPkiNamespaces(a.Config.Map("connect").Map("ca_config")),
            "The mesh CA doesn't start with a Vault namespace, unless `intermediate_pki_namespace` and "
                + "`root_pki_namespace` are set too.",
            GeneralIssues.Docs + " (19095)",
            workaround: "Set both keys in `connect.ca_config`."
        ),
    ];

    private static bool LogsInToVault(Agent agent) =>
        IsServerWithVaultCa(agent) && DefinitionKeys.IsSet(agent.Config.Map("connect").Map("ca_config"), "auth_method");

    private static bool IsServerWithVaultCa(Agent agent) =>
        agent.IsServer && agent.Config.Map("connect").Text("ca_provider") == "vault";

    private static bool LacksPkiNamespaces(MapValue ca) =>
        DefinitionKeys.IsSet(ca, "namespace")
        && !(DefinitionKeys.IsSet(ca, "intermediate_pki_namespace") && DefinitionKeys.IsSet(ca, "root_pki_namespace"));

    private static bool HasSecondaryWithBuiltInCa(Topology topology)
    {
        var secondaries = topology.Datacenters.SelectMany(d => d.Servers).Where(s => s.Mesh.IsOn && !s.Acl.IsInPrimary);
        return secondaries.Any(server => server.Config.Map("connect").Text("ca_provider") is null or "consul");
    }
}
