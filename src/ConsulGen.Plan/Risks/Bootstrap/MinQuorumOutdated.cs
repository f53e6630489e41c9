using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Bootstrap parameters, autopilot.min_quorum" (since 1.6.2); github.com/hashicorp/consul issue
/// 15940.
/// </summary>
internal sealed class MinQuorumOutdated : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["agent.autopilot.min_quorum"];

    protected override bool ClearsAddedHosts => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        if (datacenter is not { Old.Servers: { IsEmpty: false }, New.Servers: { IsEmpty: false } servers })
            return;
        var old = Voters.QuorumOf(datacenter.Old);
        var next = Voters.QuorumOf(datacenter.New);
        var quorum = next.Size;
        if (
            old == next
            || servers.FirstOrDefault(s => !Autopilot.IsSuitable(s, next)) is not { } server
            || Autopilot.MinQuorumOf(server) is not { } least
        )
            return;
        var place = Autopilot.MinQuorumSetting(server)?.Span ?? server.Span;
        report(
            Severity.Warning,
            place.Exists ? place : server.Span,
            $"{datacenter.Name} will have {Quantity.Format(next.Voters, datacenter.Noun)}, but `min_quorum` is "
                + $"{least}. "
                + $"{(least < quorum
                    ? $"Autopilot could remove failed servers until fewer than {quorum} (the quorum) remain."
                    : $"Autopilot won't remove failed servers below {least}, although {quorum} are enough.")}",
            $"Set `min_quorum` to {quorum}.",
            servers.Select(s => s.Name)
        );
    }
}
