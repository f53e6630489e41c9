using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// Notices a machine that one change moves from one inventory to another. Each plan knows only its own inventory, and
/// not the order of the two deployments.
/// </summary>
internal static class MovedMachines
{
    public static IEnumerable<UncheckedChange> Find(InventoryChange change)
    {
        if (change.NewTopology is not { } next)
            yield break;
        foreach (var other in change.Others)
        {
            if (other.OldTopology is not { } source || source.Name == next.Name)
                continue;
            // Lint reports the machines that stay in both inventories.
            var shared = ListShared(next, other.NewTopology).Concat(ListShared(next, change.OldTopology));
            if (ListShared(next, source).Except(shared).ToList() is not [var first, ..] moved)
                continue;
            var hosts = HostNames.Short(moved.Select(agent => agent.Name));
            yield return new UncheckedChange(
                hosts,
                $"The inventory {source.Name} had an agent with the same address and port. If you deploy it last, it "
                    + "can stop the new agent when it removes its own.",
                first.AddressSpan
            )
            {
                Task = $"Deploy {source.Name} before {next.Name}, which takes over its machines for {hosts}",
            };
        }
    }

    private static IEnumerable<Agent> ListShared(Topology own, Topology? other) =>
        other is null ? [] : InventoryOverlap.FindConflicts(own, other).Select(pair => pair.Own);
}
