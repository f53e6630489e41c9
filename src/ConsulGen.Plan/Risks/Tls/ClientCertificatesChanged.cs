using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// The HTTPS API and gRPC, which people, programs and Envoy call. See <see cref="TlsChanged"/> for connections between
/// agents. <c>tls.defaults.verify_incoming</c> applies to gRPC, the older <c>verify_incoming</c> doesn't: Consul's
/// documentation "agent configuration, tls". <c>consul connect envoy</c> starts Envoy without a client certificate.
/// </summary>
internal sealed class ClientCertificatesChanged : DatacenterRisk
{
    private static readonly ImmutableArray<string> Keys =
    [
        "tls.grpc.verify_incoming",
        "tls.https.verify_incoming",
        "tls.defaults.verify_incoming",
        "verify_incoming_https",
        "verify_incoming",
        "tls",
    ];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        Check(datacenter, TlsSettings.Grpc, report);
        Check(datacenter, TlsSettings.Https, report);
    }

    private static void Check(DatacenterChange datacenter, string side, Report report)
    {
        var listening = datacenter
            .Agents.Where(agent => !agent.IsSame)
            .FindKept((old, next) => Listens(old, side) && Listens(next, side));
        var isGrpc = side == TlsSettings.Grpc;
        var name = isGrpc ? "The gRPC port" : "The HTTPS API";
        var consequence = isGrpc
            ? "Envoy has none, so sidecars and gateways get no configuration."
            : "Browsers, scripts and the `consul` command fail without one.";
        var stricter = listening.FindAll(a => !VerifiesIncoming(a.Old, side) && VerifiesIncoming(a.New, side));
        if (stricter.Count > 0)
            report(
                isGrpc && stricter.Exists(a => ServesEnvoy(a.New)) ? Severity.Error : Severity.Warning,
                stricter[0].SpanOf([.. Keys]),
                $"{name} of {AgentCount.Describe(stricter, "agent")} in {datacenter.Name} will require client "
                    + $"certificates. {consequence}",
                isGrpc
                    ? "Set `agent.tls.grpc.verify_incoming: false`."
                    : "First give every caller a certificate (`CONSUL_CLIENT_CERT` and `CONSUL_CLIENT_KEY`). Or set "
                        + "`tls.https.verify_incoming: false`.",
                stricter.Select(a => a.Name)
            );
        var relaxed = listening.FindAll(a => VerifiesIncoming(a.Old, side) && !VerifiesIncoming(a.New, side));
        if (relaxed.Count > 0)
            report(
                Severity.Warning,
                relaxed[0].SpanOf([.. Keys]),
                $"{name} of {AgentCount.Describe(relaxed, "agent")} in {datacenter.Name} will no longer require client "
                    + "certificates. Anyone who can reach the port can send requests.",
                "Check that ACLs deny by default and that a firewall protects the port. Or keep "
                    + $"`tls.{side}.verify_incoming: true`.",
                relaxed.Select(a => a.Name)
            );
    }

    private static bool VerifiesIncoming(Agent? agent, string side) =>
        agent is not null && agent.Tls.VerifyIncoming(side) is not null;

    /// <summary>Whether its services have sidecars, or are proxies or gateways.</summary>
    private static bool ServesEnvoy(Agent? agent) =>
        agent is not null && AgentDefinitions.FromAgent(agent).Services.Any(DefinitionKeys.HasProxy);

    /// <summary>Whether the port is open with TLS.</summary>
    private static bool Listens(Agent agent, string side) =>
        side == TlsSettings.Grpc ? GrpcPorts.Find(agent).Any(p => p.Value) : agent.Ports.Https.IsOpen;
}
