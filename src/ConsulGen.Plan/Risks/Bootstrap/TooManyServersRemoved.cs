using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Consensus protocol, deployment table" and "Disaster recovery": a majority that is gone does
/// not come back.
/// </summary>
internal sealed class TooManyServersRemoved : DatacenterRisk
{
    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var quorum = Voters.QuorumOf(datacenter.Old);
        // A datacenter that is removed completely needs no quorum.
        if (quorum.Voters <= 1 || datacenter.New is not { Servers.IsEmpty: false })
            return;
        var gone = datacenter.VotersOf(datacenter.RemovedServers);
        if (gone.Count > quorum.Tolerance && !LeaveOneByOne(datacenter))
            report(
                Severity.Error,
                datacenter.ServersSpan,
                $"{AgentCount.Voters(gone.Count, datacenter)} will be removed, but the cluster tolerates the loss "
                    + $"of only {quorum.Tolerance} at a time. If they stop before the deployment has removed them, "
                    + "writes fail until you run `consulgen recover`.",
                "Replace one server per change, so that the number of voters stays the same. Change that number last.",
                gone.Select(g => g.Name)
            );
    }

    /// <summary>
    /// Whether no server is added, and all remaining servers can vote. Raft then lets each server leave; a test from 3
    /// servers to 1 lost nothing. Read replicas are excluded, because it is easy to mistake them for voters.
    /// </summary>
    private static bool LeaveOneByOne(DatacenterChange datacenter) =>
        !datacenter.AddedServers.Any()
        && datacenter.KeptServers.All(s =>
            s is { Old: { } old, New: { } next } && Voters.MayVote(old) && Voters.MayVote(next)
        );
}
