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
        if (!datacenter.StaysLive)
            return;
        var quorum = Voters.QuorumOf(datacenter.New);
        if (quorum == Voters.QuorumOf(datacenter.Old))
            return;
        var servers = datacenter.New!.Servers;
        var server = servers.FirstOrDefault(s => !Autopilot.IsSuitable(s, quorum));
        if (server is null || Autopilot.MinQuorumOf(server) is not { } minQuorum)
            return;
        var consequence = minQuorum < quorum.Size
            ? $"Autopilot could remove failed servers until fewer than {quorum.Size} (the quorum) remain."
            : $"Autopilot won't remove failed servers below {minQuorum}, although {quorum.Size} are enough.";
        report(
            Severity.Warning,
            Autopilot.MinQuorumSetting(server) is { Span.Exists: true } setting ? setting.Span : server.Span,
            $"{datacenter.Name} will have {Quantity.Format(quorum.Voters, datacenter.Noun)}, but `min_quorum` is "
                + $"{minQuorum}. {consequence}",
            $"Set `min_quorum` to {quorum.Size}.",
            servers.Select(s => s.Name)
        );
    }
}
