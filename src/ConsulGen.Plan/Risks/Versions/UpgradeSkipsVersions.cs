using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Consul's documentation "Upgrade instructions": at most two releases at once, and stops at releases with
/// instructions.
/// </summary>
internal sealed class UpgradeSkipsVersions : RiskRule
{
    public override ImmutableArray<string> JudgedKeys => ["consul.version"];

    public override bool Judges(Difference difference, TopologyChange change) =>
        difference.NewHost is Agent { Version.IsKnown: true };

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (datacenter.Old is not { } old)
                continue;
            foreach (var servers in ServerUpgrades.OfServers(datacenter))
            {
                var (from, to) = servers.Key;
                if (!UpgradePath.AreTooFarApart(from, to))
                    continue;
                if (from < ConsulVersion.Oldest)
                {
                    report(
                        Severity.Error,
                        servers.First().SpanOf("consul.version"),
                        $"ConsulGen doesn't know the steps from Consul {from} to {to}.",
                        $"Upgrade to {ConsulVersion.Oldest} as Consul's documentation says. Then use the plan.",
                        servers.Select(s => s.Name),
                        datacenter: datacenter.Name
                    );
                    continue;
                }

                var hops = UpgradePath.FindHops(from, to.ClampedToNewest);
                var keys = UpgradeNote.KeysOf(old);
                var running = change.OldOf(old.Name);
                var notes =
                    from hop in hops
                    from note in UpgradeNote.For(hop, old, running, keys)
                    select $"For the upgrade to {hop.To}: {note}";
                report(
                    Severity.Error,
                    servers.First().SpanOf("consul.version"),
                    $"{AgentCount.Describe([.. servers], "server")} in {datacenter.Name} can't upgrade from Consul "
                        + $"{from} to {to} in one step. The supported path is "
                        + $"{from} -> {string.Join(" -> ", hops.Select(hop => hop.To))}.",
                    HelpSteps.Join("Use one change per release on this path, servers before clients.", notes),
                    servers.Select(s => s.Name),
                    datacenter: datacenter.Name
                );
            }
        }
    }
}
