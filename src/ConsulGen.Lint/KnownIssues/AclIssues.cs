using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;
using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of ACLs and audit logs.</summary>
internal static class AclIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.1.0",
            "1.21.18+ent, 1.22.12+ent, 2.0.4",
            "servers with ACLs",
            (a, _) => a.IsServer && a.Acl.IsOn,
            "A token with node:write for one node can delete another node from the catalog, and take over its identity "
                + "(CVE-2026-87090).",
            "advisory HCSEC-2026-34",
            needsAttacker: true
        ),
        new(
            "1.1.0",
            "1.2.2",
            "servers with ACLs that allow by default",
            (a, _) => a.IsServer && a.Acl is { IsOn: true, DeniesByDefault: false },
            "Consul ignores ACL rules that deny changes to gossip keys or operator settings.",
            "CHANGELOG 1.2.2 (4378)",
            workaround: "Set the default policy to `deny`."
        ),
        new(
            "1.1.0",
            "1.21.19+ent, 2.1.0",
            "agents with ACLs whose API listens on the network",
            (a, _) =>
                a.Acl.IsOn && (Listening.IsOpen(a, "http") || Listening.IsOpen(a, "https") || a.Site is not null),
            "Anyone who can reach the HTTP API can exhaust the agent's memory, without an ACL token "
                + "(CVE-2026-105626).",
            "read in the CVE record; the release notes 2.1.0 list the fix only for Enterprise",
            needsAttacker: true
        ),
        new(
            "1.1.0",
            "1.21.19+ent, 2.1.0",
            "servers with ACLs",
            (a, _) => a.IsServer && a.Acl.IsOn,
            "A token for one service can change the health checks of another service (CVE-2026-115804).",
            "read in the CVE record; the release notes 2.1.0 list the fix only for Enterprise",
            needsAttacker: true
        ),
        new(
            "1.2.0",
            "1.11.9, 1.12.5, 1.13.2",
            "servers with ACLs and the mesh",
            (a, _) => a.IsServer && a.Acl.IsOn && a.Mesh.IsOn,
            "A token with service:write for one service can get a mesh certificate for other services "
                + "(CVE-2022-40716).",
            "CHANGELOG 1.13.2 (14579)",
            needsAttacker: true
        ),
        new(
            "1.4.0",
            "1.4.3",
            "servers that replicate tokens",
            (a, _) => a.IsServer && a.Acl.ReplicatesTokens,
            "Replicated tokens can get the rights of other tokens (CVE-2019-8336).",
            "CHANGELOG 1.4.3",
            needsAttacker: true
        ),
        new(
            "1.4.0",
            "1.4.5, 1.5.1",
            "servers with ACLs",
            (a, _) => a.IsServer && a.Acl.IsOn,
            "A token that can write one KV prefix can delete keys of other prefixes (CVE-2019-12291).",
            "CHANGELOG 1.4.5 and 1.5.1 (5888)",
            needsAttacker: true
        ),
        new(
            "1.4.0",
            "1.6.6, 1.7.4",
            "ACLs whose primary is another datacenter, without token replication",
            (a, _) => a.Acl is { IsOn: true, IsInPrimary: false, ReplicatesTokens: false },
            "Tokens that are valid only in the primary datacenter are accepted here too (CVE-2020-13170).",
            "CHANGELOG 1.7.4 (8068)",
            needsAttacker: true
        ),
        new(
            "1.4.0",
            "1.6.6, 1.7.4",
            "servers of the primary datacenter with ACLs, while other servers are older than 1.4.0",
            (a, _) => a.IsServer && a.Acl is { IsOn: true, IsInPrimary: true },
            "Datacenters that still run Consul 1.3 or earlier deny management tokens some operations, such as "
                + "snapshots.",
            "CHANGELOG 1.7.4 (7908)",
            affectsCluster: t =>
                IsFederated(t) && t.Datacenters.Any(d => d.Servers.Any(s => !s.Version.Has(Feature.AclStanza))),
            workaround: "Upgrade these datacenters soon after the primary one."
        ),
        new(
            "1.4.0",
            "1.4.1",
            "servers with ACLs whose primary is another datacenter",
            (a, _) => a.IsServer && a.Acl.IsOn && !a.Acl.IsInPrimary,
            "In a secondary datacenter, requests with a valid token can be denied if they arrive at the same time. DNS "
                + "lookups then fail now and then.",
            "CHANGELOG 1.4.1 (5219)"
        ),
        new(
            "1.4.0",
            "1.21.20+ent, 2.1.1",
            "servers with ACLs",
            (a, _) => a.IsServer && a.Acl.IsOn,
            "A malformed transaction can make a server unavailable (CVE-2026-135265).",
            "read in the CVE record",
            needsAttacker: true
        ),
        new(
            "1.4.1",
            "1.6.3",
            "agents with ACLs",
            (a, _) => a.Acl.IsOn,
            "Anyone can read the health of an agent's services without an ACL token (CVE-2020-7955).",
            "CHANGELOG 1.6.3 (7160); advisory GHSA-r9w6-rhh9-7v53",
            needsAttacker: true
        ),
        new(
            "1.4.1",
            "1.8.15, 1.9.9, 1.10.2",
            "servers with ACLs and the mesh",
            (a, _) => a.IsServer && a.Acl.IsOn && a.Mesh.IsOn,
            "A token with service:write for one service can register a proxy for another service, and receive that "
                + "service's traffic (CVE-2021-38698).",
            "CHANGELOG 1.10.2; advisory GHSA-6hw5-6gcx-phmw",
            needsAttacker: true
        ),
        new(
            "1.4.4",
            "1.13.0",
            "`acl.down_policy: allow`",
            (a, _) =>
                a.Acl.IsOn && (a.Config.Map("acl").Text("down_policy") ?? a.Config.Text("acl_down_policy")) == "allow",
            "While agents can't resolve a token, they can answer \"ACL not found\" instead of applying `down_policy`.",
            "CHANGELOG 1.13.0 (12885); agent/consul/acl.go"
        ),
        new(
            "1.7.0+ent",
            "1.7.9, 1.8.5",
            "Enterprise servers whose primary is another datacenter",
            (a, _) => a is { IsServer: true, Version.IsEnterprise: true } && !a.Acl.IsInPrimary,
            "A configuration entry can make the servers write to Raft in an endless loop (CVE-2020-25201).",
            "CHANGELOG 1.8.5 (9024)",
            needsAttacker: true
        ),
        new(
            "1.7.0+ent",
            "1.8.17, 1.9.11, 1.10.4",
            "Enterprise servers with ACLs",
            (a, _) => a is { IsServer: true, Version.IsEnterprise: true, Acl.IsOn: true },
            "A token with operator:write can get more rights by editing a namespace (CVE-2021-41805).",
            "CHANGELOG 1.10.4",
            needsAttacker: true
        ),
        new(
            "1.8.0+ent",
            "1.8.10, 1.9.5",
            "Enterprise with `audit.enabled`",
            (a, _) => a.Config.Map("audit").Flag("enabled") is true,
            "Some requests are missing from the audit log (CVE-2021-28156).",
            "CHANGELOG 1.8.10 and 1.9.5",
            needsAttacker: true
        ),
        new(
            "1.8.0+ent",
            "1.13.8, 1.14.6, 1.15.2",
            "Enterprise with `audit.enabled`",
            (a, _) => a.Config.Map("audit").Flag("enabled") is true,
            "With the audit log on, `consul monitor` gets its lines late or fails with \"Streaming not supported\".",
            "CHANGELOG 1.15.2 (16700), which names no first release"
        ),
        new(
            "1.8.1",
            "1.11.9, 1.12.5, 1.13.2",
            "servers with `auto_config.authorization.enabled`",
            (a, _) => a.IsServer && a.Automatic.SendsConfiguration,
            "A client with a valid JWT can get the configuration of another node (CVE-2021-41803).",
            "CHANGELOG 1.13.2; advisory GHSA-hr3v-8cp3-68rf",
            needsAttacker: true
        ),
        new(
            "1.8.11, 1.9.6, 1.10.0",
            "1.8.15, 1.9.9, 1.10.2",
            "ACLs that deny by default, and services with a proxy but without `token`",
            (a, d) =>
                a.Acl.IsOn
                && (a.Acl.DeniesByDefault || d.Servers.Any(s => s.Acl.DeniesByDefault))
                && AgentDefinitions
                    .FromAgent(a)
                    .Services.Any(s => DefinitionKeys.HasProxy(s) && !DefinitionKeys.IsSet(s, "token")),
            "Proxies of services without their own token get no configuration, because the agent doesn't use its "
                + "default token for them.",
            "CHANGELOG 1.10.2 (10824); agent/local/state.go, changed by 10188",
            workaround: "Set `token` on these services."
        ),
        new(
            "1.9.0",
            "1.9.17, 1.10.10, 1.11.5",
            "servers with ACLs whose primary is another datacenter",
            (a, _) => a.IsServer && a.Acl is { IsOn: true, IsInPrimary: false },
            "ACL replication can stop without an error if a server of a secondary datacenter loses the leadership and "
                + "soon gets it back.",
            "CHANGELOG 1.11.5 (12565); lib/routine/routine.go",
            workaround: "Restart the leader of the secondary datacenter."
        ),
        new(
            "1.9.0",
            "1.10.3",
            "streaming, with ACLs in several datacenters",
            (a, _) => a.Acl.IsOn && a.Streaming.UsesStreaming,
            "Streaming health queries to another datacenter fail with \"ACL not found\" if their token is local.",
            "CHANGELOG 1.10.3 (11099)",
            affectsCluster: IsFederated,
            workaround: "Use global tokens, or set `use_streaming_backend: false`."
        ),
        new(
            "1.13.0",
            "1.14.0",
            "servers with ACLs and `peering.enabled`",
            (a, _) => a.IsServer && a.Acl.IsOn && a.Config.Map("peering").Flag("enabled") is true,
            "Tokens without rights can list the nodes and services of peered clusters (CVE-2022-3920).",
            "CHANGELOG 1.14.0 (15356)",
            needsAttacker: true
        ),
        new(
            "1.13.0",
            "1.21.20+ent, 2.1.1",
            "servers with ACLs",
            (a, _) => a.IsServer && a.Acl.IsOn,
            "A token can use a transaction to change data for which it lacks the right (CVE-2026-135251).",
            "read in the CVE record",
            needsAttacker: true
        ),
        new(
            "1.15.0",
            "1.15.3",
            "servers with ACLs whose primary is another datacenter",
            (a, _) => a.IsServer && a.Acl is { IsOn: true, IsInPrimary: false },
            "A secondary datacenter can create its own anonymous token. It then denies anonymous requests that the "
                + "primary datacenter allows.",
            "CHANGELOG 1.15.3 (17231); agent/consul/acl_server.go of 1.15.2 and 1.15.3"
        ),
        new(
            "1.15.0",
            "1.15.3",
            "servers with ACLs and the mesh",
            (a, _) => a.IsServer && a.Acl.IsOn && a.Mesh.IsOn,
            "A token with service:write for one service can change the proxies of the services that call it "
                + "(CVE-2023-2816).",
            "CHANGELOG 1.15.3 (17415)",
            needsAttacker: true
        ),
        new(
            "1.17.0",
            "1.21.19+ent, 2.1.0",
            "agents with ACLs and services in the mesh",
            (a, _) => a.Acl.IsOn && a.Mesh.HasServices,
            "Anyone who can reach the agent's API can get a mesh certificate from its cache, without an ACL token "
                + "(CVE-2026-105765).",
            "read in the CVE record and in the release notes 2.1.0, which list the fix only for Enterprise",
            needsAttacker: true
        ),
        new(
            "1.17.0",
            "1.21.20+ent, 2.1.1",
            "`http_config.block_endpoints`",
            (a, _) => DefinitionKeys.IsSet(a.Config.Map("http_config"), "block_endpoints"),
            "Callers of the resource API can bypass `block_endpoints` (CVE-2026-135255).",
            "read in the CVE record",
            needsAttacker: true
        ),
        new(
            "1.19.1",
            "1.21.17+ent, 1.22.11+ent, 2.0.3",
            "servers with ACLs",
            (a, _) => a.IsServer && a.Acl.IsOn,
            "A token without session:write can delete sessions in a transaction, and so release locks "
                + "(CVE-2026-19016).",
            "read in the CVE record",
            needsAttacker: true
        ),
        new(
            "1.21.0",
            "1.21.18+ent, 1.22.12+ent, 2.0.4",
            "servers with ACLs",
            (a, _) => a.IsServer && a.Acl.IsOn,
            "Any client that can open an RPC connection can exhaust a server's memory, without an ACL token "
                + "(CVE-2026-87106).",
            "advisory HCSEC-2026-35",
            needsAttacker: true
        ),
        new(
            "1.21.0",
            "1.21.18+ent, 1.22.12+ent, 2.0.4",
            "servers with ACLs, and peering",
            (a, _) => a.IsServer && a.Acl.IsOn,
            "A token with service:write or node:write can delete what the catalog has imported from peers "
                + "(CVE-2026-87107).",
            "read in the CVE record and in the release notes 2.0.4",
            affectsCluster: UsesPeering,
            needsAttacker: true
        ),
    ];
}
