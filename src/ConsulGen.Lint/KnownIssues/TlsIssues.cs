using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Bugs of TLS between agents, and of automatic certificates.</summary>
internal static class TlsIssues
{
    private const string Incoming = "verify_incoming";

    public static readonly ImmutableArray<KnownIssue> Rows =
    [
        new(
            "1.1.0",
            "1.4.1",
            "`verify_server_hostname` without `verify_outgoing`",
            (a, _) => a.Config.Flag("verify_server_hostname") is true && a.Config.Flag("verify_outgoing") is not true,
            "`verify_server_hostname` alone doesn't turn on TLS: agents connect without encryption.",
            "CHANGELOG 1.4.1 (5069); run with 1.1.0",
            workaround: "Set `verify_outgoing: true`."
        ),
        new(
            "1.1.0",
            "1.8.15, 1.9.9, 1.10.2",
            "servers with `verify_server_hostname`",
            (a, _) => a.IsServer && a.Tls.VerifyServerHostname is not null,
            "Any client with a certificate can act as a server in Raft, even with `verify_server_hostname` "
                + "(CVE-2021-37219).",
            "CHANGELOG 1.8.15, 1.9.9 and 1.10.2",
            needsAttacker: true
        ),
        new(
            "1.1.0",
            "1.4.4",
            "`server_name` with `verify_outgoing`",
            (a, _) => a.Config.Text("server_name") is { Length: > 0 } && a.Config.Flag("verify_outgoing") is true,
            "An agent rejects every server whose certificate doesn't match the agent's own `server_name`.",
            "CHANGELOG 1.4.4 (5394); tlsutil/config.go",
            workaround: "Remove `server_name`."
        ),
        new(
            "1.3.0",
            "1.4.3",
            "`ports.grpc` and a certificate, without `ports.https`",
            (a, _) => a.Ports.Grpc.IsOpen && a.Ports.Https.IsOff && a.Tls.HasCertificate(TlsSettings.Grpc),
            "gRPC uses TLS even if HTTPS is off, but Envoy connects without TLS and fails.",
            "CHANGELOG 1.4.3 (5287)"
        ),
        new(
            "1.3.0",
            "1.8.4",
            "`ca_path` without `ca_file`, with gRPC that speaks TLS",
            (a, _) =>
                DefinitionKeys.IsSet(a.Config, "ca_path")
                && !DefinitionKeys.IsSet(a.Config, "ca_file")
                && HasGrpcWithTls(a),
            "`consul connect envoy` ignores `-ca-path` and CONSUL_CAPATH, so Envoy gets no CA for the agent's gRPC "
                + "port.",
            "CHANGELOG 1.8.4 (8606)",
            workaround: "Start it with `-ca-file`."
        ),
        new(
            "1.4.3",
            "1.4.4",
            "`verify_server_hostname`",
            (a, _) => a.Tls.VerifyServerHostname is not null,
            "Agents ignore `verify_server_hostname`, and don't check the names of servers (CVE-2019-9764).",
            "CHANGELOG 1.4.4 (5519)",
            needsAttacker: true
        ),
        new(
            "1.5.2",
            "1.5.3",
            "`auto_encrypt.tls` with a cloud in `retry_join`",
            (a, _) => IsAutoEncryptClient(a) && JoinsOverCloud(a),
            "Clients with `auto_encrypt` can't find servers through cloud auto-join.",
            "CHANGELOG 1.5.3 (6205)"
        ),
        new(
            "1.5.2",
            "1.5.3",
            "`auto_encrypt.tls` without a port in `retry_join`",
            (a, _) => IsAutoEncryptClient(a) && AllJoinEntries(a, e => e.Port is null),
            "Clients with `auto_encrypt` get no certificate, because their join addresses have no port.",
            "CHANGELOG 1.5.3 (6205); issue 6098",
            workaround: "Add the servers' gossip port, by default `:8301`, to each address in `retry_join`."
        ),
        new(
            "1.5.2",
            "1.8.1",
            "`auto_encrypt.tls` with ACLs",
            (a, _) => IsAutoEncryptClient(a) && a.Acl.IsOn,
            "Clients with `auto_encrypt` renew their certificate with the agent token that they started with. If you "
                + "replace that token, the certificate expires.",
            "CHANGELOG 1.8.1 (8311)",
            workaround: "Restart the clients before you delete their old token."
        ),
        new(
            "1.5.3",
            "1.6.0",
            "`auto_encrypt.tls` with ports in `retry_join`",
            (a, _) => IsAutoEncryptClient(a) && AllJoinEntries(a, e => e.Port is not null),
            "Clients with `auto_encrypt` get no certificate, because they ask for it on the port in `retry_join`.",
            "CHANGELOG 1.6.0 (6287); agent/consul/auto_encrypt.go, changed by 6205",
            workaround: "If the servers use the default ports, remove the ports from `retry_join`."
        ),
        new(
            "1.5.2",
            "1.6.0",
            "`auto_encrypt.tls` where servers have another `ports.server`",
            (a, d) => IsAutoEncryptClient(a) && d.Servers.Any(s => s.Ports.Server.Number is not 8300),
            "Clients with `auto_encrypt` only try port 8300 of the servers.",
            "CHANGELOG 1.6.0 (6287)"
        ),
        new(
            "1.6.0",
            "1.6.1",
            "`auto_encrypt.tls`",
            (a, _) => IsAutoEncryptClient(a),
            "Clients with `auto_encrypt` don't start.",
            "CHANGELOG 1.6.0, known issues (6391)"
        ),
        new(
            "1.8.0",
            "1.8.1",
            "`verify_outgoing` without a certificate",
            (a, _) => a.Tls.VerifyOutgoing(TlsSettings.Rpc) is not null && !a.Tls.HasCertificate(TlsSettings.Rpc),
            "Agents with `verify_outgoing` and no certificate can crash.",
            "CHANGELOG 1.8.1 (8211)"
        ),
        new(
            "1.8.15, 1.9.9, 1.10.2",
            "1.8.16, 1.9.10, 1.10.3",
            "servers with `verify_server_hostname` and `verify_incoming`",
            (a, _) => IsStrictServer(a) && VerifiesIncomingRpc(a),
            "Servers can't replicate if an intermediate CA signed their certificates and is missing in the CA files.",
            "CHANGELOG 1.10.2, known issues (10964)"
        ),
        new(
            "1.8.15, 1.9.9, 1.10.2",
            "1.8.17, 1.9.11, 1.10.4",
            "servers with `verify_server_hostname`, without `verify_incoming`",
            (a, _) => IsStrictServer(a) && !VerifiesIncomingRpc(a),
            "Servers reject each other's Raft connections if `verify_server_hostname` is on and `verify_incoming` is "
                + "off.",
            "CHANGELOG 1.10.4 (11255)",
            workaround: "Set `verify_incoming_rpc: true`."
        ),
        new(
            "1.12.0",
            "1.12.1",
            "`verify_incoming` at the top, with gRPC that speaks TLS",
            (a, _) => a.Config.Flag(Incoming) is true && HasGrpcWithTls(a),
            "Envoy can't connect, because `verify_incoming` also requires a client certificate for gRPC.",
            "CHANGELOG 1.12.1 (13118)",
            workaround: "Use `tls.defaults.verify_incoming: true` and `tls.grpc.verify_incoming: false` instead."
        ),
        new(
            "1.13.0",
            "1.13.2",
            "`cert_file` at the top, with `ports.https` and `ports.grpc`",
            (a, _) => a.Ports.Https.IsOpen && a.Ports.Grpc.IsOpen && DefinitionKeys.IsSet(a.Config, "cert_file"),
            "gRPC ignores the top-level `cert_file` and `key_file`, and runs without TLS. Consul 1.11 and earlier used "
                + "them.",
            "CHANGELOG 1.13.2 (14668)",
            workaround: "Set `tls.grpc.cert_file` and `tls.grpc.key_file`."
        ),
        new(
            "1.13.0",
            "1.13.2",
            "`auto_encrypt.tls` or `auto_config` with `ports.grpc`",
            (a, _) => a.Tls.GetsCertificate && a.Ports.Grpc.IsOpen,
            "With `auto_encrypt` or `auto_config`, gRPC requires TLS. Proxies connect without TLS, and fail.",
            GeneralIssues.Docs + " (14269)"
        ),
        new(
            "1.14.0",
            "1.14.1",
            "`ports.https` with `ports.grpc`",
            (a, _) => a.Ports.Https.IsOpen && a.Ports.Grpc.IsOpen,
            "If the API uses HTTPS, `consul connect envoy` wrongly uses TLS for the plaintext gRPC port.",
            GeneralIssues.Docs + " (15466)"
        ),
        new(
            "1.14.0",
            "1.14.4",
            "a socket in `addresses.grpc_tls`",
            (a, _) => a.Config.Map("addresses").Text("grpc_tls")?.StartsWith("unix:", StringComparison.Ordinal) is true,
            "Envoy can't use TLS on the Unix socket for gRPC.",
            "CHANGELOG 1.14.4 (15913)"
        ),
    ];

    private static bool IsAutoEncryptClient(Agent agent) => !agent.IsServer && agent.Automatic.RequestsCertificate;

    private static bool HasGrpcWithTls(Agent agent) => GrpcPorts.Find(agent).Values.Contains(true);

    private static bool JoinsOverCloud(Agent agent) =>
        agent.RetryJoin is { } list && list.Items.Any(i => i is ScalarValue entry && CloudJoin.IsCloudJoin(entry.Text));

    /// <summary>
    /// Whether each entry of <c>retry_join</c> matches. False if the list has an entry that only the host can resolve,
    /// such as cloud discovery.
    /// </summary>
    private static bool AllJoinEntries(Agent agent, Func<JoinEntry, bool> matches) =>
        agent.RetryJoin is { Items: [_, ..] items }
        && items.All(i => JoinEntry.Parse(i) is { } entry && matches(entry));

    private static bool IsStrictServer(Agent agent) =>
        agent.IsServer && agent.Tls.VerifyServerHostname is not null && agent.Tls.HasCertificate(TlsSettings.Rpc);

    private static bool VerifiesIncomingRpc(Agent agent) => agent.Tls.VerifyIncoming(TlsSettings.Rpc) is not null;
}
