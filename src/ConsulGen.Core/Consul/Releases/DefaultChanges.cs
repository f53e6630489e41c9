namespace ConsulGen.Core.Consul;

/// <summary>Defaults that changed, in the order of releases.</summary>
public static class DefaultChanges
{
    /// <summary>The default of a limit or a timeout in the versions that lack it.</summary>
    public const string NoLimit = "no limit";

    public static readonly ImmutableArray<DefaultChange> All =
    [
        new(
            "tls_min_version",
            "tls10",
            [(From("1.4.3"), "tls12")],
            "Agents reject clients that support only TLS 1.0 or 1.1.",
            "Upgrade these clients first, or set `tls_min_version: tls10`.",
            "CHANGELOG 1.4.3; agent/config/default.go of 1.4.2 and 1.4.4"
        ),
        new(
            "limits.http_max_conns_per_client",
            NoLimit,
            [(Feature.HttpConnectionLimit.Since, "100"), (Feature.HttpConnectionLimitOf200.Since, "200")],
            "The HTTP API rejects connections above this limit from one IP address. All users behind a proxy count as "
                + "one address.",
            "Set `limits.http_max_conns_per_client` to the highest number of connections that one address opens.",
            "CHANGELOG 1.6.3 and 1.7.1; agent/config/default.go of 1.6.5 and 1.10.11"
        ),
        new(
            "limits.rpc_max_conns_per_client",
            NoLimit,
            [(From("1.6.3"), "100")],
            "Servers reject RPC connections above this limit from one IP address. All agents behind a NAT count as one "
                + "address.",
            "Set `limits.rpc_max_conns_per_client` to the highest number of connections that one address opens.",
            "CHANGELOG 1.6.3; agent/config/default.go of 1.6.5"
        ),
        new(
            "verify_outgoing",
            "true if a CA is set",
            [(Feature.CallsPlainWithoutVerifyOutgoing.Since, "false")],
            "Agents connect to servers without TLS. Servers that require certificates reject them.",
            "Set `verify_outgoing: true`.",
            "tlsutil/config.go of 1.7.2 and 1.7.3; run with 1.1.0, 1.6.5, 1.7.14, 1.8.4 and 1.10.11"
        ),
        new(
            "enable_central_service_config",
            "false",
            [(From("1.9.0"), "true")],
            "Proxies start to apply the settings in `proxy-defaults` and `service-defaults`.",
            "Check these entries with `consul config list` first, or set `enable_central_service_config: false`.",
            "CHANGELOG 1.9.0"
        ),
        new(
            "use_streaming_backend",
            "false",
            [(Feature.StreamingByDefault.Since, "true")],
            "Agents stream service health from the servers, which must support it (`rpc.enable_streaming`).",
            "Keep `rpc.enable_streaming` on the servers, or set `use_streaming_backend: false`.",
            "CHANGELOG 1.10.0"
        ),
        new(
            "telemetry.disable_compat_1.9",
            "false",
            [(From("1.12.0"), "true")],
            "Metrics whose names begin with `consul.http` are removed. Metrics that begin with `consul.api` replace "
                + "them.",
            "Change dashboards and alerts to `consul.api` first.",
            "CHANGELOG 1.12.0; agent/config/builder.go of 1.10.11 and 1.12.5"
        ),
        new(
            "connect.enabled",
            "false",
            [(Feature.ConnectByDefault.Since, "true")],
            "Servers create a certificate authority for the service mesh, with private keys.",
            "Set `connect.enabled: false` if you don't use the mesh.",
            "CHANGELOG 1.14.0"
        ),
        new(
            "peering.enabled",
            "false",
            [(Feature.PeeringByDefault.Since, "true")],
            "Anyone with `peering:write` can connect this datacenter to another cluster.",
            "Set `peering.enabled: false` if you don't use peerings.",
            "CHANGELOG 1.14.0"
        ),
        new(
            "ports.grpc_tls",
            "-1",
            [(Feature.GrpcTlsPort.Since, "8503")],
            "Servers open another port, for gRPC with TLS.",
            "Open this port in the firewall if proxies need it. Otherwise, set `ports.grpc_tls: -1`.",
            "CHANGELOG 1.14.0"
        ),
        new(
            "raft_logstore.backend",
            "boltdb",
            [(Feature.WalByDefault.Since, "wal")],
            "New servers store Raft's log in the WAL format. Existing servers keep their `raft.db`.",
            "To use the same format on all servers, set `raft_logstore.backend: boltdb`.",
            "CHANGELOG 1.20.0; agent/config/builder.go"
        ),
        new(
            "services.proxy.local_service_address",
            "127.0.0.1",
            [(From("1.22.0"), "::1")],
            "If an agent binds to IPv6, its proxies connect to their service on ::1. Sidecars from configuration files "
                + "use ::1 after a reload, but 127.0.0.1 after a restart.",
            "Set `proxy.local_service_address` to the address on which the service listens.",
            "CHANGELOG 1.22.0; docs, release notes 1.22"
        ),
        new(
            "services.proxy.upstreams.local_bind_address",
            "127.0.0.1",
            [(From("1.22.0"), "::1")],
            "If an agent binds to IPv6, its proxies offer upstreams on ::1 instead of 127.0.0.1.",
            "Set `local_bind_address: 127.0.0.1` for each upstream, or let the services connect to ::1.",
            "CHANGELOG 1.22.0; agent/xds/listeners.go"
        ),
        new(
            "http_config.write_timeout",
            NoLimit,
            [(From("1.22.4"), "30s"), (From("1.18.21+ent, 1.21.11+ent, 1.22.5"), "15m")],
            "The HTTP API aborts responses that take longer, such as long blocking queries and `consul monitor`.",
            "Set `http_config.write_timeout` and `read_timeout` to more than the `wait` time of your longest blocking "
                + "query.",
            "agent/config/builder.go before 2.0.0; github.com/hashicorp/consul pull requests 22739 and 23272"
        ),
        new(
            "limits.grpc_max_conns_per_client",
            NoLimit,
            [(From("1.21.17+ent, 1.22.11+ent, 2.0.3"), "100")],
            "Agents reject gRPC connections above this limit from one IP address. All proxies behind a load balancer "
                + "count as one address.",
            "Set `limits.grpc_max_conns_per_client` to the highest number of connections that one address opens.",
            "release notes 2.0.3; advisory CVE-2026-15972"
        ),
        new(
            "tls.defaults.tls_ecdh_curves",
            "Go's default",
            [(From("2.1.0"), "X25519MLKEM768,X25519")],
            "With TLS 1.3 as minimum, agents use a key exchange that older clients and proxies don't support.",
            "To support these clients, set `tls.defaults.tls_ecdh_curves: X25519`.",
            "docs of 2.1, tls configuration reference"
        ),
        new(
            "limits.http_max_request_body_size",
            NoLimit,
            [(From("2.1.0"), "524288")],
            "The HTTP API rejects larger requests with status 413, such as a large configuration entry.",
            "Set `limits.http_max_request_body_size` to the size of your largest request, in bytes.",
            "agent/http.go of 2.1.0"
        ),
    ];

    private static FirstReleases From(string releases) => FirstReleases.Parse(releases);
}

/// <summary>A default that later Consul releases change, so that an upgrade changes a key that nobody sets.</summary>
/// <param name="Key">Path below <c>agent</c>.</param>
/// <param name="First">The default before the first change, in YAML or in words.</param>
/// <param name="Consequence">One or two sentences.</param>
/// <param name="Help">How to keep the old behavior, or what to do before the upgrade.</param>
public sealed record DefaultChange(
    string Key,
    string First,
    ImmutableArray<(FirstReleases Since, string Value)> Later,
    string Consequence,
    string Help,
    string Source
)
{
    /// <summary>The parts of <see cref="Key"/>. A part can contain a dot.</summary>
    public ImmutableArray<string> Names { get; } = AgentKeys.Instance.Find(Key)?.Names ?? [.. Key.Split('.')];

    /// <summary>The default in a release.</summary>
    public string In(ConsulVersion version)
    {
        var value = First;
        foreach (var (since, later) in Later)
            if (since.Include(version))
                value = later;
        return value;
    }
}
