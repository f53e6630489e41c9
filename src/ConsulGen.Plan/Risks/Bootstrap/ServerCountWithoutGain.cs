using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Consul's documentation "Consensus protocol, deployment table".</summary>
internal sealed class ServerCountWithoutGain : DatacenterRisk
{
    private const int MaxVoters = 7;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var old = Voters.QuorumOf(datacenter.Old);
        var next = Voters.QuorumOf(datacenter.New);
        // A lower tolerance is reported by failure-tolerance-lowered.
        if (old.Voters == 0 || next.Voters == 0 || old == next || next.Tolerance < old.Tolerance)
            return;
        var problem = next.Voters switch
        {
            1 => "If it fails, the datacenter is unavailable.",
            2 => "If one of them fails, the datacenter is unavailable.",
            > MaxVoters => $"That slows down writes, because each write waits for {next.Size} of them.",
            _ when next.Voters % 2 == 0 =>
                $"It tolerates only {Quantity.Format(next.Tolerance, "failure")}, like {next.Voters - 1} "
                    + $"{datacenter.Noun}s.",
            _ => null,
        };
        if (problem is null)
            return;
        report(
            Severity.Warning,
            datacenter.ServersSpan,
            $"{datacenter.Name} will have {Quantity.Format(next.Voters, datacenter.Noun)}. {problem}",
            "Use 3 or 5 servers. Another number is fine for a short time, while you replace servers.",
            datacenter.New?.Servers.Select(s => s.Name) ?? []
        );
    }
}
