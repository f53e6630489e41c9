using System.Collections.Frozen;

namespace ConsulGen.Core;

/// <summary>
/// Names that rules and risks had before 0.1.0. Inventories, comments, baselines and options may still use them.
/// </summary>
public static class RenamedRules
{
    private static readonly FrozenDictionary<string, string> Names = new Dictionary<string, string>
    {
        ["acl-policy-word"] = "unknown-acl-policy",
        ["address-form"] = "invalid-address",
        ["alt-domain-clash"] = "alt-domain-conflict",
        ["auto-encrypt-withdrawn"] = "auto-encrypt-removed",
        ["backup-in-data-folder"] = "backup-in-data-directory",
        ["binary-of-agent-user"] = "binary-writable-by-agent",
        ["ca-provider-word"] = "unknown-ca-provider",
        ["caller-certificates-switched"] = "client-certificates-changed",
        ["check-target-form"] = "invalid-check-target",
        ["checks-begin-critical"] = "checks-start-critical",
        ["cidr-form"] = "invalid-cidr",
        ["config-entries-disagree"] = "config-entry-conflict",
        ["config-entry-form"] = "invalid-config-entry",
        ["contradicted-datacenter"] = "datacenter-conflict",
        ["contradicted-federation"] = "federation-conflict",
        ["contradicted-role"] = "role-conflict",
        ["data-folder-moved"] = "data-directory-moved",
        ["data-in-config-folder"] = "data-in-config-directory",
        ["data-in-temporary-folder"] = "data-in-temporary-directory",
        ["definition-form"] = "invalid-definition",
        ["file-in-system-folder"] = "file-in-system-directory",
        ["file-of-root"] = "file-unreadable-by-agent",
        ["folder-of-system"] = "agent-uses-system-directory",
        ["given-tokens-stay"] = "persisted-tokens-override-files",
        ["gossip-encryption-switched"] = "gossip-encryption-changed",
        ["gossip-key-form"] = "invalid-gossip-key",
        ["grpc-tls-crossing"] = "grpc-tls-changed",
        ["ip-san-form"] = "invalid-ip-san",
        ["join-entry-form"] = "invalid-join-address",
        ["joins-reach-no-survivor"] = "retry-join-servers-removed",
        ["log-level-word"] = "unknown-log-level",
        ["management-token-form"] = "invalid-management-token",
        ["mesh-withdrawn"] = "mesh-removed",
        ["metrics-sink-form"] = "invalid-metrics-address",
        ["name-form"] = "invalid-name",
        ["node-id-form"] = "invalid-node-id",
        ["not-where-advertised"] = "advertise-address-not-bound",
        ["override-form"] = "invalid-override",
        ["own-file"] = "invalid-custom-file",
        ["path-form"] = "invalid-path",
        ["policy-of-client-differs"] = "default-policy-differs",
        ["prefix-filter-form"] = "invalid-prefix-filter",
        ["primary-datacenter-form"] = "invalid-primary-datacenter",
        ["primary-out-of-reach"] = "primary-unreachable",
        ["recursor-form"] = "invalid-recursor",
        ["recursor-is-itself"] = "recursor-loop",
        ["retry-join-reaches-nobody"] = "retry-join-unreachable",
        ["root-file-of-agent-user"] = "root-file-writable-by-agent",
        ["script-wants-root"] = "script-needs-root",
        ["secret-source"] = "invalid-secret-source",
        ["server-off-the-wan"] = "server-not-in-wan",
        ["servers-replaced"] = "servers-changed",
        ["service-out-of-reach"] = "service-unreachable",
        ["setting-for-nobody"] = "unused-setting",
        ["sidecar-ports-used-up"] = "too-many-sidecars",
        ["socket-mode-form"] = "invalid-socket-mode",
        ["steps-cut-off"] = "no-safe-order",
        ["tls-switched"] = "tls-changed",
        ["tls-version-word"] = "unknown-tls-version",
        ["tokens-not-kept"] = "tokens-lost-at-restart",
        ["tokens-withdrawn"] = "tokens-removed",
        ["too-many-servers-replaced"] = "too-many-servers-removed",
        ["trait-circle"] = "trait-cycle",
        ["ui-setting-form"] = "invalid-ui-setting",
        ["watch-form"] = "invalid-watch",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <returns>The present name of a rule, which can be the same.</returns>
    public static string Current(string name) => Names.GetValueOrDefault(name, name);
}
