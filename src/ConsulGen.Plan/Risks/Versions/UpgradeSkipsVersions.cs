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
        difference.NewHost is Agent { Version.IsNewerThanKnown: false };

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
        {
            if (datacenter.Old is not { } old)
                continue;
            foreach (
                var servers in ServerUpgrades
                    .OfServers(datacenter)
                    .Where(g => UpgradePath.AreTooFarApart(g.Key.Old, g.Key.New))
            )
            {
                if (servers.Key.Old < ConsulVersion.Oldest)
                {
                    report(
                        Severity.Error,
                        servers.First().SpanOf("consul.version"),
                        $"ConsulGen doesn't know the steps from Consul {servers.Key.Old} to {servers.Key.New}.",
                        $"Upgrade to {ConsulVersion.Oldest} as Consul's documentation says. Then use the plan.",
                        servers.Select(s => s.Name)
                    );
                    continue;
                }

                var hops = UpgradePath.FindHops(servers.Key.Old, servers.Key.New.ClampedToNewest);
                var keys = UpgradeNote.KeysOf(old);
                var running = change.OldOf(old.Name);
                var notes = hops.Select(h => (h.To, Text: string.Join(" ", UpgradeNote.For(h, old, running, keys))))
                    .Where(n => n.Text.Length > 0)
                    .Select(n => $" For the upgrade to {n.To}: {n.Text}");
                report(
                    Severity.Error,
                    servers.First().SpanOf("consul.version"),
                    $"{AgentCount.Describe([.. servers], "server")} in {datacenter.Name} can't upgrade from Consul "
                        + $"{servers.Key.Old} to {servers.Key.New} in one step. The supported path is "
                        + $"{servers.Key.Old} -> {string.Join(" -> ", hops.Select(h => h.To))}.",
                    $"Use one change per release on this path, servers before clients.{string.Concat(notes)}",
                    servers.Select(s => s.Name)
                );
            }
        }
    }
}
