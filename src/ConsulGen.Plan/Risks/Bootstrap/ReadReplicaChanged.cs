using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Read replicas" and "Redundancy zones". In the community edition, such a server still votes
/// (run with 1.10.11).
/// </summary>
internal sealed class ReadReplicaChanged : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["agent.non_voting_server", "agent.read_replica"];

    protected override bool ClearsAddedHosts => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter
            .KeptServers.Where(s =>
                s is { Old: { } old, New: { Version.IsEnterprise: true } next }
                && (Voters.MayVote(old) != Voters.MayVote(next) || Autopilot.ZoneOf(old) != Autopilot.ZoneOf(next))
            )
            .ToList();
        if (servers is not [var first, ..])
            return;
        var losing = servers.FindKept((old, next) => Voters.MayVote(old) && !Voters.MayVote(next));
        var quorum = Voters.QuorumOf(datacenter.Old);
        report(
            losing.Count > quorum.Tolerance ? Severity.Error : Severity.Warning,
            first.SpanOf("read_replica", "non_voting_server", "node_meta"),
            losing.Count > quorum.Tolerance
                ? $"{losing.Count} of {Quantity.Format(quorum.Voters, "voter")} in {datacenter.Name} will become "
                    + $"read replicas, but the cluster tolerates the loss of only {quorum.Tolerance} at a time."
                : $"{AgentCount.Servers(servers.Count, datacenter)} will gain or lose a vote. This can change the "
                    + "quorum.",
            "Change one server per deployment, and add a new voter for each one that you lose. Check the result with "
                + "`consul operator raft list-peers`.",
            servers.Select(s => s.Name)
        );
    }
}
