using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Plan;

/// <summary>
/// Raft's list of peers has addresses. A minority that moves is added again (Raft protocol 3 and autopilot). A majority
/// that moves finds no leader: github.com/hashicorp/consul issues 1580, 457, 2066 and 2368.
/// </summary>
internal sealed class ServerAddressChanged : DatacenterRisk
{
    public override ImmutableArray<string> JudgedKeys => ["address", "agent.advertise_addr", "agent.bind_addr"];

    protected override bool ClearsAddedHosts => true;

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.FindKept((old, next) =>
            HostIdentity.FromHost(old).MovesTo(HostIdentity.FromHost(next))
        );
        if (servers is [var first, ..] && datacenter.StopsWithout(servers))
            report(
                Severity.Error,
                first.Agent.AddressSpan.Exists ? first.Agent.AddressSpan : first.Agent.Span,
                $"{AgentCount.Voters(datacenter.VotersOf(servers).Count, datacenter)} will change their "
                    + $"addresses, but the cluster tolerates the loss of only {datacenter.Tolerance} at a time. If "
                    + "the machines change together, they can't find each other or elect a leader.",
                "Move one server per change. `consulgen transition address old.yml new.yml -o phases` writes an "
                    + "inventory for each change.",
                servers.Select(s => s.Name)
            );
    }
}
