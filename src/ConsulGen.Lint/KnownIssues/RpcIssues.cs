using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;
using static ConsulGen.Lint.IssueConditions;

namespace ConsulGen.Lint;

/// <summary>Bugs of RPC, Raft, and clusters with several releases.</summary>
internal static class RpcIssues
{
    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.1.0",
            "1.2.1",
            "`watches` with `ports.http` off",
            (a, _) => a.Watches.Any() && a.Ports.Http.IsOff,
            "Watches don't run on agents that have only HTTPS.",
            "CHANGELOG 1.2.0 and 1.2.1 (4076, 4358)"
        ),
        new(
            "1.1.0+ent",
            "1.8.13, 1.9.7",
            "Enterprise clients, while servers run 1.10.0 or later",
            (a, d) => a is { IsServer: false, Version.IsEnterprise: true } && HasServerFrom(d, "1.10.0"),
            "Clients can't get their license from servers that run Consul 1.10.0 or later.",
            "CHANGELOG 1.9.7 (10432)",
            workaround: "Upgrade the clients to their newest patch release before you upgrade the servers."
        ),
        new(
            "1.1.0+ent",
            "1.10.10, 1.11.5",
            "a server with `read_replica`",
            (a, _) => a.IsServer && Voters.IsMarked(a.Config),
            "A read replica can start an election or a new cluster, which keeps the other servers from electing a "
                + "leader.",
            "CHANGELOG 1.10.7 and 1.10.10 (11958, 12496)"
        ),
        new(
            "1.2.0",
            "1.3.0",
            "`watches` with `ports.https`, and CONSUL_TLS_SERVER_NAME in the agent's environment",
            (a, _) => a.Watches.Any() && a.Ports.Https.IsOpen && SetsServerName(a),
            "Watches ignore CONSUL_TLS_SERVER_NAME, and fail unless the agent's certificate contains its IP address.",
            "CHANGELOG 1.3.0 (4727); issue 4718; agent/config/runtime.go of 1.2.2 and 1.3.0",
            workaround: "Add 127.0.0.1 and the address of the HTTPS port to the certificate."
        ),
        new(
            "1.3.0",
            "1.3.1",
            "servers, while clients are older",
            (a, d) => a.IsServer && HasClientBefore(d, "1.3.0"),
            "Servers ignore the tag filter in catalog queries from clients that run Consul 1.2.3 or earlier.",
            GeneralIssues.Docs + " (4944)",
            needsOlderClients: true
        ),
        new(
            "1.6.3",
            "1.7.1",
            "a service of Vault or Nomad, without `limits.http_max_conns_per_client`",
            (a, _) =>
                a.Config.At("limits", "http_max_conns_per_client") is null
                && Catalog.ListDefinitions(a).Any(s => s.Text("name") is "vault" or "nomad" or "nomad-client"),
            "Agents accept only 100 HTTP connections from one address. Vault needs more and seals itself, and Nomad's "
                + "templates fail.",
            GeneralIssues.Docs + "; issues 7284 and 7668",
            workaround: "Set `limits.http_max_conns_per_client` to 200 or more."
        ),
        new(
            "1.7.0",
            "1.7.2",
            "servers, while clients are older than 1.7.0",
            (a, d) => a.IsServer && HasClientBefore(d, "1.7.0"),
            "Clients that run Consul 1.6 or earlier can't read or renew sessions.",
            GeneralIssues.Docs + " (7395)",
            needsOlderClients: true
        ),
        new(
            "1.8.0",
            "1.21.2",
            "several servers with IPv6 addresses and without `retry_join_wan`",
            (a, d) =>
                a.IsServer
                && d.Servers.Length > 1
                && a.Ports.SerfWan.IsOpen
                && !DefinitionKeys.IsSet(a.Config, "retry_join_wan")
                && AdvertisesIPv6(a),
            "Servers with IPv6 addresses don't join the WAN through other servers of their datacenter, and keep "
                + "logging \"Failed to resolve\".",
            "CHANGELOG 1.21.2 (22226); agent/consul/server.go",
            workaround: "Set `retry_join_wan` on all servers. Or, if you have only one datacenter, set "
                + "`ports.serf_wan: -1`."
        ),
        new(
            "1.9.0",
            "1.9.2",
            "`use_streaming_backend` without `verify_outgoing`, where servers have a CA",
            (a, d) =>
                a.Streaming.UsesStreaming
                && a.Tls.VerifyOutgoing(TlsSettings.Rpc) is null
                && !a.Tls.GetsCertificate
                && d.Servers.Any(s => s.Tls.HasCa(TlsSettings.Rpc)),
            "Health queries that use streaming fail if servers have a CA, but `verify_outgoing` is off.",
            "CHANGELOG 1.9.2 (9512); issue 9474; agent/grpc/client.go",
            workaround: NoStreaming
        ),
        new(
            "1.9.0",
            "1.9.5",
            "`use_streaming_backend`",
            (a, _) => a.Streaming.UsesStreaming,
            "Streaming connections to servers break every 20 minutes. Health queries then fail or return old data.",
            "CHANGELOG 1.9.4 and 1.9.5 (9772, 9979)",
            workaround: NoStreaming
        ),
        new(
            "1.9.0",
            "1.10.2",
            "streaming, where a datacenter is federated over mesh gateways",
            (a, d) => a.Streaming.UsesStreaming && IsFederatedOverGateways(d),
            "Streaming fails across mesh gateways, so queries to other datacenters fail.",
            "CHANGELOG 1.10.1, known issues, and 1.10.2 (10838)",
            workaround: NoStreaming
        ),
        new(
            "1.9.0+ent",
            "1.9.6",
            "Enterprise servers with `autopilot.redundancy_zone_tag`",
            (a, _) => a.IsServer && a.Config.Map("autopilot").Text("redundancy_zone_tag") is { Length: > 0 },
            "After the leader fails, the new leader can demote a server that should stay a voter.",
            "CHANGELOG 1.9.6 (10306)"
        ),
        new(
            "1.9.0",
            "1.10.0",
            "`use_streaming_backend`",
            (a, _) => a.Streaming.UsesStreaming,
            "Health queries that use streaming ignore filters for tags and node metadata, and treat service names as "
                + "case-sensitive.",
            "CHANGELOG 1.10.0 (9703)",
            workaround: NoStreaming
        ),
        new(
            "1.9.0",
            "1.13.8, 1.14.7, 1.15.3",
            "servers with streaming and another address in `advertise_addr_wan`",
            (a, _) => a.IsServer && a.Streaming.UsesStreaming && HasOwnWanAddress(a),
            "Servers can call the servers of their own datacenter at `advertise_addr_wan` for gRPC. If that address is "
                + "unreachable from inside, they log \"addrConn.createTransport failed\", and blocking health queries "
                + "fail.",
            "CHANGELOG 1.15.3 (17270); run with 1.10.11, which always fails, and 1.18.2",
            workaround: "Let servers reach the WAN addresses of their own datacenter, or set `use_streaming_backend: "
                + "false` on servers."
        ),
        new(
            "1.10.0+ent",
            "1.10.5",
            "Enterprise agents, while servers run 1.11.0 or later",
            (a, d) => a.Version.IsEnterprise && HasServerFrom(d, "1.11.0"),
            "Agents remove the health checks of servers from the catalog, if these servers run Consul 1.11.0 or later.",
            "CHANGELOG 1.10.5 (11700)",
            workaround: "Upgrade all agents to the newest 1.10 release first."
        ),
        new(
            "1.11.9, 1.12.1",
            "1.11.11, 1.12.6, 1.13.3",
            "clients that don't raise `performance.rpc_hold_timeout`, in several datacenters",
            (a, _) =>
                !a.IsServer && GoDuration.Seconds(a.Config.Map("performance").Text("rpc_hold_timeout") ?? "7s") <= 7,
            "Clients abort requests after 7 seconds, such as large queries to other datacenters.",
            "CHANGELOG 1.12.6 (14965); github.com/hashicorp/consul issue 14732",
            affectsCluster: IsFederated,
            workaround: "Raise `performance.rpc_hold_timeout` on clients."
        ),
        new(
            "1.11.11, 1.12.6, 1.13.3",
            "1.12.7, 1.13.4, 1.14.2",
            "clients",
            (a, _) => !a.IsServer,
            "Blocking queries with a short wait time can fail on clients with \"i/o deadline reached\".",
            "CHANGELOG 1.14.2 (15541); agent/pool/pool.go, changed by 14965"
        ),
        new(
            "1.12.1",
            "1.12.5, 1.13.2",
            "clients",
            (a, _) => !a.IsServer,
            "Long blocking queries through clients can end with \"i/o deadline reached\".",
            "CHANGELOG 1.12.5 and 1.13.2 (14233)"
        ),
        new(
            "1.15.0",
            "1.15.2",
            "`raft_logstore.backend` wal",
            (a, _) => a.IsServer && RaftStore.UsedBy(a) == "wal",
            "Servers with the WAL log store crash when you restore a snapshot.",
            "CHANGELOG 1.15.2 (16647); github.com/hashicorp/consul issue 16647",
            workaround: "Set `raft_logstore.backend: boltdb`."
        ),
    ];

    private const string NoStreaming = "Set `use_streaming_backend: false`.";

    private static bool SetsServerName(Agent agent) => AgentVariable.Find(agent, "CONSUL_TLS_SERVER_NAME") is not null;

    private static bool HasClientBefore(Datacenter datacenter, string release) =>
        ConsulVersion.Parse(release) is { } first
        && datacenter.Clients.Any(c => c.Install.IsPinned && c.Version < first);

    private static bool IsFederatedOverGateways(Datacenter datacenter) =>
        datacenter.Servers.Any(s => s.Mesh.FederatesThroughGateways);

    private static bool HasServerFrom(Datacenter datacenter, string release) =>
        ConsulVersion.Parse(release) is { } first
        && datacenter.Servers.Any(s => s.Install.IsPinned && s.Version >= first);
}
