using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Checks connections to the servers' RPC port, from agents and from servers of other datacenters. A reload can't
/// enable or disable TLS: Consul's documentation "Enable TLS on an existing datacenter", and "agent configuration".
/// </summary>
internal sealed class TlsChanged : RiskRule
{
    private const string TurnOnInPhases =
        "Use one change per phase: certificates, then `verify_outgoing`, then `verify_incoming`. "
        + "`consulgen transition tls old.yml new.yml -o phases` writes an inventory for each change.";

    private const string TurnOffInPhases =
        "Use one change per phase: turn off `verify_incoming`, then `verify_outgoing`, and then remove the "
        + "certificates.";

    private static readonly ImmutableArray<string> Keys =
    [
        "verify_incoming",
        "verify_incoming_rpc",
        "verify_outgoing",
        "verify_server_hostname",
        "tls",
        "auto_encrypt",
        "ca_file",
        "ca_path",
        "cert_file",
    ];

    /// <summary>The name of each phase, by its number.</summary>
    private static readonly ImmutableArray<string> Names =
    [
        "no TLS",
        "TLS without verification",
        "TLS with `verify_outgoing`",
        "TLS with `verify_incoming`",
    ];

    public override ImmutableArray<string> JudgedKeys =>
        [
            "agent.ca_file",
            "agent.ca_path",
            "agent.cert_file",
            "agent.key_file",
            "agent.tls",
            "agent.tls_min_version",
            "agent.verify_incoming",
            "agent.verify_incoming_https",
            "agent.verify_incoming_rpc",
            "agent.verify_outgoing",
            "agent.verify_server_hostname",
            "certificate",
        ];

    /// <summary>
    /// Below <c>agent.tls</c>, it judges only the files, the minimum version and the <c>verify_</c> keys. The rest are
    /// ciphers and curves, and the inventory doesn't show which of those the clients support.
    /// </summary>
    public override bool Judges(Difference difference, TopologyChange change)
    {
        // The inventory doesn't show who still calls the agent by a name that `tls.names` loses.
        if (difference is { Key: "certificate", OldHost: Agent old })
            return !CertificateNames.ListAdded(old).Any(added => difference.RemovedTexts.Contains(Format(added)));
        return difference.KeyPath.Names is not [_, "tls", .., var name]
            || name is "ca_file" or "ca_path" or "cert_file" or "key_file" or "tls_min_version"
            || name.StartsWith("verify_", StringComparison.Ordinal);

        static string? Format(ScalarValue added) => CertificateNames.Format(added.Text)?.Split(':', 2)[1];
    }

    public override void Check(TopologyChange change, Report report)
    {
        var wanServers = change.Agents.Where(a => a.Agent.IsServer && WanJoins.IsJoined(a.Agent)).ToList();
        foreach (var datacenter in change.Datacenters)
        {
            var changed = datacenter.Agents.Where(IsReconfigured).ToList();
            if (changed.Count > 0)
                ReportChange(datacenter, changed, FindConflict(datacenter, wanServers), report);
        }
    }

    private static void ReportChange(
        DatacenterChange datacenter,
        List<AgentChange> changed,
        string? conflict,
        Report report
    )
    {
        var furthest = changed.MaxBy(Steps)!;
        var before = RpcTls.FromAgent(furthest.Old!);
        var after = RpcTls.FromAgent(furthest.Agent);
        var movesToFiles = before.UsesAutoEncrypt && !after.UsesAutoEncrypt && after.HasCertificate;
        var what = $"{AgentCount.Describe(changed, "agent")} in {datacenter.Name} will change from "
            + $"{PhaseOf(before)} to {(movesToFiles ? "certificate files" : PhaseOf(after))}";
        var weakens = Step(after) < Step(before);
        if (conflict is not null)
        {
            report(
                Severity.Error,
                furthest.SpanOf([.. Keys]),
                $"{what} in one step. {conflict}",
                weakens ? TurnOffInPhases : TurnOnInPhases,
                changed.Select(a => a.Name)
            );
            return;
        }

        var condition = after.VerifiesName && !before.VerifiesName
            ? $" if server certificates have the name `server.{datacenter.Name}.{DnsService.DomainOf(furthest.Agent)}`"
            : "";
        report(
            weakens ? Severity.Warning : Severity.Info,
            furthest.SpanOf([.. Keys]),
            $"{what}. The agents stay connected{condition}.",
            "Finish this change on all agents before you change TLS again.",
            changed.Select(a => a.Name)
        );
    }

    /// <summary>Why some callers can't reach some servers while old and new settings run together.</summary>
    private static string? FindConflict(DatacenterChange datacenter, List<AgentChange> wanServers)
    {
        var isFederated = wanServers.Exists(a => (datacenter.OldServer(a) ?? datacenter.NewServer(a)) is not null);
        var callers = datacenter.Agents.Concat(isFederated ? wanServers : []);
        var oldCallers = DistinctSettings(callers.Select(a => a.Old));
        var newCallers = DistinctSettings(callers.Select(a => a.New)).Except(oldCallers);
        var oldServers = DistinctSettings(datacenter.Agents.Select(datacenter.OldServer));
        var newServers = DistinctSettings(datacenter.Agents.Select(datacenter.NewServer)).Except(oldServers);

        var conflicts = new List<string?>();
        foreach (var caller in oldCallers)
            foreach (var server in newServers)
                conflicts.Add(Conflict(caller, server, "haven't restarted yet", "restarted servers"));
        foreach (var caller in newCallers)
            foreach (var server in oldServers)
                conflicts.Add(Conflict(caller, server, "have restarted", "servers that haven't restarted yet"));
        return conflicts.OfType<string>().Min(StringComparer.Ordinal);
    }

    /// <summary>
    /// Whether the agent's TLS settings change. It ignores <c>PrefersTls</c>, which follows from the version of Consul.
    /// The risk <c>default-changed</c> reports that difference.
    /// </summary>
    private static bool IsReconfigured(AgentChange agent)
    {
        // With another role, a new agent joins, whose settings lint compares with those of the others.
        if (agent is not { Old: { } old, New: { } next } || old.IsServer != next.IsServer)
            return false;
        var before = RpcTls.FromAgent(old);
        return before != RpcTls.FromAgent(next) with { PrefersTls = before.PrefersTls };
    }

    /// <summary>How many phases the agent moves at once.</summary>
    private static int Steps(AgentChange agent) =>
        agent is { Old: { } old, New: { } next }
            ? Math.Abs(Step(RpcTls.FromAgent(next)) - Step(RpcTls.FromAgent(old)))
            : 0;

    private static ImmutableHashSet<RpcTls> DistinctSettings(IEnumerable<Agent?> agents) =>
        [.. agents.OfType<Agent>().Select(RpcTls.FromAgent)];

    private static string? Conflict(RpcTls caller, RpcTls server, string some, string others) =>
        caller.FailureTo(server) switch
        {
            RpcFailure.ClientCertificateMissing => $"Agents that {some} have no certificate, so {others} reject them.",
            RpcFailure.ServerCertificateMissing => $"Agents that {some} require TLS, but {others} have no certificate.",
            _ => null,
        };

    /// <summary>The phase in the order in which TLS is introduced.</summary>
    private static int Step(RpcTls side)
    {
        if (side.RequiresClientCertificate)
            return 3;
        if (side.RequiresTls)
            return 2;
        if (side.HasCertificate)
            return 1;
        return 0;
    }

    private static string PhaseOf(RpcTls side)
    {
        if (side.UsesAutoEncrypt)
            return "`auto_encrypt`";
        if (side.VerifiesName && Step(side) == 2)
            return "TLS with `verify_server_hostname`";
        return Names[Step(side)];
    }
}
