namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Consensus protocol, deployment table" and "Disaster recovery": a majority that is gone does
/// not come back.
/// </summary>
internal sealed class TooManyServersRemoved()
    : RiskRule("too-many-servers-removed", Severity.Error, "The change removes more servers than the quorum allows")
{
    public override bool StepsAvoidIt => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            // A datacenter that is removed completely needs no quorum.
            if (
                Voters.QuorumOf(datacenter.Old) is not { Voters: > 1 } quorum
                || datacenter.New is not { Servers.IsEmpty: false }
            )
                continue;
            var gone = datacenter.VotersOf(datacenter.RemovedServers);
            if (gone.Count <= quorum.Tolerance)
                continue;
            var removed = string.Create(
                CultureInfo.InvariantCulture,
                $"{AgentCount.Voters(gone.Count, datacenter)} will be removed, but the cluster tolerates the loss of "
                    + $"only {quorum.Tolerance} at a time."
            );
            if (LeaveOneByOne(datacenter))
                report(
                    Severity.Warning,
                    datacenter.ServersSpan,
                    $"{removed} If you stop them together, {datacenter.Name} loses its quorum.",
                    "Run `consul leave` on one server. Continue when it is gone from `consul operator raft "
                        + "list-peers`.",
                    gone.Select(g => g.Name)
                );
            else
                report(
                    Severity.Error,
                    datacenter.ServersSpan,
                    $"{removed} The cluster could lose its quorum. Writes would then fail until you recover it by "
                        + $"hand.",
                    $"Use {Quantity.Format(gone.Count, "separate change")} that remove one server each. To replace a "
                        + "server, wait until its replacement is a voter, then remove it.",
                    gone.Select(g => g.Name)
                );
        }
    }

    /// <summary>
    /// True if no server is added, and all that stay can vote. Raft then lets each server leave (3 to 1 was run:
    /// nothing lost). With read replicas, more servers stay than vote, and people count wrong.
    /// </summary>
    private static bool LeaveOneByOne(DatacenterChange datacenter) =>
        !datacenter.AddedServers.Any()
        && datacenter.KeptServers.All(s =>
            s is { Old: { } old, New: { } next } && Voters.MayVote(old) && Voters.MayVote(next)
        );
}
