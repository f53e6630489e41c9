using ConsulGen.Core.Consul.Releases;
using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Planning.Changes;

namespace ConsulGen.Core.Planning.Risks.Versions;

/// <summary>The preparation must be deployed before the upgrade, while the older release still runs.</summary>
internal sealed class UpgradeUnprepared()
    : RiskRule("upgrade-unprepared", Severity.Error, "The upgrade needs a preparation")
{
    public override bool NeedsOtherInventory(TopologyChange change) => true;

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters)
            foreach (var servers in ServerUpgrades.OfServers(datacenter))
            {
                var hop = UpgradePath.FindHops(servers.Key.Old, servers.Key.New);
                // Longer upgrades are reported by upgrade-skips-stops, with their preparations.
                if (hop is not [var only] || datacenter.Old is not { } old)
                    continue;
                var notes = UpgradeNote.All.Where(n =>
                    n.IsNeeded(only, old, n.IsPartOfUpgrade ? change.New : change.Old)
                );
                foreach (var note in notes)
                {
                    if (note.Before is not { } level)
                        continue;
                    report(
                        level,
                        servers.First().PlaceOf("consul.version"),
                        $"{datacenter.Name} {(level == Severity.Error ? "isn't" : "may not be")} ready for the upgrade "
                            + $"from Consul {servers.Key.Old} to {servers.Key.New}. {note.Effect}",
                        note.IsPartOfUpgrade
                            ? $"{note.Help} Do this together with the upgrade."
                            : $"{note.Help} Do this in a separate change before the upgrade.",
                        servers.Select(s => s.Name)
                    );
                }
            }
    }
}
