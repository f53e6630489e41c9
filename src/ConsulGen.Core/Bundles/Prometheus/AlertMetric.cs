using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>A metric of Consul that one of the bundle's alerts reads.</summary>
/// <param name="Name">As in <c>telemetry.prefix_filter</c>, such as <c>consul.raft.commitTime</c>.</param>
/// <param name="IsReadFromClients">Whether the alert also reads it from clients, and not only from servers.</param>
public sealed record AlertMetric(string Alert, string Name, bool IsReadFromClients)
{
    private const string CertificateExpiry = "consul.agent.tls.cert.expiry";

    /// <summary>
    /// Consul's names of the metrics. They can't be derived from an expression, because Prometheus turns both dots and
    /// dashes into underscores.
    /// </summary>
    private static readonly ImmutableArray<string> Names =
    [
        CertificateExpiry,
        "consul.autopilot.failure_tolerance",
        "consul.autopilot.healthy",
        "consul.grpc.server.streams",
        "consul.mesh.active-root-ca.expiry",
        "consul.peering.exported_services",
        "consul.raft.commitTime",
        "consul.raft.leader.lastContact",
        "consul.server.isLeader",
    ];

    /// <inheritdoc cref="AlertRulesEmitter.ListPossibleNames"/>
    public static List<string>? ListAlertNames(Topology topology) => AlertRulesEmitter.ListPossibleNames(topology);

    /// <summary>Finds the metrics in the generated alerts, in their order. The topology must have alerts.</summary>
    public static List<AlertMetric> List(Topology topology)
    {
        var hasClientCertificates = new AlertsModel(topology).HasClientCertificates;
        return
        [
            .. from alert in AlertRulesEmitter.ListAlerts(topology)
            from name in Names
            where alert.Expression.Contains(name.Replace('.', '_').Replace('-', '_'), StringComparison.Ordinal)
            select new AlertMetric(alert.Name, name, name == CertificateExpiry && hasClientCertificates),
        ];
    }
}
